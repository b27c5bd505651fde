# Real processes that are killed, frozen, emptied, spoiled, cut off from each other and left without room.
add_executable(consensus_list_member list_member.cpp keyed_lists.cpp)
orchestrator_configure_test_target(consensus_list_member)
target_link_libraries(consensus_list_member PRIVATE consensus::node consensus::storage consensus::transport)

add_library(consensus_process_workload STATIC cluster.cpp workload.cpp)
orchestrator_configure_test_target(consensus_process_workload)
target_link_libraries(consensus_process_workload PUBLIC consensus::simulator sandbox test_main)
target_compile_definitions(consensus_process_workload PUBLIC LIST_MEMBER="$<TARGET_FILE:consensus_list_member>")
add_dependencies(consensus_process_workload consensus_list_member)

foreach(name IN ITEMS nemesis partition small_disk)
  orchestrator_add_test(consensus_${name}_test LABELS e2e TIMEOUT 240 OWN_PROGRAM
    SOURCES ${name}_test.cpp DEPENDS consensus_process_workload)
  orchestrator_add_long_test(consensus_long_${name}
    "${PROJECT_SOURCE_DIR}/tests/long/nemesis.sh" $<TARGET_FILE:consensus_${name}_test>)
endforeach()
