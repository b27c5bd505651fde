# Signals and log sinks around a node.
add_library(orchestrator_serve STATIC log_line.cpp logging.cpp process_limits.cpp server.cpp)
orchestrator_configure_target(orchestrator_serve)
target_include_directories(orchestrator_serve PUBLIC "${PROJECT_SOURCE_DIR}/apps/orchestrator")
target_link_libraries(orchestrator_serve PUBLIC orchestrator::node PRIVATE orchestrator_service fmt::fmt spdlog::spdlog)

# The command line and the offline commands.
add_library(orchestrator_server STATIC
  client_command.cpp
  command_line.cpp
  manual.cpp
  temporary_server.cpp)
orchestrator_configure_target(orchestrator_server)
target_link_libraries(orchestrator_server
  PUBLIC orchestrator_serve
  PRIVATE Boost::json Boost::program_options fmt::fmt)

add_executable(orchestrator ../main.cpp)
orchestrator_configure_target(orchestrator)
target_link_libraries(orchestrator PRIVATE orchestrator_server orchestrator_setup fmt::fmt)
install(TARGETS orchestrator RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT server)
if(CMAKE_RUNTIME_OUTPUT_DIRECTORY)
  configure_file(../orchestrator-rebuild-mariadb.sh "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/orchestrator-rebuild-mariadb" COPYONLY)
endif()
install(PROGRAMS ../orchestrator-rebuild-mariadb.sh DESTINATION "${CMAKE_INSTALL_BINDIR}" RENAME orchestrator-rebuild-mariadb
  COMPONENT server)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/examples/hooks" DESTINATION "${CMAKE_INSTALL_DATADIR}/orchestrator"
  USE_SOURCE_PERMISSIONS COMPONENT server)
