# What a supervisor decides, without I/O: a part of topology::supervisor.
target_sources(topology_supervisor PRIVATE
  absent_members.cpp
  cluster_record.cpp
  commit_watch.cpp
  contenders.cpp
  deposed_master.cpp
  deposed_rival.cpp
  drain_plan.cpp
  failure_scope.cpp
  fleet_evidence.cpp
  holder_relay_logs.cpp
  holds.cpp
  intent.cpp
  interrupted_replicas.cpp
  lost_downtime.cpp
  members.cpp
  own_settings.cpp
  obstacles.cpp
  operation_locks.cpp
  planning.cpp
  policy.cpp
  read_only_masters.cpp
  readiness.cpp
  readiness_inputs.cpp
  readiness_log.cpp
  readiness_rules.cpp
  recommendations.cpp
  recovery_history.cpp
  readiness_data.cpp
  recovery_order.cpp
  recovery_pace.cpp
  repair_rules.cpp
  role_rules.cpp
  step_remarks.cpp)
orchestrator_add_headers(topology supervisor supervisor/recommendations.hpp)
