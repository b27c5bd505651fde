# Reads, checks and documents the server's configuration.

add_library(orchestrator_configuration STATIC
  address.cpp
  advice.cpp
  certificate_files.cpp
  codec.cpp
  credentials.cpp
  diagnostic.cpp
  dump.cpp
  hook_check.cpp
  json_places.cpp
  key.cpp
  keys_entries.cpp
  keys_integration.cpp
  keys_proxysql.cpp
  keys_recovery.cpp
  keys_security.cpp
  keys_service.cpp
  keys_topology.cpp
  loader.cpp
  overrides.cpp
  parser.cpp
  pattern.cpp
  reference.cpp
  rules.cpp
  secret_files.cpp
  shared_settings.cpp
  text_file.cpp)
orchestrator_configure_part(orchestrator_configuration)
target_link_libraries(orchestrator_configuration PUBLIC orchestrator_shared Boost::headers orchestrator::net topology::core
  PRIVATE Boost::json OpenSSL::Crypto fmt::fmt re2::re2)
