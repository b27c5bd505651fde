# Stores of logs and snapshots: one contract, several implementations.
add_library(consensus_storage_contract STATIC log_store_contract.cpp snapshot_store_contract.cpp)
orchestrator_configure_test_target(consensus_storage_contract)
target_include_directories(consensus_storage_contract PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(consensus_storage_contract PUBLIC consensus::storage test_main)

foreach(name IN ITEMS memory_log_store memory_snapshot_store sqlite_log_store file_snapshot_store)
  orchestrator_add_test(consensus_${name}_test LABELS unit SOURCES ${name}_test.cpp
    DEPENDS consensus_storage_contract)
endforeach()

foreach(name IN ITEMS sqlite_crash sqlite_damage sqlite_fault)
  orchestrator_add_test(consensus_${name}_test LABELS simulation TIMEOUT 240
    SOURCES ${name}_test.cpp log_workload.cpp stored_image.cpp
    DEPENDS consensus_storage_contract consensus::simulated_disk)
endforeach()
orchestrator_add_test(consensus_snapshot_crash_test LABELS simulation SOURCES snapshot_crash_test.cpp
  DEPENDS consensus_storage_contract consensus::simulated_disk)
orchestrator_add_test(consensus_killed_process_test LABELS integration SOURCES killed_process_test.cpp OWN_PROGRAM
  DEPENDS consensus_storage_contract)
orchestrator_add_long_test(consensus_long_killed_process $<TARGET_FILE:consensus_killed_process_test> "[long]")
orchestrator_add_test(consensus_full_disk_test LABELS integration SOURCES full_disk_test.cpp log_workload.cpp
  DEPENDS consensus_storage_contract)
