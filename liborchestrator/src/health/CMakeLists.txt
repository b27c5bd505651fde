# The verdict on a cluster, and the notices and records that follow from it, without any I/O.
add_library(orchestrator_health STATIC causes.cpp problem_notices.cpp protection_events.cpp records.cpp verdict.cpp
  words.cpp work.cpp writes.cpp)
orchestrator_configure_part(orchestrator_health)
target_link_libraries(orchestrator_health PUBLIC orchestrator_state orchestrator_views topology::recovery
  PRIVATE orchestrator_shared Boost::json fmt::fmt)
