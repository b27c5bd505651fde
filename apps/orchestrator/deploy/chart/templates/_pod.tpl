{{/* What the nodes share with the Job that checks their configuration. */}}
{{- define "orchestrator.pod" -}}
serviceAccountName: {{ include "orchestrator.name" . }}
enableServiceLinks: false
{{- with pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- toYaml . | nindent 0 }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "orchestrator.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - name: POD_NAME
    {{- if .podName }}
    value: {{ .podName }}
    {{- else }}
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
    {{- end }}
  - name: POD_IP
    valueFrom: {fieldRef: {fieldPath: status.podIP}}
  # For commands that are run in the pod.
  - {name: ORCHESTRATOR_CONFIG_FILE, value: /etc/orchestrator/config/orchestrator.conf.json}
  - name: ORCHESTRATOR_API
    value: {{ printf "%s://$(POD_NAME).%s:3000%s/api" (ternary "https" "http" .Values.tls.api) (include "orchestrator.peerDomain" .) (.Values.config.URLPrefix | default "") | quote }}
  - {name: ORCHESTRATOR_CA_FILE, value: /etc/orchestrator/tls/ca.crt}
  {{- if .Values.auth.enabled }}
  - {name: ORCHESTRATOR_AUTH_USER, value: {{ .Values.auth.user | quote }}}
  - name: ORCHESTRATOR_AUTH_PASSWORD
    valueFrom: {secretKeyRef: {name: {{ include "orchestrator.authSecret" . }}, key: password}}
  {{- end }}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: data, mountPath: /var/lib/orchestrator}
  - {name: tmp, mountPath: /tmp}
  - {name: config, mountPath: /etc/orchestrator/config, readOnly: true}
  - {name: tls, mountPath: /etc/orchestrator/tls, readOnly: true}
  - {name: topology, mountPath: /etc/orchestrator/topology, readOnly: true}
  {{- if .Values.auth.enabled }}
  - {name: auth, mountPath: /etc/orchestrator/auth, readOnly: true}
  {{- end }}
  {{- if (.Values.replication).existingSecret }}
  - {name: replication, mountPath: /etc/orchestrator/replication, readOnly: true}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{- define "orchestrator.volumes" -}}
- {name: tmp, emptyDir: {}}
- {name: tls, secret: {secretName: {{ include "orchestrator.tlsSecret" . }}, defaultMode: 288}}  # 0440
- {name: topology, secret: {secretName: {{ .Values.topology.existingSecret }}, defaultMode: 288}}
{{- if .Values.auth.enabled }}
- {name: auth, secret: {secretName: {{ include "orchestrator.authSecret" . }}, defaultMode: 288}}
{{- end }}
{{- with (.Values.replication).existingSecret }}
- {name: replication, secret: {secretName: {{ . }}, defaultMode: 288}}
{{- end }}
{{- with .Values.extraVolumes }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
