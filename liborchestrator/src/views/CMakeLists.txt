# What the leader records or reports, in the form that the APIs show.
add_library(orchestrator_views STATIC analysis_json.cpp key_json.cpp)
orchestrator_configure_part(orchestrator_views)
target_link_libraries(orchestrator_views PUBLIC orchestrator_shared topology::core topology::recovery)
