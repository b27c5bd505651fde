// The terms of each hook list.
#include "hooks/hook_list.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>

#include "configuration/hook_keys.hpp"

namespace orchestrator {

HookList hook_list(const HookSettings& settings, HookMoment moment) {
  const auto& keys = *std::ranges::find(hook_keys, moment, &HookKeys::moment);
  return {.name = std::string(to_string(moment)),
          .shell = settings.shell,
          .commands = settings.*keys.commands,
          .time_limit = settings.*keys.time_limit,
          .failure = keys.may_refuse ? HookFailure::ends_the_list : HookFailure::is_reported,
          .shares_time_limit = moment == HookMoment::rescue,
          .secrets = settings.secrets};
}

std::vector<std::string> programs_of(const HookList& list) {
  const auto is_of_a_path = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '/' || letter == '.' || letter == '_' || letter == '-';
  };
  std::vector<std::string> programs;
  for (const auto& command : list.commands) {
    std::string word;
    std::istringstream(command) >> word;
    programs.push_back(std::ranges::all_of(word, is_of_a_path) ? word : "");
  }
  return programs;
}

HookCall take_master_hooks(const HookSettings& settings, const topology::InstanceKey& new_master,
                           const topology::InstanceKey& former_master) {
  HookCall call{.list = hook_list(settings, HookMoment::post_take_master), .values = {}};
  call.list.arguments = {new_master.to_string(), former_master.to_string()};
  call.values.failed = {former_master.to_string(), former_master.port};
  call.values.successor = HookSuccessor{.key = {new_master.to_string(), new_master.port}};
  call.values.requested_command = "take-master";
  call.values.is_successful = true;
  return call;
}

}  // namespace orchestrator
