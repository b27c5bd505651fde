orchestrator_add_test(node_registry_test LABELS unit SOURCES node_registry_test.cpp DEPENDS orchestrator_node)
orchestrator_add_test(audit_file_test LABELS integration SOURCES audit_file_test.cpp DEPENDS orchestrator_node sandbox)
orchestrator_add_test(housekeeping_test LABELS unit SOURCES housekeeping_test.cpp DEPENDS orchestrator_node)
orchestrator_add_test(hook_examiner_test LABELS unit SOURCES hook_examiner_test.cpp DEPENDS orchestrator_node)
orchestrator_add_test(node_status_test LABELS unit
  SOURCES fitness_test.cpp load_test.cpp service_status_test.cpp state_directories_test.cpp
  DEPENDS orchestrator_node)

# Through the installed headers only.
orchestrator_add_test(embedded_node_test LABELS e2e TIMEOUT 180 OWN_PROGRAM SOURCES node_test.cpp
  DEPENDS e2e_harness orchestrator::node)
target_include_directories(embedded_node_test PRIVATE ../client)
