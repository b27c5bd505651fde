# The legacy JSON forms, without any I/O.
add_library(orchestrator_json STATIC
  discovery_metrics.cpp
  group_findings.cpp
  group_json.cpp
  instance_json.cpp
  objects.cpp
  quoted_message.cpp
  record_json.cpp
  recovery_json.cpp)
orchestrator_configure_part(orchestrator_json)
target_link_libraries(orchestrator_json PUBLIC orchestrator_shared orchestrator_state orchestrator_views topology::core topology::recovery
  PRIVATE orchestrator_logging Boost::json fmt::fmt)

# The routes.
add_library(orchestrator_api STATIC
  access_token.cpp
  addressing.cpp
  api_token.cpp
  legacy/api.cpp
  audit_line.cpp
  change_feed.cpp
  cluster_health.cpp
  control/acknowledgements.cpp
  control/annotations.cpp
  control/confirmation.cpp
  control/drains.cpp
  control/events.cpp
  control/execute.cpp
  control/fleet.cpp
  control/group.cpp
  control/history.cpp
  control/instances.cpp
  control/new_members.cpp
  control/protection.cpp
  control/operation_order.cpp
  control/operation_history.cpp
  control/operation_record.cpp
  control/pools.cpp
  control/predictions.cpp
  control/recoveries.cpp
  control/sites.cpp
  control/stores.cpp
  control/tags.cpp
  control/tokens.cpp
  envelope.cpp
  health_query.cpp
  legacy/master_view.cpp
  legacy/missing_routes.cpp
  named_instances.cpp
  operation_names.cpp
  plan_json.cpp
  legacy/probe_routes.cpp
  reachability.cpp
  readiness_json.cpp
  recorded_cluster.cpp
  recoveries.cpp
  legacy/reload_route.cpp
  owning_cluster.cpp
  reply.cpp
  reply_json.cpp
  request_values.cpp
  route_rules.cpp
  row_values.cpp
  legacy/routes_access.cpp
  legacy/routes_acknowledgement.cpp
  legacy/routes_analysis.cpp
  legacy/routes_annotation.cpp
  legacy/routes_api_token.cpp
  legacy/routes_cluster.cpp
  legacy/routes_discovery.cpp
  legacy/routes_events.cpp
  legacy/routes_group.cpp
  legacy/routes_health.cpp
  legacy/routes_instance.cpp
  legacy/routes_metrics.cpp
  legacy/routes_pool.cpp
  legacy/routes_readiness.cpp
  legacy/routes_record.cpp
  legacy/routes_recovery.cpp
  legacy/routes_recovery_record.cpp
  legacy/routes_operations.cpp
  legacy/routes_schema_change.cpp
  legacy/routes_stores.cpp
  legacy/routes_tag.cpp
  tag_expression.cpp
  token_scope.cpp)
orchestrator_configure_part(orchestrator_api)
target_link_libraries(orchestrator_api PUBLIC orchestrator_health orchestrator_http orchestrator_json orchestrator_state topology::core
  PRIVATE orchestrator_configuration orchestrator_logging Boost::json topology::mysql topology::supervisor OpenSSL::Crypto
    re2::re2)
