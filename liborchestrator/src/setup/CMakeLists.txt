# orchestrator/setup.hpp: from replicating servers to a protected cluster.
add_library(orchestrator_provisioning STATIC
  accounts.cpp
  add_replica.cpp
  certificates.cpp
  cluster.cpp
  contents.cpp
  copies.cpp
  enrollment.cpp
  files.cpp
  gtids.cpp
  inputs.cpp
  installation.cpp
  leaving.cpp
  new_server.cpp
  server_settings.cpp
  setup.cpp
  verification.cpp
  work.cpp)
orchestrator_configure_part(orchestrator_provisioning)
target_link_libraries(orchestrator_provisioning
  PUBLIC topology::supervisor orchestrator::client
  PRIVATE orchestrator_settings orchestrator_shared Boost::json OpenSSL::Crypto fmt::fmt re2::re2)
