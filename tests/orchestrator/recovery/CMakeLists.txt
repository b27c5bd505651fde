# The node's implementations of the supervisor's ports: hooks and the store.
orchestrator_add_test(live_steps_test LABELS unit SOURCES live_steps_test.cpp DEPENDS orchestrator_recovery)
target_include_directories(live_steps_test PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")

orchestrator_add_test(store_contract_test LABELS integration SOURCES store_contract_test.cpp
  DEPENDS orchestrator_node sandbox)
