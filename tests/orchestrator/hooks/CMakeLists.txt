orchestrator_add_test(hooks_test LABELS unit
  SOURCES hook_runner_test.cpp hook_values_test.cpp placeholders_test.cpp
  DEPENDS orchestrator_hooks TIMEOUT 300)
