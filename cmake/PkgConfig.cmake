# Installs a pkg-config file for each library that has public headers, generated from what its target links:
# orchestrator-topology-discovery.pc for topology::discovery, orchestrator-node.pc for orchestrator::node.

# Adds ITEM and what it links to the caller's list `closure`, each before its dependencies. USE is link, or compile to
# leave out private dependencies. The caller's list `visited` starts empty.
function(orchestrator_collect_dependencies item use)
  if(use STREQUAL "link")
    string(REGEX REPLACE "^\\$<LINK_ONLY:(.*)>$" "\\1" item "${item}")
  endif()
  set(dependencies "")
  if(TARGET "${item}")
    get_target_property(item ${item} NAME)  # resolves an alias
    get_property(dependencies TARGET ${item} PROPERTY INTERFACE_LINK_LIBRARIES)
  endif()
  # CMake marks what was linked from another directory with "::@".
  if(item IN_LIST visited OR item MATCHES "^(\\$<|::@)")
    return()
  endif()
  list(APPEND visited "${item}")
  foreach(dependency IN LISTS dependencies)
    orchestrator_collect_dependencies("${dependency}" ${use})
  endforeach()
  list(PREPEND closure "${item}")
  return(PROPAGATE closure visited)
endfunction()

# The linker flags for one target, library file, library name or flag.
function(orchestrator_get_link_flags item result)
  set(flags "")
  if(TARGET "${item}")
    get_target_property(type ${item} TYPE)
    get_target_property(imported ${item} IMPORTED)
    get_property(flags TARGET ${item} PROPERTY INTERFACE_LINK_OPTIONS)
    if(type MATCHES "^(INTERFACE|OBJECT)_LIBRARY$")
      set(item "")
    elseif(imported)
      get_target_property(item ${item} LOCATION)
    else()
      set(item "-l$<TARGET_FILE_BASE_NAME:${item}>")
    endif()
  elseif(item MATCHES "::")
    message(FATAL_ERROR "${item} is unknown to the pkg-config files; find it in cmake/Dependencies.cmake")
  endif()
  if(item MATCHES "^(/.*)/lib([^/]+)\\.(a|so[.0-9]*)$")
    if(NOT CMAKE_MATCH_1 IN_LIST CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES)
      list(APPEND flags "-L${CMAKE_MATCH_1}")
    endif()
    list(APPEND flags "-l${CMAKE_MATCH_2}")
  elseif(item MATCHES "^[-/]")
    list(APPEND flags "${item}")
  elseif(item)
    list(APPEND flags "-l${item}")
  endif()
  set(${result} ${flags} PARENT_SCOPE)
endfunction()

# The compiler flags that one target asks of its users.
function(orchestrator_get_compile_flags item result)
  set(flags "")
  if(TARGET "${item}")
    get_property(flags TARGET ${item} PROPERTY INTERFACE_COMPILE_DEFINITIONS)
    get_property(folders TARGET ${item} PROPERTY INTERFACE_INCLUDE_DIRECTORIES)
    string(GENEX_STRIP "${flags}" flags)
    string(GENEX_STRIP "${folders}" folders)
    list(REMOVE_ITEM folders ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
    list(TRANSFORM flags PREPEND -D)
    list(TRANSFORM folders PREPEND -I)
    list(APPEND flags ${folders})
  endif()
  set(${result} ${flags} PARENT_SCOPE)
endfunction()

function(orchestrator_install_pkg_config target)
  foreach(use IN ITEMS compile link)
    set(closure "")
    set(visited "")
    set(all "")
    orchestrator_collect_dependencies(${target} ${use})
    foreach(item IN LISTS closure)
      cmake_language(CALL orchestrator_get_${use}_flags "${item}" item_flags)
      list(APPEND all ${item_flags})
    endforeach()
    list(JOIN all " " ${use}_flags)
  endforeach()

  # The paths are relative to the file, because cmake --install may be given another prefix.
  foreach(folder IN ITEMS INCLUDEDIR DATADIR)
    file(RELATIVE_PATH ${folder} "${CMAKE_INSTALL_FULL_LIBDIR}" "${CMAKE_INSTALL_FULL_${folder}}")
  endforeach()
  string(REGEX MATCH "^[a-z]+" library ${target})
  get_target_property(component ${target} EXPORT_NAME)
  set(name orchestrator ${library} ${component})
  list(REMOVE_DUPLICATES name)
  list(JOIN name - name)
  set(file "${PROJECT_BINARY_DIR}/pkgconfig/$<CONFIG>/${name}.pc")
  file(GENERATE OUTPUT "${file}" CONTENT "libdir=\${pcfiledir}/..
includedir=\${libdir}/${INCLUDEDIR}
other_compiler_source=\${libdir}/${DATADIR}/orchestrator/executor_properties.cpp

Name: ${name}
Description: The static C++ library ${library}::${component}
Version: ${PROJECT_VERSION}
Cflags: -I\${includedir} ${compile_flags}
Libs: -L\${libdir} ${link_flags}
")
  install(FILES "${file}" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig")
endfunction()

if(TARGET orchestrator_client)
  orchestrator_install_pkg_config(orchestrator_client)
endif()
get_property(targets GLOBAL PROPERTY orchestrator_libraries_targets)
foreach(target IN LISTS targets)
  get_target_property(headers ${target} INTERFACE_HEADER_SETS)
  if(headers AND NOT target STREQUAL "orchestrator_boost")
    orchestrator_install_pkg_config(${target})
  endif()
endforeach()
