# The preset "quick": clang parses the common headers, instantiates their templates and generates their code once, and
# not for each unit. Every source sees these headers here, so only the other presets notice a missing include.

# orchestrator_add_precompiled(NAME) makes the library precompiled_NAME from precompiled/NAME.hpp.
function(orchestrator_add_precompiled name)
  set(target precompiled_${name})
  set(source "${CMAKE_CURRENT_BINARY_DIR}/${target}.cpp")
  file(CONFIGURE OUTPUT "${source}" CONTENT "")
  add_library(${target} STATIC "${source}")
  target_precompile_headers(${target} PRIVATE "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/precompiled/${name}.hpp")
  target_include_directories(${target} PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/include")
  target_compile_options(${target} PRIVATE -w -fpch-codegen -ffunction-sections -fdata-sections
    "SHELL:-Xclang -fno-pch-timestamp")
  set_source_files_properties("${source}" PROPERTIES COMPILE_OPTIONS "-Xclang;-building-pch-with-obj")
  target_link_libraries(${target} PRIVATE orchestrator::boost Boost::json fmt::fmt)
endfunction()

function(orchestrator_use_precompiled target)
  get_target_property(type ${target} TYPE)
  if(NOT ORCHESTRATOR_PRECOMPILE OR type STREQUAL "MODULE_LIBRARY" OR target STREQUAL "test_main")
    return()
  endif()
  get_target_property(name ${target} orchestrator_precompiled)
  if(NOT name)
    set(name product)
  endif()
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_precompile_headers(${target} REUSE_FROM precompiled_${name})
  target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:precompiled_${name}>)
endfunction()

if(ORCHESTRATOR_PRECOMPILE)
  # The shared code refers to libraries that not every program links.
  add_link_options(LINKER:--gc-sections)
  orchestrator_add_precompiled(product)
endif()
