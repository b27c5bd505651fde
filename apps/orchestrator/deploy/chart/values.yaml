# Where you have pushed the image of ./dev image. The repository is required; the tag defaults to the chart's appVersion.
image:
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Nodes of the group.
replicas: 3
clusterDomain: cluster.local

# The account on the database servers. The Secret is required, and has the key "password".
topology:
  user: orchestrator
  existingSecret: ""

# The account with which an old master replicates after a switchover or rejoin. It is used if the Secret (key
# "password") is named. MySQL can do without it if the topology account may read mysql.slave_master_info.
replication:
  user: repl
  existingSecret: ""

# Basic authentication for the API and the web interface. Without a Secret (keys "username" and "password"; the
# username must equal `user`), the chart makes one with a random password.
auth:
  enabled: true
  user: admin
  existingSecret: ""

# The certificate for Raft and the API. Without a Secret (keys "tls.crt", "tls.key" and "ca.crt"), the chart makes an
# authority and a certificate for ten years. Your own certificate needs the usages serverAuth and clientAuth, and the
# name *.NAME-peers.NAMESPACE.svc.CLUSTERDOMAIN. The group admits no other name unless config.RaftSSLValidNames is set.
tls:
  api: true
  existingSecret: ""

# Services that follow a cluster, by cluster alias. The chart creates them, and Helm never deletes them. For example:
#   clusters:
#     shop: {master: shop-mysql, replicas: shop-mysql-read}
services:
  clusters: {}
  namespace: ""  # that of the release when empty
  addressType: IPv4
  port: 3306

# Keys of the configuration file; they override the chart's. Write a secret as "${NAME}", and set it in extraEnv.
# Helm sorts maps, so write ClusterNameToAlias as a list: [{"^db-shop-archive-": archive}, {"^db-shop-": shop}].
config:
  RecoverMasterClusterFilters: []

# StopGraceSeconds; the pod's grace period is 15 seconds longer.
stopGraceSeconds: 60

persistence:
  size: 1Gi
  storageClass: ""  # the default class when empty

# "required" puts each node on another Kubernetes node. `affinity` replaces the rule.
antiAffinity: required
affinity: {}
# Spreads the nodes over zones: "preferred", "required" or "none".
zoneSpread: preferred
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
resources:
  requests: {cpu: 100m, memory: 128Mi}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Runs the pods without the server, so that `orchestrator refound` or `restore` can be run in them.
suspended: false

# Needs the Prometheus Operator. Prometheus logs in with the API token in tokenSecret (key "token"), or else with the
# account of `auth`.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
  tokenSecret: ""
