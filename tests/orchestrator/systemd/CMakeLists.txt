# The server as a service of its machine.
add_library(notify_listener STATIC notify_listener.cpp)
orchestrator_configure_test_target(notify_listener)
target_include_directories(notify_listener PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
orchestrator_add_test(service_test LABELS unit
  SOURCES service_notifier_test.cpp
  DEPENDS orchestrator_service notify_listener)
orchestrator_add_test(e2e_service_test LABELS e2e SOURCES running_service_test.cpp DEPENDS e2e_harness notify_listener)
