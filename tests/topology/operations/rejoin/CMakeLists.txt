# Old masters that come back: the comparison without a server, fencing and rejoining with real ones.
orchestrator_add_test(extra_transactions_test LABELS unit SOURCES extra_transactions_test.cpp
  DEPENDS topology::recovery)

# Each program is built once for MariaDB and once for MySQL.
foreach(server IN ITEMS mariadb mysql)
  orchestrator_add_test(rejoin_${server}_test LABELS integration SOURCES fence_test.cpp rejoin_test.cpp
    DEPENDS topology::recovery sandbox TIMEOUT 240)
  target_include_directories(rejoin_${server}_test PRIVATE
    "${PROJECT_SOURCE_DIR}/tests/topology/mysql" "${PROJECT_SOURCE_DIR}/tests/topology/control")
  if(server STREQUAL "mysql")
    target_compile_definitions(rejoin_${server}_test PRIVATE TEST_WITH_MYSQL)
  endif()
endforeach()
