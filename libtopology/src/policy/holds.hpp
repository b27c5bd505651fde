// Says which of an operator's decisions postpone which automatic work.
#pragma once

#include <span>

#include "policy/intent.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Everything that changes a server without a command, the most urgent first.
enum class Activity {
  fence,
  recovery,
  receiver_test,
  reconnection,
  quarantine,
  essential_repair,
  completion,
  release,
  replica_move,
  rejoin,
  repair,
  rebuild,
  reader_move,
  marker,
};

struct HoldRule {
  // Whose downtime, maintenance or drain counts: that of the server to be changed, or of its cluster's master.
  enum class Scope { none, server, master, both };
  Activity activity;
  bool global_switch;
  bool pause;
  Scope downtime;
  Scope maintenance;
  Scope drain;
  std::string_view description;  // for the manual
};

inline constexpr std::string_view observe_only_reason = "ObserveOnly is set, so no server is changed";

// In the order of Activity.
[[nodiscard]] std::span<const HoldRule> hold_rules() noexcept;
[[nodiscard]] const HoldRule& hold_rule(Activity activity) noexcept;

// What postpones the activity on this server, the narrowest hold first. A hold cancels nothing. Pure.
[[nodiscard]] std::optional<Hold> hold_on(Activity activity, const InstanceKey& server, const Intent& intent);

// Whether the hold is about one server, whose faults its operator then expects.
[[nodiscard]] inline bool is_on_server(const std::optional<Hold>& hold) noexcept {
  return hold && hold->kind != Hold::Kind::global_switch && hold->kind != Hold::Kind::pause &&
         hold->kind != Hold::Kind::observe_only && hold->kind != Hold::Kind::restore;
}

}  // namespace topology::supervisor
