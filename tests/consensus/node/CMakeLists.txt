# The node: its pure parts, and whole groups of nodes.
orchestrator_add_test(consensus_node_parts_test LABELS unit
  SOURCES applier_test.cpp early_restore_test.cpp list_machine.cpp requests_test.cpp
  DEPENDS consensus::node)
target_include_directories(consensus_node_parts_test PRIVATE "${CMAKE_SOURCE_DIR}/libconsensus/src")

orchestrator_add_test(consensus_scripted_leader_test LABELS integration
  SOURCES list_machine.cpp scripted_leader_test.cpp ../transport/recorder.cpp
  DEPENDS consensus::node consensus::storage consensus::transport)
target_include_directories(consensus_scripted_leader_test PRIVATE
  "${CMAKE_SOURCE_DIR}/libconsensus/src" "${CMAKE_SOURCE_DIR}/tests/consensus")

# Whole groups in one process, on real disks and sockets.
orchestrator_add_test(consensus_group_test LABELS integration TIMEOUT 120
  SOURCES absent_members_test.cpp damage_test.cpp group.cpp group_test.cpp list_machine.cpp newcomers_test.cpp
  DEPENDS consensus::node consensus::storage consensus::transport sandbox)

orchestrator_add_test(consensus_any_port_test LABELS integration SOURCES any_port_test.cpp user_code_test.cpp list_machine.cpp
  DEPENDS consensus::node consensus::storage consensus::transport)

if(TARGET example_replicated_counter)
  orchestrator_add_test(consensus_counter_example_test LABELS integration SOURCES counter_example_test.cpp
    DEPENDS sandbox TIMEOUT 90)
  target_compile_definitions(consensus_counter_example_test PRIVATE
    EXAMPLE_PROGRAM="$<TARGET_FILE:example_replicated_counter>" SINGLE_NODE_PROGRAM="$<TARGET_FILE:example_single_node>")
  add_dependencies(consensus_counter_example_test example_replicated_counter example_single_node)
endif()
