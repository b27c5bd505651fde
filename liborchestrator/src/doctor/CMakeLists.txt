# orchestrator doctor: what keeps a node from doing its work.
add_library(orchestrator_doctor STATIC
  backend.cpp
  certificates.cpp
  clusters.cpp
  copies.cpp
  disks.cpp
  finding.cpp
  group.cpp
  peers.cpp
  running_server.cpp
  server_question.cpp
  stores.cpp)
orchestrator_configure_part(orchestrator_doctor)
target_link_libraries(orchestrator_doctor
  PUBLIC orchestrator_configuration
  PRIVATE orchestrator::control orchestrator_group orchestrator_http orchestrator_logging orchestrator_node orchestrator_state Boost::json fmt::fmt)
