# Installs the package configuration, find_package(orchestrator COMPONENTS topology kvstore).
include(CMakePackageConfigHelpers)
set(package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/orchestrator")
install(EXPORT orchestrator-targets NAMESPACE orchestrator:: DESTINATION "${package_dir}")
set(installed_libraries "")
foreach(library IN ITEMS consensus topology kvstore)
  get_property(has_components GLOBAL PROPERTY orchestrator_${library}_components)
  if(has_components)
    list(APPEND installed_libraries ${library})
    install(EXPORT ${library}-targets NAMESPACE ${library}:: DESTINATION "${package_dir}")
  endif()
  get_property(has_simulators GLOBAL PROPERTY orchestrator_${library}-simulators_components)
  if(has_simulators)
    install(EXPORT ${library}-simulators-targets NAMESPACE ${library}:: DESTINATION "${package_dir}"
      COMPONENT simulators EXCLUDE_FROM_ALL)
  endif()
endforeach()
foreach(library IN ITEMS client node)
  if(library IN_LIST ORCHESTRATOR_LIBRARIES)
    list(APPEND installed_libraries ${library})
    install(EXPORT ${library}-targets NAMESPACE orchestrator:: DESTINATION "${package_dir}")
  endif()
endforeach()
set(has_zookeeper FALSE)
if(TARGET kvstore::zookeeper)
  set(has_zookeeper TRUE)
endif()
configure_package_config_file(cmake/orchestrator-config.cmake.in
  "${CMAKE_CURRENT_BINARY_DIR}/orchestrator-config.cmake" INSTALL_DESTINATION "${package_dir}")
write_basic_package_version_file("${CMAKE_CURRENT_BINARY_DIR}/orchestrator-config-version.cmake"
  COMPATIBILITY SameMajorVersion)
install(FILES cmake/MysqlClient.cmake cmake/Zstd.cmake
  "${CMAKE_CURRENT_BINARY_DIR}/orchestrator-config.cmake"
  "${CMAKE_CURRENT_BINARY_DIR}/orchestrator-config-version.cmake"
  DESTINATION "${package_dir}")

if(PROJECT_IS_TOP_LEVEL)
  set_property(GLOBAL APPEND PROPERTY orchestrator_libraries_targets orchestrator_boost orchestrator_net)
  orchestrator_write_install_check()
endif()
