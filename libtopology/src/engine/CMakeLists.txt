# How operations and recoveries change servers: a part of topology::recovery.
target_sources(topology_recovery PRIVATE
  acknowledgements.cpp journaling.cpp log_scan.cpp operation.cpp operation_journal.cpp prior_state.cpp
  recovery_journal.cpp run_all.cpp server.cpp waits.cpp)
