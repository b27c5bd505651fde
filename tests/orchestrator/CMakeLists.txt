# The folders mirror those of liborchestrator/src and apps/orchestrator.
foreach(part IN ITEMS client configuration logging state group http api metrics leader settings hooks recovery node
    server setup systemd doctor monitoring testing)
  add_subdirectory(${part})
endforeach()
