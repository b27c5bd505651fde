# What the server remembers: commands, records, their binary form, and the databases that keep them.
add_library(orchestrator_state STATIC
  annotations.cpp
  applier.cpp
  applier_events.cpp
  applier_recovery.cpp
  bytes.cpp
  cluster_commands.cpp
  commands_layout.cpp
  downgrade.cpp
  error.cpp
  layout.cpp
  lease_status.cpp
  mysql/mysql_connection.cpp
  mysql/mysql_database.cpp
  mysql/mysql_examination.cpp
  mysql/mysql_lease.cpp
  mysql/mysql_owner.cpp
  mysql/mysql_owner_watch.cpp
  mysql/mysql_schema.cpp
  mysql/mysql_settings.cpp
  operation_end.cpp
  owned_file.cpp
  process_mark.cpp
  proposal.cpp
  record_store.cpp
  records_layout.cpp
  replicated_state.cpp
  snapshot.cpp
  sqlite/sqlite_database.cpp
  sqlite/sqlite_replacement.cpp
  staged_tables.cpp
  state.cpp
  state_service.cpp
  tables.cpp
  topology_history.cpp
  value.cpp
  version.cpp)
orchestrator_configure_part(orchestrator_state)
target_link_libraries(orchestrator_state
  PUBLIC consensus::core topology::mysql orchestrator::boost
  PRIVATE orchestrator_configuration orchestrator_shared SQLiteCpp SQLite3::SQLite3 Boost::json fmt::fmt)
