# The supervisor without a node. These tests also run under AddressSanitizer in CI, so they link libtopology only.
orchestrator_add_test(certificate_settlement_test LABELS unit SOURCES certificate_settlement_test.cpp lease_test.cpp
  dead_replica_sessions_test.cpp job_list_test.cpp
  DEPENDS topology::supervisor orchestrator::net)
target_include_directories(certificate_settlement_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology"
  "${PROJECT_SOURCE_DIR}/libtopology/src")

orchestrator_add_test(completed_commits_test LABELS integration SOURCES completed_commits_test.cpp
  DEPENDS topology::supervisor orchestrator::net sandbox)
target_include_directories(completed_commits_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql"
  "${PROJECT_SOURCE_DIR}/tests/topology/control" "${PROJECT_SOURCE_DIR}/libtopology/src")

orchestrator_add_test(fence_list_test LABELS integration SOURCES fence_list_test.cpp marker_injection_test.cpp
  DEPENDS topology::supervisor sandbox)
target_include_directories(fence_list_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql"
  "${PROJECT_SOURCE_DIR}/libtopology/src")

orchestrator_add_test(supervisor_lifetime_test LABELS integration SOURCES lifetime_test.cpp
  DEPENDS topology::supervisor sandbox TIMEOUT 120)
target_include_directories(supervisor_lifetime_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql"
  "${PROJECT_SOURCE_DIR}/libtopology/src")

orchestrator_add_test(inspector_test LABELS integration SOURCES inspector_test.cpp DEPENDS topology::supervisor sandbox)
target_include_directories(inspector_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql")
if(TARGET example_list_lagging_replicas)
  target_compile_definitions(inspector_test PRIVATE LAG_EXAMPLE="$<TARGET_FILE:example_list_lagging_replicas>")
  add_dependencies(inspector_test example_list_lagging_replicas)
endif()
