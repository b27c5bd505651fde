# Programs that print figures; ctest tries one of them, and figures.pl. Build them with the release preset.
function(orchestrator_add_bench name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;DEPENDS")
  add_executable(${name} ${arg_SOURCES})
  orchestrator_configure_target(${name})
  target_link_libraries(${name} PRIVATE ${arg_DEPENDS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bench")
endfunction()

add_test(NAME bench_figures COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/figures_test.sh" "${PROJECT_SOURCE_DIR}")
set_tests_properties(bench_figures PROPERTIES LABELS docs TIMEOUT 60)
orchestrator_set_test_targets(TESTS bench_figures TARGETS build.ninja)

orchestrator_add_bench(topology_bench SOURCES topology_bench.cpp DEPENDS topology::core)
orchestrator_add_bench(storage_bench SOURCES storage_bench.cpp DEPENDS consensus::storage)
orchestrator_add_bench(probe_bench SOURCES probe_bench.cpp DEPENDS topology::mysql sandbox)

if(TARGET consensus::simulator)
  orchestrator_add_bench(consensus_core_bench SOURCES consensus_core_bench.cpp DEPENDS consensus::simulator)
endif()

if(TARGET consensus::node)
  orchestrator_add_bench(consensus_bench DEPENDS sandbox SOURCES
    consensus/consensus_bench.cpp consensus/group.cpp consensus/measure.cpp consensus/member_process.cpp
    consensus/report.cpp)
  # The members that it runs are in a folder of their own, because they are no benchmarks by themselves.
  orchestrator_add_bench(consensus_bench_node DEPENDS consensus::node consensus::storage SOURCES
    consensus/client_load.cpp consensus/consensus_bench_node.cpp consensus/filled_counter.cpp)
  set_target_properties(consensus_bench_node PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bench/consensus")
  add_dependencies(consensus_bench consensus_bench_node)
  add_test(NAME consensus_bench_smoke COMMAND consensus_bench --smoke)
  set_tests_properties(consensus_bench_smoke PROPERTIES LABELS integration TIMEOUT 120 ENVIRONMENT "${orchestrator_test_environment}")
endif()

if(TARGET e2e_harness)
  orchestrator_add_bench(server_bench SOURCES server_bench.cpp DEPENDS e2e_harness)
  add_library(replayed_fleet STATIC replayed_fleet.cpp replayed_rows.cpp)
  orchestrator_configure_target(replayed_fleet)
  target_link_libraries(replayed_fleet PUBLIC e2e_harness fmt::fmt)
  target_include_directories(replayed_fleet INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}")
  orchestrator_add_bench(fleet_bench SOURCES fleet_bench.cpp DEPENDS replayed_fleet test_support)
  orchestrator_add_bench(breadth_bench SOURCES breadth_bench.cpp
    DEPENDS replayed_fleet e2e_routes orchestrator_shell test_support)
  orchestrator_add_bench(failover_bench SOURCES failover_bench.cpp failover_run.cpp DEPENDS failover_harness test_support)
  orchestrator_add_bench(rebuild_bench SOURCES rebuild_bench.cpp DEPENDS failover_harness topology::mysql)
  orchestrator_add_bench(relocate_bench SOURCES relocate_bench.cpp DEPENDS failover_harness)
  orchestrator_add_bench(pseudo_gtid_bench SOURCES pseudo_gtid_bench.cpp DEPENDS failover_harness)
  orchestrator_add_bench(takeover_bench SOURCES takeover_bench.cpp DEPENDS failover_harness test_support)
  orchestrator_add_bench(endurance_bench SOURCES endurance_bench.cpp DEPENDS failover_harness fmt::fmt test_support)
  foreach(kind IN ITEMS failovers switchovers)
    orchestrator_add_long_test(endurance_${kind} $<TARGET_FILE:endurance_bench> ${kind})
  endforeach()
  orchestrator_add_bench(group_bench SOURCES group_bench.cpp provisioning/large_state.cpp
    DEPENDS e2e_harness orchestrator_group orchestrator_state fmt::fmt test_support)
  orchestrator_add_bench(client_bench SOURCES client_bench.cpp DEPENDS e2e_harness orchestrator::control test_support)
  orchestrator_add_bench(command_bench SOURCES command_bench.cpp DEPENDS e2e_harness test_support)
  orchestrator_add_bench(history_bench SOURCES history_bench.cpp provisioning/large_state.cpp
    DEPENDS failover_harness orchestrator_group orchestrator_state fmt::fmt)
  orchestrator_add_bench(provisioning_bench
    SOURCES provisioning/byte_copy.cpp provisioning/large_state.cpp provisioning/provisioning_bench.cpp
    DEPENDS e2e_harness orchestrator_group orchestrator_state SQLiteCpp SQLite3::SQLite3 fmt::fmt)
endif()

if(TARGET orchestrator_leader AND TARGET kvstore::zookeeper)
  orchestrator_add_bench(publishing_bench SOURCES publishing_bench.cpp
    DEPENDS orchestrator_leader kvstore::consul kvstore::etcd kvstore::zookeeper sandbox test_support)
  target_include_directories(publishing_bench PRIVATE ../kvstore ../topology)
endif()

orchestrator_add_bench(transport_bench SOURCES transport_bench.cpp
  DEPENDS consensus::transport sandbox test_support)
