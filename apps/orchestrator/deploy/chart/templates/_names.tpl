{{/* Short enough for the suffixes of pods and of controller revisions. */}}
{{- define "orchestrator.name" -}}
{{- ternary .Release.Name (printf "%s-orchestrator" .Release.Name) (contains "orchestrator" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "orchestrator.peerDomain" -}}
{{ include "orchestrator.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "orchestrator.servicesNamespace" -}}
{{ .Values.services.namespace | default .Release.Namespace }}
{{- end }}

{{- define "orchestrator.authSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" (include "orchestrator.name" .)) }}
{{- end }}

{{- define "orchestrator.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "orchestrator.name" .)) }}
{{- end }}

{{- define "orchestrator.selector" -}}
app.kubernetes.io/name: orchestrator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "orchestrator.labels" -}}
{{ include "orchestrator.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}
