{{/* The configuration file of every node. */}}
{{- define "orchestrator.config" }}
{{- $name := include "orchestrator.name" . }}
{{- $domain := include "orchestrator.peerDomain" . }}
{{- $nodes := list }}
{{- range until (int .Values.replicas) }}
{{- $nodes = append $nodes (printf "%s-%d.%s" $name . $domain) }}
{{- end }}
{{- $config := dict
  "ListenAddress" ":3000"
  "HTTPAdvertise" (printf "%s://${POD_NAME}.%s:3000" (ternary "https" "http" .Values.tls.api) $domain)
  "StopGraceSeconds" .Values.stopGraceSeconds
  "MySQLTopologyUser" .Values.topology.user
  "MySQLTopologyPassword" "${file:/etc/orchestrator/topology/password}"
  "SQLite3DataFile" "/var/lib/orchestrator/orchestrator.sqlite3"
  "AuditToBackendDB" true
  "RaftEnabled" true
  "RaftDataDir" "/var/lib/orchestrator/raft"
  "RaftNodeId" "${POD_NAME}"
  "RaftBind" "${POD_IP}"
  "RaftAdvertise" (printf "${POD_NAME}.%s" $domain)
  "RaftNodes" $nodes
  "RaftSSLCertFile" "/etc/orchestrator/tls/tls.crt"
  "RaftSSLPrivateKeyFile" "/etc/orchestrator/tls/tls.key"
  "RaftSSLValidNames" (list (printf "*.%s" $domain))
  "RaftSSLCAFile" "/etc/orchestrator/tls/ca.crt" }}
{{- if .Values.tls.api }}
{{- $config = merge $config (dict "UseSSL" true "SSLCertFile" $config.RaftSSLCertFile
  "SSLPrivateKeyFile" $config.RaftSSLPrivateKeyFile "SSLCAFile" $config.RaftSSLCAFile) }}
{{- end }}
{{- if (.Values.replication).existingSecret }}
{{- $config = merge $config (dict "ReplicationUser" .Values.replication.user
  "ReplicationPassword" "${file:/etc/orchestrator/replication/password}") }}
{{- end }}
{{- if .Values.auth.enabled }}
{{- $config = merge $config (dict "AuthenticationMethod" "basic" "HTTPAuthUser" .Values.auth.user
  "HTTPAuthPassword" "${file:/etc/orchestrator/auth/password}") }}
{{- else }}
{{- $_ := set $config "AuthenticationMethod" "none" }}
{{- end }}
{{- if .Values.services.clusters }}
{{- $masters := dict }}
{{- $replicas := dict }}
{{- range $alias, $services := .Values.services.clusters }}
{{- $_ := set $masters $alias $services.master }}
{{- with $services.replicas }}{{ $_ := set $replicas $alias . }}{{ end }}
{{- end }}
{{- $config = merge $config (dict "KubernetesMasterServices" $masters "KubernetesReplicaServices" $replicas
  "KubernetesNamespace" (include "orchestrator.servicesNamespace" .)
  "KubernetesAddressType" .Values.services.addressType) }}
{{- end }}
{{- range $key, $value := .Values.config }}{{ $_ := set $config $key $value }}{{ end }}
{{- toPrettyJson $config }}
{{- end }}
