# Connects topology::Supervisor with the replicated state, hooks, the log and metrics.

add_library(orchestrator_recovery STATIC
  hook_port.cpp
  lost_operations.cpp
  replicated_store.cpp
  state_server.cpp
  supervisor_events.cpp)
orchestrator_configure_part(orchestrator_recovery)
target_link_libraries(orchestrator_recovery
  PUBLIC orchestrator_group orchestrator_hooks orchestrator_metrics orchestrator_settings
    orchestrator_state topology::supervisor
  PRIVATE orchestrator_logging fmt::fmt)
