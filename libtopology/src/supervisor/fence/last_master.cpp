// Finds a cluster's last writer in its record. The topology forgets the source of a replica that was reset or detached.
#include "supervisor/fence/last_master.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "policy/failure_scope.hpp"
#include "policy/read_only_masters.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

// The cluster's id may have gone with replicas that have left the master.
recovery::ReadOnlyMaster recall_master(const InstanceKey& server, Context& context) {
  const auto view = context.view();
  const auto index = view.topology->find(server);
  const auto* const recorded = context.keeper->record_of(server);
  const bool is_recorded = recorded != nullptr && recorded->second.last_writer() == server;
  // A write term names its writer, even if an interrupted switchover has given that server a source.
  recovery::ReadOnlyMaster known;
  if (index && (!view.topology->node(*index).master || is_recorded)) {
    Finding finding;
    finding.key = server;
    finding.cluster.id = is_recorded ? recorded->first : view.topology->cluster_of(view.topology->node(*index)).id;
    const auto& detector = context.monitor.detector();
    known = read_only_master(view, {finding, context.policy, detector.last_seen(server), detector.pings(server)});
  }
  if (recorded == nullptr) {
    known.doubt = describe_departure(server, context).problem;
  } else if (index && recorded->second.is_unconfirmed()) {
    const auto successor = unseen_successor_of(view.topology->node(*index), recorded->second, *view.topology);
    known.doubt = successor ? successor->problem : "";
  }
  if (recorded != nullptr && recorded->second.needs_proof()) {  // any member that replaces the writer inherits its role
    known.semi_sync = last_source_role(recorded->second);
  }
  return known;
}

std::optional<operations::LastMaster> recall_last_writer(const InstanceKey& member, Context& context) {
  const auto view = context.view();
  const auto* const recorded = context.keeper->record_of(member);
  if (recorded == nullptr || view.find(member) == nullptr) {
    return std::nullopt;
  }
  const auto& [cluster, record] = *recorded;
  Finding finding;
  finding.cluster.id = cluster;
  finding.key = record.last_writer();
  const auto& detector = context.monitor.detector();
  // No probe shows where a listed replica is now, so the operation reads all of them.
  auto failure = master_failure(
      view, {finding, context.policy, detector.last_seen(finding.key), detector.pings(finding.key), SystemTime::max()});
  operations::LastMaster last{std::move(failure.lost)};
  for (const auto& replica : failure.replicas) {
    last.replicas.push_back(replica.instance->key);
  }
  for (const auto& holder : last.master.holders.replicas) {
    if (std::ranges::count(last.replicas, holder.key) == 0) {
      last.replicas.push_back(holder.key);
    }
  }
  for (const auto& key : record.members) {
    const auto index = view.topology->find(key);
    const auto* const node = index ? &view.topology->node(*index) : nullptr;
    if (node != nullptr && node->instance() != nullptr && !node->master && key != finding.key &&
        context.fence_list->role_of(key) < MasterRole::old && std::ranges::count(last.replicas, key) == 0) {
      last.replicas.push_back(key);
    }
  }
  return last;
}

// Without a record, a read-only server may be an old master whose successor is among the seeds.
Departure describe_unreachable_seeds(const Node& server, const Context& context) {
  const bool is_idle = server.observation->check.last_check_valid && server.instance()->read_only && !server.master;
  const auto seeds = is_idle ? context.discovery.unread_seeds() : std::vector<InstanceKey>();
  if (seeds.empty()) {
    return {};
  }
  auto open = conditional({"set-writeable", server.key()});
  open.accept_data_loss = true;
  return {format("{} has never been seen to take writes, and may have been replaced by a server of DiscoverySeeds that "
                 "has not answered: {}",
                 server.key(), join(seeds, ", ")),
          "start those servers; only if none of them has been its cluster's master since, use set-writeable with "
          "--accept-data-loss",
          std::move(open)};
}

Departure describe_unseen_successor(const ClusterRecord& record, const Node& master, const Context& context,
                                    const Topology& topology) {
  std::vector<InstanceKey> lost_candidates;
  std::ranges::copy_if(record.members, std::back_inserter(lost_candidates), [&](const InstanceKey& member) {
    const auto* const deposed = context.fence_list->find(member);
    return deposed != nullptr && !deposed->was_master && !deposed->is_replaced;
  });
  auto successor = unseen_successor_of(master, record, topology, std::move(lost_candidates));
  if (!successor) {
    return {};
  }
  return {std::move(successor->problem),
          master.instance()->read_only
              ? format("choose between {} and {}; there, use reset-replica if it has a source, and set-writeable "
                       "--accept-data-loss",
                       master.key(), successor->key)
              : format("if {} is the master, stop {} or use set-read-only there; otherwise forget {}", successor->key,
                       master.key(), successor->key),
          conditional({master.instance()->read_only ? "set-writeable" : "set-read-only", master.key()})};
}

}  // namespace

void add_records(operations::Options& options, Context& context) {
  options.recall = [&context](const InstanceKey& key) { return recall_master(key, context); };
  options.last_master = [&context](const InstanceKey& member) { return recall_last_writer(member, context); };
}

// The fence list decides about old masters and their successors.
Departure describe_departure(const InstanceKey& server, const Context& context) {
  const auto view = context.view();
  const auto* const recorded = context.keeper->record_of(server);
  if (view.find(server) == nullptr || context.fence_list->role_of(server) >= MasterRole::old) {
    return {};
  }
  if (recorded == nullptr) {
    return describe_unreachable_seeds(*view.find(server), context);
  }
  const auto& master = recorded->second.last_writer();
  const auto& node = view.topology->node(*view.topology->find(server));
  if (auto unseen = describe_unseen_successor(recorded->second, node, context, *view.topology);
      !unseen.problem.empty()) {
    return unseen;
  }
  const bool was_promoted = context.fence_list->successor_of(master) == server ||
                            context.activities.role_of(server) == MasterRole::promoted ||
                            (node.instance() != nullptr && !node.instance()->read_only);
  if (master == server || was_promoted || node.master) {
    return {};
  }
  const auto seen = context.discovery.observation(master);
  auto problem = format("{} may lack commits of {}, the last master of its cluster", server, master);
  if (const Action attach{"attach-replica", server, master}; seen && seen->check.last_check_valid) {
    return {std::move(problem), client_command(attach), attach};
  }
  return {std::move(problem), format("start {}; if it is gone for good, use set-writeable", master),
          conditional({"set-writeable", server})};
}

}  // namespace topology::supervisor
