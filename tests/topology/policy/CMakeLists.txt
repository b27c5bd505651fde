# Decisions about failures, without a server. Some tests build their policy from configuration keys.
orchestrator_add_test(recovery_decisions_test LABELS unit SOURCES
  absent_members_test.cpp
  deposed_master_test.cpp
  deposed_rival_test.cpp
  durability_test.cpp
  failure_scope_test.cpp
  holds_test.cpp
  interlocks_test.cpp
  members_test.cpp
  obstacles_test.cpp
  plan_test.cpp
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
target_compile_definitions(recovery_decisions_test PRIVATE HOLDS_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/holds.md")
