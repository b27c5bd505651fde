# Turns the configuration into the options of the parts.
add_library(orchestrator_settings STATIC
  fleet_settings.cpp
  group_settings.cpp
  log_compression.cpp
  raft_addresses.cpp
  recovery_policies.cpp)
orchestrator_configure_part(orchestrator_settings)
target_link_libraries(orchestrator_settings
  PUBLIC orchestrator_configuration orchestrator_group topology::supervisor
  PRIVATE orchestrator_hooks orchestrator_logging fmt::fmt ZLIB::ZLIB orchestrator::zstd)
