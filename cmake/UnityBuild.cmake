# Compiles each library and each part of the programs as one file (ORCHESTRATOR_UNITY_BUILD), so that Asio's templates are
# instantiated once for all of its sources.
# Names in anonymous namespaces must therefore differ within a target.
string(COMPARE NOTEQUAL "${CMAKE_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}" is_subproject)
option(ORCHESTRATOR_UNITY_BUILD "Compile the source files of each library and program together" ${is_subproject})

# Versions and layouts are compiled anew for the tests of upgrades (tests/e2e/next_version). The others, none of which
# includes Asio, have names that other files have, too.
set(orchestrator_compiled_alone
  liborchestrator/src/configuration/key.cpp
  liborchestrator/src/node/program_version.cpp
  liborchestrator/src/state/commands_layout.cpp
  liborchestrator/src/state/records_layout.cpp
  liborchestrator/src/state/tables.cpp
  liborchestrator/src/state/version.cpp
  libconsensus/src/simulator/ledger_storage.cpp
  libtopology/src/core/instance_name.cpp
  libtopology/src/core/problems.cpp
  libtopology/src/recovery/mysql_history.cpp
  libtopology/src/recovery/relocation.cpp
  libtopology/src/recovery/selection.cpp
  libtopology/src/core/server_version.cpp
  tests/sandbox/src/process.cpp)
# Only these depend on ORCHESTRATOR_MYSQL_CLIENT, so builds with either library share all other cached objects.
list(APPEND orchestrator_compiled_alone
  libtopology/src/mysql/${ORCHESTRATOR_MYSQL_CLIENT}_client.cpp tests/sandbox/src/sql.cpp)
# liborchestrator/src/testing/session.cpp takes the place of these.
list(APPEND orchestrator_compiled_alone libtopology/src/mysql/session.cpp libtopology/src/mysql/log_reader.cpp
  libtopology/src/mysql/host_book.cpp libnet/net/resolve.cpp libtopology/src/operations/rebuild/saved_transactions.cpp)
list(TRANSFORM orchestrator_compiled_alone PREPEND "${PROJECT_SOURCE_DIR}/")

# The quick build is also for editing, so it divides the largest targets into units of so many sources.
set(orchestrator_batch_of_orchestrator_node 19)
set(orchestrator_batch_of_topology_recovery 36)
set(orchestrator_batch_of_topology_supervisor 18)

# orchestrator_enable_unity_build(TARGET SOURCE…): all of its sources as one file, except those that are named.
function(orchestrator_enable_unity_build target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  set_source_files_properties(${ARGN} TARGET_DIRECTORY ${target} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  # A coroutine's frame has members of types in anonymous namespaces, which are in an included file now.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()

# Of a target that is neither a test (see TestPrograms.cmake) nor a benchmark; the demo waits for the sandbox, too.
function(orchestrator_compile_together target)
  cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE folder)
  if(NOT ORCHESTRATOR_UNITY_BUILD OR (folder MATCHES "^tests" AND NOT target STREQUAL "sandbox"))
    return()
  endif()
  orchestrator_enable_unity_build(${target} ${orchestrator_compiled_alone})
  if(ORCHESTRATOR_PRECOMPILE AND orchestrator_batch_of_${target})
    set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE ${orchestrator_batch_of_${target}})
  endif()
endfunction()
