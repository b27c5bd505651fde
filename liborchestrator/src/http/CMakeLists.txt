# An HTTP server that knows nothing of topologies, and the way from it to another one that leads.
add_library(orchestrator_http STATIC
  application.cpp
  application_access.cpp
  authentication.cpp
  compression.cpp
  failed_logins.cpp
  forwarding.cpp
  leader_client.cpp
  listener.cpp
  message.cpp
  node_address.cpp
  problem.cpp
  request_origin.cpp
  request_reader.cpp
  response_text.cpp
  router.cpp
  server.cpp
  socket_owner.cpp
  target.cpp
  tls.cpp
  url_prefix.cpp)
orchestrator_configure_part(orchestrator_http)
target_link_libraries(orchestrator_http PUBLIC orchestrator::boost orchestrator_shared PRIVATE orchestrator::net OpenSSL::SSL ZLIB::ZLIB)
