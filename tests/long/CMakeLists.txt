# What the test preset "long" (or: ctest -C long -L long) does before and after its runs. It takes hours; less or more of
# it by environment variables:
#   LONG_FIRST_SEED (100000), LONG_SEEDS (20000)  of each profile of the simulator
#   LONG_NODE_SEEDS (2000)                        of each profile of whole nodes
#   LONG_NEMESIS_SEEDS (3), NEMESIS_ROUNDS (20)   of each test with real processes
#   LONG_CHAOS_MINUTES (60), CHAOS_SECONDS (300)  of failovers under chaos in all, and with each seed
#   LONG_CHAOS_SEED (1000)                        the one before the first
#   LONG_KILLS (2000)                             of the process that writes to a log store
#   LONG_MUTANT_SEEDS (100)                       of the simulator for each mutant
add_test(NAME long_begin CONFIGURATIONS long COMMAND "${CMAKE_COMMAND}" -E rm -rf "${CMAKE_BINARY_DIR}/long")
set_tests_properties(long_begin PROPERTIES LABELS long FIXTURES_SETUP long)

add_test(NAME long_report CONFIGURATIONS long
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/report.sh" "${CMAKE_BINARY_DIR}/long")
set_tests_properties(long_report PROPERTIES LABELS long FIXTURES_CLEANUP long)

# The second build gets the options of this one, so that most of it comes from the compiler cache.
if(TARGET orchestrator AND ORCHESTRATOR_MYSQL_CLIENT STREQUAL mariadb)
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  set(options "")
  foreach(name IN ITEMS CMAKE_BUILD_TYPE CMAKE_CXX_COMPILER CMAKE_CXX_FLAGS_${type} ORCHESTRATOR_UNITY_BUILD
      ORCHESTRATOR_SANITIZE ORCHESTRATOR_WARNINGS_AS_ERRORS)
    list(APPEND options "-D${name}=${${name}}")
  endforeach()
  orchestrator_add_long_test(client_libraries "${CMAKE_CURRENT_SOURCE_DIR}/client_libraries.sh" "${PROJECT_SOURCE_DIR}"
    "${PROJECT_BINARY_DIR}" "$<TARGET_FILE:$<TARGET_PROPERTY:e2e_failover_test,orchestrator_program>>" ${options})
endif()

# Each makes a build of its own, beside this one.
foreach(name IN ITEMS newest_toolchain arm64)
  orchestrator_add_long_test(${name} "${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}")
endforeach()

# Kubernetes: they need root and ./dev setup --kubernetes --mysql 5.7.20,8.4.2.
if(TARGET orchestrator AND TARGET orchestrator-client AND TARGET kvstore_kubernetes_test)
  function(orchestrator_add_kubernetes_test name script)
    orchestrator_add_long_test(kubernetes_${name} "${PROJECT_SOURCE_DIR}/tests/kubernetes/${script}.sh"
      "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}" ${ARGN})
    set_tests_properties(kubernetes_${name} PROPERTIES LABELS "long;kubernetes" TIMEOUT 1800)
  endfunction()
  orchestrator_add_kubernetes_test(services services
    "$<TARGET_FILE:$<TARGET_PROPERTY:kvstore_kubernetes_test,orchestrator_program>>")
  orchestrator_add_kubernetes_test(chart chart)
  orchestrator_add_kubernetes_test(percona operators percona)
  orchestrator_add_kubernetes_test(bitpoke operators bitpoke)
  orchestrator_add_kubernetes_test(image image)
  orchestrator_add_kubernetes_test(pods pods)
endif()

if(NOT ORCHESTRATOR_SANITIZE)
  orchestrator_add_long_test(recovery_with_sanitizers
    "${PROJECT_SOURCE_DIR}/dev" test --preset asan-quick -L recovery -R _mysql_test)
  orchestrator_add_long_test(group_with_thread_sanitizer "${PROJECT_SOURCE_DIR}/dev" test --preset tsan
    --target server_group_test --target log_behind_state_test -R "^(server_group|log_behind_state)_test")
endif()
