# Publishing targets that are not key-value stores: commands and ProxySQL.
add_library(orchestrator_routing STATIC
  client_paths.cpp
  command_target.cpp
  proxysql.cpp
  proxysql_admin.cpp
  proxysql_rows.cpp
  proxysql_stores.cpp)
orchestrator_configure_part(orchestrator_routing)
target_link_libraries(orchestrator_routing
  PUBLIC orchestrator_hooks orchestrator_logging orchestrator_views kvstore::kvstore topology::mysql
  PRIVATE orchestrator_shared fmt::fmt)
