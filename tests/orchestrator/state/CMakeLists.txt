# The parts by themselves.
orchestrator_add_test(state_test LABELS unit
  SOURCES proposal_test.cpp reference_test.cpp sample_commands.cpp sqlite_replacement_test.cpp sqlite_trouble_test.cpp state_service_test.cpp tables_test.cpp
  DEPENDS orchestrator_state SQLiteCpp SQLite::SQLite3)
target_compile_definitions(state_test PRIVATE GOLDEN_COMMANDS="${CMAKE_CURRENT_SOURCE_DIR}/golden_commands.txt"
  STATE_REFERENCE="${PROJECT_SOURCE_DIR}/docs/reference/state.md")

# What every database must do: one suite, run over each.
set(contract commands_test.cpp history_test.cpp recovery_commands_test.cpp sample_commands.cpp snapshot_test.cpp
  state_test.cpp)
orchestrator_add_test(state_contract_memory_test LABELS unit
  SOURCES ${contract} memory_backend.cpp DEPENDS orchestrator_state)
orchestrator_add_test(state_contract_file_test LABELS unit SOURCES ${contract} file_backend.cpp DEPENDS orchestrator_state)
foreach(server IN ITEMS mariadb mysql)
  orchestrator_add_test(state_contract_${server}_test LABELS integration
    SOURCES ${contract} mysql_backend.cpp DEPENDS orchestrator_state sandbox TIMEOUT 600)
  orchestrator_add_test(state_trouble_${server}_test LABELS integration
    SOURCES mysql_lease_test.cpp mysql_trouble_test.cpp mysql_backend.cpp DEPENDS orchestrator_state sandbox TIMEOUT 600)
endforeach()
target_compile_definitions(state_contract_mysql_test PRIVATE TEST_WITH_MYSQL)
target_compile_definitions(state_trouble_mysql_test PRIVATE TEST_WITH_MYSQL)
orchestrator_add_test_runs_with_mariadb(state_contract_mariadb_test state_trouble_mariadb_test)

# Under Raft, in the simulator.
orchestrator_add_test(replicated_state_test LABELS simulation
  SOURCES replicated_state_test.cpp sample_commands.cpp DEPENDS orchestrator_state consensus::simulator)

foreach(name IN ITEMS state_test state_contract_memory_test state_contract_file_test state_contract_mariadb_test
    state_contract_mysql_test state_trouble_mariadb_test state_trouble_mysql_test replicated_state_test)
  target_include_directories(${name} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}/..")
endforeach()
