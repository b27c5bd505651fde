orchestrator_add_test(command_line_test LABELS unit SOURCES command_line_test.cpp manual_page_test.cpp
  DEPENDS orchestrator_server)
orchestrator_add_test(log_line_test LABELS unit SOURCES log_line_test.cpp
  DEPENDS orchestrator_serve orchestrator_logging Boost::json spdlog::spdlog)
