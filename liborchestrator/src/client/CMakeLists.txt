# Blocking HTTP requests to the leader of a group. The shell client links only this.
add_library(orchestrator_transport STATIC endpoint.cpp http.cpp leader.cpp)
orchestrator_configure_part(orchestrator_transport)
target_link_libraries(orchestrator_transport PUBLIC orchestrator_shared Boost::headers PRIVATE orchestrator::net)

# Control and Client.
add_library(orchestrator_client STATIC client.cpp control.cpp exchange.cpp results.cpp)
orchestrator_configure_public(orchestrator_client client client.hpp control.hpp control_error.hpp control_types.hpp)
target_link_libraries(orchestrator_client
  PUBLIC orchestrator::boost topology::recovery
  PRIVATE orchestrator_transport Boost::json)
