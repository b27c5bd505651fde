# States crossed with actions on real servers. Building it does not build the programs, which E2E_PROGRAMS may name.
orchestrator_add_test(e2e_matrix_test LABELS e2e TIMEOUT 700 OWN_PROGRAM DEPENDS e2e_drivers topology::supervisor
  SOURCES matrix_test.cpp actions.cpp cell.cpp cluster.cpp drift.cpp groups.cpp judge.cpp reading.cpp states.cpp)
target_compile_definitions(e2e_matrix_test PRIVATE MATRIX_SOURCES="${CMAKE_CURRENT_SOURCE_DIR}")

foreach(vendor IN ITEMS mariadb mysql)
  set(run env ORCHESTRATOR_SANDBOX_MYSQL=8.4.2)
  foreach(mode IN ITEMS async semi-sync)
    orchestrator_add_long_test(e2e_long_matrix_${vendor}_${mode}
      ${run} "MATRIX_CELLS=^${vendor}/${mode}/" $<TARGET_FILE:e2e_matrix_test> "[cells]")
  endforeach()
  foreach(part IN ITEMS uneven sequences)
    orchestrator_add_long_test(e2e_long_matrix_${vendor}_${part}
      ${run} "MATRIX_CELLS=^${vendor}/" $<TARGET_FILE:e2e_matrix_test> "[${part}]")
  endforeach()
endforeach()
