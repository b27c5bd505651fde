add_test(NAME monitoring_alerts_test
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/promtool_test.sh" "${PROJECT_SOURCE_DIR}")
set_tests_properties(monitoring_alerts_test PROPERTIES LABELS docs TIMEOUT 60 SKIP_RETURN_CODE 77)
orchestrator_set_test_targets(TESTS monitoring_alerts_test TARGETS build.ninja)

orchestrator_schedule_this_folder()
