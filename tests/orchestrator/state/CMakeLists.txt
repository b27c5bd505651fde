# The parts by themselves.
orchestrator_add_test(state_test LABELS unit
  SOURCES proposal_test.cpp reference_test.cpp sample_commands.cpp sqlite_replacement_test.cpp sqlite_trouble_test.cpp state_service_test.cpp tables_test.cpp
  DEPENDS orchestrator_state SQLiteCpp SQLite3::SQLite3)
target_compile_definitions(state_test PRIVATE GOLDEN_COMMANDS="${CMAKE_CURRENT_SOURCE_DIR}/golden_commands.txt"
  STATE_REFERENCE="${CMAKE_CURRENT_SOURCE_DIR}/state-tables.md")

# What every database must do: one suite, run over each.
add_library(state_contract OBJECT commands_test.cpp events_test.cpp history_test.cpp recovery_commands_test.cpp sample_commands.cpp
  snapshot_test.cpp state_test.cpp)
orchestrator_configure_test_target(state_contract)
orchestrator_compile_tests_together(state_contract)
target_include_directories(state_contract PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(state_contract PUBLIC orchestrator_state test_main)
foreach(backend IN ITEMS memory file)
  orchestrator_add_test(state_contract_${backend}_test LABELS unit OWN_PROGRAM
    SOURCES ${backend}_backend.cpp DEPENDS state_contract)
endforeach()
set(trouble_label_mariadb integration)
set(trouble_label_mysql long)
foreach(server IN ITEMS mariadb mysql)
  orchestrator_add_test(state_contract_${server}_test LABELS integration OWN_PROGRAM
    SOURCES mysql_backend.cpp DEPENDS state_contract sandbox TIMEOUT 600)
  orchestrator_add_test(state_trouble_${server}_test LABELS ${trouble_label_${server}}
    SOURCES mysql_lease_test.cpp mysql_trouble_test.cpp mysql_backend.cpp DEPENDS orchestrator_state sandbox TIMEOUT 600)
endforeach()
target_compile_definitions(state_contract_mysql_test PRIVATE TEST_WITH_MYSQL)
target_compile_definitions(state_trouble_mysql_test PRIVATE TEST_WITH_MYSQL)
orchestrator_add_version_runs(MARIADB LONG state_contract_mariadb_test state_trouble_mariadb_test)

# Under Raft, in the simulator.
orchestrator_add_test(replicated_state_test LABELS simulation
  SOURCES replicated_state_test.cpp sample_commands.cpp DEPENDS orchestrator_state consensus::simulator)

foreach(name IN ITEMS state_test state_contract_memory_test state_contract_file_test state_contract_mariadb_test
    state_contract_mysql_test state_trouble_mariadb_test state_trouble_mysql_test replicated_state_test)
  target_include_directories(${name} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}/..")
endforeach()
