# Asio and Beast, compiled once instead of in every file that includes them. Users of the libraries link this too,
# because the choice of separate compilation must be the same in a whole program.
add_library(orchestrator_boost STATIC asio.cpp asio_ssl.cpp beast.cpp)
add_library(orchestrator::boost ALIAS orchestrator_boost)
target_compile_features(orchestrator_boost PUBLIC cxx_std_20)
set_target_properties(orchestrator_boost PROPERTIES EXPORT_NAME boost POSITION_INDEPENDENT_CODE ON)
target_compile_definitions(orchestrator_boost PUBLIC
  BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)
target_link_libraries(orchestrator_boost PUBLIC Boost::headers OpenSSL::SSL Threads::Threads)
if(ORCHESTRATOR_SANITIZE)
  target_compile_options(orchestrator_boost PRIVATE -fsanitize=${ORCHESTRATOR_SANITIZE} -fno-omit-frame-pointer)
  target_link_options(orchestrator_boost PUBLIC -fsanitize=${ORCHESTRATOR_SANITIZE})
endif()
install(TARGETS orchestrator_boost EXPORT orchestrator-targets ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
