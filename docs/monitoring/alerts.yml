# Alert rules for Prometheus; docs/reference/metrics.md tells what to do about each.
# They expect that the scrape job's name contains "orchestrator". Page for severity critical only.
groups:
  - name: orchestrator
    rules:
      - alert: OrchestratorDown
        expr: up{job=~".*orchestrator.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "orchestrator on {{ $labels.instance }} does not answer"

      # Service discovery drops dead targets, so a job counts for an hour after its last target has gone.
      - alert: OrchestratorGroupDown
        expr: >-
          count by (job) (max_over_time(up{job=~".*orchestrator.*"}[1h]))
          unless count by (job) (up{job=~".*orchestrator.*"} == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no node of {{ $labels.job }} answers: dead masters are not replaced"

      - alert: OrchestratorNotScraped
        expr: absent(up{job=~".*orchestrator.*"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus has no orchestrator target"

      - alert: OrchestratorWithoutLeader
        expr: sum by (job) (orchestrator_leader) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "no node of {{ $labels.job }} leads: dead masters are not replaced"

      - alert: OrchestratorSeveralLeaders
        expr: sum by (job) (orchestrator_leader) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.job }} lead; one job must not scrape two groups"

      - alert: OrchestratorNotReady
        expr: orchestrator_ready == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "orchestrator on {{ $labels.instance }} is not ready; /health/ready tells why"

      - alert: OrchestratorMemberMissing
        expr: >-
          sum by (job, instance) (orchestrator_raft_members) - 1
          - on (job, instance) orchestrator_raft_peers_heard > 0
          and on (job, instance) orchestrator_leader == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} leads and hears nothing of {{ $value }} other members"

      - alert: OrchestratorQuorumAtRisk
        expr: >-
          min by (job) (orchestrator_raft_failure_tolerance) == 0
          and max by (job) (orchestrator_raft_members{kind="voter"}) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} loses its quorum if one more voter fails"

      - alert: OrchestratorSecondGroup
        expr: max by (job) (orchestrator_raft_findings{kind="second-group"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "the configuration of {{ $labels.job }} names a node of another group; both groups may act"

      - alert: OrchestratorCannotWrite
        expr: max by (job) (orchestrator_raft_findings{kind="no-quorum"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "too many nodes of {{ $labels.job }} have a full disk: dead masters are not replaced"

      - alert: OrchestratorGroupMisconfigured
        expr: max by (job, kind) (orchestrator_raft_findings{kind=~"forwarding|unlisted-voter|not-a-member|low-space|other-settings|login-refused"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has a finding of kind {{ $labels.kind }}; raft-status has the remedy"

      - alert: OrchestratorMasterDead
        expr: max by (job, code) (orchestrator_findings{code=~"Dead(Co)?Master.*"}) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.code }} for more than 30 seconds: a master is dead and has not been replaced"

      - alert: OrchestratorMasterCannotCommit
        expr: max by (job) (orchestrator_findings{code=~"MasterCannotCommit|LockedSemiSyncMaster|NoWriteableMaster.*"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "a master answers but cannot commit"

      - alert: OrchestratorClusterTakesNoWrites
        expr: max by (job, cluster) (orchestrator_cluster_problems{aspect="writes",level="critical"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "cluster {{ $labels.cluster }} takes no writes; failover-readiness has the remedy"

      - alert: OrchestratorFormerMasterWritable
        expr: max by (job, cluster) (orchestrator_cluster_problems{aspect="fencing"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "clients of cluster {{ $labels.cluster }} may write to two masters; failover-readiness has the remedy"

      # The range keeps it firing across an election or a restart.
      - alert: OrchestratorProtectionLost
        expr: >-
          max by (job, cluster)
          (max_over_time(orchestrator_cluster_problems{aspect="protection",level="critical"}[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "cluster {{ $labels.cluster }} has lost automatic failover; failover-readiness has the remedy"

      # Every critical problem that no rule above selects.
      - alert: OrchestratorClusterCritical
        expr: >-
          max by (job, cluster, aspect)
          (orchestrator_cluster_problems{aspect!~"writes|fencing|protection",level="critical"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "cluster {{ $labels.cluster }} has a critical problem with its {{ $labels.aspect }}; status has the remedy"

      - alert: OrchestratorStandbyBehind
        expr: max by (job, cluster) (orchestrator_source_lag_seconds or orchestrator_guest_lag_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a channel across the boundary of cluster {{ $labels.cluster }} is {{ $value | humanizeDuration }} behind"

      - alert: OrchestratorClusterAtRisk
        expr: >-
          max by (job, cluster, aspect)
          (orchestrator_cluster_problems{aspect=~"writes|protection|durability|settings",level="warning"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "cluster {{ $labels.cluster }} has a problem with its {{ $labels.aspect }}; failover-readiness has the remedy"

      - alert: OrchestratorSourceLost
        expr: >-
          max by (job, code) (orchestrator_findings{
          code=~"Dead(Intermediate|Replication).*|.*WithLaggingReplicas|.*FailingToConnectOrDead"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.code }}: replicas have lost their source"

      - alert: OrchestratorReplicationDegraded
        expr: >-
          max by (job, code) (orchestrator_findings{
          code=~"Unreachable.*Master|.*NotReplicating.*|.*ReplicaDead|.*ConnectToMaster|.*TooManySemiSync.*"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.code }}; replication-analysis names the server"

      # A later attempt may succeed. A master that stays dead meanwhile raises OrchestratorMasterDead.
      - alert: OrchestratorRecoveryFailed
        expr: >-
          sum by (job, type) (increase(orchestrator_recoveries_total{result=~"failed|no-successor"}[15m])) > 0
          unless sum by (job, type) (increase(orchestrator_recoveries_total{result="recovered"}[15m])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "a recovery of type {{ $labels.type }} has failed"

      - alert: OrchestratorRecoveryBlocked
        expr: max by (job) (orchestrator_recoveries_blocked) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} failed instances are not recovered until an earlier recovery is acknowledged"

      - alert: OrchestratorRecoveriesDisabled
        expr: max by (job) (orchestrator_recoveries_disabled) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "automatic recoveries are disabled in {{ $labels.job }}"

      # Quiet if OrchestratorProtectionLost names all of these clusters.
      - alert: OrchestratorClusterNotReady
        expr: >-
          max by (job) (orchestrator_failover_readiness{state="not-ready"}) > 0
          unless max by (job) (orchestrator_failover_readiness{state="not-ready"})
          <= count by (job) (orchestrator_cluster_problems{aspect="protection",level="critical"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} clusters could not fail over"

      - alert: OrchestratorMasterReplaced
        expr: sum by (job, type) (increase(orchestrator_recoveries_total{result="recovered"}[15m])) > 0
        labels:
          severity: info
        annotations:
          summary: "a server was recovered from, type {{ $labels.type }}; the old one may need care"

      - alert: OrchestratorHookFailed
        expr: sum by (job, list) (increase(orchestrator_hooks_total{result="failure"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "a command of {{ $labels.list }} has failed"

      - alert: OrchestratorInstancesUnreachable
        expr: sum by (job) (orchestrator_instances{state="unreachable"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} known instances cannot be probed"

      - alert: OrchestratorInstanceProblems
        expr: sum by (job, problem) (orchestrator_instance_problems{problem!="replication_lag"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} instances have the problem {{ $labels.problem }}"

      - alert: OrchestratorAccessDenied
        expr: sum by (job) (rate(orchestrator_discovery_access_denied_total[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "database servers refuse orchestrator's account"

      - alert: OrchestratorKeyValueStoreOutOfSync
        expr: min by (job, store) (orchestrator_kv_in_sync) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }} is unreachable or names a wrong master"

      # `for` exceeds the range, so a single failed attempt raises nothing.
      - alert: OrchestratorKeyValueStoreFails
        expr: sum by (job, store) (increase(orchestrator_kv_errors_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "writes to {{ $labels.store }} keep failing, or conflict with another writer"

      - alert: OrchestratorBackendFails
        expr: sum by (job, instance) (increase(orchestrator_backend_errors_total[5m])) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the state's database of {{ $labels.instance }} gives errors"

      - alert: OrchestratorBackendSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (job, instance, le) (rate(orchestrator_backend_duration_seconds_bucket[10m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the state's database of {{ $labels.instance }} needs {{ $value | humanizeDuration }}"

      - alert: OrchestratorCredentialExpires
        expr: orchestrator_credential_expires_soon > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the {{ $labels.kind }} {{ $labels.name }} of {{ $labels.instance }} expires soon, or has expired"

      - alert: OrchestratorOverloaded
        expr: orchestrator_poll_stretch > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is overloaded, and polls {{ $value | humanize }} times less often"

      - alert: OrchestratorApplyBehind
        expr: orchestrator_raft_commit_index - orchestrator_raft_applied_index > 1000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} committed log entries still to apply"
