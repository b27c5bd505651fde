# Addresses, name resolution, connections, TLS contexts, HTTP and the ownership of coroutines. Internal:
# installed because the static libraries need it, without its headers.
add_library(orchestrator_net STATIC base64.cpp connect.cpp host_port.cpp http_connection.cpp json_memory.cpp resolve.cpp
  tasks.cpp tls.cpp url.cpp)
add_library(orchestrator::net ALIAS orchestrator_net)
orchestrator_configure_target(orchestrator_net)
set_target_properties(orchestrator_net PROPERTIES EXPORT_NAME net)
target_include_directories(orchestrator_net PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/..>")
target_link_libraries(orchestrator_net PUBLIC orchestrator::boost)
install(TARGETS orchestrator_net EXPORT orchestrator-targets ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
