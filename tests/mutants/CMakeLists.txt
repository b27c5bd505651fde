# Faults built into RaftCore on purpose. The default suite only checks that they still fit the source; building and
# killing all of them is the test preset "mutants" (or: ctest -C Mutants -R consensus_mutants), which takes long; the
# preset "long" does it too.
find_program(PERL_PROGRAM perl REQUIRED)
set(mutate "${CMAKE_CURRENT_SOURCE_DIR}/mutate.pl")

add_test(NAME lint_mutants_fit COMMAND "${PERL_PROGRAM}" "${mutate}" --check "${CMAKE_SOURCE_DIR}")
set_tests_properties(lint_mutants_fit PROPERTIES LABELS lint TIMEOUT 30)
orchestrator_set_test_targets(TESTS lint_mutants_fit TARGETS build.ninja)

add_test(NAME consensus_mutants CONFIGURATIONS Mutants
  COMMAND "${PERL_PROGRAM}" "${mutate}" --run "${CMAKE_SOURCE_DIR}" "${CMAKE_BINARY_DIR}")
orchestrator_add_long_test(consensus_long_mutants
  "${PERL_PROGRAM}" "${mutate}" --run "${CMAKE_SOURCE_DIR}" "${CMAKE_BINARY_DIR}")
set_tests_properties(consensus_mutants PROPERTIES LABELS mutants TIMEOUT 7200)

orchestrator_schedule_this_folder()
