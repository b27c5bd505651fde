# Scripted groups of cores: a deterministic network and disks that the script steps by hand; one test for each case of
# tests/consensus/raft-cases.md that can be told this way.
add_library(consensus_scripted_disk STATIC disk.cpp)
orchestrator_configure_test_target(consensus_scripted_disk)
target_include_directories(consensus_scripted_disk PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(consensus_scripted_disk PUBLIC consensus::core)

orchestrator_add_test(consensus_scenario_test LABELS scenario
  SOURCES appends_test.cpp changes_test.cpp compaction_test.cpp election_test.cpp group.cpp invariants.cpp
    membership_test.cpp read_rounds_test.cpp read_test.cpp replication_test.cpp snapshot_test.cpp storage_test.cpp
    transfer_test.cpp votes_test.cpp
  DEPENDS consensus_scripted_disk)
