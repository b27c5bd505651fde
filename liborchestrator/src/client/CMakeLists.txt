# Blocking HTTP requests to the leader of a group.
add_library(orchestrator_transport STATIC endpoint.cpp http.cpp leader.cpp)
orchestrator_configure_part(orchestrator_transport)
target_link_libraries(orchestrator_transport PUBLIC orchestrator_shared orchestrator::boost PRIVATE orchestrator::net Boost::json)

# Control and Client.
add_library(orchestrator_control STATIC actions.cpp client.cpp control.cpp event_calls.cpp exchange.cpp group_calls.cpp
  group_results.cpp new_replica.cpp operation_calls.cpp parse_result.cpp results.cpp step_callback.cpp switch_site.cpp)
orchestrator_configure_public(orchestrator_control control client.hpp control.hpp control_error.hpp control_types.hpp
  detail/result_exception.hpp detail/text.hpp detail/user_name.hpp events.hpp group_types.hpp health.hpp http_outcome.hpp operation_types.hpp
  switch_site.hpp)
set_target_properties(orchestrator_control PROPERTIES OUTPUT_NAME orchestrator_client)
target_link_libraries(orchestrator_control
  PUBLIC orchestrator::boost topology::core
  PRIVATE orchestrator_transport orchestrator::net Boost::json)

# Released programs name this target, and may rely on getting topology::recovery with it.
add_library(orchestrator_client INTERFACE)
add_library(orchestrator::client ALIAS orchestrator_client)
set_target_properties(orchestrator_client PROPERTIES EXPORT_NAME client)
target_link_libraries(orchestrator_client INTERFACE orchestrator_control topology::recovery)
install(TARGETS orchestrator_client EXPORT client-targets)
