# The web interface: how the server sends it, what it tells browsers of changes, and the pages themselves.
orchestrator_add_test(web_test LABELS unit
  SOURCES api_v3_test.cpp change_feed_test.cpp event_stream_test.cpp web_pages_test.cpp
  DEPENDS orchestrator_api orchestrator_web Boost::json ZLIB::ZLIB)
target_include_directories(web_test PRIVATE ../orchestrator/api)

# Both need Node; the second one Chromium too.
add_test(NAME web_sources_test COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/sources.sh" "${PROJECT_SOURCE_DIR}/liborchestrator/src/web" "${CMAKE_BINARY_DIR}/web")
set_tests_properties(web_sources_test PROPERTIES LABELS lint TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_SETUP web_packages)
orchestrator_set_test_targets(TESTS web_sources_test TARGETS build.ninja)
add_test(NAME web_browser_test COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/browser.sh" "${CMAKE_BINARY_DIR}/web" "${CMAKE_BINARY_DIR}/bin")
set_tests_properties(web_browser_test PROPERTIES LABELS e2e TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED web_packages)
orchestrator_add_long_test(web_browser_all_views "${CMAKE_COMMAND}" -E env ORCHESTRATOR_ALL_VIEWS=1
  "${CMAKE_CURRENT_SOURCE_DIR}/browser.sh" "${CMAKE_BINARY_DIR}/web" "${CMAKE_BINARY_DIR}/bin")
set_property(TEST web_browser_all_views APPEND PROPERTY FIXTURES_REQUIRED web_packages)
