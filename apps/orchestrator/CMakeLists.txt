# The server; its parts are object libraries so that tests link them without the binary.
foreach(part IN ITEMS configuration logging state group http api web api/v3 hooks metrics doctor settings recovery leader server)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()

# No probe, log entry or large answer spends its time in these.
orchestrator_optimise_lightly(orchestrator_configuration orchestrator_doctor orchestrator_group orchestrator_hooks
  orchestrator_leader orchestrator_recovery orchestrator_server orchestrator_settings orchestrator_web)
