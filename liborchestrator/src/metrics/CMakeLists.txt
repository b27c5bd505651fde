# What the server tells those who watch it.
add_library(orchestrator_metrics STATIC
  legacy_metrics.cpp
  metrics.cpp
  node_figures.cpp
  process_figures.cpp
  recovery_times.cpp)
orchestrator_configure_part(orchestrator_metrics)
target_link_libraries(orchestrator_metrics
  PUBLIC consensus::core kvstore::kvstore orchestrator_hooks orchestrator_http topology::core topology::recovery
  PRIVATE prometheus-cpp::core fmt::fmt)
