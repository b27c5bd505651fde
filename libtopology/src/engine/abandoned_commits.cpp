// Reads the servers that may have commits which a future writer lacks.
#include <algorithm>

#include "engine/guards.hpp"
#include "engine/reopening.hpp"
#include "engine/waits.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"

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

// Without a record, the server that it has just left, or the one at the top, stands in for the last master. The top may
// never have been one, so it counts only if it is unreachable, or under Durability::wait.
std::optional<LastMaster> last_master_of(Operation& operation, const Server& server) {
  if (auto recorded = operation.options.last_master(server.key())) {
    return recorded;
  }
  const auto& topology = *operation.topology;
  const auto own = topology.find(server.key());
  const auto left = own ? topology.find(topology.node(*own).observation->left_master) : std::nullopt;
  auto above = servers_above(operation, server);
  if (left) {
    above.push_back(&operation.server(topology.node(*left).key()));
  }
  for (const auto* top : above) {
    const auto index = topology.find(top->key());
    if (!index || topology.node(*index).master) {
      continue;
    }
    LastMaster last{{top->key(), top->instance, {}}};
    last.master.durability = operation.options.recall(top->key()).durability;
    const bool is_unreachable = top->instance != nullptr && !topology.node(*index).observation->check.last_check_valid;
    if (index != left && !is_unreachable && last.master.durability != Durability::wait) {
      continue;
    }
    for (const auto& node : topology.nodes()) {
      if (node.master == index || (!node.master && topology.find(node.observation->left_master) == index)) {
        last.replicas.push_back(node.key());
      }
    }
    return last;
  }
  return std::nullopt;
}

bool has_source(const Server& server) {
  return std::ranges::any_of(server.state.channels, [](const auto& each) { return !each.source.is_detached(); });
}

// Such a replica discards nothing by taking writes: the master keeps its commits, and remains the master.
bool stays_below(Operation& operation, const Server& server, const Server& master) {
  if (const auto* const channel = channel_from(operation, server, master); channel && channel->is_replicating()) {
    return true;
  }
  return master.is_read() && has_source(server) && std::ranges::count(servers_above(operation, server), &master) > 0;
}

// The comparison that follows reports what is still missing.
boost::asio::awaitable<void> await_co_master(Operation& operation, Server& server, const Server& master) {
  Target all(recovery::logged_by(master.state));
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  [[maybe_unused]] const auto applied = co_await wait_until_applied(operation, server, std::move(all), deadline);
  [[maybe_unused]] const auto read = co_await server.read();
}

// `server` is the last of the replicas.
boost::asio::awaitable<recovery::Survivors> read_survivors(Operation& operation, Server& server, LastMaster& last) {
  std::vector<Server*> replicas;
  for (const auto& key : last.replicas) {
    if (auto& replica = operation.server(key); &replica != &server && replica.instance != nullptr) {
      replicas.push_back(&replica);
    }
  }
  co_await operation.read_all(replicas);
  replicas.push_back(&server);

  recovery::Survivors survivors;
  if (auto& master = operation.server(last.master.key); master.is_read()) {
    const auto known = operation.options.recall(master.key());
    const auto reopening = co_await assess_reopening(operation, master, replicas, known);
    survivors = {&master.state, reopening && reopening->lost_history.empty()};
  }
  for (const auto* replica : replicas) {
    auto& contender = survivors.replicas.emplace_back(described(operation, *replica));
    contender.state.key = replica->key();
    contender.trouble = replica->is_read() ? "" : "it does not answer";
    if (replica->is_read()) {
      recovery::note_relay_log(last.master, contender);
    }
  }
  co_return survivors;
}

boost::asio::awaitable<safety::WriteFacts> compare_with_cluster(Operation& operation, Server& server, LastMaster last) {
  safety::WriteFacts facts;
  auto& master = operation.server(last.master.key);
  const bool needs_proof = last.master.durability == Durability::wait;
  const auto read = co_await master.read();
  if ((read && !master.state.read_only) || (!needs_proof && stays_below(operation, server, master))) {
    co_return facts;
  }
  const bool is_co_master = read && channel_from(operation, master, server) != nullptr;
  if (needs_proof && is_co_master && has_source(server)) {
    co_await await_co_master(operation, server, master);
  }
  const auto survivors = co_await read_survivors(operation, server, last);
  for (const auto& replica : survivors.replicas) {
    if (replica.trouble.empty() && recovery::acts_as_master(replica.state)) {
      facts.other_writers.push_back(replica.state.key);
    }
  }
  facts.abandoned_commits = recovery::describe_missed_commits(survivors.replicas.back(), last.master, survivors);
  if (facts.abandoned_commits.empty() && needs_proof && has_source(server) && !is_co_master) {
    facts.abandoned_commits =
        format("{} is still a replica, so the next master would lack its commits (Durability is \"wait\"); use {}",
               server.key(), read ? "switchover" : "recover");
  }
  co_return facts;
}

}  // namespace

Done check_abandoned_commits(Operation& operation, Server& server) {
  const auto& request = operation.request;
  if (!server.state.read_only || (request.allows(Refusal::data_loss) && request.allows(Refusal::second_writer))) {
    co_return Result<void>();
  }
  auto chain = servers_above(operation, server);
  chain.insert(chain.begin(), &server);
  const auto& fenced = operation.options.fenced;
  const auto replaced = std::ranges::find_if(chain, [&](const Server* each) { return fenced.contains(each->key()); });
  const auto is_another = [&](const InstanceKey& master) {
    return master != server.key() && master != request.destination;
  };
  safety::WriteFacts facts;
  auto last = last_master_of(operation, server);
  // A successor may still have the old master as its source.
  auto* const successor = replaced == chain.end() ? nullptr : &operation.server(fenced.at((*replaced)->key()));
  if (successor != nullptr && std::count(chain.begin(), replaced + 1, successor) == 0) {
    if (is_another(successor->key())) {
      facts.abandoned_commits = co_await compare_with_successor(operation, server, *successor);
    }
  } else if (successor != &server && last && is_another(last->master.key) && server.instance != nullptr) {
    facts = co_await compare_with_cluster(operation, server, std::move(*last));
  }
  co_return enforce(safety::may_any_take_writes(facts), request.overrides());
}

}  // namespace topology::operations
