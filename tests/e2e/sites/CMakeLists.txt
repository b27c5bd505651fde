# The deployment that `orchestrator setup --nodes` makes, on three sites and under faults.
add_library(clock_shift MODULE clock_shift.cpp)
orchestrator_configure_target(clock_shift)
orchestrator_add_test(e2e_sites_test LABELS e2e TIMEOUT 900 OWN_PROGRAM DEPENDS failover_harness
  SOURCES sites_test.cpp deployment.cpp faults.cpp opening_faults.cpp rebuild_faults.cpp relay_log_faults.cpp hold_faults.cpp
    bypass_faults.cpp only_copy_faults.cpp operator_faults.cpp promotion_faults.cpp claims.cpp links.cpp return_faults.cpp rounds.cpp ssh_hosts.cpp)
add_dependencies(e2e_sites_test clock_shift statement_gate)
target_compile_definitions(e2e_sites_test PRIVATE
  SITES_PRELOAD="$<TARGET_FILE:clock_shift>:$<TARGET_FILE:statement_gate>")

# A process can make only one deployment, so this case has a run of its own.
add_test(NAME e2e_claims_test COMMAND e2e_sites_test "[claims]")
set_tests_properties(e2e_claims_test PROPERTIES LABELS e2e TIMEOUT 600 SKIP_RETURN_CODE 77
  ENVIRONMENT "${orchestrator_test_environment}")
orchestrator_set_test_targets(TESTS e2e_claims_test TARGETS e2e_sites_test)

foreach(vendor IN ITEMS mariadb mysql)
  orchestrator_add_long_test(e2e_long_sites_${vendor}
    env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2 CHAOS_DATABASE=${vendor} $<TARGET_FILE:e2e_sites_test> "[every-fault]")
  orchestrator_add_long_test(e2e_long_claims_${vendor} env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
    CHAOS_DATABASE=${vendor} CLAIM_LINKS=all $<TARGET_FILE:e2e_sites_test> "[claims]")
  orchestrator_add_long_test(e2e_long_busy_sites_${vendor} env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
    CHAOS_DATABASE=${vendor} CHAOS_LOAD=busy $<TARGET_FILE:e2e_sites_test> "[every-fault]")
endforeach()
