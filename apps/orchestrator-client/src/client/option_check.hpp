// Finds the options that a command would ignore.
#pragma once

#include <string>
#include <vector>

#include "client/commands.hpp"

namespace orchestrator::client {

struct OptionCheck {
  std::vector<std::string> warnings;
  // Both an instance and -alias name the target of a change; only the server knows whether they agree.
  bool needs_membership_check = false;
};

// Fails if the command changes something and ignores an option that could change its target or effect.
Result<OptionCheck> check_options(const Command& command, const Options& options);

}  // namespace orchestrator::client
