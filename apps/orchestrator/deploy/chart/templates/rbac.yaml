{{- $name := include "orchestrator.name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
automountServiceAccountToken: {{ not (empty .Values.services.clusters) }}
{{- if .Values.services.clusters }}
{{- $services := list }}
{{- range .Values.services.clusters }}{{ $services = concat $services (compact (list .master .replicas)) }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ include "orchestrator.servicesNamespace" . }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [services]
    resourceNames: {{ toJson $services }}
    verbs: [get]
  # RBAC cannot limit these three to a list of names.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames:
      {{- range $services }}
      - {{ . }}-{{ lower $.Values.services.addressType }}
      {{- end }}
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ include "orchestrator.servicesNamespace" . }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
{{- end }}
