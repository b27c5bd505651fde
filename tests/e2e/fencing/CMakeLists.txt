# Old masters, certificates, and when a recovery may begin.
orchestrator_add_test(e2e_fencing_test LABELS e2e SOURCES attempts_test.cpp certificate_test.cpp old_master_test.cpp
  DEPENDS failover_harness TIMEOUT 180)
orchestrator_add_test(e2e_full_master_test LABELS e2e SOURCES full_master_test.cpp DEPENDS failover_harness TIMEOUT 300)
orchestrator_add_test(e2e_doubtful_data_test LABELS e2e SOURCES doubtful_data_test.cpp DEPENDS failover_harness
  TIMEOUT 400)
orchestrator_add_test(e2e_omissions_test LABELS e2e SOURCES omissions_test.cpp DEPENDS failover_harness TIMEOUT 400)
orchestrator_add_test(e2e_holds_test LABELS e2e SOURCES holds_test.cpp DEPENDS failover_harness TIMEOUT 300)
orchestrator_add_test(e2e_protection_test LABELS e2e SOURCES protection_test.cpp replica_sessions_test.cpp
  DEPENDS failover_harness TIMEOUT 300)
orchestrator_add_test(e2e_rebuild_test LABELS e2e SOURCES rebuild_test.cpp DEPENDS failover_harness TIMEOUT 300)
orchestrator_add_test(e2e_copy_test LABELS e2e SOURCES clone_test.cpp copy_script_test.cpp DEPENDS failover_harness
  TIMEOUT 400)
orchestrator_add_test(e2e_rewind_test LABELS e2e SOURCES supervised_rewind_test.cpp
  DEPENDS failover_harness topology::supervisor TIMEOUT 300)
orchestrator_add_test(e2e_restored_copy_test LABELS e2e SOURCES restored_copy_test.cpp DEPENDS failover_harness
  TIMEOUT 300)
orchestrator_add_test(e2e_recovery_block_test LABELS e2e SOURCES recovery_block_test.cpp DEPENDS failover_harness
  TIMEOUT 400)
orchestrator_add_test(e2e_safe_defaults_test LABELS e2e SOURCES safe_defaults_test.cpp DEPENDS failover_harness
  TIMEOUT 400)
orchestrator_add_test(e2e_write_alone_test LABELS e2e SOURCES write_alone_test.cpp DEPENDS failover_harness TIMEOUT 300)
orchestrator_add_test(e2e_extra_commits_test LABELS e2e SOURCES extra_commits_test.cpp DEPENDS failover_harness
  TIMEOUT 300)
orchestrator_add_test(e2e_rescue_test LABELS e2e SOURCES rescue_test.cpp DEPENDS failover_harness TIMEOUT 180)
orchestrator_add_long_test(e2e_long_rescue env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2
  "$<TARGET_FILE:$<TARGET_PROPERTY:e2e_rescue_test,orchestrator_program>>" "[long-rescue]")
