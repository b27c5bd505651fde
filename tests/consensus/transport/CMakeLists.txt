# The wire forms, the real runtime, and one contract suite over every transport.
orchestrator_add_test(consensus_wire_test LABELS unit
  SOURCES
    frame_test.cpp
    message_codec_test.cpp
    random_message.cpp
    tcp_parts_test.cpp
  DEPENDS consensus::transport orchestrator::net)
target_include_directories(consensus_wire_test PRIVATE "${PROJECT_SOURCE_DIR}/libconsensus/src")

orchestrator_add_test(consensus_runtime_test LABELS unit SOURCES asio_runtime_test.cpp DEPENDS consensus::transport)

# Its timeouts differ by milliseconds from the delays of the network, so it runs in virtual time.
orchestrator_add_test(consensus_memory_network_test LABELS integration OWN_PROGRAM
  SOURCES memory_network_test.cpp memory_world.cpp recorder.cpp "${PROJECT_SOURCE_DIR}/tests/support/virtual_time.cpp"
  DEPENDS consensus::transport)

orchestrator_add_test(consensus_transport_test LABELS integration
  SOURCES
    memory_determinism_test.cpp
    memory_world.cpp
    random_message.cpp
    recorder.cpp
    tcp_world.cpp
    transport_contract_test.cpp
  DEPENDS consensus::transport)

orchestrator_add_test(consensus_tcp_transport_test LABELS integration
  SOURCES
    channel_test.cpp
    raw_peer.cpp
    recorder.cpp
    tcp_tls_test.cpp
    tcp_transport_test.cpp
    tcp_world.cpp
  DEPENDS consensus::transport orchestrator::net sandbox OpenSSL::SSL)
target_include_directories(consensus_tcp_transport_test PRIVATE "${PROJECT_SOURCE_DIR}/libconsensus/src")
