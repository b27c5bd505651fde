apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "orchestrator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
data:
  orchestrator.conf.json: | {{- include "orchestrator.config" . | nindent 4 }}
