# The recovery of a dead master, against real servers; each program is built once for MariaDB and once for MySQL.
foreach(name IN ITEMS master_recovery production_conditions read_only_master resumed_recovery)
  foreach(server IN ITEMS mariadb mysql)
    orchestrator_add_test(${name}_${server}_test LABELS integration SOURCES ${name}_test.cpp
      DEPENDS topology::recovery sandbox TIMEOUT 480)
    target_include_directories(${name}_${server}_test PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src"
      "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/tests/topology/control")
    if(server STREQUAL "mysql")
      target_compile_definitions(${name}_${server}_test PRIVATE TEST_WITH_MYSQL)
    endif()
  endforeach()
endforeach()

orchestrator_add_test(recovery_journal_test LABELS unit SOURCES journal_test.cpp DEPENDS topology::recovery)

# What a certificate says of lost masters, likewise.
foreach(server IN ITEMS mariadb mysql)
  orchestrator_add_test(certificate_${server}_test LABELS integration SOURCES certificate_test.cpp
    DEPENDS topology::discovery topology::recovery sandbox TIMEOUT 480)
  target_include_directories(certificate_${server}_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql"
    "${PROJECT_SOURCE_DIR}/tests/topology/control" "${PROJECT_SOURCE_DIR}/tests/topology/detection")
endforeach()
target_compile_definitions(certificate_mysql_test PRIVATE TEST_WITH_MYSQL)

if(TARGET example_recover_topology)
  orchestrator_add_test(example_recover_topology_test LABELS integration SOURCES recover_example_test.cpp
    DEPENDS sandbox TIMEOUT 120)
  target_compile_definitions(example_recover_topology_test PRIVATE EXAMPLE_PROGRAM="$<TARGET_FILE:example_recover_topology>")
  add_dependencies(example_recover_topology_test example_recover_topology)
endif()

# What happened to others, against both servers.
foreach(server IN ITEMS mariadb mysql)
  orchestrator_add_test(recovery_trouble_${server}_test LABELS integration SOURCES
    accounts_test.cpp busy_replicas_test.cpp
    late_servers_test.cpp semi_sync_role_test.cpp uneven_replicas_test.cpp ways_out_test.cpp
    DEPENDS topology::recovery sandbox TIMEOUT 480)
  target_include_directories(recovery_trouble_${server}_test PRIVATE
    "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/tests/topology/control")
  if(server STREQUAL "mysql")
    target_compile_definitions(recovery_trouble_${server}_test PRIVATE TEST_WITH_MYSQL)
  endif()
endforeach()
