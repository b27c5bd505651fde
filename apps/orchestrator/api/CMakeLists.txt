# JSON text by itself; the log needs no more.
add_library(orchestrator_json_writer STATIC json_writer.cpp)
orchestrator_configure_target(orchestrator_json_writer)
target_include_directories(orchestrator_json_writer PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")

# The legacy JSON forms, without any I/O.
add_library(orchestrator_json STATIC
  analysis_json.cpp
  certificate_json.cpp
  discovery_metrics.cpp
  group_findings.cpp
  group_json.cpp
  instance_document.cpp
  instance_json.cpp
  objects.cpp
  quoted_message.cpp
  record_json.cpp
  recovery_json.cpp
  timestamps.cpp)
orchestrator_configure_target(orchestrator_json)
target_include_directories(orchestrator_json PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(orchestrator_json PUBLIC orchestrator_json_writer orchestrator_state topology::core topology::recovery
  PRIVATE orchestrator_logging Boost::json fmt::fmt)

# The routes.
add_library(orchestrator_api STATIC
  access_token.cpp
  addressing.cpp
  api.cpp
  audit_line.cpp
  change_feed.cpp
  envelope.cpp
  forget_audit.cpp
  master_view.cpp
  missing_routes.cpp
  named_instances.cpp
  plan_json.cpp
  probe_routes.cpp
  reachability.cpp
  readiness.cpp
  readiness_json.cpp
  recorded_cluster.cpp
  recoveries.cpp
  reload_route.cpp
  rejoin.cpp
  request_values.cpp
  routes_access.cpp
  routes_acknowledgement.cpp
  routes_analysis.cpp
  routes_annotation.cpp
  routes_cluster.cpp
  routes_discovery.cpp
  routes_events.cpp
  routes_group.cpp
  routes_health.cpp
  routes_instance.cpp
  routes_metrics.cpp
  routes_pool.cpp
  routes_readiness.cpp
  routes_record.cpp
  routes_recovery.cpp
  routes_recovery_record.cpp
  routes_rejoin.cpp
  routes_stores.cpp
  routes_tag.cpp
  simple_duration.cpp
  tag_expression.cpp)
orchestrator_configure_target(orchestrator_api)
target_link_libraries(orchestrator_api PUBLIC orchestrator_http orchestrator_json orchestrator_state topology::core
  PRIVATE orchestrator_logging topology::mysql OpenSSL::Crypto)
