// Compares a restored record with the latest probes of its members.
#include "policy/restored_cluster.hpp"

#include <algorithm>
#include <set>

#include "core/cluster_identity.hpp"
#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {
namespace {

bool has_answered(const Node& server) {
  return server.observation->check.last_check_valid;
}

// A server that was added after the backup is in the tree of some member.
std::set<const Node*> servers_around(const ClusterRecord& record, const FleetView& view) {
  std::set<NodeIndex> indexes;
  for (const auto& key : record.members) {
    if (const auto* const member = view.find(key)) {
      const auto& tree = view.topology->cluster_of(*member).members;
      indexes.insert(tree.begin(), tree.end());
    }
  }
  std::set<const Node*> servers;
  for (const auto index : indexes) {
    if (view.topology->node(index).instance() != nullptr) {
      servers.insert(&view.topology->node(index));
    }
  }
  return servers;
}

// The source of a server that does not answer is known only from the backup.
bool replicates_from(const Node& server, const Node& writer, const Topology& topology) {
  const auto* at = &server;
  for (auto hops = topology.cluster_of(server).members.size(); hops > 0 && at != &writer; --hops) {
    if (!has_answered(*at) || !at->master) {
      return false;
    }
    at = &topology.node(*at->master);
  }
  return at == &writer;
}

// The writer has transactions that this server wrote, and not the reverse.
bool wrote_earlier(const ServerState& server, const ServerState& writer) {
  return !recovery::originating_on(server, recovery::logged_by(writer)).empty() &&
         recovery::originating_on(writer, recovery::logged_by(server)).empty();
}

// A replica that was down may have missed a failover, and still follows the old master.
bool has_run_since_backup(const Node& server, const ClusterRecord& record) {
  const auto kept = std::ranges::find(record.replicas, server.key(), &KeptReplica::key);
  return is_same_start(server.instance()->started, kept == record.replicas.end() ? record.started : kept->started);
}

bool is_evident(const Node& writer, const ClusterRecord& record, const FleetView& view) {
  const auto own = recovery::observed_state(*writer.instance());
  if (writer.master && !writer.is_co_master && !recovery::acts_as_master(own)) {
    return false;
  }
  const auto servers = servers_around(record, view);
  const bool have_all_answered = std::ranges::all_of(servers, [](const Node* each) { return has_answered(*each); });
  std::size_t witnesses = 0;
  for (const auto* const server : servers) {
    if (!has_answered(*server)) {
      continue;
    }
    const auto state = recovery::observed_state(*server->instance());
    if (server == &writer || (!replicates_from(*server, writer, *view.topology) && wrote_earlier(state, own))) {
      ++witnesses;
    } else if (replicates_from(*server, writer, *view.topology)) {
      witnesses += have_all_answered || has_run_since_backup(*server, record) ? 1 : 0;
    } else if (server->key() != record.last_writer() &&
               (!state.read_only || !recovery::find_extra_transactions(state, own).empty())) {
      return false;
    }
  }
  return 2 * witnesses > servers.size();
}

}  // namespace

const ClusterRecords::value_type* unconfirmed_record(const ClusterId& cluster, const FleetView& view) {
  for (auto id = cluster; view.records && !id.empty(); id = origin_of(id)) {
    if (const auto found = view.records->find(id); found != view.records->end() && found->second.names_writer()) {
      return found->second.is_unconfirmed() ? &*found : nullptr;
    }
  }
  return nullptr;
}

const Node* evident_writer(const ClusterRecord& record, const FleetView& view) {
  const auto servers = servers_around(record, view);
  if (std::ranges::any_of(servers,
                          [](const Node* each) { return each->observation->check.last_checked == SystemTime(); })) {
    return nullptr;
  }
  const auto found = std::ranges::find_if(servers, [&](const Node* each) {
    return has_answered(*each) && !each->instance()->read_only && is_evident(*each, record, view);
  });
  return found == servers.end() ? nullptr : *found;
}

std::vector<const Node*> former_writers(const ClusterRecord& record, const Node& writer, const FleetView& view) {
  std::vector<const Node*> found;
  for (const auto& key : record.members) {
    const auto* const member = view.find(key);
    if (member != nullptr && member->instance() != nullptr && !replicates_from(*member, writer, *view.topology) &&
        (key == record.master || key == record.last_writer() || !member->instance()->is_replica())) {
      found.push_back(member);
    }
  }
  return found;
}

ReadinessPoint unconfirmed_point(const ClusterRecord& record, const InstanceKey& master, const FleetView& view) {
  std::vector<std::string> members;
  for (const auto& key : record.members) {
    const auto* const member = view.find(key);
    if (member == nullptr || !has_answered(*member)) {
      members.push_back(format("{} does not answer", key));
      continue;
    }
    const auto state = recovery::observed_state(*member->instance());
    members.push_back(format("{} is {} and has '{}'", key, state.read_only ? "read-only" : "writable",
                             recovery::logged_by(state).united(state.received)));
  }
  const auto* const head = view.find(master);
  const auto choice = conditional({head != nullptr && has_answered(*head) ? "set-writeable" : "recover", master});
  return {.severity = ReadinessPoint::Severity::prevents,
          .kind = ReadinessPoint::Kind::unconfirmed,
          .problem = format("{}: {}", unconfirmed_reason, join(members, "; ")),
          .remedy = format("start the members that are down; if no other server has been the master since {}, run: {}",
                           master, client_command(choice)),
          .action = choice,
          .hold = Hold{Hold::Kind::restore, std::string(unconfirmed_reason), choice}};
}

}  // namespace topology::supervisor
