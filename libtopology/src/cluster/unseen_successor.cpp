// A server that does not answer counts with its last probe.
#include "cluster/unseen_successor.hpp"

#include <algorithm>
#include <set>

#include "core/message_text.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::cluster {
namespace {

std::set<InstanceKey> members_beside(const Readings& readings, const CommitHolders& holders) {
  std::set<InstanceKey> members(readings.replicas.begin(), readings.replicas.end());
  for (const auto& listed : holders.replicas) {
    members.insert(listed.key);
  }
  return members;
}

// Of a listed replica that no longer replicates from the master.
std::optional<InstanceKey> new_source_of(const InstanceKey& replica, const Readings& readings,
                                         const CommitHolders& holders) {
  const auto& topology = readings.topology;
  const auto index = topology.find(replica);
  const auto source = index ? topology.node(*index).master : std::nullopt;
  if (!source || source == topology.find(readings.server) ||
      std::ranges::count(holders.replicas, replica, &ReplicaProcess::key) == 0) {
    return std::nullopt;
  }
  return topology.node(*source).key();
}

}  // namespace

std::optional<UnseenSuccessor> find_unseen_successor(const Readings& readings, const CommitHolders& holders,
                                                     std::span<const InstanceKey> suspects) {
  const auto master = readings.of(readings.server);
  if (!master.is_current) {
    return std::nullopt;
  }
  auto members = members_beside(readings, holders);
  members.insert(suspects.begin(), suspects.end());
  members.erase(readings.server);
  std::optional<UnseenSuccessor> found;
  for (const auto& key : members) {
    const auto state = readings.of(key).state;
    const auto source = new_source_of(key, readings, holders);
    if (!state || state->version.is_mariadb() != master.state->version.is_mariadb() ||
        !(source || state->channels.empty() || std::ranges::count(suspects, key) > 0)) {
      continue;
    }
    const auto extra = recovery::find_extra_transactions(*state, *master.state);
    const auto unknown = recovery::logged_by(*state).subtracted(recovery::logged_by(*master.state));
    const bool is_origin = !recovery::originating_on(*state, unknown).empty();
    // What the master itself has written and lost is no sign of a successor.
    if (extra.empty() || recovery::originating_on(*master.state, unknown) == unknown || (found && !is_origin)) {
      continue;
    }
    const auto successor = is_origin ? key : source.value_or(key);
    found = {successor, format("{} may have replaced {}, which lacks its transactions ({})", successor, readings.server,
                               join(extra.ranges, ", "))};
  }
  return found;
}

}  // namespace topology::cluster
