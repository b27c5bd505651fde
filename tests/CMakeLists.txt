# orchestrator_add_test(NAME LABELS … SOURCES … DEPENDS … [TIMEOUT seconds]) makes one Catch2 program and one ctest
# entry of the same name. Labels: unit, scenario, simulation, integration, e2e, fuzz, package, docs, lint.
add_library(test_main STATIC support/catch_main.cpp)
target_include_directories(test_main PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/support")
orchestrator_configure_target(test_main)
# Tests are compiled for the compiler's speed, not for their own; what they test is optimised.
target_compile_options(test_main PRIVATE $<$<CONFIG:Release>:-O0>)

# What a sanitizer reports ends the program, so that a test sees it in a server too that it kills at the end.
set(orchestrator_test_environment "UBSAN_OPTIONS=halt_on_error=1:print_stacktrace=1"
  "TSAN_OPTIONS=halt_on_error=1:suppressions=${CMAKE_SOURCE_DIR}/tests/tsan.supp")

function(orchestrator_add_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIMEOUT" "LABELS;SOURCES;DEPENDS")
  add_executable(${name} ${arg_SOURCES})
  orchestrator_configure_target(${name})
  target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O0>)
  target_link_libraries(${name} PRIVATE test_main ${arg_DEPENDS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
  add_test(NAME ${name} COMMAND ${name})
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 60)
  endif()
  # A test program exits with 77 when an optional server is missing; it prints the reason.
  set_tests_properties(${name} PROPERTIES LABELS "${arg_LABELS}" TIMEOUT ${arg_TIMEOUT} SKIP_RETURN_CODE 77
    ENVIRONMENT "${orchestrator_test_environment}")
endfunction()

# orchestrator_add_long_test(NAME COMMAND…) makes an entry of the test preset "long" that may take hours. The lines of its
# output that begin with "ran " say how much it did; they are shown together at the end (tests/long).
function(orchestrator_add_long_test name)
  add_test(NAME ${name} CONFIGURATIONS long
    COMMAND "${CMAKE_SOURCE_DIR}/tests/long/keep_output.sh" "${CMAKE_BINARY_DIR}/long/${name}" ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS long TIMEOUT 14400 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED long)
endfunction()

# orchestrator_add_test_runs_with_mariadb(NAME …) runs test programs that use the sandbox's MariaDB with other series too.
function(orchestrator_add_test_runs_with_mariadb)
  foreach(name IN LISTS ARGN)
    get_test_property(${name} LABELS labels)
    get_test_property(${name} TIMEOUT timeout)
    get_test_property(${name} ENVIRONMENT environment)
    foreach(series IN ITEMS 10.5 11.8)
      add_test(NAME ${name}_with_${series} COMMAND ${name})
      set_tests_properties(${name}_with_${series} PROPERTIES LABELS "${labels}" TIMEOUT ${timeout} SKIP_RETURN_CODE 77
        ENVIRONMENT "${environment};ORCHESTRATOR_SANDBOX_MARIADB=${series}")
    endforeach()
  endforeach()
endfunction()

foreach(part IN ITEMS net sandbox topology topology/mysql topology/discovery topology/analysis topology/detection topology/control topology/recovery topology/rejoin topology/workflow kvstore consensus conformance mutants long orchestrator orchestrator/server orchestrator/leader orchestrator/settings orchestrator/hooks orchestrator/recovery client web e2e e2e/detection e2e/publishing e2e/fencing e2e/promotion orchestrator/service package fuzz bench consumer docs lint)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()
