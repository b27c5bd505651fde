# Planned operations: every fault at every change on the model, and each operation on real servers under writes.
orchestrator_add_test(operation_faults_test LABELS unit OWN_PROGRAM
  SOURCES failover_faults_test.cpp guards_test.cpp operation_faults_test.cpp refusals_test.cpp run_all_test.cpp
    "${PROJECT_SOURCE_DIR}/tests/support/virtual_time.cpp"
  DEPENDS topology::recovery orchestrator::net TIMEOUT 240)
target_include_directories(operation_faults_test PRIVATE
  "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/libtopology/src")
# It uses sockets, and therefore real time.
orchestrator_add_test(operation_server_test LABELS unit SOURCES server_test.cpp DEPENDS topology::recovery)
target_include_directories(operation_server_test PRIVATE
  "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/libtopology/src")

foreach(server IN ITEMS mariadb mysql)
  set(name operations_${server}_test)
  orchestrator_add_test(${name} LABELS integration
    SOURCES takeover_test.cpp takeover_hooks_test.cpp takeover_reports_test.cpp moves_test.cpp switches_test.cpp
      events_test.cpp takeover_load_test.cpp untidy_test.cpp fence_evidence_test.cpp dry_runs_test.cpp
    DEPENDS topology::supervisor orchestrator::net sandbox TIMEOUT 900)
  target_include_directories(${name} PRIVATE
    "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/tests/topology/operations/failover"
    "${PROJECT_SOURCE_DIR}/libtopology/src")
  orchestrator_add_long_test(operations_long_${server}
    "$<TARGET_FILE:$<TARGET_PROPERTY:${name},orchestrator_program>>" "[long]")
endforeach()
target_compile_definitions(operations_mysql_test PRIVATE TEST_WITH_MYSQL)
target_sources(operations_mysql_test PRIVATE without_gtid_test.cpp)
target_include_directories(operations_mysql_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/control")
