# What is wrong with a topology: a part of topology::core.
target_sources(topology_core PRIVATE
  analysis.cpp
  codes.cpp
  evidence_text.cpp
  facts.cpp
  name_list.cpp
  replica_health.cpp
  replica_word.cpp
  replication_links.cpp
  structure_text.cpp
  structure_warnings.cpp)
target_sources(topology_core PUBLIC FILE_SET HEADERS FILES
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/analysis.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/analysis_codes.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/analysis_facts.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/detail/replica_health.hpp"
  "${PROJECT_SOURCE_DIR}/libtopology/include/topology/detail/replication_links.hpp")
