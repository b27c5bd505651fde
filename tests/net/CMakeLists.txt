# The network parts that all libraries and programs share.
orchestrator_add_test(net_test LABELS unit
  SOURCES
    blocking_test.cpp
    connect_test.cpp
    host_port_test.cpp
    http_connection_test.cpp
    json_test.cpp
    resolve_test.cpp
    tasks_test.cpp
    tls_test.cpp
    url_test.cpp
  DEPENDS orchestrator::net Boost::json OpenSSL::SSL)
