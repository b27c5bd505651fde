# The rules that every operation, recovery and prediction asks: a part of topology::recovery.
target_sources(topology_recovery PRIVATE
  admission.cpp commits.cpp objections.cpp occasions.cpp relay_logs.cpp server_ids.cpp sources.cpp writes.cpp)
