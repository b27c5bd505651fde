# The server; its parts are object libraries so that tests link them without the binary.
foreach(part IN ITEMS configuration logging state group http api web api/v3 hooks metrics doctor settings recovery leader server)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()

# No probe spends its time in these.
orchestrator_optimise_lightly(orchestrator_api orchestrator_configuration orchestrator_doctor orchestrator_group
  orchestrator_hooks orchestrator_http orchestrator_leader orchestrator_metrics orchestrator_recovery orchestrator_server
  orchestrator_settings orchestrator_state orchestrator_web)
