# Whether a master is dead: the judgement is a part of topology::core, the watches one of topology::discovery.
target_sources(topology_core PRIVATE failure_judgement.cpp)
target_sources(topology_core PUBLIC FILE_SET HEADERS FILES
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/failure_judgement.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/master_watch.hpp")
target_sources(topology_discovery PRIVATE
  contact.cpp
  failure_detector.cpp
  investigation.cpp
  master_ping.cpp
  master_watch.cpp
  ping_history.cpp
  receiver_restart.cpp
  refusal_check.cpp
  replica_memory.cpp
  replica_watch.cpp
  verdict.cpp)
target_sources(topology_discovery PUBLIC FILE_SET HEADERS FILES
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/failure_detector.hpp")
