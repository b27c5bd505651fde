# Tests of the shell client: its parts, and the program itself against a small server.
orchestrator_add_test(client_unit_test LABELS unit
  SOURCES answer_test.cpp commands_test.cpp endpoint_test.cpp explanation_test.cpp help_test.cpp names_test.cpp nearest_test.cpp options_test.cpp problem_report_test.cpp profile_test.cpp readiness_test.cpp recoveries_test.cpp
  DEPENDS orchestrator_shell orchestrator_transport Boost::json)

orchestrator_add_test(client_reference_page_test LABELS docs
  SOURCES reference_page_test.cpp
  DEPENDS orchestrator_shell)
target_compile_definitions(client_reference_page_test PRIVATE
  REFERENCE_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/client-commands.md")

orchestrator_add_test(client_program_test LABELS e2e TIMEOUT 120
  SOURCES completion_test.cpp operations_test.cpp program.cpp program_test.cpp server_program_test.cpp tls_test.cpp transport_test.cpp
  DEPENDS orchestrator_shell orchestrator::boost Boost::json)
add_dependencies(client_program_test orchestrator orchestrator-client)
target_compile_definitions(client_program_test PRIVATE CLIENT_PROGRAM="$<TARGET_FILE:orchestrator-client>"
  SERVER_PROGRAM="$<TARGET_FILE:orchestrator>")

# orchestrator -c without a server, and the Go program's state, on real servers.
orchestrator_add_test(client_go_state_test LABELS e2e TIMEOUT 120 OWN_PROGRAM
  SOURCES go_state_test.cpp
  DEPENDS e2e_harness SQLiteCpp SQLite3::SQLite3)

orchestrator_add_test(client_command_line_test LABELS e2e TIMEOUT 180 OWN_PROGRAM
  SOURCES command_line_test.cpp
  DEPENDS failover_harness test_support Boost::json)
