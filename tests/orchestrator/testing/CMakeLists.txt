# A program of its own, since the library replaces the sessions of whatever it is linked with.
add_executable(simulated_cluster_tests cluster_test.cpp events_test.cpp lost_leader_test.cpp operation_ids_test.cpp)
orchestrator_configure_test_target(simulated_cluster_tests)
target_link_libraries(simulated_cluster_tests PRIVATE test_main orchestrator::testing)
set_target_properties(simulated_cluster_tests PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
add_test(NAME simulated_cluster_test COMMAND simulated_cluster_tests)
set_tests_properties(simulated_cluster_test PROPERTIES LABELS scenario TIMEOUT 300)
orchestrator_set_test_targets(TESTS simulated_cluster_test TARGETS simulated_cluster_tests)
orchestrator_schedule_this_folder()
