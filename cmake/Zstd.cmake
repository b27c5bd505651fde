# Finds zstd, for the build and for the installed package.

# orchestrator_find_zstd() makes the target orchestrator::zstd if zstd is installed. A zstd that was built with make has
# no CMake package, and one from vcpkg may be static only.
function(orchestrator_find_zstd)
  if(TARGET orchestrator::zstd)
    return()
  endif()
  find_package(zstd QUIET CONFIG)
  set(folder "")
  if(TARGET zstd::libzstd_shared)
    set(library zstd::libzstd_shared)
  elseif(TARGET zstd::libzstd_static)
    set(library zstd::libzstd_static)
  else()
    find_path(ZSTD_INCLUDE_DIR zstd.h)
    find_library(ZSTD_LIBRARY zstd)
    if(NOT ZSTD_INCLUDE_DIR OR NOT ZSTD_LIBRARY)
      return()
    endif()
    set(folder "${ZSTD_INCLUDE_DIR}")
    set(library "${ZSTD_LIBRARY}")
  endif()
  add_library(orchestrator::zstd INTERFACE IMPORTED)
  set_target_properties(orchestrator::zstd PROPERTIES
    INTERFACE_INCLUDE_DIRECTORIES "${folder}" INTERFACE_LINK_LIBRARIES "${library}")
endfunction()
