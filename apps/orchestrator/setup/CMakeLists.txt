# The command line of orchestrator setup.
add_library(orchestrator_setup STATIC command.cpp)
orchestrator_configure_target(orchestrator_setup)
target_include_directories(orchestrator_setup PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(orchestrator_setup PUBLIC orchestrator::node PRIVATE Boost::program_options fmt::fmt)
