# What the leader does about failures: detection, recovery, hooks, and what is left to do afterwards.
add_library(orchestrator_recovery STATIC
  active_recoveries.cpp
  aftermath.cpp
  certificate_settlement.cpp
  contenders.cpp
  deposed_master.cpp
  deposed_master_watch.cpp
  deposed_masters.cpp
  failure_scope.cpp
  fleet_evidence.cpp
  grants_check.cpp
  live_steps.cpp
  lost_replicas.cpp
  master_monitor.cpp
  obstacles.cpp
  planning.cpp
  read_only_masters.cpp
  readiness.cpp
  readiness_log.cpp
  readiness_rules.cpp
  readiness_service.cpp
  recovery_history.cpp
  recovery_hooks.cpp
  recovery_order.cpp
  recovery_pace.cpp
  recovery_run.cpp
  recovery_service.cpp
  refusal_check.cpp
  rejoin_options.cpp
  replaced_masters.cpp
  replicated_journal.cpp
  resumption.cpp
  server_settings.cpp
  step_remarks.cpp)
orchestrator_configure_target(orchestrator_recovery)
target_link_libraries(orchestrator_recovery
  PUBLIC orchestrator_api orchestrator_group orchestrator_hooks orchestrator_metrics orchestrator_settings orchestrator_state
    topology::discovery topology::recovery
  PRIVATE orchestrator_logging orchestrator::net Boost::json fmt::fmt spdlog::spdlog)
