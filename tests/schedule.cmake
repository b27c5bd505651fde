# Which tests run side by side, and which start first. ./dev test gives ctest five jobs. A test counts as two, so that at
# most two of them share the two cores, unless it is listed here as waiting.

# These spend most of their time waiting for servers, and have no deadline that a busy machine could miss.
set(orchestrator_waiting_tests
  "sandbox_(mariadb|consul|program)_test"
  "(topology_gtid|mysql_session|mysql_tls|mysql_probe|control|control_settings|state_contract)_(mariadb|mysql)_test"
  "(rejoin|rewind|operations|master_recovery|read_only_master|resumed_recovery|production_conditions)_(mariadb|mysql)_test"
  "(recovery_trouble|state_trouble|certificate)_(mariadb|mysql)_test" "kvstore_(consul|etcd|zookeeper)_test"
  "e2e_(publishing|health|fencing|protection|rebuild|rewind|names|rejoin|replaced_master|kv_stores|failover_versions)_test" "reused_address_test"
  "deployment_test" "discovery_test" "master_event_test" "doctor_(backend_)?test" "example_.*_test"
  "e2e_(server_client|attributes|identity|tls_reload|backend_tls|consul|failover_by_hand|operators|readiness)_test"
  "e2e_(ed25519|mariadb_versions|mixed_versions|access_token|awkward_values|existing_setups)_test.*")

# These start first, so that none of them runs alone at the end. The others are ordered by their timeouts.
set(orchestrator_longest_tests "web_.*_test" "deployment_test" "docs_guides" "e2e_(sites|failover_chaos|leader_dies|group_nemesis)_test" "consumer_.*")

function(orchestrator_schedule_tests)
  get_directory_property(tests TESTS)
  foreach(test IN LISTS tests)
    get_test_property(${test} LABELS labels)
    get_test_property(${test} TIMEOUT cost)
    if(long IN_LIST labels OR NOT cost)
      continue()
    endif()
    set(jobs 2)
    foreach(pattern IN LISTS orchestrator_waiting_tests)
      if(test MATCHES "^${pattern}$")
        set(jobs 1)
      endif()
    endforeach()
    foreach(pattern IN LISTS orchestrator_longest_tests)
      if(test MATCHES "^${pattern}$")
        set(cost 10000)
      endif()
    endforeach()
    # ctest fills a free job with a waiting test at once, so one that needs two would not get its turn among them.
    if(jobs EQUAL 2)
      math(EXPR cost "${cost} + 1000")
    endif()
    set_tests_properties(${test} PROPERTIES PROCESSORS ${jobs} COST ${cost})
  endforeach()
endfunction()

# Schedules the tests of a folder when its CMakeLists.txt has been read. orchestrator_add_test calls it.
function(orchestrator_schedule_this_folder)
  cmake_language(DEFER GET_CALL schedule call)
  if(NOT call)
    cmake_language(DEFER ID schedule CALL orchestrator_schedule_tests)
    cmake_language(DEFER CALL orchestrator_assign_tiers)
  endif()
endfunction()
