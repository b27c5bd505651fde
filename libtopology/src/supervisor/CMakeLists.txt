# What a supervisor does: a part of topology::supervisor.
target_sources(topology_supervisor PRIVATE
  active_recoveries.cpp
  advisor.cpp
  aftermath.cpp
  certificate_settlement.cpp
  completed_commits.cpp
  crash_evidence.cpp
  deposed_master_watch.cpp
  deposed_masters.cpp
  drain.cpp
  drains.cpp
  file_store.cpp
  inspector.cpp
  last_master.cpp
  login_trials.cpp
  live_steps.cpp
  lost_replicas.cpp
  marker_injection.cpp
  master_inspection.cpp
  master_monitor.cpp
  memory_store.cpp
  operation_admission.cpp
  operation_ports.cpp
  planned_operations.cpp
  readiness_service.cpp
  rebuilds.cpp
  recovery_blocks.cpp
  recovery_hooks.cpp
  recovery_model.cpp
  recovery_run.cpp
  recovery_terms.cpp
  refusal_check.cpp
  rejoin_options.cpp
  repairs.cpp
  request_checks.cpp
  requests.cpp
  resumption.cpp
  server_settings.cpp
  stalled_masters.cpp
  stored_journal.cpp
  supervisor.cpp
  takeover_record.cpp
  undrain.cpp
  what_if.cpp)
orchestrator_add_headers(topology supervisor inspector.hpp supervisor.hpp supervisor/log.hpp supervisor/master_monitor.hpp
  supervisor/order.hpp supervisor/policy.hpp supervisor/ports.hpp supervisor/store.hpp)
