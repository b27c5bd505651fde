# What makes the server a service of its machine: the service manager, the state's directories.
add_library(orchestrator_service STATIC
  notify_socket.cpp
  service_notifier.cpp
  service_status.cpp
  state_directories.cpp)
orchestrator_configure_target(orchestrator_service)
target_include_directories(orchestrator_service PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(orchestrator_service PUBLIC orchestrator_api orchestrator_configuration
  PRIVATE orchestrator_logging fmt::fmt spdlog::spdlog)

target_link_libraries(orchestrator_server PRIVATE orchestrator_service)
target_link_options(orchestrator PRIVATE LINKER:-z,relro,-z,now)
orchestrator_install_program_text(orchestrator server "${CMAKE_INSTALL_MANDIR}/man8/orchestrator.8" -manual orchestrator)
orchestrator_install_program_text(orchestrator server "${CMAKE_INSTALL_MANDIR}/man5/orchestrator.conf.json.5"
  -manual orchestrator.conf.json)
orchestrator_install_program_text(orchestrator server "${CMAKE_INSTALL_DATADIR}/bash-completion/completions/orchestrator"
  -completion bash)
orchestrator_optimise_lightly(orchestrator_service)
