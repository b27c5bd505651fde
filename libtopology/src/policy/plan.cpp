// The list of rules.
#include "policy/plan.hpp"

#include "policy/indirect_replicas.hpp"
#include "policy/interrupted_replicas.hpp"
#include "policy/outside_sources.hpp"
#include "policy/repair_rules.hpp"
#include "policy/return_rules.hpp"
#include "policy/role_rules.hpp"
#include "policy/stalled_master.hpp"
#include "policy/stream_replica.hpp"

namespace topology::supervisor {

operations::Request Repair::request() const {
  auto request = operation.value_or(operations::Request("repair", point.instance));
  request.repair = changes;
  return request;
}

ReadinessPoint point_with_command(ReadinessPoint::Kind kind, const InstanceKey& server, std::string problem,
                                  const std::string& command) {
  return {.kind = kind,
          .instance = server,
          .problem = std::move(problem),
          .remedy = client_command(command, server),
          .action = Action{command, server}};
}

std::vector<Repair> plan(const ClusterState& state) {
  auto repairs = finish_promotion(state);
  const auto apply = [&](auto... rules) { (std::ranges::move(rules(state), std::back_inserter(repairs)), ...); };
  if (repairs.empty()) {
    apply(repair_roles_by_ping);
  }
  if (repairs.empty() && state.master != nullptr) {
    apply(repair_settings, repair_roles);
  }
  apply(start_interrupted_replicas, release_master, stop_stranded_replicas, move_stranded_replicas,
        move_up_indirect_replica, return_old_masters, move_outside_channel, serve_readers);
  std::ranges::stable_sort(repairs, std::less(), &Repair::activity);
  return repairs;
}

}  // namespace topology::supervisor
