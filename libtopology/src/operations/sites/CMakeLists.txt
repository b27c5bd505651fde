# Replication from outside a cluster, and the promotion of a standby.
target_sources(topology_recovery PRIVATE
  other_site.cpp outside_source.cpp site_readings.cpp site_server.cpp source_checks.cpp standby_promotion.cpp)
