# What is probed, recorded and published when addresses, stores and the server's own state change.
orchestrator_add_test(e2e_publishing_test LABELS e2e SOURCES recorded_state_test.cpp other_writers_test.cpp
  former_keys_test.cpp full_store_test.cpp readers_test.cpp
  DEPENDS e2e_harness TIMEOUT 180)

# A process of its own, because it enters a private network.
orchestrator_add_test(old_address_test LABELS integration SOURCES old_address_test.cpp
  DEPENDS topology::discovery sandbox TIMEOUT 180)
target_include_directories(old_address_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology")
