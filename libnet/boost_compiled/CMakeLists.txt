# Asio and Beast, compiled once instead of in every file that includes them. Users of the libraries link this too,
# because the choice of separate compilation must be the same in a whole program.
add_library(orchestrator_boost STATIC asio.cpp asio_ssl.cpp beast.cpp)
add_library(orchestrator::boost ALIAS orchestrator_boost)
target_compile_features(orchestrator_boost PUBLIC cxx_std_23)
set_target_properties(orchestrator_boost PROPERTIES EXPORT_NAME boost POSITION_INDEPENDENT_CODE ON)
target_compile_definitions(orchestrator_boost PUBLIC BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION)
target_link_libraries(orchestrator_boost PUBLIC Boost::headers OpenSSL::SSL Threads::Threads)
if(ORCHESTRATOR_SANITIZE)
  target_compile_options(orchestrator_boost PRIVATE -fsanitize=${ORCHESTRATOR_SANITIZE} -fno-omit-frame-pointer)
  target_link_options(orchestrator_boost PUBLIC -fsanitize=${ORCHESTRATOR_SANITIZE})
endif()
# The headers that the users of every library get.
set(common_headers "${PROJECT_SOURCE_DIR}/libnet/include")
target_sources(orchestrator_boost PUBLIC FILE_SET HEADERS BASE_DIRS "${common_headers}"
  FILES "${common_headers}/orchestrator/asio_return_types.hpp" "${common_headers}/orchestrator/blocking.hpp"
    "${common_headers}/orchestrator/formatter.hpp" "${common_headers}/orchestrator/result.hpp"
    "${common_headers}/orchestrator/version.hpp")
target_compile_options(orchestrator_boost INTERFACE
  "$<$<IN_LIST:BOOST_ASIO_NO_DEPRECATED,$<TARGET_PROPERTY:COMPILE_DEFINITIONS>>:-includeorchestrator/asio_return_types.hpp>")
install(TARGETS orchestrator_boost EXPORT orchestrator-targets ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}"
  FILE_SET HEADERS DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")

# A program that is built with another compiler compiles this file itself.
set(source_dir "${CMAKE_INSTALL_DATADIR}/orchestrator")
install(FILES executor_properties.cpp DESTINATION "${source_dir}")
if(NOT IS_ABSOLUTE "${source_dir}")
  set(source_dir "$<INSTALL_PREFIX>/${source_dir}")
endif()
target_sources(orchestrator_boost INTERFACE
  "$<INSTALL_INTERFACE:$<$<NOT:$<CXX_COMPILER_ID:${CMAKE_CXX_COMPILER_ID}>>:${source_dir}/executor_properties.cpp>>")
