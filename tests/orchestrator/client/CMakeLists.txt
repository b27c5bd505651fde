orchestrator_add_test(client_calls_test LABELS unit OWN_PROGRAM SOURCES calls_test.cpp
  DEPENDS orchestrator::control orchestrator_api)
target_include_directories(client_calls_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/client")
orchestrator_add_test(client_wire_test LABELS unit OWN_PROGRAM SOURCES wire_test.cpp
  DEPENDS orchestrator::control orchestrator_shared Boost::json)
target_compile_definitions(client_wire_test PRIVATE OPENAPI_DOCUMENT="${PROJECT_SOURCE_DIR}/liborchestrator/src/web/openapi.json")

# orchestrator::Client and its example, against a real group.
if(ORCHESTRATOR_BUILD_EXAMPLES)
  orchestrator_add_test(client_control_test LABELS e2e TIMEOUT 240 OWN_PROGRAM
    SOURCES control_test.cpp
    DEPENDS e2e_harness orchestrator::client)
  add_dependencies(client_control_test example_take_over)
  target_compile_definitions(client_control_test PRIVATE TAKE_OVER_PROGRAM="$<TARGET_FILE:example_take_over>")
  target_include_directories(client_control_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/client")
endif()
