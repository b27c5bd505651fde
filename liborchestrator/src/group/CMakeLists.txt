# This node's part in the group that replicates the state.
add_library(orchestrator_group STATIC
  backup_file.cpp
  damaged_log.cpp
  founding.cpp
  group.cpp
  group_record.cpp
  guarded_transport.cpp
  log_behind_state.cpp
  log_replay.cpp
  membership_rules.cpp
  node_identity.cpp
  node_name.cpp
  node_ports.cpp
  old_group_check.cpp
  participant.cpp
  peer_watch.cpp
  state_client.cpp
  survivor_log.cpp)
orchestrator_configure_part(orchestrator_group)
target_link_libraries(orchestrator_group
  PUBLIC orchestrator_shared consensus::node consensus::storage consensus::transport orchestrator::boost orchestrator_state
  PRIVATE orchestrator_logging fmt::fmt OpenSSL::Crypto)
