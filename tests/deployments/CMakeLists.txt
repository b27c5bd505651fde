# Deployments as users have them, drawn from a seed; see README.md.
add_library(synced_sizes MODULE synced_sizes.cpp)
orchestrator_configure_target(synced_sizes)
# The servers load it, and have neither the compiler's C++ library nor a sanitizer's.
target_compile_options(synced_sizes PRIVATE -fno-sanitize=all)
target_link_options(synced_sizes PRIVATE -fno-sanitize=all -nostdlib++)

add_executable(deployment application.cpp choices.cpp console.cpp database.cpp deployment.cpp faults.cpp guide_work.cpp
  host.cpp installation.cpp judge.cpp life.cpp login_capture.cpp main.cpp packages.cpp remedies.cpp report.cpp sql_work.cpp)
orchestrator_configure_test_target(deployment)
orchestrator_compile_support_together(deployment)
set_target_properties(deployment PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
target_link_libraries(deployment PRIVATE e2e_harness Boost::json Boost::program_options)
target_compile_definitions(deployment PRIVATE DEPLOYMENTS_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}"
  HOW_TO_PAGES="${PROJECT_SOURCE_DIR}/docs/how-to" SYNCED_SIZES_LIBRARY="$<TARGET_FILE:synced_sizes>")
add_dependencies(deployment synced_sizes)

orchestrator_add_test(deployment_choices_test LABELS unit SOURCES choices_test.cpp choices.cpp)

add_test(NAME deployment_test COMMAND deployment --seed 1632 --rounds 1)
set_tests_properties(deployment_test PROPERTIES LABELS e2e TIMEOUT 900 SKIP_RETURN_CODE 77)
orchestrator_set_test_targets(TESTS deployment_test TARGETS deployment)
# The numbered steps of sources.md.
foreach(servers IN ITEMS mariadb-10.11 mysql-8.4)
  orchestrator_add_long_test(long_two_sites_${servers} $<TARGET_FILE:deployment>
    --with ${servers} two-sites setup three-nodes copied-standby no-report-host --play switch-site switch-site lose-site)
endforeach()
orchestrator_add_long_test(long_deployments
  "${CMAKE_CURRENT_SOURCE_DIR}/cover_pairs.sh" $<TARGET_FILE:deployment> "${CMAKE_BINARY_DIR}/long/deployments")
