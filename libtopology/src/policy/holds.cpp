// The table of holds. docs/reference/holds.md is generated from it.
#include "policy/holds.hpp"

#include <array>

#include "core/message_text.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/members.hpp"
#include "policy/restored_cluster.hpp"

namespace topology::supervisor {

namespace {

constexpr auto hold_table = [] {
  using enum Activity;
  using enum HoldRule::Scope;
  // A drain does not hold the way back into the cluster, since undrain waits until the server replicates.
  // clang-format off
  return std::to_array<HoldRule>({
      //                 switch pause  downtime maintenance drain
      {fence,            false, false, none,    none,       none,   "Make an old master read-only, or a replica that has restarted writable"},
      {recovery,         true,  true,  server,  server,     none,   "Replace a failed server, or make a master writable"},
      {receiver_test,    true,  true,  none,    server,     none,   "Restart a receiver to test a silent master"},
      {reconnection,     false, false, none,    server,     none,   "Restart a receiver that waits to retry, when its master is back or commits without it"},
      {quarantine,       true,  false, none,    server,     none,   "Isolate an old master: detach a diverged co-master or turn off its semi-sync, and stop the semi-sync replicas of an unfenced one. Remove the outside channel of a replica."},
      {essential_repair, false, false, none,    none,       none,   "Under `wait`, restore a semi-sync replica's role, or let a master write alone"},
      {completion,       true,  true,  server,  server,     server, "Complete what an interrupted recovery or operation has left, or give the master its outside channel"},
      {release,          true,  true,  master,  both,       none,   "Release commits that wait for semi-sync: restart a replica's receiver, or end a dead replica's connection. Raise `max_connections` meanwhile."},
      {replica_move,     true,  true,  server,  server,     none,   "Move a lost replica below the master, or an indirect replica if commits wait for semi-sync"},
      {rejoin,           true,  true,  server,  server,     none,   "Make an old master a replica"},
      {repair,           true,  true,  both,    both,       server, "Any other repair"},
      {rebuild,          true,  true,  server,  server,     server, "Rebuild an old master that has diverged"},
      {reader_move,      true,  true,  none,    server,     none,   "End the sessions of log readers on the former stream replica"},
      {marker,           false, false, none,    none,       none,   "Write a Pseudo-GTID marker"},
  });
  // clang-format on
}();

// `role` says whether the server is the one to be changed, or the master.
std::optional<Hold> hold_of_server(const HoldRule& rule, HoldRule::Scope role, const InstanceKey& server,
                                   const Intent& intent) {
  const auto counts = [role](HoldRule::Scope scope) { return scope == role || scope == HoldRule::Scope::both; };
  const auto& view = intent.view;
  if (const auto* const found = maintenance_of(*view.annotations, server, view.now);
      found != nullptr && counts(rule.maintenance)) {
    return Hold{Hold::Kind::maintenance,
                format("{} is in maintenance by {}: {}", server, found->owner, found->reason),
                {"end-maintenance", server}};
  }
  // A drained server that had to be promoted is in service.
  const bool is_drained = server != intent.master && drain_of(server, view);
  if (is_drained && counts(rule.drain)) {
    return Hold{Hold::Kind::drain, format("{} is drained", server), {"undrain", server}};
  }
  const auto* const downtime = operators_downtime(view, server);
  if (downtime != nullptr && counts(rule.downtime) && !(is_drained && parse_drain_reason(downtime->reason))) {
    return Hold{Hold::Kind::downtime,
                format("{} is downtimed by {}: {}", server, downtime->owner, downtime->reason),
                {"end-downtime", server}};
  }
  return std::nullopt;
}

}  // namespace

std::span<const HoldRule> hold_rules() noexcept {
  return hold_table;
}

const HoldRule& hold_rule(Activity activity) noexcept {
  return hold_table[static_cast<std::size_t>(activity)];
}

std::optional<Hold> hold_on(Activity activity, const InstanceKey& server, const Intent& intent) {
  const auto& rule = hold_rule(activity);
  if (intent.observes_only) {
    return Hold{Hold::Kind::observe_only, std::string(observe_only_reason)};
  }
  if (intent.is_unconfirmed) {
    return Hold{Hold::Kind::restore, std::string(unconfirmed_reason), conditional({"set-writeable", intent.master})};
  }
  if (auto hold = hold_of_server(rule, HoldRule::Scope::server, server, intent)) {
    return hold;
  }
  if (auto hold = hold_of_server(rule, HoldRule::Scope::master, intent.master, intent)) {
    return hold;
  }
  if (rule.pause && !intent.pause.empty()) {
    return Hold{Hold::Kind::pause, intent.pause, {"resume"}};
  }
  if (rule.global_switch && intent.view.are_recoveries_disabled) {
    return Hold{Hold::Kind::global_switch, "recoveries are disabled for all clusters", {"enable-global-recoveries"}};
  }
  return std::nullopt;
}

}  // namespace topology::supervisor
