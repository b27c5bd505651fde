# What only the leader does: probing, recording what was seen, publishing masters.
add_library(orchestrator_leader STATIC
  address_cache.cpp
  configured_stores.cpp
  key_registry.cpp
  leader_services.cpp
  master_events.cpp
  member_events.cpp
  observation_log.cpp
  other_groups.cpp
  published_key_rows.cpp
  published_keys.cpp
  published_masters.cpp
  published_replicas.cpp
  publishing.cpp
  stream_targets.cpp
  recorded_fleet.cpp
  recorder.cpp
  recording.cpp
  renamed_instance.cpp
  repair_check.cpp
  repair_prober.cpp
  replica_reconciler.cpp
  routing_targets.cpp
  store_set.cpp
  store_status.cpp
  store_writes.cpp)
orchestrator_configure_part(orchestrator_leader)
target_link_libraries(orchestrator_leader
  PUBLIC orchestrator_group orchestrator_logging orchestrator_recovery orchestrator_routing orchestrator_settings orchestrator_state orchestrator_views topology::discovery kvstore::kvstore
  PRIVATE orchestrator_control kvstore::consul kvstore::etcd kvstore::kubernetes Boost::json fmt::fmt)
if(TARGET kvstore::zookeeper)
  target_link_libraries(orchestrator_leader PRIVATE kvstore::zookeeper)
  target_compile_definitions(orchestrator_leader PRIVATE ORCHESTRATOR_WITH_ZOOKEEPER)
endif()
