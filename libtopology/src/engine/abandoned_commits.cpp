// Reads the servers that may have commits which a future writer lacks.
#include <algorithm>

#include "engine/guards.hpp"
#include "engine/reopening.hpp"
#include "engine/waits.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"

namespace topology::operations {
namespace {

using LastWriterRead = boost::asio::awaitable<cluster::LastWriter>;

LastWriterRead read_successor(const Server& server, Server& successor) {
  [[maybe_unused]] const auto read = co_await successor.read();
  cluster::NewerMaster newer{successor.key(), std::vector<InstanceKey>(1, server.key())};
  co_return newer;
}

// The record may lack the newest members. Without one the origin stands in, although it may never have been a master.
void add_origin(Operation& operation, const cluster::Origin& origin, std::optional<LastMaster>& last) {
  const auto rules = operation.options.recall(origin.key).rules;
  if (!last && (origin.is_cut_off || rules.needs_proof)) {
    last = LastMaster{{origin.key, operation.server(origin.key).instance, {}}, origin.replicas};
    last->master.rules = rules;
  }
  if (last && last->master.key == origin.key) {
    std::ranges::copy_if(origin.replicas, std::back_inserter(last->replicas), [&](const InstanceKey& key) {
      return std::ranges::count(last->replicas, key) == 0 && !operation.options.fenced.contains(key);
    });
  }
}

bool has_source(const Server& server) {
  return std::ranges::any_of(server.state.channels, [](const auto& each) { return !each.source.is_detached(); });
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
    survivors = {&master.state, reopening && reopening->lost_history() == ""};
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

LastWriterRead read_cluster(Operation& operation, Server& server, LastMaster last) {
  auto& master = operation.server(last.master.key);
  const auto read = co_await master.read();
  if (read && !master.state.read_only) {
    co_return cluster::NoOtherMaster();
  }
  const bool is_co_master = read && channel_from(operation, master, server) != nullptr;
  if (is_co_master && has_source(server)) {
    co_await await_co_master(operation, server, master);
  }
  auto survivors = co_await read_survivors(operation, server, last);
  cluster::IdleMaster idle{std::move(last.master), std::move(survivors), has_source(server) && !is_co_master};
  co_return idle;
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
  const auto readings = readings_of(operation, server);
  auto last = operation.options.last_master(server.key());
  for (const auto& origin : origins_of(readings)) {
    add_origin(operation, origin, last);
  }
  cluster::LastWriter writer = cluster::NoOtherMaster();
  // A successor may still have the old master as its source.
  auto* const successor = replaced == chain.end() ? nullptr : &operation.server(fenced.at((*replaced)->key()));
  if (successor != nullptr && std::count(chain.begin(), replaced + 1, successor) == 0) {
    if (is_another(successor->key())) {
      writer = co_await read_successor(server, *successor);
    }
  } else if (successor != &server && last && is_another(last->master.key) && server.instance != nullptr) {
    writer = co_await read_cluster(operation, server, std::move(*last));
  }
  const auto facts = assess_writes(readings, cluster::UnreachableServer(), writer);
  co_return enforce(may_take_writes(facts, safety::Occasion::continuation), request.overrides());
}

}  // namespace topology::operations
