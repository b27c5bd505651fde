# How operations and recoveries change servers: a part of topology::recovery.
target_sources(topology_recovery PRIVATE
  abandoned_commits.cpp account_trial.cpp acknowledgements.cpp applier_blockers.cpp applier_rollback.cpp configured_account.cpp
  guards.cpp journaled_terms.cpp journaling.cpp lock_waits.cpp log_scan.cpp operation.cpp operation_end.cpp operation_journal.cpp
  outside_changes.cpp prior_state.cpp recovery_journal.cpp reopening.cpp server.cpp source_checks.cpp waits.cpp
  restart_checks.cpp write_terms.cpp)
