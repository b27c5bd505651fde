orchestrator_add_test(command_line_test LABELS unit SOURCES command_line_test.cpp manual_page_test.cpp
  DEPENDS orchestrator_server)
