# What is wrong with a topology: the table of codes, the facts behind it, the findings.
orchestrator_add_test(topology_analysis_test LABELS unit DEPENDS topology::core SOURCES
  codes_test.cpp
  evidence_test.cpp
  findings_test.cpp
  legacy_table_test.cpp
  property_test.cpp
  reachability_test.cpp
  replica_health_test.cpp
  semi_sync_master_test.cpp
  structure_warnings_test.cpp)
target_include_directories(topology_analysis_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology")

orchestrator_add_test(topology_error_number_test LABELS integration DEPENDS topology::mysql sandbox TIMEOUT 120
  SOURCES error_number_test.cpp)
target_include_directories(topology_error_number_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql")
