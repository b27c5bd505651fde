apiVersion: v2
name: orchestrator
description: Failover for MySQL and MariaDB replication topologies, as a Raft group
type: application
version: 0.8.0
appVersion: "0.8.0"
kubeVersion: ">=1.25.0-0"
