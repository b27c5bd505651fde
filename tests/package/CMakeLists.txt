# The Debian packages: made, installed on a machine without the checkout, at work, upgraded, removed.
if(TARGET orchestrator AND TARGET orchestrator-client AND NOT ORCHESTRATOR_SANITIZE)
  add_test(NAME package_debian
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}")
  set_tests_properties(package_debian PROPERTIES LABELS package TIMEOUT 1800 SKIP_RETURN_CODE 77)
  orchestrator_add_long_test(package_portable
    bash "${CMAKE_CURRENT_SOURCE_DIR}/portable.sh" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}")
endif()

orchestrator_schedule_this_folder()
