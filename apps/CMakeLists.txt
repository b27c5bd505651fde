add_subdirectory(shared)
add_subdirectory(orchestrator)
add_subdirectory(orchestrator-client)
