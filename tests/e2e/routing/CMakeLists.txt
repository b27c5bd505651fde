# Applications follow the master through commands and ProxySQL.
orchestrator_add_test(e2e_routing_test LABELS e2e SOURCES commands_test.cpp proxysql_test.cpp proxysql.cpp
  proxysql_contract_test.cpp DEPENDS failover_harness SQLiteCpp TIMEOUT 300)
orchestrator_add_long_test(e2e_long_proxysql_mysql
  env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2 $<TARGET_FILE:e2e_routing_test> "[mysql]")
orchestrator_add_long_test(e2e_long_rescue_manual
  "${CMAKE_CURRENT_SOURCE_DIR}/rescue_manual.sh" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}")
# They need Debian's bind9, bind9-dnsutils, iproute2 and iputils-arping.
foreach(example IN ITEMS nsupdate virtual-ip)
  orchestrator_add_long_test(e2e_long_${example} $<TARGET_FILE:e2e_routing_test> "[${example}]")
endforeach()
