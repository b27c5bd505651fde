# Simulated database servers, which share no code with the product.
add_library(orchestrator_simulated_servers STATIC
  world/queries.cpp world/replication.cpp world/rewinds.cpp world/statements.cpp world/text.cpp world/variables.cpp
  world/world.cpp)
orchestrator_configure_part(orchestrator_simulated_servers)
target_include_directories(orchestrator_simulated_servers PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}>")
target_link_libraries(orchestrator_simulated_servers PUBLIC fmt::fmt)

# Takes the place of libtopology's sessions. It must be linked before that library, so it depends on all its users.
add_library(orchestrator_simulated_sessions STATIC session.cpp)
orchestrator_configure_part(orchestrator_simulated_sessions)
target_include_directories(orchestrator_simulated_sessions PRIVATE "${PROJECT_SOURCE_DIR}/libtopology/src")
target_link_libraries(orchestrator_simulated_sessions PUBLIC orchestrator_simulated_servers orchestrator_leader)

add_library(orchestrator_testing STATIC cluster.cpp virtual_time.cpp)
orchestrator_configure_public(orchestrator_testing testing testing/cluster.hpp)
target_link_libraries(orchestrator_testing PUBLIC orchestrator::node PRIVATE orchestrator_simulated_sessions)
# The last two are steady_clock::now() and system_clock::now() of libstdc++. The options also go into the
# pkg-config file, where LINKER: means nothing.
foreach(function IN ITEMS connect epoll_wait timerfd_settime
    _ZNSt6chrono3_V212steady_clock3nowEv _ZNSt6chrono3_V212system_clock3nowEv)
  target_link_options(orchestrator_testing INTERFACE "-Wl,--wrap=${function}")
endforeach()

# Apart from the other archives, so that a program that links all of those gets the real sessions and clocks.
set_target_properties(orchestrator_simulated_servers orchestrator_simulated_sessions orchestrator_testing
  PROPERTIES ARCHIVE_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/testing")
