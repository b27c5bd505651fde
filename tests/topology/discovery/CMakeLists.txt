foreach(name IN ITEMS forgetting_test instance_names_test master_changes_test outside_names_test poll_schedule_test recorded_roles_test
    snapshot_schedule_test stored_observation_test turnstile_test)
  orchestrator_add_test(${name} LABELS unit SOURCES ${name}.cpp DEPENDS topology::discovery)
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")
endforeach()
orchestrator_add_test(discovery_test LABELS integration SOURCES discovery_test.cpp
  DEPENDS topology::discovery sandbox TIMEOUT 240)
orchestrator_add_test(discovery_identity_test LABELS integration
  SOURCES identity_test.cpp replicas_test.cpp DEPENDS topology::discovery sandbox TIMEOUT 240)
orchestrator_add_test(discovery_hidden_master_test LABELS integration SOURCES hidden_master_test.cpp
  DEPENDS topology::discovery sandbox TIMEOUT 240)
target_include_directories(discovery_identity_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology")
orchestrator_add_test(discovery_settled_test LABELS integration SOURCES settled_test.cpp
  DEPENDS topology::discovery sandbox)
orchestrator_add_test(discovery_clock_step_test LABELS integration SOURCES clock_step_test.cpp OWN_PROGRAM
  DEPENDS topology::discovery sandbox ${CMAKE_DL_LIBS})
orchestrator_add_test(master_event_test LABELS integration SOURCES master_event_test.cpp
  DEPENDS topology::discovery sandbox TIMEOUT 120)
if(TARGET example_discover_topology)
  orchestrator_add_test(example_discover_topology_test LABELS integration SOURCES discover_example_test.cpp
    DEPENDS sandbox TIMEOUT 120)
  target_compile_definitions(example_discover_topology_test PRIVATE
    EXAMPLE_PROGRAM="$<TARGET_FILE:example_discover_topology>")
  add_dependencies(example_discover_topology_test example_discover_topology)
endif()
