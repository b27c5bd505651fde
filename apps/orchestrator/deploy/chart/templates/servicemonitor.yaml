{{- if .Values.serviceMonitor.enabled }}
# Selects the peers' Service, so that a node without a quorum is scraped too.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "orchestrator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "orchestrator.selector" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: http
      path: {{ .Values.config.URLPrefix | default "" }}/metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- if .Values.tls.api }}
      scheme: https
      tlsConfig:
        serverName: {{ include "orchestrator.name" . }}-0.{{ include "orchestrator.peerDomain" . }}
        ca: {secret: {name: {{ include "orchestrator.tlsSecret" . }}, key: ca.crt}}
      {{- end }}
      {{- if .Values.serviceMonitor.tokenSecret }}
      authorization:
        credentials: {name: {{ .Values.serviceMonitor.tokenSecret }}, key: token}
      {{- else if .Values.auth.enabled }}
      basicAuth:
        username: {name: {{ include "orchestrator.authSecret" . }}, key: username}
        password: {name: {{ include "orchestrator.authSecret" . }}, key: password}
      {{- end }}
{{- end }}
