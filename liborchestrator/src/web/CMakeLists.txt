# The web interface. Its built assets are in dist/, so that nobody needs Node to build the server; they are linked into
# the program as they are and compressed. `npm run build` makes them anew.
set(dist "${CMAKE_CURRENT_SOURCE_DIR}/dist")
file(GLOB asset_files CONFIGURE_DEPENDS "${dist}/index.html" "${dist}/assets/*")
list(APPEND asset_files "${CMAKE_CURRENT_SOURCE_DIR}/openapi.json")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${asset_files})

set(asset_number 0)
set(asset_bytes "")
set(asset_symbols "")
set(asset_rows "")
foreach(file IN LISTS asset_files)
  file(RELATIVE_PATH name "${dist}" "${file}")
  string(REPLACE "../" "" name "${name}")
  set(packed "${CMAKE_CURRENT_BINARY_DIR}/asset${asset_number}.gz")
  # The raw format has no file names, and refuses the default encoding for them.
  file(ARCHIVE_CREATE OUTPUT "${packed}" PATHS "${file}" FORMAT raw ENCODING OEM COMPRESSION GZip COMPRESSION_LEVEL 9)
  foreach(form IN ITEMS plain packed)
    set(symbol "orchestrator_web_${form}${asset_number}")
    set(path "${file}")
    if(form STREQUAL "packed")
      set(path "${packed}")
    endif()
    string(APPEND asset_bytes "${symbol}:\n.incbin \"${path}\"\n${symbol}_end:\n.byte 0\n")
    string(APPEND asset_symbols "extern const char ${symbol}[];\nextern const char ${symbol}_end[];\n")
  endforeach()
  string(APPEND asset_rows "    {\"${name}\", between(orchestrator_web_plain${asset_number}, orchestrator_web_plain${asset_number}_end),\n"
    "     between(orchestrator_web_packed${asset_number}, orchestrator_web_packed${asset_number}_end)},\n")
  math(EXPR asset_number "${asset_number} + 1")
endforeach()
configure_file(embedded_assets.cpp.in embedded_assets.cpp @ONLY)

add_library(orchestrator_web STATIC web_pages.cpp
  "${CMAKE_CURRENT_BINARY_DIR}/embedded_assets.cpp")
# The compiler does not tell what the assembler includes.
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/embedded_assets.cpp" PROPERTIES
  OBJECT_DEPENDS "${asset_files}" SKIP_UNITY_BUILD_INCLUSION ON)
orchestrator_configure_part(orchestrator_web)
target_link_libraries(orchestrator_web PUBLIC orchestrator_api PRIVATE orchestrator::net Boost::json)
