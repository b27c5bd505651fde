# One function per parser, tried with odd input. orchestrator_add_fuzz(NAME DEPENDS … [SOURCES …] [RUNS n]) takes
# fuzz_NAME.cpp, which defines int fuzz_NAME(const std::uint8_t*, std::size_t), and the samples in corpus/NAME/. It makes
# the program fuzz_NAME and a ctest entry with the label fuzz:
#   in the fuzz preset   a libFuzzer program; ctest lets it run for a moment, by hand it runs as long as one likes:
#                        build-fuzz/tests/fuzz_NAME FOLDER-FOR-NEW-SAMPLES tests/fuzz/corpus/NAME
#   in all others        a replay of the samples and of thousands of seeded mutations of them
if(NOT ORCHESTRATOR_SANITIZE MATCHES "fuzzer")
  # Compiled once: in each program the function is renamed to the one that this calls.
  add_library(fuzz_replay OBJECT smoke.cpp)
  orchestrator_configure_target(fuzz_replay)
  target_compile_definitions(fuzz_replay PRIVATE FUZZ_FUNCTION=fuzzed_function)
endif()

function(orchestrator_add_fuzz name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "RUNS" "DEPENDS;SOURCES")
  if(NOT arg_RUNS)
    set(arg_RUNS 20000)
  endif()
  set(target fuzz_${name})
  set(corpus "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
  if(ORCHESTRATOR_SANITIZE MATCHES "fuzzer")
    add_executable(${target} fuzz_${name}.cpp libfuzzer_entry.cpp ${arg_SOURCES})
    orchestrator_configure_target(${target})
    target_compile_definitions(${target} PRIVATE FUZZ_FUNCTION=${target})
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    set(found "${CMAKE_CURRENT_BINARY_DIR}/found/${name}")
    file(MAKE_DIRECTORY "${found}")
    add_test(NAME ${target} COMMAND ${target} -runs=${arg_RUNS} -seed=1 -max_len=4096 "${found}" "${corpus}")
  else()
    add_executable(${target} fuzz_${name}.cpp ${arg_SOURCES})
    orchestrator_configure_test_target(${target})
    target_compile_definitions(${target} PRIVATE ${target}=fuzzed_function)
    target_link_libraries(${target} PRIVATE fuzz_replay)
    add_test(NAME ${target} COMMAND ${target} "${corpus}" ${arg_RUNS})
  endif()
  target_link_libraries(${target} PRIVATE ${arg_DEPENDS})
  set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
  set_tests_properties(${target} PROPERTIES LABELS fuzz TIMEOUT 60 ENVIRONMENT "${orchestrator_test_environment}")
endfunction()

foreach(form IN ITEMS consensus_frame consensus_hello consensus_message)
  orchestrator_add_fuzz(${form} DEPENDS consensus::transport)
  target_include_directories(fuzz_${form} PRIVATE "${PROJECT_SOURCE_DIR}/libconsensus/src")
endforeach()

orchestrator_add_fuzz(binlog_coordinates DEPENDS topology::core)
orchestrator_add_fuzz(binlog_events DEPENDS topology::core RUNS 5000)
target_include_directories(fuzz_binlog_events PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")
orchestrator_add_fuzz(instance_key DEPENDS topology::core)
orchestrator_add_fuzz(mariadb_gtid DEPENDS topology::core)
orchestrator_add_fuzz(mysql_gtid_set DEPENDS topology::core)
orchestrator_add_fuzz(server_version DEPENDS topology::core)

orchestrator_add_fuzz(group_configuration DEPENDS consensus::core)

orchestrator_add_fuzz(consul_answer DEPENDS kvstore::consul orchestrator::net)
target_include_directories(fuzz_consul_answer PRIVATE "${PROJECT_SOURCE_DIR}/libkvstore/src")

if(ORCHESTRATOR_BUILD_APPS)
  orchestrator_add_fuzz(client_endpoint DEPENDS orchestrator_shell orchestrator_transport)
  orchestrator_add_fuzz(client_profile DEPENDS orchestrator_shell)
  orchestrator_add_fuzz(configuration DEPENDS orchestrator_configuration RUNS 500
    SOURCES ../orchestrator/configuration/fuzz_configuration.cpp)
  orchestrator_add_fuzz(http_target DEPENDS orchestrator_http)
  orchestrator_add_fuzz(listen_address DEPENDS orchestrator_configuration)
  orchestrator_add_fuzz(state_answers DEPENDS orchestrator_state)
  orchestrator_add_fuzz(state_proposal DEPENDS orchestrator_state)
  orchestrator_add_fuzz(state_snapshot DEPENDS orchestrator_state)
endif()

orchestrator_schedule_this_folder()
