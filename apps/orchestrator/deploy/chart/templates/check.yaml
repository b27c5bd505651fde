{{- /* An upgrade fails here, before anything has changed, if the new pods could not start. The check is left out when
  the same upgrade generates a Secret that it would need. */}}
{{- $name := include "orchestrator.name" . }}
{{- $hasTls := or .Values.tls.existingSecret (lookup "v1" "Secret" .Release.Namespace (include "orchestrator.tlsSecret" .)) }}
{{- $hasAuth := or (not .Values.auth.enabled) .Values.auth.existingSecret (lookup "v1" "Secret" .Release.Namespace (include "orchestrator.authSecret" .)) }}
{{- if and .Release.IsUpgrade $hasTls $hasAuth (not .Values.suspended) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-check
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  orchestrator.conf.json: | {{- include "orchestrator.config" . | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    # Without the nodes' labels, so that no Service leads to it.
    metadata:
      annotations: {{- toYaml .Values.podAnnotations | nindent 8 }}
    spec:
      {{- include "orchestrator.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "orchestrator.container" (dict "podName" (print $name "-0") "Values" .Values "Release" .Release "Chart" .Chart) | nindent 10 }}
          args: [orchestrator, -config, /etc/orchestrator/config/orchestrator.conf.json, check-config]
      volumes:
        - {name: data, emptyDir: {}}
        - {name: config, configMap: {name: {{ $name }}-check}}
        {{- include "orchestrator.volumes" . | nindent 8 }}
{{- end }}
