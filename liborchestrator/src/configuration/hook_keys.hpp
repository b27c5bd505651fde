// Where the settings have the commands and the time limit of each list of hooks.
#pragma once

#include <array>
#include <chrono>
#include <string>
#include <vector>

#include "configuration/recovery_settings.hpp"
#include "topology/hook_moment.hpp"

namespace orchestrator {

// The keys are named to_string(moment), and the same with "TimeoutSeconds".
struct HookKeys {
  topology::HookMoment moment;
  std::vector<std::string> HookSettings::* commands;
  std::chrono::seconds HookSettings::* time_limit;
  bool may_refuse = false;  // a failing command ends the list, and what it runs before
};

inline constexpr auto hook_keys = [] {
  using enum topology::HookMoment;
  using H = HookSettings;
  return std::to_array<HookKeys>({
      {pre_graceful_takeover, &H::pre_graceful_takeover, &H::pre_graceful_takeover_timeout, true},
      {on_failure_detection, &H::on_failure_detection, &H::on_failure_detection_timeout, true},
      {pre_failover, &H::pre_failover, &H::pre_failover_timeout, true},
      {pre_takeover_window, &H::pre_takeover_window, &H::pre_takeover_window_timeout, true},
      {post_takeover_window, &H::post_takeover_window, &H::post_takeover_window_timeout},
      {post_master_failover, &H::post_master_failover, &H::post_master_failover_timeout},
      {post_intermediate_master_failover, &H::post_intermediate_master_failover,
       &H::post_intermediate_master_failover_timeout},
      {post_failover, &H::post_failover, &H::post_failover_timeout},
      {post_unsuccessful_failover, &H::post_unsuccessful_failover, &H::post_unsuccessful_failover_timeout},
      {post_graceful_takeover, &H::post_graceful_takeover, &H::post_graceful_takeover_timeout},
      {post_unsuccessful_takeover, &H::post_unsuccessful_takeover, &H::post_unsuccessful_takeover_timeout},
      {post_take_master, &H::post_take_master, &H::post_take_master_timeout},
      {rebuild, &H::rebuild, &H::rebuild_timeout, true},
      {rebuild_check, &H::rebuild_check, &H::rebuild_check_timeout, true},
      {rescue, &H::rescue, &H::rescue_timeout, true},
  });
}();

}  // namespace orchestrator
