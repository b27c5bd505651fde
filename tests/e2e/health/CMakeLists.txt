# What doctor, raft-status, the log and the metrics say of groups, recoveries and stores.
orchestrator_add_test(e2e_health_test LABELS e2e SOURCES alerts_test.cpp forwarding_test.cpp membership_test.cpp
  DEPENDS e2e_harness TIMEOUT 180)

orchestrator_add_test(e2e_remedies_test LABELS e2e SOURCES remedies_test.cpp DEPENDS e2e_harness TIMEOUT 180)
target_compile_definitions(e2e_remedies_test PRIVATE OUTAGE_RUNBOOK="${PROJECT_SOURCE_DIR}/docs/how-to/outage.md")
orchestrator_add_long_test(e2e_long_remedies
  "$<TARGET_FILE:$<TARGET_PROPERTY:e2e_remedies_test,orchestrator_program>>" "[remedies]")

orchestrator_add_test(e2e_problems_test LABELS e2e SOURCES problems_test.cpp
  DEPENDS failover_harness orchestrator_client test_support TIMEOUT 240)
orchestrator_add_long_test(e2e_long_problems env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
  "$<TARGET_FILE:$<TARGET_PROPERTY:e2e_problems_test,orchestrator_program>>" "[mysql-problems]")

orchestrator_add_test(e2e_outages_test LABELS e2e SOURCES outages_test.cpp DEPENDS failover_harness TIMEOUT 240)
