# Set-up and routine work, as the manual describes them.
orchestrator_add_test(e2e_routine_test LABELS e2e
  SOURCES drain_test.cpp members_test.cpp notices_test.cpp stale_servers_test.cpp
  DEPENDS failover_harness orchestrator_client test_support TIMEOUT 240)
target_compile_definitions(e2e_routine_test PRIVATE MANUAL="${PROJECT_SOURCE_DIR}/docs/how-to")
orchestrator_add_test(e2e_setup_test LABELS e2e SOURCES add_replica_test.cpp installation_test.cpp setup_test.cpp
  DEPENDS failover_harness orchestrator_provisioning test_support TIMEOUT 480)
target_compile_definitions(e2e_setup_test PRIVATE MANUAL="${PROJECT_SOURCE_DIR}/docs/how-to")
orchestrator_add_long_test(e2e_long_setup env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2 $<TARGET_FILE:e2e_setup_test> "[mysql]")
orchestrator_add_test(e2e_fleet_test LABELS e2e SOURCES fleet_test.cpp
  DEPENDS failover_harness orchestrator_provisioning test_support TIMEOUT 300)
orchestrator_add_long_test(e2e_long_fleet env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
  "$<TARGET_FILE:$<TARGET_PROPERTY:e2e_fleet_test,orchestrator_program>>" "[mysql]")
orchestrator_add_long_test(e2e_long_routine env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2 $<TARGET_FILE:e2e_routine_test> "[mysql]")
orchestrator_add_test(e2e_retire_test LABELS e2e SOURCES retire_test.cpp DEPENDS failover_harness TIMEOUT 300)
orchestrator_add_test(e2e_every_route_test LABELS e2e SOURCES every_route_test.cpp
  DEPENDS failover_harness e2e_routes e2e_storage Boost::json TIMEOUT 240)
target_compile_definitions(e2e_every_route_test PRIVATE SOURCE_DIRECTORY="${PROJECT_SOURCE_DIR}")
orchestrator_add_test(e2e_large_fleet_test LABELS e2e SOURCES large_fleet_test.cpp OWN_PROGRAM DEPENDS replayed_fleet
  TIMEOUT 300)
