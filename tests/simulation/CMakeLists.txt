# The real supervisor against simulated servers: see docs/develop/simulator.md.
if(NOT TARGET orchestrator_simulated_servers)
  return()
endif()

foreach(server IN ITEMS mariadb mysql)
  set(name simulated_${server}_contract_test)
  orchestrator_add_test(${name} LABELS integration SOURCES contract_test.cpp
    DEPENDS orchestrator_simulated_servers topology::mysql sandbox TIMEOUT 300)
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src"
    "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/tests/topology/control")
  target_compile_definitions(${name} PRIVATE CONTRACTS="${CMAKE_CURRENT_SOURCE_DIR}/contracts.txt")
endforeach()
target_compile_definitions(simulated_mysql_contract_test PRIVATE TEST_WITH_MYSQL)
set_property(TEST simulated_mysql_contract_test APPEND PROPERTY ENVIRONMENT ORCHESTRATOR_SANDBOX_MYSQL=8.4.2)

# The sanitizers replace the same functions of the C library.
if(ORCHESTRATOR_SANITIZE)
  return()
endif()
add_executable(simulate faults.cpp group.cpp judge.cpp judge_boundary.cpp judge_end.cpp judge_holds.cpp
  judge_losses.cpp judge_term.cpp judge_waits.cpp leader.cpp main.cpp node_process.cpp run.cpp
  schedule.cpp site_judge.cpp)
orchestrator_configure_target(simulate)
target_include_directories(simulate PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")
target_link_libraries(simulate PRIVATE orchestrator_simulated_sessions Boost::program_options)
set_target_properties(simulate PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
orchestrator_compile_support_together(simulate)

# Without optimization, a schedule takes more than a second. 14 is no multiple of the number of modes.
add_test(NAME supervisor_schedules
  COMMAND simulate --check "${CMAKE_CURRENT_SOURCE_DIR}/schedules.txt" --every "$<IF:$<CONFIG:Debug>,14,1>" --jobs 2)
set_tests_properties(supervisor_schedules PROPERTIES LABELS scenario TIMEOUT 900)
orchestrator_set_test_targets(TESTS supervisor_schedules TARGETS simulate)
