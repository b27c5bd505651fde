# Each example is a program of one page and also a test.
add_executable(example_publish_master publish_master.cpp)
orchestrator_configure_target(example_publish_master)
target_link_libraries(example_publish_master PRIVATE kvstore::consul)

add_executable(example_read_key read_key.cpp)
orchestrator_configure_target(example_read_key)
target_link_libraries(example_read_key PRIVATE kvstore::consul)

add_executable(example_single_node single_node.cpp)
orchestrator_configure_target(example_single_node)
target_link_libraries(example_single_node PRIVATE consensus::node consensus::storage consensus::transport)

add_executable(example_discover_topology discover_topology.cpp)
orchestrator_configure_target(example_discover_topology)
target_link_libraries(example_discover_topology PRIVATE topology::discovery)

add_executable(example_list_lagging_replicas list_lagging_replicas.cpp)
orchestrator_configure_target(example_list_lagging_replicas)
target_link_libraries(example_list_lagging_replicas PRIVATE topology::supervisor)

add_executable(example_simulate_state_machine simulate_state_machine.cpp)
orchestrator_configure_target(example_simulate_state_machine)
target_link_libraries(example_simulate_state_machine PRIVATE consensus::simulator)

add_executable(example_replicated_counter replicated_counter.cpp)
orchestrator_configure_target(example_replicated_counter)
target_link_libraries(example_replicated_counter PRIVATE consensus::node consensus::storage consensus::transport)

add_executable(example_recover_topology recover_topology.cpp)
orchestrator_configure_target(example_recover_topology)
target_link_libraries(example_recover_topology PRIVATE topology::recovery)

add_executable(example_follow_master haproxy/follow_master.cpp)
orchestrator_configure_target(example_follow_master)
target_link_libraries(example_follow_master PRIVATE kvstore::consul)

add_executable(example_supervise_topology supervise_topology.cpp)
orchestrator_configure_target(example_supervise_topology)
target_link_libraries(example_supervise_topology PRIVATE topology::supervisor kvstore::consul)

if(TARGET orchestrator::client)
  add_executable(example_take_over take_over.cpp)
  orchestrator_configure_target(example_take_over)
  target_link_libraries(example_take_over PRIVATE orchestrator::client)

  foreach(example IN ITEMS rolling_patch watch_clusters)
    add_executable(example_${example} ${example}.cpp)
    orchestrator_configure_target(example_${example})
    target_link_libraries(example_${example} PRIVATE orchestrator::control)
  endforeach()
endif()

if(TARGET orchestrator::node)
  add_executable(example_embed_node embed_node.cpp)
  orchestrator_configure_target(example_embed_node)
  target_link_libraries(example_embed_node PRIVATE orchestrator::node)

  add_executable(example_schema_change_gate_test schema_change_gate_test.cpp)
  orchestrator_configure_target(example_schema_change_gate_test)
  target_link_libraries(example_schema_change_gate_test PRIVATE orchestrator::testing)
endif()

# They spend their time in the libraries, so optimizing them would only lengthen the build.
get_directory_property(examples BUILDSYSTEM_TARGETS)
foreach(example IN LISTS examples)
  target_compile_options(${example} PRIVATE $<$<CONFIG:Release>:-O0>)
endforeach()
