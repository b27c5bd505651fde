// Reads the servers that may have commits which a future writer lacks.
#include <algorithm>

#include "engine/guards.hpp"
#include "recovery/assessment.hpp"

namespace topology::operations {
namespace {

using Finding = boost::asio::awaitable<std::string>;

Finding compare_with_successor(Operation& operation, const Server& server, Server& successor) {
  const auto read = co_await successor.read();
  const auto above = servers_above(operation, successor);  // its promotion may be unfinished
  const auto durability = operation.options.recall(above.empty() ? successor.key() : above.back()->key()).durability;
  co_return recovery::describe_abandoned_commits(
      server.state, {successor.key(), read ? &successor.state : nullptr, durability}, *operation.topology);
}

Finding compare_with_siblings(Operation& operation, const Server& replica, const Server& master) {
  auto siblings = operation.replicas_of(master.key());
  std::erase(siblings, &replica);
  co_await operation.read_all(siblings);
  const auto holders = operation.options.recall(master.key()).holders.replicas;
  std::string found;
  for (std::size_t at = 0; found.empty() && at < siblings.size(); ++at) {
    const auto& sibling = *siblings[at];
    if (sibling.is_read()) {
      found = recovery::describe_missed_commits(replica.state, sibling.state, *master.instance);
    } else if (std::ranges::count(holders, sibling.key(), &ReplicaProcess::key) > 0) {
      found = format(
          "{} cannot be compared with {}, which may have acknowledged the last commits of the unreachable master; "
          "start one of the two",
          replica.key(), sibling.key());
    }
  }
  co_return found;
}

bool is_lost_master(const Topology& topology, const Server& server) {
  const auto index = topology.find(server.key());
  return index && server.instance != nullptr && !topology.node(*index).master &&
         !topology.node(*index).observation->check.last_check_valid;
}

}  // namespace

Done check_abandoned_commits(Operation& operation, Server& server) {
  if (!server.state.read_only || operation.request.allows(Refusal::data_loss)) {
    co_return Result<void>();
  }
  auto chain = servers_above(operation, server);
  chain.insert(chain.begin(), &server);
  const auto& fenced = operation.options.fenced;
  const auto replaced = std::ranges::find_if(chain, [&](const Server* each) { return fenced.contains(each->key()); });
  safety::WriteFacts facts;
  if (replaced != chain.end()) {
    // A successor may still have the old master as its source.
    auto& successor = operation.server(fenced.at((*replaced)->key()));
    if (std::count(chain.begin(), replaced + 1, &successor) == 0 && operation.request.destination != successor.key()) {
      facts.abandoned_commits = co_await compare_with_successor(operation, server, successor);
    }
  } else if (const auto* const top = chain.back(); top != &server && is_lost_master(*operation.topology, *top)) {
    facts.abandoned_commits = co_await compare_with_siblings(operation, server, *top);
  }
  co_return enforce(safety::may_any_take_writes(facts), operation.request.overrides());
}

}  // namespace topology::operations
