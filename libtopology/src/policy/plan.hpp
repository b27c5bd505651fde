// What a cluster needs in order to be what its operators want.
#pragma once

#include "policy/cluster_state.hpp"
#include "topology/operations/request.hpp"

namespace topology::supervisor {

// The interval between two attempts doubles, whether or not they succeed, so that a repair does not fight another tool.
struct Backoff {
  std::chrono::seconds first{2};
  std::chrono::seconds longest{600};
};

// One finding on one server, and what ends it.
struct Repair {
  ReadinessPoint point{};
  Activity activity = Activity::repair;
  // What to change, given the server's state just before; nothing if the server no longer needs it.
  std::function<mysql::Changes(const ServerState&)> changes{};
  std::optional<operations::Request> operation{};  // instead of changes; with neither, nothing can be done now
  KnownIdentities identities{};                    // that the operation must find
  std::string obstacle{};                          // why the operation is not allowed
  bool is_automatic = true;                        // else only the `repair` command makes it
  std::chrono::seconds delay{0};                   // for which the finding must last first
  Backoff backoff{};
  bool lowers_role = false;             // see KeptValue::is_being_lowered
  bool runs_beside_operations = false;  // on other servers of the cluster

  [[nodiscard]] bool is_planned() const noexcept { return is_automatic && (changes || operation); }
  // Readiness lists the point. Health knows the other findings from the members and the analysis.
  [[nodiscard]] bool is_readiness_point() const noexcept {
    return (!operation || point.kind == ReadinessPoint::Kind::source_channel ||
            point.kind == ReadinessPoint::Kind::source_broken) &&
           activity != Activity::release && activity != Activity::reconnection;
  }
  [[nodiscard]] operations::Request request() const;
};

// A finding whose remedy is this command on the server.
[[nodiscard]] ReadinessPoint point_with_command(ReadinessPoint::Kind kind, const InstanceKey& server,
                                                std::string problem, const std::string& command = "repair");

// The most urgent first. Holds remove nothing from it. Pure.
[[nodiscard]] std::vector<Repair> plan(const ClusterState& state);

[[nodiscard]] inline std::optional<Hold> hold_on(const Repair& repair, const ClusterState& state) {
  return hold_on(repair.activity, repair.point.instance, state.intent);
}

}  // namespace topology::supervisor
