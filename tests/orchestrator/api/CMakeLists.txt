orchestrator_add_test(api_json_test LABELS unit
  SOURCES analysis_json_test.cpp discovery_metrics_test.cpp group_findings_test.cpp instance_json_test.cpp json_writer_test.cpp
    objects_test.cpp quoted_message_test.cpp recovery_json_test.cpp timestamps_test.cpp
  DEPENDS orchestrator_json)
orchestrator_add_test(api_routes_test LABELS unit
  SOURCES access_token_test.cpp answered_here_test.cpp master_view_test.cpp missing_routes_test.cpp route_contract_test.cpp routes_access_test.cpp
    route_rules_test.cpp
    routes_acknowledgement_test.cpp routes_analysis_test.cpp routes_recovery_test.cpp routes_recovery_record_test.cpp
    routes_operations_test.cpp
    routes_cluster_test.cpp reload_route_test.cpp routes_discovery_test.cpp routes_group_test.cpp
    routes_annotation_test.cpp routes_health_test.cpp routes_instance_test.cpp routes_pool_test.cpp
    routes_readiness_test.cpp routes_record_test.cpp
    routes_tag_test.cpp simple_duration_test.cpp tag_expression_test.cpp
  DEPENDS orchestrator_api)
orchestrator_add_test(api_probe_routes_test LABELS unit SOURCES probe_routes_test.cpp DEPENDS orchestrator_api)
orchestrator_add_test(api_health_test LABELS unit SOURCES health_verdict_test.cpp DEPENDS orchestrator_api)
target_include_directories(api_health_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology")
