# Passes log entries to the sink of their node.
add_library(orchestrator_logging STATIC log.cpp)
orchestrator_configure_part(orchestrator_logging)
target_link_libraries(orchestrator_logging
  PUBLIC orchestrator::net fmt::fmt
  PRIVATE orchestrator_shared topology::core)
