# How planned operations change servers: a part of topology::recovery.
target_sources(topology_recovery PRIVATE
  log_scan.cpp operation.cpp operation_journal.cpp run_all.cpp server.cpp waits.cpp)
