// The operations that rearrange a tree: which replicas go where.
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"
#include "operations/moves.hpp"

namespace topology::operations {

namespace {

// The source of a server that has been read; otherwise the one that the topology knows.
Result<Server*> master_of(Operation& operation, const Server& server) {
  if (server.is_read()) {
    const auto channel = channel_of(operation, server);
    return channel ? Result<Server*>(&operation.source_of(*channel)) : Result<Server*>(channel.error());
  }
  if (server.instance == nullptr || !server.instance->is_replica()) {
    return refusal("{} does not answer, and is not known as a replica", server.key());
  }
  return &operation.source_of(*server.instance->primary_channel());
}

Result<Server*> grandmaster_of(Operation& operation, const Server& master) {
  const auto above = master_of(operation, master);
  // A master may replicate from a server outside its cluster, which lacks the master's own writes.
  const bool is_outside =
      above && (*above)->instance == nullptr && master.instance != nullptr && !master.instance->read_only;
  return above && !is_outside ? above
                              : refusal("{} is the top of the tree; switchover replaces a master", master.key());
}

std::vector<Server*> selected_replicas(Operation& operation, const Server& master) {
  auto replicas = operation.replicas_of(master.key());
  const auto& selects = operation.request.selects;
  // A co-master is a replica of its partner, too.
  std::erase_if(replicas, [&](const Server* each) {
    const auto& node = operation.topology->node(*operation.topology->find(each->key()));
    return node.is_co_master || (selects && !selects(each->key()));
  });
  return replicas;
}

Done move_alone(Operation& operation, Server& replica, Server& target) {
  if (&replica == &target) {
    co_return refusal("{} cannot be moved below itself", replica.key());
  }
  std::vector<Server*> one(1, &replica);
  co_return co_await move_below(operation, std::move(one), target);
}

// The second of two moves is checked before the first is made.
Done check_later_move(Operation& operation, Server& replica, Server& target) {
  CO_TRY_ASSIGN(const auto channel, channel_of(operation, replica));
  SourceUse use{.channel = channel.name, .by_gtid = channel.uses_gtid()};
  CO_TRY(co_await check_move(operation, replica, target, std::move(use)));
  mysql::Change stop = mysql::StopThreads{channel.name, mysql::ReplicationThreads::applier};
  co_return co_await guard(operation, replica, std::move(stop));
}

// A partner that takes no writes can be replaced. The master first applies what it has received from there.
Done leave_co_master(Operation& operation, Server& master, ReplicationChannel own) {
  auto& partner = operation.source_of(own);
  const auto read = co_await partner.read();
  const auto above = servers_above(operation, partner);
  if (std::ranges::count(above, &master) == 0) {
    co_return refusal("it replicates from {}", own.source);
  }
  if (read ? !partner.state.read_only : is_from_server(read.error()) || own.io_thread == ThreadState::running) {
    co_return refusal("its co-master {} {} writable; use set-read-only there first", partner.key(),
                      read ? "is" : "may be");
  }
  if (is_started(own.sql_thread)) {
    CO_TRY(co_await drain_relay_log(operation, master, own.name));
  }
  Changes stop{mysql::StopThreads{own.name}};
  co_return co_await operation.apply(master, std::move(stop));
}

Done prepare_co_master(Operation& operation, Server& master, Server& replica, ReplicationChannel channel) {
  if (!replica.state.read_only || !channel.is_replicating()) {
    co_return refusal("{}", replica.state.read_only ? "that one's replication is not running"
                                                    : "that one is writable; use set-read-only first");
  }
  SourceUse use{.channel = channel.name, .by_gtid = channel.uses_gtid()};
  CO_TRY(co_await check_source(operation, master, replica, std::move(use)));
  if (const auto maintenance = operation.options.maintenance(master.key()); !maintenance.empty()) {
    CO_TRY(operation.refuse(Refusal::maintenance, "it is in maintenance by {}", maintenance));
  }
  CO_TRY(co_await check_login(operation, channel, replica));
  if (const auto* own = master.state.channel(channel.name);
      own != nullptr && (is_started(own->io_thread) || is_started(own->sql_thread))) {
    co_return co_await leave_co_master(operation, master, *own);
  }
  co_return Result<void>();
}

// The master is read if it answers.
boost::asio::awaitable<Result<Server*>> read_master(Operation& operation, Server& replica) {
  const auto master = master_of(operation, replica);
  if (master) {
    [[maybe_unused]] const auto read = co_await (*master)->read();
  }
  co_return master;
}

}  // namespace

Done move_one(Operation& operation, Server& replica) {
  const auto& destination = operation.request.destination;
  const auto target = destination ? Result<Server*>(&operation.server(*destination)) : master_of(operation, replica);
  if (!target) {
    co_return target.error();
  }
  operation.report.successor = (*target)->key();
  co_return co_await move_alone(operation, replica, **target);
}

Done move_replicas(Operation& operation, Server& master) {
  auto& target = operation.server(operation.request.destination.value_or(master.key()));
  operation.report.successor = target.key();
  return move_below(operation, selected_replicas(operation, master), target, &master);
}

Done move_up(Operation& operation, Server& replica) {
  const auto master = co_await read_master(operation, replica);
  const auto target = master ? grandmaster_of(operation, **master) : master;
  if (!target) {
    co_return target.error();
  }
  co_return co_await move_alone(operation, replica, **target);
}

Done move_up_replicas(Operation& operation, Server& master) {
  const auto target = grandmaster_of(operation, master);
  if (!target) {
    co_return target.error();
  }
  operation.report.successor = (*target)->key();
  co_return co_await move_below(operation, selected_replicas(operation, master), **target, &master);
}

Done regroup(Operation& operation, Server& master) {
  auto& report = operation.report;
  const auto replicas = selected_replicas(operation, master);
  co_await operation.read_all(replicas);
  if (master.is_read()) {  // after its replicas, so that none seems to have more
    [[maybe_unused]] const auto read = co_await master.read();
  }
  CO_TRY_ASSIGN(const auto candidates, eligible_candidates(operation, replicas, master, SourceRole::as_it_is));
  auto done = Result<void>();
  for (auto* candidate : best_first(operation, candidates, replicas, master, SourceRole::as_it_is)) {
    report.successor = candidate->key();
    if (operation.row->kind == Kind::regroup) {
      done = co_await move_below(operation, replicas, *candidate, &master);
    }
    if (!is_refused_as(done, Refusal::replication_account)) {  // which is found before any change
      break;
    }
    std::ranges::for_each(replicas, [](Server* each) { each->is_departing = false; });
  }
  const auto moved = std::ranges::count(report.replicas, "", &ReplicaResult::error);
  const auto matched = std::ranges::count(report.replicas, "by Pseudo-GTID", &ReplicaResult::method);
  report.message =
      format("promoted replica: {}, lost: {}, ", *report.successor, std::ssize(report.replicas) - moved) +
      (operation.row->variant == Variant::gtid ? format("moved: {}", moved)
                                               : format("trivial: {}, pseudo-gtid: {}", moved - matched, matched));
  co_return done;
}

Done take_siblings(Operation& operation, Server& replica) {
  const auto master = co_await read_master(operation, replica);
  if (!master) {
    co_return master.error();
  }
  co_return co_await move_below(operation, selected_replicas(operation, **master), replica, *master);
}

Done make_local_master(Operation& operation, Server& replica) {
  const auto master = co_await read_master(operation, replica);
  const auto target = master ? grandmaster_of(operation, **master) : master;
  if (!target) {
    co_return target.error();
  }
  CO_TRY(co_await check_later_move(operation, replica, **target));
  CO_TRY(co_await move_below(operation, selected_replicas(operation, **master), replica, *master));
  co_return co_await move_alone(operation, replica, **target);
}

Done take_master(Operation& operation, Server& replica) {
  const auto master = co_await read_master(operation, replica);
  const auto target = master ? grandmaster_of(operation, **master) : master;
  if (!target || !(*master)->is_read()) {
    co_return !target ? target.error() : refusal("{} does not answer", (*master)->key());
  }
  if (channel_from(operation, **master, replica) != nullptr) {
    co_return refusal("{} and {} are co-masters", replica.key(), (*master)->key());
  }
  if (std::ranges::count(servers_above(operation, **target), *master) > 0) {
    co_return refusal(Refusal::cycle,
                      "{} is a co-master, so the move would form a cycle; use make-co-master or switchover",
                      (*master)->key());
  }
  (*master)->is_departing = replica.state.semi_sync.replica_enabled;  // the replica acknowledges in its place
  CO_TRY(co_await check_later_move(operation, **master, replica));
  CO_TRY(co_await move_alone(operation, replica, **target));
  const auto moved = co_await move_alone(operation, **master, replica);
  CO_TRY(explained(moved, "{} was moved below {} and stays there", replica.key(), (*target)->key()));
  operation.report.successor = replica.key();
  const auto begun = Clock::now();
  if (const auto ran = co_await operation.run_hooks(HookMoment::post_take_master); !ran) {
    operation.failed(recovery::Step::post_hooks, begun, {}, ran.error());
  }
  co_return Result<void>();
}

Done make_co_master(Operation& operation, Server& replica) {
  CO_TRY_ASSIGN(const auto channel, channel_of(operation, replica));
  auto& master = operation.source_of(channel);
  CO_TRY(co_await master.read());
  if (const auto* own = channel_from(operation, master, replica);
      own != nullptr && (is_started(own->io_thread) || is_started(own->sql_thread))) {
    co_return refusal("instance {} is already co master of {}", replica.key(), master.key());
  }
  auto done = co_await prepare_co_master(operation, master, replica, channel);
  if (!done) {
    co_return explained(done.error(), "{} cannot become a replica of {}", master.key(), replica.key());
  }
  CO_TRY_ASSIGN(const auto logged, co_await replica.ask(&mysql::ServerControl::read_log_position));
  auto change = source_change(operation, channel.name, replica, channel.uses_gtid() ? BinlogCoordinates() : logged);
  change.positioning = channel.uses_gtid() ? mysql::Positioning::former_primary : change.positioning;
  CO_TRY(co_await find_account(operation, master, replica, &replica, change));
  Changes attach{std::move(change)};
  CO_TRY(co_await operation.apply(master, std::move(attach)));
  // On MariaDB the master now stands at its own latest transaction, which its new source must have.
  if (channel.uses_gtid()) {
    CO_TRY(co_await wait_until_able_to_serve(operation, replica, master.state.executed));
  }
  Changes start{mysql::StartThreads{channel.name}};
  CO_TRY(co_await operation.apply(master, std::move(start)));
  co_return co_await verify_receiving(operation, master, channel.name);
}

}  // namespace topology::operations
