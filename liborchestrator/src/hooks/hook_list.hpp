// The commands of one moment of a recovery, with the terms on which they run.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "configuration/recovery_settings.hpp"
#include "hooks/hook_values.hpp"

namespace orchestrator {

enum class HookFailure {
  ends_the_list,  // and whoever asked should not go on: the list may refuse
  is_reported,    // the other commands run all the same
};

struct HookList {
  std::string name{};  // of its configuration key: "PreFailoverProcesses"
  std::string shell = "bash";
  std::vector<std::string> commands{};
  std::chrono::milliseconds time_limit{0};  // for each command; 0: none
  HookFailure failure = HookFailure::is_reported;
  std::vector<std::string> arguments{};  // the commands' $1, $2 …
  bool shares_time_limit = false;        // the limit is for all commands together
  bool dies_with_server = false;         // a command that is waited for ends even if the server is killed
  std::function<void(std::string line)> on_progress{};  // see HookProcessTerms
  std::vector<Secret> secrets{};                        // masked in the output
};

[[nodiscard]] HookList hook_list(const HookSettings& settings, HookMoment moment);

// The first word of each command; "" where that is no plain name or path and so may hold a secret (TOKEN=… notify).
[[nodiscard]] std::vector<std::string> programs_of(const HookList& list);

struct HookCall {
  HookList list;
  HookValues values;
};

// What PostTakeMasterProcesses get, as in the Go program: both masters as "host:port", in the variables of successor
// and failed host and as $1 and $2. The caller may add to the values.
[[nodiscard]] HookCall take_master_hooks(const HookSettings& settings, const topology::InstanceKey& new_master,
                                         const topology::InstanceKey& former_master);

}  // namespace orchestrator
