{{- $name := include "orchestrator.name" . }}
{{- $scheme := ternary "HTTPS" "HTTP" .Values.tls.api }}
{{- $prefix := .Values.config.URLPrefix | default "" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  # The group is founded when all nodes are there, and no node is ready before that.
  podManagementPolicy: Parallel
  # Lets the group settle between two restarts.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "orchestrator.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "orchestrator.labels" . | nindent 8 }}
      annotations:
        # A change of `replicas` must restart no pod: the group has no voter to spare while it shrinks.
        checksum/config: {{ omit (include "orchestrator.config" . | fromJson) "RaftNodes" | toJson | sha256sum }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "orchestrator.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.stopGraceSeconds 15 }}
      affinity:
        {{- $term := dict "topologyKey" "kubernetes.io/hostname"
          "labelSelector" (dict "matchLabels" (include "orchestrator.selector" . | fromYaml)) }}
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else if eq .Values.antiAffinity "required" }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $term }}}]
        {{- end }}
      {{- if ne (toString .Values.zoneSpread) "none" }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq (toString .Values.zoneSpread) "required") }}
          labelSelector: {{ toJson $term.labelSelector }}
      {{- end }}
      containers:
        - name: orchestrator
          {{- include "orchestrator.container" . | nindent 10 }}
          {{- if .Values.suspended }}
          args: [sleep, infinity]
          {{- else }}
          args: [orchestrator, -config, /etc/orchestrator/config/orchestrator.conf.json, http]
          # It keeps answering until the Services have dropped it.
          lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
          startupProbe:
            httpGet: {path: {{ $prefix }}/health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: {{ $prefix }}/health/live, port: http, scheme: {{ $scheme }}}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: {{ $prefix }}/health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
          {{- end }}
          ports:
            - {name: http, containerPort: 3000}
            - {name: raft, containerPort: 10008}
      volumes:
        - {name: config, configMap: {name: {{ $name }}}}
        {{- include "orchestrator.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "orchestrator.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "orchestrator.selector" . | nindent 6 }}
{{- end }}
