# What changes servers: a part of topology::recovery.
target_sources(topology_recovery PRIVATE
  accounts.cpp
  binary_logs.cpp
  checks.cpp
  errant_gtids.cpp
  events.cpp
  moves.cpp
  outside_channel.cpp
  placements.cpp
  pseudo_gtid.cpp
  questions.cpp
  run.cpp
  source_switch.cpp
  switches.cpp
  takeover.cpp
  takeover_checks.cpp
  takeover_handover.cpp
  takeover_hooks.cpp
  takeover_outcome.cpp
  takeover_preparation.cpp way_back.cpp)
orchestrator_add_headers(topology recovery operations/request.hpp operations/run.hpp recovery/pseudo_gtid.hpp)
add_subdirectory(failover)
add_subdirectory(sites)
add_subdirectory(rejoin)
add_subdirectory(rebuild)
