# The choice of successors and new sources: pure, no server needed.
orchestrator_add_test(recovery_choice_test LABELS unit DEPENDS topology::recovery SOURCES
  choice_data_test.cpp
  choice_mariadb_test.cpp
  choice_preference_test.cpp
  choice_property_test.cpp
  choice_veto_test.cpp
  data_mark_test.cpp
  errant_events_test.cpp
  missed_commits_test.cpp
  write_term_test.cpp
  relocation_test.cpp
  reported_cases_test.cpp
  semi_sync_test.cpp)
target_include_directories(recovery_choice_test PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")

# What a recovery may say of its losses: pure, too.
orchestrator_add_test(recovery_certificate_test LABELS unit DEPENDS topology::recovery SOURCES
  certificate_json_test.cpp
  certificate_property_test.cpp
  certificate_test.cpp)
