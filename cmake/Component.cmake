# orchestrator_add_component makes one library component: a static target with its own export name, installed headers
# that compile alone, and private warnings.
include(GNUInstallDirs)

# Our own warnings; never imposed on users of the libraries or on a parent project.
option(ORCHESTRATOR_WARNINGS_AS_ERRORS "Compile with -Werror; the presets set it" OFF)
add_library(orchestrator_warnings INTERFACE)
if(PROJECT_IS_TOP_LEVEL)
  target_compile_options(orchestrator_warnings INTERFACE -Wall -Wextra -Wpedantic -Wconversion
    $<$<BOOL:${ORCHESTRATOR_WARNINGS_AS_ERRORS}>:-Werror=switch>)
endif()
if(PROJECT_IS_TOP_LEVEL AND NOT ORCHESTRATOR_UNITY_BUILD)
  target_compile_options(orchestrator_warnings INTERFACE -Wshadow)  # a name in one file may hide one of another
endif()
if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # The optimizer reports these wrongly: for the frames of Asio's coroutines, for virtual calls that it inlines on a
  # guess of the type, and for the inside of std::optional.
  target_compile_options(orchestrator_warnings INTERFACE
    -Wno-mismatched-new-delete -Wno-array-bounds -Wno-maybe-uninitialized)
endif()
if(ORCHESTRATOR_WARNINGS_AS_ERRORS)
  target_compile_options(orchestrator_warnings INTERFACE -Werror)
endif()

# For what --install --component libraries and simulators install.
if(PROJECT_IS_TOP_LEVEL)
  add_custom_target(libraries)
  add_custom_target(simulators)
endif()

# What every target of ours is compiled with.
function(orchestrator_configure_target target)
  target_compile_features(${target} PUBLIC cxx_std_23)
  # Even a library without I/O uses the headers of libnet that need no linking.
  target_include_directories(${target} PUBLIC "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/libnet/include>"
    PRIVATE "${PROJECT_SOURCE_DIR}/libnet")
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:orchestrator_warnings>)
  orchestrator_compile_together(${target})
  orchestrator_use_precompiled(${target})
  if(ORCHESTRATOR_SANITIZE)
    target_compile_options(${target} PRIVATE -fsanitize=${ORCHESTRATOR_SANITIZE} -fno-omit-frame-pointer)
    target_link_options(${target} PUBLIC -fsanitize=${ORCHESTRATOR_SANITIZE})
  endif()
endfunction()

# orchestrator_add_component(LIBRARY NAME [SIMULATOR] SOURCES … HEADERS … [DEPENDS …] [PRIVATE_DEPENDS …])
# makes the target LIBRARY_NAME with the alias LIBRARY::NAME. HEADERS are relative to the library's include folder.
# A simulator is installed by itself, so that nobody needs to build it who does not use it.
function(orchestrator_add_component library name)
  cmake_parse_arguments(PARSE_ARGV 2 arg "SIMULATOR" "" "SOURCES;HEADERS;DEPENDS;PRIVATE_DEPENDS")
  set(target ${library}_${name})
  set(installed_with ${library})
  set(install_component libraries)
  set(only_when_asked "")
  if(arg_SIMULATOR)
    set(installed_with ${library}-simulators)
    set(install_component simulators)
    set(only_when_asked EXCLUDE_FROM_ALL)
  endif()
  list(TRANSFORM arg_HEADERS PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/include/")
  add_library(${target} STATIC ${arg_SOURCES})
  add_library(${library}::${name} ALIAS ${target})
  target_sources(${target} PUBLIC FILE_SET HEADERS
    BASE_DIRS "${CMAKE_CURRENT_SOURCE_DIR}/include" FILES ${arg_HEADERS})
  orchestrator_configure_target(${target})
  target_include_directories(${target} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}/src")
  target_link_libraries(${target} PUBLIC ${arg_DEPENDS} PRIVATE ${arg_PRIVATE_DEPENDS})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name} VERIFY_INTERFACE_HEADER_SETS ON)
  set_property(GLOBAL APPEND PROPERTY orchestrator_${installed_with}_components ${name})
  set_property(GLOBAL APPEND PROPERTY orchestrator_${install_component}_targets ${target})
  if(TARGET ${install_component})
    add_dependencies(${install_component} ${target})
  endif()
  install(TARGETS ${target} EXPORT ${installed_with}-targets
    ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT ${install_component} ${only_when_asked}
    FILE_SET HEADERS DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT ${install_component} ${only_when_asked})
endfunction()

# orchestrator_add_headers(LIBRARY NAME HEADER…): further public headers of a component, relative to include/LIBRARY.
function(orchestrator_add_headers library name)
  list(TRANSFORM ARGN PREPEND "${PROJECT_SOURCE_DIR}/lib${library}/include/${library}/")
  target_sources(${library}_${name} PUBLIC FILE_SET HEADERS FILES ${ARGN})
endfunction()
