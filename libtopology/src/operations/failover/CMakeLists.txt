# The steps of a recovery on real servers: a part of topology::recovery.
target_sources(topology_recovery PRIVATE
  catch_up.cpp
  failover.cpp
  fence.cpp
  followers.cpp
  freeze.cpp
  hand_over.cpp
  intermediate_master_recovery.cpp
  liveness_check.cpp
  living_master.cpp
  master_recovery.cpp
  preparation.cpp
  progress.cpp
  promotion.cpp
  read_only_master.cpp
  recovery_context.cpp
  remaining_receivers.cpp
  replica_connection.cpp
  replica_role.cpp
  replica_sessions.cpp
  replica_threads.cpp
  replica_waits.cpp
  rescue.cpp
  resumed_promotion.cpp
  successor_search.cpp
  successor_semi_sync.cpp
  trial_login.cpp
  unread_replicas.cpp)
target_sources(topology_recovery PUBLIC FILE_SET HEADERS FILES
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/intermediate_master_recovery.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/journal.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/master_recovery.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/ports.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/progress.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/read_only_master.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/recovery/report.hpp")
