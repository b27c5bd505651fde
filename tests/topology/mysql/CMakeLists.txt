# The MySQL adapter: pure parts without a server; sessions and probes against real servers.
orchestrator_add_test(mysql_decode_test LABELS unit SOURCES
  answer_pace_test.cpp
  decode_channels_test.cpp
  decode_test.cpp
  dialect_test.cpp
  part_schedule_test.cpp
  probe_batch_test.cpp
  replica_list_test.cpp
  result_set_test.cpp
  DEPENDS topology::mysql)
target_include_directories(mysql_decode_test PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")

# Each program against a real server is built once for MariaDB and once for MySQL.
function(add_mysql_integration_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES")
  foreach(server IN ITEMS mariadb mysql)
    orchestrator_add_test(${name}_${server}_test LABELS integration SOURCES ${arg_SOURCES}
      DEPENDS topology::mysql sandbox TIMEOUT 240)
  endforeach()
  target_compile_definitions(${name}_mysql_test PRIVATE TEST_WITH_MYSQL)
endfunction()

add_mysql_integration_test(mysql_session SOURCES session_test.cpp)
add_mysql_integration_test(mysql_tls SOURCES tls_test.cpp)
add_mysql_integration_test(mysql_probe SOURCES probe_test.cpp)
add_mysql_integration_test(mysql_probe_trouble SOURCES probe_trouble_test.cpp)
orchestrator_add_test(mysql_distance_test LABELS integration SOURCES distance_test.cpp DEPENDS topology::mysql sandbox)
orchestrator_add_test(mysql_partition_test LABELS integration OWN_PROGRAM SOURCES partition_test.cpp
  DEPENDS topology::mysql sandbox)
orchestrator_add_test(mysql_maxscale_test LABELS unit SOURCES maxscale_test.cpp DEPENDS topology::mysql sandbox)
orchestrator_add_test(mysql_plugin_test LABELS integration SOURCES plugin_test.cpp DEPENDS topology::mysql sandbox)
target_compile_definitions(mysql_plugin_test PRIVATE TEST_WITH_MYSQL)
orchestrator_add_test(mysql_host_book_test LABELS integration SOURCES host_book_test.cpp
  DEPENDS topology::mysql sandbox TIMEOUT 120)
orchestrator_add_test(mysql_ed25519_mariadb_test LABELS integration SOURCES clear_text_test.cpp ed25519_test.cpp
  DEPENDS topology::mysql sandbox TIMEOUT 120)
# For tests/long/client_libraries.sh: what a connection must do with either client library.
foreach(server IN ITEMS mariadb mysql)
  set(program client_library_on_${server})
  add_executable(${program} EXCLUDE_FROM_ALL session_test.cpp tls_test.cpp)
  orchestrator_configure_test_target(${program})
  target_link_libraries(${program} PRIVATE test_main topology::mysql sandbox)
  set_target_properties(${program} PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
endforeach()
target_sources(client_library_on_mariadb PRIVATE clear_text_test.cpp)
target_compile_definitions(client_library_on_mysql PRIVATE TEST_WITH_MYSQL)
orchestrator_add_version_runs(MARIADB LONG
  mysql_session_mariadb_test mysql_tls_mariadb_test mysql_probe_mariadb_test mysql_probe_trouble_mariadb_test)
# That build has yaSSL, and offers no TLS with the test's certificates.
set_tests_properties(mysql_tls_mysql_test_with_5.7.20 PROPERTIES DISABLED TRUE)
