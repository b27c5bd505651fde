# What crosses the boundary of a cluster: outside sources, standbys, readers of the binary log, and a trial node.
orchestrator_add_test(e2e_boundary_test LABELS e2e
  SOURCES fed_cluster_test.cpp log_readers_test.cpp observe_only_test.cpp published_keys_test.cpp
    release_upgrade_test.cpp site_pair_test.cpp standby_test.cpp
  DEPENDS failover_harness orchestrator_provisioning test_support TIMEOUT 600)
target_compile_definitions(e2e_boundary_test PRIVATE MANUAL="${PROJECT_SOURCE_DIR}/docs/how-to")
orchestrator_add_long_test(e2e_long_boundary env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
  "$<TARGET_FILE:$<TARGET_PROPERTY:e2e_boundary_test,orchestrator_program>>" "[mysql]")
