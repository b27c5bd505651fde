# What the server and the client both use.
add_library(orchestrator_shared STATIC
  backup_envelope.cpp
  durable_file.cpp
  edit_distance.cpp
  json_writer.cpp
  http_encoding.cpp
  simple_duration.cpp
  text.cpp
  text_decoding.cpp)
orchestrator_configure_part(orchestrator_shared)
target_link_libraries(orchestrator_shared PUBLIC topology::core PRIVATE orchestrator::net OpenSSL::Crypto)
