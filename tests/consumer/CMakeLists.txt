# Other people's projects, each in two ways: with the installed package, and with the sources taken in.
foreach(project IN ITEMS project consensus)
  set(name consumer)
  if(NOT project STREQUAL "project")
    set(name consumer_${project})
  endif()
  set(run bash "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" ${project})
  set(places "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}")
  add_test(NAME ${name}_find_package COMMAND ${run} find_package ${places} "${ORCHESTRATOR_SANITIZE}")
  set_tests_properties(${name}_find_package PROPERTIES LABELS package TIMEOUT 600)
  # This compiles the libraries again, which takes minutes.
  orchestrator_add_long_test(${name}_add_subdirectory ${run} add_subdirectory ${places} ${ORCHESTRATOR_SANITIZE})
  # An object that is destroyed twice may go unnoticed without.
  if(NOT ORCHESTRATOR_SANITIZE)
    add_test(NAME consumer_${project}_with_address_sanitizer COMMAND ${run} find_package ${places} address)
    set_tests_properties(consumer_${project}_with_address_sanitizer PROPERTIES LABELS package TIMEOUT 600)
  endif()
endforeach()

# Both compile Asio and Beast: the second takes them from the compiler cache.
set_tests_properties(consumer_add_subdirectory PROPERTIES DEPENDS consumer_consensus_add_subdirectory)

# Other toolchains. The sanitizers of two compilers cannot be mixed.
if(NOT ORCHESTRATOR_SANITIZE)
  foreach(way IN ITEMS clang pkg_config)
    add_test(NAME consumer_${way} COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/toolchain.sh" ${way} ${places})
    set_tests_properties(consumer_${way} PROPERTIES LABELS package TIMEOUT 600 SKIP_RETURN_CODE 77)
  endforeach()
  foreach(project IN ITEMS project consensus)
    orchestrator_add_long_test(consumer_${project}_with_clang bash "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" ${project}
      find_package "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}" clang++-22)
  endforeach()
endif()

# A node, a client and a short tool, built like another project and run against real servers.
add_executable(examples_test examples_test.cpp)
orchestrator_configure_test_target(examples_test)
target_link_libraries(examples_test PRIVATE test_main failover_harness)
set_target_properties(examples_test PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
set(run bash "${CMAKE_CURRENT_SOURCE_DIR}/examples.sh")
add_test(NAME consumer_examples COMMAND ${run} find_package $<TARGET_FILE:examples_test> ${places} ${ORCHESTRATOR_SANITIZE})
set_tests_properties(consumer_examples PROPERTIES LABELS "package;e2e" TIMEOUT 600 SKIP_RETURN_CODE 77
  ENVIRONMENT "${orchestrator_test_environment}")
orchestrator_add_long_test(consumer_examples_from_git ${run} git $<TARGET_FILE:examples_test> ${places} ${ORCHESTRATOR_SANITIZE})

if(TARGET orchestrator AND TARGET orchestrator-client)
  foreach(check IN ITEMS configure symbols)
    add_test(NAME package_${check} COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/${check}.sh" ${places})
    set_tests_properties(package_${check} PROPERTIES LABELS package TIMEOUT 300)
  endforeach()
  add_test(NAME package_components
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/package.sh"
      "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}")
  set_tests_properties(package_components PROPERTIES LABELS package TIMEOUT 300)
endif()

orchestrator_schedule_this_folder()
