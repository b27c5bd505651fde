# The simulator: its parts, its campaigns, and what they once found.
orchestrator_add_test(consensus_simulator_parts_test LABELS unit
  SOURCES linearizability_test.cpp random_test.cpp scenario_test.cpp shrink_test.cpp
  DEPENDS consensus::simulator)

orchestrator_add_test(consensus_simulation_test LABELS simulation TIMEOUT 300
  SOURCES campaign.cpp core_simulation_test.cpp
  DEPENDS consensus::simulator)

orchestrator_add_test(consensus_regression_test LABELS simulation
  SOURCES regression_test.cpp
  DEPENDS consensus::simulator)
target_compile_definitions(consensus_regression_test PRIVATE REGRESSIONS="${CMAKE_CURRENT_SOURCE_DIR}/regressions")

orchestrator_add_test(consensus_determinism_test LABELS simulation TIMEOUT 120
  SOURCES determinism_test.cpp
  DEPENDS consensus::simulator)

# Runs seeds and scenario files; see --help.
add_executable(raft-simulate raft_simulate.cpp whole_nodes.cpp)
orchestrator_configure_target(raft-simulate)
target_link_libraries(raft-simulate PRIVATE consensus::node_simulator consensus::simulator Boost::program_options)

# The embedder's example, and that it finds the mistake in it.
if(TARGET example_simulate_state_machine)
  add_test(NAME consensus_example_simulate_test COMMAND example_simulate_state_machine)
  add_test(NAME consensus_example_simulate_mistake_test COMMAND example_simulate_state_machine forgetful)
  set_tests_properties(consensus_example_simulate_test consensus_example_simulate_mistake_test
    PROPERTIES LABELS "simulation" TIMEOUT 60 ENVIRONMENT "${orchestrator_test_environment}")
  set_tests_properties(consensus_example_simulate_mistake_test PROPERTIES PASS_REGULAR_EXPRESSION "answers the command")
endif()

# Only with the test preset "long".
find_program(SECOND_COMPILER NAMES clang++-22 clang++)
if(SECOND_COMPILER AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  orchestrator_add_long_test(consensus_two_compilers
    "${CMAKE_CURRENT_SOURCE_DIR}/two_compilers.sh" $<TARGET_FILE:raft-simulate> "${SECOND_COMPILER}")
endif()
foreach(profile IN ITEMS calm network crash storage clock membership chaos swarm)
  orchestrator_add_long_test(consensus_campaign_${profile}
    "${PROJECT_SOURCE_DIR}/tests/long/campaign.sh" $<TARGET_FILE:raft-simulate> ${profile})
endforeach()
