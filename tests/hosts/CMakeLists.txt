# The Debian packages on hosts that boot with systemd. It needs root and mmdebstrap.
if(TARGET orchestrator AND TARGET orchestrator-client AND NOT ORCHESTRATOR_SANITIZE)
  orchestrator_add_long_test(long_hosts "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}")
  set_tests_properties(long_hosts PROPERTIES TIMEOUT 3600)
endif()
