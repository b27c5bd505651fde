// Reads the topology snapshot and the supervisor's fence list.
#include "api/cluster_health.hpp"

#include <algorithm>

#include "wire/write.hpp"

namespace orchestrator::api {
namespace {

std::string_view fence_state(const topology::Node& node) {
  if (!node.observation->check.last_check_valid || node.instance() == nullptr) {
    return "unreachable";
  }
  return node.instance()->read_only ? "fenced" : "writable";
}

}  // namespace

topology::ClusterInfo described_cluster(const Call& call, const topology::Cluster& cluster) {
  auto info = topology::cluster_info(*call.topology, cluster);
  if (call.view.annotations->unprotected_by.contains(cluster.id)) {
    return info;
  }
  const bool is_protected = call.view.annotations->protections.contains(cluster.id);
  info.has_automated_master_recovery = is_protected || call.settings->recovers_master(cluster);
  info.has_automated_intermediate_master_recovery =
      is_protected || call.settings->recovers_intermediate_master(cluster);
  return info;
}

std::vector<FormerMaster> former_masters(const Call& call) {
  std::vector<FormerMaster> found;
  const auto nodes = call.topology->nodes();
  for (topology::NodeIndex index = 0; index < nodes.size(); ++index) {
    const auto successor = call.services.recoveries.successor_of(nodes[index].key());
    const auto known = successor ? call.topology->find(*successor) : std::nullopt;
    if (known && *known != index) {
      found.push_back({index, *successor, nodes[*known].cluster});
    }
  }
  return found;
}

topology::ClusterIndex home_cluster(const Call& call, const std::vector<FormerMaster>& former,
                                    topology::ClusterIndex cluster) {
  const auto headed_by_former = [&](topology::ClusterIndex index) {
    return std::ranges::find(former, call.topology->cluster(index).root, &FormerMaster::node);
  };
  const auto found = headed_by_former(cluster);
  // A cluster is never folded into one that is itself folded away: neither would be shown.
  return found == former.end() || headed_by_former(found->cluster) != former.end() ? cluster : found->cluster;
}

std::string former_masters_json(const Call& call, const std::vector<FormerMaster>& former) {
  return list_json(former, [&](JsonWriter& out, const auto& each) {
    const auto& node = call.topology->node(each.node);
    wire::write(out,
                ClusterExplanation::OldMaster{node.key(), each.successor, call.topology->cluster(each.cluster).name,
                                              std::string(fence_state(node))});
  });
}

std::vector<std::string> member_problems(const Call& call, const topology::Cluster& cluster) {
  std::vector<std::string> sentences;
  for (const auto index : cluster.members) {
    const auto& node = call.topology->node(index);
    if (downtime_of(*call.view.annotations, node.key(), call.view.now) != nullptr ||
        node.matches([&](const auto& name) { return call.settings->ignores_problems_of(name.hostname); })) {
      continue;
    }
    for (const auto problem : topology::problems(node, call.view.now, call.view.policy)) {
      if (const auto text = describe(problem, node, *call.topology); !text.empty()) {
        sentences.push_back(node.key().to_string() + " " + text);
      }
    }
  }
  return sentences;
}

std::string reason_for_no_analysis(const Call& call) {
  return call.services.recoveries.is_analyzing()
             ? ""
             : "orchestrator has no leader, so failures are neither detected nor recovered; "
               "orchestrator-client raft-status shows which nodes are missing";
}

}  // namespace orchestrator::api
