// Writes in the background, so that no promotion waits for its event.
#include "leader/master_events.hpp"

#include <algorithm>

#include "leader/published_masters.hpp"
#include "logging/logged_tasks.hpp"

namespace orchestrator {
namespace {

template <class Masters>
boost::asio::awaitable<void> write_masters(StateClient& state, Masters changed, std::shared_ptr<Masters> sent) {
  std::vector<state::Command> commands;
  for (const auto& [cluster, master] : changed) {
    commands.emplace_back(state::RecordMaster{{cluster, master}, topology::supervisor::stored_now()});
  }
  if (!co_await state.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader)) {
    for (const auto& each : changed) sent->erase(each.first);
  }
}

}  // namespace

MasterEvents::MasterEvents(const boost::asio::any_io_executor& executor, StateClient& state)
    : state_(state), tasks_(logged_tasks(executor)) {}

void MasterEvents::send(const Masters& changed) {
  for (const auto& [cluster, master] : changed) (*sent_)[cluster] = master;
  if (!changed.empty()) tasks_.spawn("recording the masters", write_masters(state_, changed, sent_));
}

void MasterEvents::record(const topology::Topology& topology, const std::string& alias,
                          const topology::InstanceKey& master) {
  const auto clusters = topology.clusters();
  const auto named = std::ranges::find(clusters, alias, &topology::Cluster::alias);
  if (const auto* const cluster = named != clusters.end() ? &*named : cluster_with(topology, master)) {
    send({{cluster->id, master}});
  }
}

void MasterEvents::record_changes(const topology::Topology& topology, const IsReplaced& is_replaced) {
  Masters kept;
  Masters changed;
  for (const auto& cluster : topology.clusters()) {
    const auto sent = sent_->find(cluster.id);
    if (sent != sent_->end()) kept.insert(*sent);
    const auto master = cluster.claimed_alias.empty() ? live_master(topology, cluster) : std::nullopt;
    if (master && (sent == sent_->end() || sent->second != master->key) && !is_replaced(master->key)) {
      changed.emplace(cluster.id, master->key);
    }
  }
  // During a switchover, the topology may show the successor as a new cluster.
  std::erase_if(changed, [&](const auto& each) {
    return !kept.contains(each.first) && std::ranges::contains(kept, each.second, &Masters::value_type::second);
  });
  *sent_ = std::move(kept);
  send(changed);
}

}  // namespace orchestrator
