# The commands that operators run around a recovery.
add_library(orchestrator_hooks STATIC
  hook_list.cpp
  hook_process.cpp
  hook_report.cpp
  hook_runner.cpp
  hook_values.cpp
  placeholders.cpp
  spawn.cpp)
orchestrator_configure_part(orchestrator_hooks)
target_link_libraries(orchestrator_hooks
  PUBLIC orchestrator_configuration topology::core orchestrator::boost
  PRIVATE orchestrator_logging fmt::fmt)
