# RaftCore, one feature a file, over a group of cores without I/O.
add_library(consensus_core_test_group STATIC group.cpp)
target_include_directories(consensus_core_test_group PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}"
  "${CMAKE_SOURCE_DIR}/libconsensus/src")
target_link_libraries(consensus_core_test_group PUBLIC consensus::core)
orchestrator_configure_test_target(consensus_core_test_group)

orchestrator_add_test(consensus_core_test LABELS unit
  SOURCES
    chaos_test.cpp
    election_test.cpp
    membership_test.cpp
    parts_test.cpp
    reads_test.cpp
    replication_test.cpp
    snapshot_test.cpp
  DEPENDS consensus_core_test_group)
