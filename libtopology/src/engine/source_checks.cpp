// The facts for a change of source.
#include <algorithm>

#include "engine/guards.hpp"
#include "net/try.hpp"
#include "recovery/following.hpp"
#include "safety/server_ids.hpp"

namespace topology::operations {

namespace {

std::vector<recovery::Contender> described_all(const Operation& operation, const std::vector<Server*>& servers) {
  std::vector<recovery::Contender> all;
  for (const auto* server : servers) {
    auto& added = all.emplace_back(described(operation, *server));
    added.trouble = server->has_failed() ? "it does not answer" : "";
  }
  return all;
}

// Only a running MySQL applier keeps its relay log. A master continues after its own writes.
TransactionSet position_after_change(const Server& replica, const ReplicationChannel* channel, const SourceUse& use) {
  const auto& state = replica.state;
  if (channel == nullptr || use.is_compared || (!state.read_only && !is_started(channel->sql_thread))) {
    return transactions_of(replica);
  }
  return channel->auto_position && channel->sql_thread == ThreadState::running ? state.received : state.executed;
}

}  // namespace

const ReplicationChannel* channel_from(Operation& operation, const Server& replica, const Server& source) {
  const auto& channels = replica.state.channels;
  const auto found = std::ranges::find_if(channels, [&](const ReplicationChannel& channel) {
    // Until a receiver has connected, the id that it shows may be that of its former source.
    return operation.options.resolve(channel.source) == source.key() ||
           (channel.io_thread == ThreadState::running && source.is_read() &&
            channel.source_server_id == source.state.server_id &&
            !operation.topology->find(operation.options.resolve(channel.source)));
  });
  return found == channels.end() ? nullptr : &*found;
}

recovery::Contender described(const Operation& operation, const Server& server) {
  recovery::Contender contender;
  contender.state = server.state;
  contender.instance = server.instance;
  if (server.instance != nullptr) {
    contender.id_conflicts = safety::id_conflicts_of(*operation.topology, server.key());
    operation.options.describe(contender);
  }
  return contender;
}

// The stopped channel of a writable server above is left from its time as a replica.
std::vector<Server*> servers_above(Operation& operation, const Server& server) {
  std::vector<Server*> above;
  for (std::size_t at = 0; at <= above.size(); ++at) {
    const auto& each = at == 0 ? server : *above[at - 1];
    const auto* const seen = each.is_read() ? nullptr : each.instance.get();
    const bool is_replica = at == 0 || (seen != nullptr ? seen->read_only : each.state.read_only);
    for (const auto& channel : seen != nullptr ? seen->channels : each.state.channels) {
      auto* const source = &operation.server(operation.options.resolve(channel.source.reattached()));
      if (source->key().is_valid() && source != &server && std::ranges::count(above, source) == 0 &&
          (is_replica || is_started(channel.io_thread))) {
        above.push_back(source);
      }
    }
  }
  return above;
}

safety::Objections objections_to_source(Operation& operation, const Server& replica, const Server& source,
                                        const SourceUse& use) {
  const auto* const channel = replica.state.channel(use.channel);
  auto upstream = servers_above(operation, replica);
  // A master that replicates from its own replica takes nothing from it on trust.
  std::erase_if(upstream, [&](const Server* each) {
    return !replica.state.read_only && channel_from(operation, *each, replica) != nullptr;
  });
  const auto above_replica = described_all(operation, upstream);
  const auto above_source = described_all(operation, servers_above(operation, source));
  safety::SourceFacts facts{
      .role = use.role, .above_source = above_source, .tolerated_delay = operation.options.catch_up_timeout};
  Instance as_master;
  std::vector<recovery::Contender> above_former;
  if (channel != nullptr && !use.is_compared) {
    const auto& former = operation.server(operation.options.resolve(channel->source.reattached()));
    above_former = described_all(operation, servers_above(operation, former));
    facts.former_source = former.instance.get();
    facts.above_former_source = above_former;
  } else if (replica.instance != nullptr && (!replica.state.read_only || use.is_compared)) {
    as_master = *replica.instance;  // its binary log filters are those of its cluster
    as_master.channels.clear();
    facts.former_source = &as_master;
  }
  auto target = described(operation, source);
  if (use.by_gtid) {
    facts.position = position_after_change(replica, channel, use);
  }
  if (use.by_gtid && !use.is_compared) {
    facts.above_replica = above_replica;
  }
  if (use.by_gtid &&
      std::ranges::any_of(source.state.channels, [](const auto& each) { return is_started(each.sql_thread); })) {
    target = caught_up(std::move(target), *facts.position);  // the move waits for that
  }
  auto moved = described(operation, replica);
  moved.id_conflicts = safety::id_conflicts_of(*operation.topology, replica.key(), &source.key());
  auto found = may_replicate(moved, target, facts);
  for (auto& objection : found) {
    objection.reason += objection.refusal == Refusal::version ? ": upgrade it, or set LowerReplicaVersionAllowed" : "";
  }
  if (operation.options.older_replicas == recovery::OlderReplicas::allowed) {
    std::erase_if(found, [](const auto& each) { return each.refusal == Refusal::version; });
  }
  const auto& top = above_source.empty() ? source.key() : above_source.back().state.key;
  if (const auto fenced = operation.options.fenced.find(top); fenced != operation.options.fenced.end() &&
                                                              fenced->second != source.key() && top != replica.key() &&
                                                              std::ranges::count(upstream, top, &Server::key) == 0) {
    found.insert(found.begin(),
                 {Refusal::fenced, format("would get no writes, because {} has replaced {}", fenced->second, top)});
  }
  return found;
}

// The servers above are read only if their last measurements leave a doubt, and after the source, so that they have all
// that it has from them.
Done check_source(Operation& operation, Server& replica, Server& source, SourceUse use) {
  if (&replica == &source) {
    co_return refusal(Refusal::cycle, "a server cannot replicate from itself");
  }
  if (!source.is_read()) {
    CO_TRY(co_await source.read());
  }
  if (use.by_gtid && source.state.version.is_mariadb()) {
    co_await source.read_log_start();
  }
  const auto judge = [&] {
    return enforce(objections_to_source(operation, replica, source, use), operation.request.overrides());
  };
  Result<void> done = judge();
  if (is_refused_as(done, Refusal::errant_transactions) || is_refused_as(done, Refusal::other_cluster)) {
    auto above = servers_above(operation, replica);
    std::ranges::copy(servers_above(operation, source), std::back_inserter(above));
    std::erase_if(above, [&](const Server* each) { return each == &source || each->has_failed(); });
    co_await operation.read_all(above);
    done = judge();
  }
  replica.approved_source = done ? &source : nullptr;
  co_return done;
}

}  // namespace topology::operations
