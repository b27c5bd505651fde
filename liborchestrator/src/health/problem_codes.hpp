// Describes the problems that are neither an analysis code nor a readiness point.
#pragma once

#include <array>
#include <string_view>

#include "topology/detail/problem_table.hpp"
#include "topology/supervisor/members.hpp"

namespace orchestrator::api {

using topology::supervisor::ProblemText;

namespace problem_code {

inline constexpr ProblemText read_only_master{
    "read-only-master", "The master is read-only.",
    "`set-writeable`; see [A read-only master](old-masters.md#a-read-only-master)."};
inline constexpr ProblemText former_master{"former-master", "An old master is writable.",
                                           "`set-read-only`; see [Two masters](../how-to/outage.md#two-masters)."};
inline constexpr ProblemText endpoint_wrong{
    "endpoint-wrong", "A publishing target does not point only to the master, or its command fails.",
    "`kv-status` shows the error."};
inline constexpr ProblemText endpoint_unknown{"endpoint-unknown", "A publishing target cannot be read.",
                                              "`kv-status` shows the error."};
inline constexpr ProblemText protection_lost{"protection-lost",
                                             "The cluster [can no longer fail over](#lost-protection).",
                                             "Correct the named cause, or `ack-lost-protection`."};
inline constexpr ProblemText semi_sync_degraded{"semi-sync-degraded", "Too few replicas acknowledge commits.",
                                                "Start the semi-sync replicas, or `enable-semi-sync-replica`."};
inline constexpr ProblemText instance{"instance", "A [member](#members) has a fault.",
                                      "The remedy depends on its state."};
inline constexpr ProblemText drained{"drained", "A member is drained.", "`undrain`"};
inline constexpr ProblemText not_probed{"not-probed", "The leader has not probed the master yet.",
                                        "Wait a few seconds."};
inline constexpr ProblemText guest{"guest", "The servers are [guests](../how-to/sources.md#guests) of another cluster.",
                                   "None. Their own group reports their health."};

inline constexpr std::array all{read_only_master,   former_master, endpoint_wrong, endpoint_unknown, protection_lost,
                                semi_sync_degraded, instance,      drained,        not_probed,       guest};

}  // namespace problem_code

[[nodiscard]] constexpr ProblemText problem_code_of(topology::supervisor::MemberStatus::State state) {
  using State = topology::supervisor::MemberStatus::State;
  const auto name = to_string(state);
  switch (state) {
    case State::unknown:
      return {name, "The server has not been probed recently.", "Wait, or check the leader's load."};
    case State::rebuilding:
      return {name, "The server's [rebuild](../how-to/rebuild.md) is running.", "Wait."};
    case State::incomplete:
      return {name, "A rebuild has failed.", "Repeat `rebuild`."};
    case State::drained:
      return {name, "The server is [drained](../how-to/routine.md#restart-or-patch-a-server).", "`undrain`"};
    case State::downtimed:
      return {name, "An operator has downtimed the server.", "`end-downtime`"};
    case State::unreachable:
      return {name, "The last probe has failed.", "Start the server, or `forget` it."};
    case State::diverged:
      return {name, "The server has transactions that the master lacks, or its [data is in doubt](data-in-doubt.md).",
              "`rebuild`, or `accept-data`"};
    case State::outside:
      return {name, "The server does not replicate from the cluster.", "`rejoin`, `relocate` or `attach-replica`"};
    case State::broken:
      return {name, "Replication has failed.", "Correct the error, then `start-replica`."};
    case State::writable:
      return {name, "The replica has `read_only` off.", "`set-read-only`"};
    case State::stopped:
      return {name, "A replication thread is stopped.", "`start-replica`"};
    case State::lagging:
      return {name, "The lag exceeds `ReasonableReplicationLagSeconds`.", "Find what delays the applier."};
    case State::joining:
      return {name, "`add-replica` has begun, and the server does not replicate yet.",
              "Wait, or repeat `add-replica`."};
    case State::ok:
      return {name, "The server has no fault.", ""};
  }
  return {};
}

}  // namespace orchestrator::api
