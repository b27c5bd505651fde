# What each alert of docs/monitoring/alerts.yml says, and when it is still silent; run by promtool_test.sh.
rule_files:
  - alerts.yml
evaluation_interval: 30s
tests:
  - name: OrchestratorDown
    interval: 1m
    input_series:
      - series: 'up{job="orchestrator",instance="a"}'
        values: '1 0x10'
    alert_rule_test:
      - eval_time: 30s
        alertname: OrchestratorDown
        exp_alerts: []
      - eval_time: 3m
        alertname: OrchestratorDown
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "orchestrator"
              instance: "a"
            exp_annotations:
              summary: "orchestrator on a does not answer"
  - name: OrchestratorWithoutLeader
    interval: 1m
    input_series:
      - series: 'orchestrator_leader{job="o",instance="a"}'
        values: '1 0x10'
      - series: 'orchestrator_leader{job="o",instance="b"}'
        values: '0x11'
    alert_rule_test:
      - eval_time: 0m
        alertname: OrchestratorWithoutLeader
        exp_alerts: []
      - eval_time: 3m
        alertname: OrchestratorWithoutLeader
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "o"
            exp_annotations:
              summary: "no node of o leads: dead masters are not replaced"
  - name: OrchestratorSeveralLeaders
    interval: 1m
    input_series:
      - series: 'orchestrator_leader{job="o",instance="a"}'
        values: '1x11'
      - series: 'orchestrator_leader{job="o",instance="b"}'
        values: '0 1x10'
    alert_rule_test:
      - eval_time: 0m
        alertname: OrchestratorSeveralLeaders
        exp_alerts: []
      - eval_time: 3m
        alertname: OrchestratorSeveralLeaders
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "o"
            exp_annotations:
              summary: "2 nodes of o lead; one job must not scrape two groups"
  - name: OrchestratorNotReady
    interval: 1m
    input_series:
      - series: 'orchestrator_ready{job="o",instance="a"}'
        values: '1 0x10'
    alert_rule_test:
      - eval_time: 2m
        alertname: OrchestratorNotReady
        exp_alerts: []
      - eval_time: 4m
        alertname: OrchestratorNotReady
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
            exp_annotations:
              summary: "orchestrator on a is not ready; /health/ready tells why"
  - name: OrchestratorMemberMissing
    interval: 1m
    input_series:
      - series: 'orchestrator_leader{job="o",instance="a"}'
        values: '1x11'
      - series: 'orchestrator_leader{job="o",instance="b"}'
        values: '0x11'
      - series: 'orchestrator_raft_members{job="o",instance="a",kind="voter"}'
        values: '3x11'
      - series: 'orchestrator_raft_members{job="o",instance="a",kind="learner"}'
        values: '0x11'
      - series: 'orchestrator_raft_members{job="o",instance="b",kind="voter"}'
        values: '3x11'
      - series: 'orchestrator_raft_peers_heard{job="o",instance="a"}'
        values: '2 1x10'
      - series: 'orchestrator_raft_peers_heard{job="o",instance="b"}'
        values: '0x11'
    alert_rule_test:
      - eval_time: 2m
        alertname: OrchestratorMemberMissing
        exp_alerts: []
      - eval_time: 4m
        alertname: OrchestratorMemberMissing
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
            exp_annotations:
              summary: "a leads and hears nothing of 1 other members"
  - name: OrchestratorMasterDead
    interval: 1m
    input_series:
      - series: 'orchestrator_findings{job="o",instance="a",code="DeadMaster"}'
        values: '0 1x10'
      - series: 'orchestrator_findings{job="o",instance="a",code="DeadIntermediateMaster"}'
        values: '1x11'
    alert_rule_test:
      - eval_time: 1m
        alertname: OrchestratorMasterDead
        exp_alerts: []
      - eval_time: 3m
        alertname: OrchestratorMasterDead
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "o"
              code: "DeadMaster"
            exp_annotations:
              summary: "DeadMaster for more than 30 seconds: a master is dead and has not been replaced"
  - name: OrchestratorRecoveryFailed
    interval: 1m
    input_series:
      - series: 'orchestrator_recoveries_total{job="o",instance="a",type="master",result="failed"}'
        values: '0 0 0 1x20'
      - series: 'orchestrator_recoveries_total{job="o",instance="a",type="master",result="refused"}'
        values: '0 1x20'
    alert_rule_test:
      - eval_time: 2m
        alertname: OrchestratorRecoveryFailed
        exp_alerts: []
      - eval_time: 4m
        alertname: OrchestratorRecoveryFailed
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "o"
              type: "master"
            exp_annotations:
              summary: "a recovery of type master has failed"
  - name: OrchestratorMasterReplaced
    interval: 1m
    input_series:
      - series: 'orchestrator_recoveries_total{job="o",instance="a",type="master",result="recovered"}'
        values: '0 0 0 1x20'
    alert_rule_test:
      - eval_time: 2m
        alertname: OrchestratorMasterReplaced
        exp_alerts: []
      - eval_time: 4m
        alertname: OrchestratorMasterReplaced
        exp_alerts:
          - exp_labels:
              severity: info
              job: "o"
              type: "master"
            exp_annotations:
              summary: "a server was recovered from, type master; the old one may need care"
  - name: OrchestratorHookFailed
    interval: 1m
    input_series:
      - series: 'orchestrator_hooks_total{job="o",instance="a",list="PostFailoverProcesses",result="failure"}'
        values: '0 0 0 1x20'
    alert_rule_test:
      - eval_time: 2m
        alertname: OrchestratorHookFailed
        exp_alerts: []
      - eval_time: 4m
        alertname: OrchestratorHookFailed
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              list: "PostFailoverProcesses"
            exp_annotations:
              summary: "a command of PostFailoverProcesses has failed"
  - name: OrchestratorInstancesUnreachable
    interval: 1m
    input_series:
      - series: 'orchestrator_instances{job="o",instance="a",state="unreachable"}'
        values: '0 2x20'
      - series: 'orchestrator_instances{job="o",instance="a",state="reachable"}'
        values: '5x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: OrchestratorInstancesUnreachable
        exp_alerts: []
      - eval_time: 7m
        alertname: OrchestratorInstancesUnreachable
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
            exp_annotations:
              summary: "2 known instances cannot be probed"
  - name: OrchestratorInstanceProblems
    interval: 1m
    input_series:
      - series: 'orchestrator_instance_problems{job="o",instance="a",problem="not_replicating"}'
        values: '0 2x20'
      - series: 'orchestrator_instance_problems{job="o",instance="a",problem="replication_lag"}'
        values: '5x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: OrchestratorInstanceProblems
        exp_alerts: []
      - eval_time: 7m
        alertname: OrchestratorInstanceProblems
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              problem: not_replicating
            exp_annotations:
              summary: "2 instances have the problem not_replicating"
  - name: OrchestratorMasterCannotCommit
    interval: 1m
    input_series:
      - series: 'orchestrator_findings{job="o",instance="a",code="MasterCannotCommit"}'
        values: '0 1x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: OrchestratorMasterCannotCommit
        exp_alerts: []
      - eval_time: 3m
        alertname: OrchestratorMasterCannotCommit
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "o"
            exp_annotations:
              summary: "a master answers but cannot commit"
  - name: OrchestratorAccessDenied
    interval: 1m
    input_series:
      - series: 'orchestrator_discovery_access_denied_total{job="o",instance="a"}'
        values: '0+0x3 1+1x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: OrchestratorAccessDenied
        exp_alerts: []
      - eval_time: 12m
        alertname: OrchestratorAccessDenied
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
            exp_annotations:
              summary: "database servers refuse orchestrator's account"
  - name: OrchestratorKeyValueStoreFails
    interval: 1m
    input_series:
      - series: 'orchestrator_kv_errors_total{job="o",instance="a",store="consul a:8500"}'
        values: '0+0x3 1+1x20'
    alert_rule_test:
      - eval_time: 9m
        alertname: OrchestratorKeyValueStoreFails
        exp_alerts: []
      - eval_time: 16m
        alertname: OrchestratorKeyValueStoreFails
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              store: "consul a:8500"
            exp_annotations:
              summary: "writes to consul a:8500 keep failing, or conflict with another writer"
  - name: OrchestratorBackendFails
    interval: 1m
    input_series:
      - series: 'orchestrator_backend_errors_total{job="o",instance="a",call="read"}'
        values: '0+0x3 1+1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: OrchestratorBackendFails
        exp_alerts: []
      - eval_time: 9m
        alertname: OrchestratorBackendFails
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
            exp_annotations:
              summary: "the state's database of a gives errors"
  - name: OrchestratorBackendSlow
    interval: 1m
    input_series:
      - series: 'orchestrator_backend_duration_seconds_bucket{job="o",instance="a",call="read",le="1"}'
        values: '0x40'
      - series: 'orchestrator_backend_duration_seconds_bucket{job="o",instance="a",call="read",le="2"}'
        values: '0+60x40'
      - series: 'orchestrator_backend_duration_seconds_bucket{job="o",instance="a",call="read",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: OrchestratorBackendSlow
        exp_alerts: []
      - eval_time: 25m
        alertname: OrchestratorBackendSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
            exp_annotations:
              summary: "the state's database of a needs 1.99s"
  - name: OrchestratorCredentialExpires
    interval: 1m
    input_series:
      - series: 'orchestrator_credential_expires_soon{job="o",instance="a",kind="token",name="deploy"}'
        values: '0 1x15'
    alert_rule_test:
      - eval_time: 9m
        alertname: OrchestratorCredentialExpires
        exp_alerts: []
      - eval_time: 12m
        alertname: OrchestratorCredentialExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
              kind: "token"
              name: "deploy"
            exp_annotations:
              summary: "the token deploy of a expires soon, or has expired"
  - name: OrchestratorOverloaded
    interval: 1m
    input_series:
      - series: 'orchestrator_poll_stretch{job="o",instance="a"}'
        values: '1 2 2 1 4x10'
    alert_rule_test:
      - eval_time: 7m
        alertname: OrchestratorOverloaded
        exp_alerts: []
      - eval_time: 10m
        alertname: OrchestratorOverloaded
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
            exp_annotations:
              summary: "a is overloaded, and polls 4 times less often"
  - name: OrchestratorApplyBehind
    interval: 1m
    input_series:
      - series: 'orchestrator_raft_commit_index{job="o",instance="a"}'
        values: '100+2000x20'
      - series: 'orchestrator_raft_applied_index{job="o",instance="a"}'
        values: '100x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: OrchestratorApplyBehind
        exp_alerts: []
      - eval_time: 10m
        alertname: OrchestratorApplyBehind
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "o"
              instance: "a"
            exp_annotations:
              summary: "a has 20000 committed log entries still to apply"
