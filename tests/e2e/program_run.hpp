// Runs one of the project's programs to its end and keeps what it said.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace e2e {

struct ProgramRun {
  int exit_status = -1;  // -1: ended by a signal, or not within the time limit
  std::string output;
  std::string errors;
  std::chrono::milliseconds duration{0};
};

struct ProgramCall {
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
  std::chrono::milliseconds limit{20'000};
};

[[nodiscard]] ProgramRun run(const ProgramCall& call);

// Where the build put a program: program("orchestrator"). The variable E2E_PROGRAMS names another directory.
[[nodiscard]] std::string program(const std::string& name);
// The path of a script in examples/hooks.
[[nodiscard]] std::string example_hook(const std::string& name);

// The code block of a how-to page that contains the text, with the test's values in place of the page's. The hooks are
// those of the source tree. Throws if the block or one of the values is not there.
[[nodiscard]] std::string manual_block(const std::string& page, const std::string& text,
                                       const std::map<std::string, std::string>& values = {});

}  // namespace e2e
