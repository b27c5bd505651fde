# What the leader decides about failures, without a server.
orchestrator_add_test(recovery_decisions_test LABELS unit SOURCES
  certificate_json_test.cpp
  certificate_settlement_test.cpp
  cluster_filter_test.cpp
  deposed_master_test.cpp
  deposed_rival_test.cpp
  failure_scope_test.cpp
  live_steps_test.cpp
  obstacles_test.cpp
  read_only_masters_test.cpp
  readiness_log_test.cpp
  readiness_test.cpp
  recovery_history_test.cpp
  recovery_pace_test.cpp
  repair_rules_test.cpp
  two_writers_test.cpp
  DEPENDS orchestrator_recovery)
target_include_directories(recovery_decisions_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology"
  "${PROJECT_SOURCE_DIR}/libtopology/src")

orchestrator_add_test(store_contract_test LABELS integration SOURCES store_contract_test.cpp
  DEPENDS orchestrator_server sandbox)

orchestrator_add_test(fence_list_test LABELS integration SOURCES fence_list_test.cpp DEPENDS topology::supervisor sandbox)
target_include_directories(fence_list_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql"
  "${PROJECT_SOURCE_DIR}/libtopology/src")
