# Which situations page somebody. Run by promtool_test.sh.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a successful failover pages no one, even after a failed first attempt
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_leader{job="orchestrator"}', values: 1x30}
      - {series: 'orchestrator_findings{job="orchestrator",code="DeadMaster"}', values: 0x4 1 0x25}
      - {series: 'orchestrator_recoveries_total{job="orchestrator",type="master",result="no-successor"}', values: 0x4 1x25}
      - {series: 'orchestrator_recoveries_total{job="orchestrator",type="master",result="recovered"}', values: 0x5 1x24}
      - {series: 'orchestrator_instances{job="orchestrator",state="unreachable"}', values: 0x4 1x25}
      - {series: 'orchestrator_failover_readiness{job="orchestrator",state="recovered"}', values: 0x5 1x24}
      - {series: 'orchestrator_kv_in_sync{job="orchestrator",store="consul"}', values: 1x4 0 1x24}
      - {series: 'orchestrator_kv_errors_total{job="orchestrator",store="consul"}', values: 0x4 1x25}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 30m
        exp_samples: []
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="warning"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="OrchestratorInstancesUnreachable"}', value: 1}
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="info"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="OrchestratorMasterReplaced"}', value: 1}

  - name: a master that is not replaced
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_findings{job="orchestrator",code="DeadMaster"}', values: 0x4 1x9}
      - {series: 'orchestrator_recoveries_total{job="orchestrator",type="master",result="failed"}', values: 0x4 1x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="OrchestratorMasterDead"}', value: 1}
          - {labels: '{alertname="OrchestratorRecoveryFailed"}', value: 1}

  - name: one node of three is down
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'up{job="orchestrator",instance="b"}', values: 0x30}
      - {series: 'orchestrator_leader{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_raft_members{job="orchestrator",instance="a",kind="voter"}', values: 3x30}
      - {series: 'orchestrator_raft_peers_heard{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_raft_failure_tolerance{job="orchestrator",instance="a"}', values: 0x30}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 30m
        exp_samples: []
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="warning"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="OrchestratorDown"}', value: 1}
          - {labels: '{alertname="OrchestratorMemberMissing"}', value: 1}
          - {labels: '{alertname="OrchestratorQuorumAtRisk"}', value: 1}

  - name: a single server is not a group at risk
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_raft_members{job="orchestrator",kind="voter"}', values: 1x30}
      - {series: 'orchestrator_raft_failure_tolerance{job="orchestrator"}', values: 0x30}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="warning"}[1h]))
        eval_time: 30m
        exp_samples: []

  - name: all nodes are down
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x4 0x9}
      - {series: 'up{job="orchestrator",instance="b"}', values: 1x2 0x11}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 4m
        exp_samples: []
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="OrchestratorGroupDown"}', value: 1}

  - name: all targets have left service discovery
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x4 stale}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="OrchestratorGroupDown"}', value: 1}
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="warning"}[1h]))
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="OrchestratorNotScraped"}', value: 1}

  - name: the majority is down
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_leader{job="orchestrator"}', values: 1x4 0x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="OrchestratorWithoutLeader"}', value: 1}

  - name: a second group
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_raft_findings{job="orchestrator",kind="second-group"}', values: 1x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="OrchestratorSecondGroup"}', value: 1}

  - name: full disks
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_raft_findings{job="orchestrator",kind="no-quorum"}', values: 1x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="OrchestratorCannotWrite"}', value: 1}

  - name: broken forwarding
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_raft_findings{job="orchestrator",kind="forwarding"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 30m
        exp_samples: []
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="warning"}[1h]))
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="OrchestratorGroupMisconfigured"}', value: 1}

  - name: a blocked recovery
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_recoveries_blocked{job="orchestrator"}', values: 1x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="OrchestratorRecoveryBlocked"}', value: 1}

  - name: recoveries stay disabled across a change of leader
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_recoveries_disabled{job="orchestrator",instance="a"}', values: 1x2 0x9}
      - {series: 'orchestrator_recoveries_disabled{job="orchestrator",instance="b"}', values: 0x2 1x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 4m
        exp_samples: []
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="OrchestratorRecoveriesDisabled"}', value: 1}

  - name: a cluster is not ready
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_failover_readiness{job="orchestrator",state="not-ready"}', values: 1x9}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 4m
        exp_samples: []
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="OrchestratorClusterNotReady"}', value: 1}

  - name: a store is out of sync
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_kv_in_sync{job="orchestrator",store="etcd"}', values: 0x30}
      - {series: 'orchestrator_kv_in_sync{job="orchestrator",store="consul"}', values: 1x30}
      - {series: 'orchestrator_kv_errors_total{job="orchestrator",store="etcd"}', values: 0+5x30}
    promql_expr_test:
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="OrchestratorKeyValueStoreOutOfSync"}', value: 1}
      - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing",severity="warning"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="OrchestratorKeyValueStoreFails"}', value: 1}

  - name: no writer, or two
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="shop",aspect="writes",level="critical"}', values: 1x9}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="shop",aspect="fencing",level="critical"}', values: 1x9}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="OrchestratorClusterTakesNoWrites"}', value: 1}
          - {labels: '{alertname="OrchestratorFormerMasterWritable"}', value: 1}

  - name: a critical problem of every aspect pages
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="writes",aspect="writes",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="fencing",aspect="fencing",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="endpoints",aspect="endpoints",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="protection",aspect="protection",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="failover",aspect="failover",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="replication",aspect="replication",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="durability",aspect="durability",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="settings",aspect="settings",level="critical"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="switchover",aspect="switchover",level="critical"}', values: 1x30}
    promql_expr_test:
      - expr: count(group by (cluster) (ALERTS{alertstate="firing",severity="critical"}))
        eval_time: 10m
        exp_samples:
          - {labels: '{}', value: 9}
      - expr: count(ALERTS{alertstate="firing",alertname="OrchestratorClusterCritical"})
        eval_time: 10m
        exp_samples:
          - {labels: '{}', value: 6}

  - name: a standby that stays behind raises a warning at both sites
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_source_lag_seconds{job="orchestrator",cluster="west"}', values: 0+60x30}
      - {series: 'orchestrator_guest_lag_seconds{job="orchestrator",cluster="east",server="db4:3306"}', values: 0+60x30}
    promql_expr_test:
      - expr: group by (cluster) (ALERTS{alertstate="firing",alertname="OrchestratorStandbyBehind"})
        eval_time: 12m
        exp_samples:
          - {labels: '{cluster="east"}', value: 1}
          - {labels: '{cluster="west"}', value: 1}

  - name: lost protection pages once, across an election, until it ends
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",instance="a",cluster="shop",aspect="protection",level="critical"}', values: 1x7 stale}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",instance="b",cluster="shop",aspect="protection",level="critical"}', values: _x9 1x5 stale}
      - {series: 'orchestrator_failover_readiness{job="orchestrator",state="not-ready"}', values: 1x7 0 1x5 0x9}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="OrchestratorProtectionLost"}', value: 1}
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="OrchestratorProtectionLost"}', value: 1}
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 18m
        exp_samples: []

  - name: suspended protection pages no one
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_cluster_problems{job="orchestrator",cluster="shop",aspect="protection",level="warning"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 20m
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="warning"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="OrchestratorClusterAtRisk"}', value: 1}

  - name: broken replication
    interval: 1m
    input_series:
      - {series: 'up{job="orchestrator",instance="a"}', values: 1x30}
      - {series: 'orchestrator_findings{job="orchestrator",code="DeadIntermediateMaster"}', values: 1x9}
      - {series: 'orchestrator_findings{job="orchestrator",code="MasterSingleReplicaDead"}', values: 1x9}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="OrchestratorSourceLost"}', value: 1}
      - expr: group by (alertname) (ALERTS{alertstate="firing",severity="warning"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="OrchestratorReplicationDegraded"}', value: 1}
