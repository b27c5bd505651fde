# Composes the parts into a node: leadership, the HTTP service and periodic work.
add_library(orchestrator_node STATIC
  agreement_watch.cpp
  api_ports.cpp
  api_settings.cpp
  audit_file.cpp
  backend.cpp
  backend_watch.cpp
  go_import.cpp
  go_migration.cpp
  go_state.cpp
  go_tables.cpp
  graphite_sender.cpp
  embedded_ports.cpp
  earlier_restoration.cpp
  event_reader.cpp
  fitness.cpp
  credential_watch.cpp
  fitness_watch.cpp
  group_watch.cpp
  hook_examiner.cpp
  housekeeping.cpp
  http_service.cpp
  leadership_controller.cpp
  load.cpp
  local_access.cpp
  node_health.cpp
  node_metrics.cpp
  node_registry.cpp
  operation_port.cpp
  operator_store.cpp
  program_version.cpp
  problem_watch.cpp
  program_checks.cpp
  readiness_port.cpp
  recovery_port.cpp
  recovery_watch.cpp
  request_drain.cpp
  service_status.cpp
  standby_watch.cpp
  state_access.cpp
  state_directories.cpp
  timed_state_machine.cpp
  voter_views.cpp
  write_metrics.cpp)
orchestrator_configure_part(orchestrator_node)
set_source_files_properties(program_version.cpp PROPERTIES COMPILE_DEFINITIONS ORCHESTRATOR_VERSION="${PROJECT_VERSION}")
target_link_libraries(orchestrator_node
  PUBLIC orchestrator_api orchestrator_leader
  PRIVATE orchestrator_provisioning orchestrator_web Boost::json SQLiteCpp fmt::fmt)

# Node and Settings. Whoever links only this target cannot include a private header.
add_library(orchestrator_embedded STATIC disaster_recovery.cpp local_node.cpp node.cpp node_run.cpp own_request.cpp
  reloader.cpp settings.cpp)
orchestrator_configure_public(orchestrator_embedded node diagnostic.hpp doctor.hpp local_node.hpp log.hpp node.hpp
  node_ports.hpp settings.hpp setup.hpp)
target_link_libraries(orchestrator_embedded
  PUBLIC orchestrator::client kvstore::kvstore
  PRIVATE orchestrator_doctor orchestrator_node orchestrator_provisioning SQLiteCpp fmt::fmt)
