# Tests of libkvstore: values and the publisher by themselves, the store contract over memory and over real servers.
orchestrator_add_test(kvstore_unit_test LABELS unit
  SOURCES
    master_layout_test.cpp
    master_publisher_test.cpp
    memory_store_test.cpp
    reconciler_test.cpp
    transaction_test.cpp
  DEPENDS kvstore::contract)
target_include_directories(kvstore_unit_test PRIVATE "${PROJECT_SOURCE_DIR}/libkvstore/src")

orchestrator_add_test(kvstore_consul_unit_test LABELS unit
  SOURCES
    consul_lifetime_test.cpp
    consul_trouble_test.cpp
    consul_wire_test.cpp
  DEPENDS kvstore::consul)
target_include_directories(kvstore_consul_unit_test PRIVATE "${PROJECT_SOURCE_DIR}/libkvstore/src")
target_link_libraries(kvstore_consul_unit_test PRIVATE Boost::json orchestrator::net)

orchestrator_add_test(kvstore_consul_test LABELS integration
  SOURCES
    consul_mutual_tls_test.cpp
    consul_store_test.cpp
  DEPENDS kvstore::consul kvstore::contract sandbox TIMEOUT 120)

orchestrator_add_test(kvstore_etcd_test LABELS integration
  SOURCES
    etcd_store_test.cpp
  DEPENDS kvstore::contract kvstore::etcd sandbox TIMEOUT 120)

# Its cases for a real API server are run by tests/kubernetes/services.sh.
orchestrator_add_test(kvstore_kubernetes_test LABELS unit SOURCES kubernetes_test.cpp
  DEPENDS kvstore::kubernetes)

if(TARGET kvstore::zookeeper)
  orchestrator_add_test(kvstore_zookeeper_unit_test LABELS unit SOURCES zookeeper_plan_test.cpp
    DEPENDS kvstore::zookeeper zookeeper::client)
  target_include_directories(kvstore_zookeeper_unit_test PRIVATE "${PROJECT_SOURCE_DIR}/libkvstore/src")
  orchestrator_add_test(kvstore_zookeeper_test LABELS integration SOURCES zookeeper_store_test.cpp
    DEPENDS kvstore::contract kvstore::zookeeper sandbox TIMEOUT 180)
endif()

if(TARGET example_publish_master)
  orchestrator_add_test(example_publish_master_test LABELS integration SOURCES publish_master_example_test.cpp
    DEPENDS sandbox)
  target_compile_definitions(example_publish_master_test PRIVATE
    EXAMPLE_PROGRAM="$<TARGET_FILE:example_publish_master>" READ_KEY_PROGRAM="$<TARGET_FILE:example_read_key>")
  add_dependencies(example_publish_master_test example_publish_master example_read_key)
endif()
