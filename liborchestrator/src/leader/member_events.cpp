// Compares the members that health would list with those of the latest events.
#include "leader/member_events.hpp"

#include <algorithm>
#include <ranges>

namespace orchestrator {
namespace {

using topology::supervisor::MemberStatus;

constexpr std::size_t servers_per_turn = 200;

state::Member member_row(const topology::ClusterId& cluster, const MemberStatus& member,
                         const topology::Topology& topology) {
  const auto& seen = *topology.node(topology.find(member.key).value()).observation;
  const bool is_reachable =
      seen.instance && seen.check.last_check_valid && member.state != MemberStatus::State::unknown;
  const auto* const channel = is_reachable ? seen.instance->primary_channel() : nullptr;
  return {.cluster_id = cluster,
          .key = member.key,
          .role = std::string(topology::enum_name(member.role)),
          .state = std::string(topology::enum_name(member.state)),
          .source = member.source.value_or(topology::InstanceKey()),
          .status = {.reachable = is_reachable,
                     .read_only = seen.instance && seen.instance->read_only,
                     .replicating = channel != nullptr && channel->is_replicating()}};
}

}  // namespace

std::set<topology::ClusterId> MemberEvents::due_clusters(const topology::Topology& topology) {
  std::set<topology::ClusterId> due;
  for (const auto& server : std::exchange(changed_, {})) {
    if (const auto index = topology.find(server)) due.insert(topology.cluster_of(topology.node(*index)).id);
  }
  const auto clusters = topology.clusters();
  for (std::size_t taken = 0, servers = 0; taken < clusters.size() && servers < servers_per_turn; ++taken) {
    const auto& cluster = clusters[next_cluster_++ % clusters.size()];
    due.insert(cluster.id);
    servers += cluster.members.size();
  }
  return due;
}

std::vector<state::Command> MemberEvents::changes() {
  const auto topology = discovery_.topology();
  const auto due = due_clusters(*topology);
  auto settled = supervisor_.settled_members(due);
  auto vanished = *recorded_ | std::views::keys | std::ranges::to<std::set>();
  for (const auto& cluster : topology->clusters()) {
    vanished.erase(cluster.id);
    if (due.contains(cluster.id) && !settled.contains(cluster.id)) note_change(topology->node(cluster.root).key());
  }
  for (const auto& cluster : vanished) settled[cluster];

  std::vector<state::Member> changed;
  for (const auto& [cluster, members] : settled) {
    auto before = std::exchange((*recorded_)[cluster], {});
    for (const auto& member : members) {
      const auto& row = (*recorded_)[cluster][member.key] = member_row(cluster, member, *topology);
      if (const auto known = before.extract(member.key); !known || known.mapped() != row) changed.push_back(row);
    }
    for (const auto& [key, row] : before) changed.push_back({.cluster_id = cluster, .key = key});
    if (members.empty()) recorded_->erase(cluster);
  }
  // A reader that applies one event after the other never has two writers.
  std::ranges::stable_partition(changed, [](const auto& row) { return !row.status.reachable || row.status.read_only; });
  std::vector<state::Command> commands;
  for (auto& row : changed)
    commands.emplace_back(state::RecordMember{std::move(row), topology::supervisor::stored_now()});
  return commands;
}

boost::asio::awaitable<void> MemberEvents::record() {
  if (!recorded_) {
    const auto rows = co_await state_.ask([](state::State& state) { return state.all<state::Member>(); });
    if (!rows) co_return;
    recorded_.emplace();
    for (const auto& row : *rows) (*recorded_)[row.cluster_id][row.key] = row;
  }
  if (auto commands = changes();
      !commands.empty() &&
      !co_await state_.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader)) {
    recorded_.reset();
  }
}

}  // namespace orchestrator
