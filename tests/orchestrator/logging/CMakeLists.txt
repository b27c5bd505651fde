orchestrator_add_test(shell_word_test LABELS unit SOURCES shell_word_test.cpp DEPENDS topology::core)
