// The terms of each hook list.
#include "hooks/hook_list.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>

namespace orchestrator {

HookList hook_list(const HookSettings& settings, HookMoment moment) {
  const auto with = [&](const std::vector<std::string>& commands, std::chrono::seconds time_limit,
                        HookFailure failure = HookFailure::is_reported) {
    return HookList{.name = std::string(to_string(moment)),
                    .shell = settings.shell,
                    .commands = commands,
                    .time_limit = time_limit,
                    .failure = failure};
  };
  const auto& s = settings;
  constexpr auto may_refuse = HookFailure::ends_the_list;
  switch (moment) {
    case HookMoment::pre_graceful_takeover:
      return with(s.pre_graceful_takeover, s.pre_graceful_takeover_timeout, may_refuse);
    case HookMoment::on_failure_detection:
      return with(s.on_failure_detection, s.on_failure_detection_timeout, may_refuse);
    case HookMoment::pre_failover:
      return with(s.pre_failover, s.pre_failover_timeout, may_refuse);
    case HookMoment::pre_takeover_window:
      return with(s.pre_takeover_window, s.pre_takeover_window_timeout, may_refuse);
    case HookMoment::post_takeover_window:
      return with(s.post_takeover_window, s.post_takeover_window_timeout);
    case HookMoment::post_master_failover:
      return with(s.post_master_failover, s.post_master_failover_timeout);
    case HookMoment::post_intermediate_master_failover:
      return with(s.post_intermediate_master_failover, s.post_intermediate_master_failover_timeout);
    case HookMoment::post_failover:
      return with(s.post_failover, s.post_failover_timeout);
    case HookMoment::post_unsuccessful_failover:
      return with(s.post_unsuccessful_failover, s.post_unsuccessful_failover_timeout);
    case HookMoment::post_graceful_takeover:
      return with(s.post_graceful_takeover, s.post_graceful_takeover_timeout);
    case HookMoment::post_take_master:
      return with(s.post_take_master, s.post_take_master_timeout);
    case HookMoment::rebuild:
      return with(s.rebuild, s.rebuild_timeout, may_refuse);
  }
  return {};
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
  call.values.is_successful = true;
  return call;
}

}  // namespace orchestrator
