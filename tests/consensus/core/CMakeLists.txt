# The parts of RaftCore by themselves; ../scenario has whole cores.
orchestrator_add_test(consensus_core_test LABELS unit SOURCES parts_test.cpp DEPENDS consensus::core)
target_include_directories(consensus_core_test PRIVATE "${CMAKE_SOURCE_DIR}/libconsensus/src")
