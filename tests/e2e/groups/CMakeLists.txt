# Groups whose addresses and members change, and groups that are backed up, restored and refounded.
orchestrator_add_test(e2e_groups_test LABELS e2e SOURCES disasters_test.cpp membership_test.cpp tokens_test.cpp
  DEPENDS failover_harness TIMEOUT 300)
