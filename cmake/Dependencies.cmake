# Finds what is built with; each target links only what it needs.
find_package(Threads REQUIRED)
find_package(Boost 1.81...<2 QUIET CONFIG COMPONENTS headers json)
if(NOT Boost_FOUND)
  message(FATAL_ERROR "Boost 1.81 or later with Boost.JSON is needed. On Debian 12: "
    "apt-get install libboost1.81-dev libboost-json1.81-dev (they take the place of libboost-dev, which is 1.74 there). "
    "Elsewhere name its folder: -DCMAKE_PREFIX_PATH=FOLDER.")
endif()
find_package(OpenSSL 3.0 REQUIRED)

if(ORCHESTRATOR_BUILD_APPS OR ORCHESTRATOR_BUILD_TESTS)
  find_package(Boost 1.81...<2 REQUIRED CONFIG COMPONENTS program_options)
endif()

if(consensus IN_LIST ORCHESTRATOR_LIBRARIES)
  find_package(SQLite3 REQUIRED)
  include(Zstd)
  orchestrator_find_zstd()
  if(NOT TARGET orchestrator::zstd)
    message(FATAL_ERROR "consensus needs zstd (on Debian libzstd-dev); if it is installed, name its folder in CMAKE_PREFIX_PATH")
  endif()
endif()

if(topology IN_LIST ORCHESTRATOR_LIBRARIES)
  set(ORCHESTRATOR_MYSQL_CLIENT "" CACHE STRING
    "mariadb (Connector/C) or mysql (Oracle's libmysqlclient); empty for the first that is found")
  include(MysqlClient)
  orchestrator_find_mysql_client("${ORCHESTRATOR_MYSQL_CLIENT}" ORCHESTRATOR_MYSQL_CLIENT client_error)
  if(client_error)
    message(FATAL_ERROR "${client_error}")
  endif()
endif()

if(kvstore IN_LIST ORCHESTRATOR_LIBRARIES AND NOT TARGET zookeeper::client)
  # Without it the libraries and the server are built without ZooKeeper, and ZkAddress says so.
  find_path(ZOOKEEPER_INCLUDE_DIR zookeeper/zookeeper.h)
  find_library(ZOOKEEPER_LIBRARY zookeeper_mt)
  if(ZOOKEEPER_INCLUDE_DIR AND ZOOKEEPER_LIBRARY)
    add_library(zookeeper::client INTERFACE IMPORTED)
    set_target_properties(zookeeper::client PROPERTIES
      INTERFACE_COMPILE_DEFINITIONS THREADED
      INTERFACE_INCLUDE_DIRECTORIES "${ZOOKEEPER_INCLUDE_DIR}" INTERFACE_LINK_LIBRARIES "${ZOOKEEPER_LIBRARY}")
  else()
    message(STATUS "No ZooKeeper client (on Debian libzookeeper-mt-dev): ZkAddress will be refused")
  endif()
endif()

if(ORCHESTRATOR_BUILD_APPS)
  find_package(spdlog REQUIRED)
endif()

if(node IN_LIST ORCHESTRATOR_LIBRARIES)
  find_package(ZLIB REQUIRED)
  find_package(fmt REQUIRED)
  find_package(prometheus-cpp REQUIRED CONFIG)
  find_package(SQLiteCpp REQUIRED)
  set_property(TARGET SQLite::SQLite3 PROPERTY DEPRECATION)  # SQLiteCpp's package uses this name
  # RE2 has no CMake package in every release.
  find_path(RE2_INCLUDE_DIR re2/re2.h REQUIRED)
  find_library(RE2_LIBRARY re2 REQUIRED)
  if(NOT TARGET re2::re2)
    add_library(re2::re2 INTERFACE IMPORTED)
    set_target_properties(re2::re2 PROPERTIES
      INTERFACE_INCLUDE_DIRECTORIES "${RE2_INCLUDE_DIR}" INTERFACE_LINK_LIBRARIES "${RE2_LIBRARY}")
  endif()
endif()
