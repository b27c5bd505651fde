# The values and the topology picture: unit and property tests, no server needed.
orchestrator_add_test(topology_values_test LABELS unit DEPENDS topology::core SOURCES
  binlog_coordinates_test.cpp
  instance_key_test.cpp
  instance_name_test.cpp
  instance_test.cpp
  mariadb_gtid_test.cpp
  mysql_gtid_set_test.cpp
  server_version_test.cpp
  transaction_set_test.cpp)

orchestrator_add_test(topology_gtid_property_test LABELS unit DEPENDS topology::core SOURCES gtid_property_test.cpp)

orchestrator_add_test(topology_picture_test LABELS unit DEPENDS topology::core SOURCES
  cluster_identity_test.cpp
  errant_gtid_test.cpp
  topology_parts_test.cpp
  topology_property_test.cpp
  topology_test.cpp)

orchestrator_add_test(topology_views_test LABELS unit DEPENDS topology::core SOURCES
  problems_test.cpp
  search_test.cpp
  topology_text_test.cpp)

orchestrator_add_test(write_facts_test LABELS unit DEPENDS topology::recovery SOURCES write_facts_test.cpp)
target_include_directories(write_facts_test PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")

# Against the servers that define the semantics.
orchestrator_add_test(topology_gtid_mariadb_test LABELS integration DEPENDS topology::core sandbox TIMEOUT 120
  SOURCES gtid_mariadb_test.cpp)
orchestrator_add_test(topology_gtid_mysql_test LABELS integration DEPENDS topology::core sandbox TIMEOUT 180
  SOURCES gtid_mysql_test.cpp)
