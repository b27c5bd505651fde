# What doctor, raft-status, the log and the metrics say of groups, recoveries and stores.
orchestrator_add_test(e2e_health_test LABELS e2e SOURCES alerts_test.cpp forwarding_test.cpp membership_test.cpp
  DEPENDS e2e_harness TIMEOUT 180)
