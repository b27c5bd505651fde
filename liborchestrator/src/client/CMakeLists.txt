# Blocking HTTP requests to the leader of a group. The shell client links only this.
add_library(orchestrator_transport STATIC endpoint.cpp health.cpp http.cpp leader.cpp)
orchestrator_configure_part(orchestrator_transport)
target_link_libraries(orchestrator_transport PUBLIC orchestrator_shared Boost::headers PRIVATE orchestrator::net Boost::json)
target_include_directories(orchestrator_transport PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/include")

# Control and Client.
add_library(orchestrator_client STATIC client.cpp control.cpp exchange.cpp results.cpp)
orchestrator_configure_public(orchestrator_client client client.hpp control.hpp control_error.hpp control_types.hpp
  health.hpp)
target_link_libraries(orchestrator_client
  PUBLIC orchestrator::boost topology::recovery
  PRIVATE orchestrator_transport Boost::json)
