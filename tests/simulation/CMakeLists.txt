# The real supervisor against simulated servers: see docs/develop/simulator.md.
add_library(simulated_servers STATIC
  world/queries.cpp world/replication.cpp world/rewinds.cpp world/statements.cpp world/text.cpp world/variables.cpp
  world/world.cpp)
orchestrator_configure_target(simulated_servers)
target_include_directories(simulated_servers PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(simulated_servers PUBLIC fmt::fmt)
orchestrator_compile_support_together(simulated_servers)

foreach(server IN ITEMS mariadb mysql)
  set(name simulated_${server}_contract_test)
  orchestrator_add_test(${name} LABELS integration SOURCES contract_test.cpp
    DEPENDS simulated_servers topology::mysql sandbox TIMEOUT 300)
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src"
    "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/tests/topology/control")
  target_compile_definitions(${name} PRIVATE CONTRACTS="${CMAKE_CURRENT_SOURCE_DIR}/contracts.txt")
endforeach()
target_compile_definitions(simulated_mysql_contract_test PRIVATE TEST_WITH_MYSQL)
set_property(TEST simulated_mysql_contract_test APPEND PROPERTY ENVIRONMENT ORCHESTRATOR_SANDBOX_MYSQL=8.4.2)

# The sanitizers replace the same functions of the C library.
if(ORCHESTRATOR_SANITIZE OR NOT TARGET orchestrator_leader)
  return()
endif()
add_executable(simulate faults.cpp group.cpp judge.cpp judge_boundary.cpp judge_end.cpp judge_holds.cpp
  judge_losses.cpp judge_term.cpp judge_waits.cpp leader.cpp main.cpp node_process.cpp name_service.cpp run.cpp
  saved_transactions.cpp schedule.cpp session.cpp site_judge.cpp)
orchestrator_configure_target(simulate)
target_include_directories(simulate PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")
target_link_libraries(simulate PRIVATE simulated_servers orchestrator_leader Boost::program_options)
set_target_properties(simulate PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
orchestrator_compile_support_together(simulate)

# Without optimization, a schedule takes more than a second. 14 is no multiple of the number of modes.
add_test(NAME supervisor_schedules
  COMMAND simulate --check "${CMAKE_CURRENT_SOURCE_DIR}/schedules.txt" --every "$<IF:$<CONFIG:Debug>,14,1>" --jobs 2)
set_tests_properties(supervisor_schedules PROPERTIES LABELS scenario TIMEOUT 900)
orchestrator_set_test_targets(TESTS supervisor_schedules TARGETS simulate)
