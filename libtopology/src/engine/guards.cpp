// Which rule a change is subject to.
#include "engine/guards.hpp"

#include <algorithm>

#include "control/change_source.hpp"
#include "control/control_statements.hpp"
#include "control/slave_position.hpp"
#include "core/overloaded.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "recovery/assessment.hpp"

namespace topology::operations {

namespace {

using mysql::ReplicationThreads;

// Without the options that override the refusal, which follow its last semicolon.
void warn_instead(Operation& operation, Result<void>& refused, const std::string& prefix) {
  const auto text = text_of(std::exchange(refused, Result<void>()).error());
  operation.report.warnings.push_back(prefix + text.substr(0, text.rfind(';')));
}

// The channel on which the change stops a thread, and whether that includes the applier.
struct Interruption {
  const ReplicationChannel* channel = nullptr;
  bool stops_receiver = true;
  bool stops_applier = true;
  bool moves_by_gtid = false;

  [[nodiscard]] Stop stop() const {
    return moves_by_gtid ? Stop::change_of_source : stops_applier ? Stop::applier : Stop::receiver;
  }
};

Interruption interruption_by(const mysql::Change& change, const ServerState& state) {
  return std::visit(
      Overloaded{[&](const mysql::StopThreads& stop) {
                   return Interruption{state.channel(stop.channel), stop.threads != ReplicationThreads::applier,
                                       stop.threads != ReplicationThreads::receiver};
                 },
                 [&](const mysql::SourceChange& next) {
                   const auto* const now = state.channel(next.channel);
                   return Interruption{now, true, now == nullptr || !keeps_applier(state.version, *now, next),
                                       next.positioning != mysql::Positioning::coordinates};
                 },
                 [&](const mysql::ForgetSource& forget) { return Interruption{state.channel(forget.channel)}; },
                 [](const auto&) { return Interruption(); }},
      change);
}

// MariaDB deletes the relay log when a thread starts after both were stopped, so the stop is what must be refused.
// stop-replica is not: it may be all that saves a delayed replica from a DROP TABLE.
Done check_interruption(Operation& operation, Server& server, Interruption interruption) {
  const auto kind = operation.row->kind;
  const auto channel = *interruption.channel;
  const bool is_final = kind == Kind::stop || kind == Kind::reset || kind == Kind::rebuild || kind == Kind::detach;
  const bool is_running = is_started(channel.io_thread) || is_started(channel.sql_thread);
  if (channel.has_until_condition && !server.applies_until && (!is_final || kind == Kind::detach) &&
      kind != Kind::semi_sync_replica && kind != Kind::repair) {
    CO_TRY(operation.refuse(Refusal::until_condition,
                            "the applier of {} runs with an UNTIL condition, which a restart would drop",
                            server.key()));
  }
  if (!is_final && server.state.transaction_read_only) {
    CO_TRY(operation.refuse(Refusal::locked, "the replication of {} would not start again: {}", server.key(),
                            safety::read_only_transactions));
  }
  if (is_final && interruption.stops_receiver) {
    CO_TRY(co_await check_departure(operation, server, channel.name));
  }
  const auto also_receives = [&](const ReplicationChannel& each) {
    return each.name != channel.name && is_started(each.io_thread);
  };
  if (is_final && interruption.stops_receiver && server.state.semi_sync.replica_status &&
      std::ranges::any_of(server.state.channels, also_receives)) {
    operation.report.warnings.push_back(  // MDEV-3793
        format("the other channels of {} will stop with error {}, because they share one semi-sync state; "
               "start them again",
               server.key(), server.state.version.is_mariadb() ? "1595" : "13122 or 1595"));
  }
  if (kind != Kind::takeover && kind != Kind::stop) {  // a takeover asks before its window
    const auto stop = interruption.stop();
    CO_TRY(co_await check_stoppable(operation, server, channel, stop));
  }
  const bool stops_both = is_running && (interruption.stops_receiver || !is_started(channel.io_thread)) &&
                          (interruption.stops_applier || !is_started(channel.sql_thread));
  if (stops_both && channel.uses_mariadb_gtid()) {
    mysql::Change deletion = mysql::ForgetSource{channel.name};
    auto done = co_await check_relay_log(operation, server, std::move(deletion));
    if (!done && kind == Kind::stop) {
      warn_instead(operation, done, "at its next start ");
    }
    CO_TRY(done);
  }
  co_return Result<void>();
}

// With these options a server refuses to turn GTID positioning off (tried on MariaDB 10.11 and MySQL 8.4.2).
Done check_coordinates(Server& replica, ReplicationChannel channel) {
  std::string option = !channel.do_domain_ids.empty()        ? "DO_DOMAIN_IDS"
                       : !channel.ignored_domain_ids.empty() ? "IGNORE_DOMAIN_IDS"
                                                             : "";
  for (const auto* name : {"GTID_ONLY", "SOURCE_CONNECTION_AUTO_FAILOVER"}) {
    option = option.empty() && co_await has_channel_option(replica, channel, name) ? name : option;
  }
  co_return option.empty() ? Result<void>()
                           : refusal(
                                 "{} cannot replicate by file and position while {} is set; use relocate, or clear "
                                 "that option",
                                 replica.key(), option);
}

Done check_new_source(Operation& operation, Server& replica, mysql::SourceChange change) {
  auto& source = operation.server(operation.options.resolve(change.source));
  const auto* const now = replica.state.channel(change.channel);
  if (change.source.is_detached() ||
      (now != nullptr && operation.options.resolve(now->source.reattached()) == source.key())) {
    co_return Result<void>();
  }
  auto done = Result<void>();
  if (replica.approved_source != &source) {
    SourceUse use{.channel = change.channel, .by_gtid = change.positioning != mysql::Positioning::coordinates};
    done = co_await check_source(operation, replica, source, std::move(use));
  }
  // MariaDB has one semi-sync state for all channels, so stopping one breaks the others (MDEV-3793; seen on 10.11.19).
  const auto receives = [](const ReplicationChannel& each) { return is_started(each.io_thread); };
  if (done && now == nullptr && replica.state.version.is_mariadb() && replica.state.semi_sync.replica_enabled &&
      std::ranges::any_of(replica.state.channels, receives)) {
    done =
        operation.refuse(Refusal::outside_channel,
                         "MariaDB does not support semi-sync on several channels; use disable-semi-sync-replica first");
  }
  if (!done) {
    co_return explained(done.error(), "{} cannot replicate from {}", replica.key(), source.key());
  }
  if (operation.row->kind != Kind::takeover) {  // it plans the semi-sync replicas of both masters together
    CO_TRY(co_await check_departure(operation, replica, change.channel));
  }
  co_return Result<void>();
}

// For a stopped MariaDB channel with GTIDs; "" for any other.
std::string how_to_apply_stopped(const ReplicationChannel* channel) {
  if (channel == nullptr || !channel->uses_mariadb_gtid() || is_started(channel->io_thread) ||
      is_started(channel->sql_thread)) {
    return "";
  }
  return "before you start either thread, run " + mysql::keep_relay_log_statement(*channel).text;
}

// Own writes count only for the source of the relay log: those of another server may merely have the same numbers.
safety::Objections objections_to_deletion(const Server& replica, const mysql::Change& change, const Server& source,
                                          const Server* next) {
  const auto* const channel = discarded_relay_log(change, replica.state);
  if (channel == nullptr) {
    return {};
  }
  std::vector<safety::LogHolder> holders;
  if (source.is_read()) {
    holders.push_back({source.state,
                       source.state.received.united(transactions_of(source)).united(source.state.committing),
                       source.oldest_log(), channel->uses_gtid() ? BinlogCoordinates() : channel->exec_coordinates});
  }
  const auto* const move = std::get_if<mysql::SourceChange>(&change);
  const auto coordinates =
      move != nullptr && move->positioning == mysql::Positioning::coordinates ? move->coordinates : BinlogCoordinates();
  if (next != nullptr && next->is_read() &&
      (!coordinates.empty() || !replica.state.executed.contains(replica.state.received))) {
    const bool is_downstream = next != &source && source.instance != nullptr && !source.instance->is_replica();
    holders.push_back({next->state, next->state.received, next->oldest_log(), coordinates, is_downstream});
  }
  return safety::may_delete_relay_log(replica.state, *channel, holders);
}

// A receiver that is cut off shows no error until its net timeout expires. It stays behind `position`, and stands
// still.
boost::asio::awaitable<bool> is_cut_off(Operation& operation, Server& replica, ReplicationChannel seen,
                                        BinlogCoordinates position) {
  if (seen.read_coordinates >= position || replica.connect_options().model) {
    co_return false;
  }
  const std::function<bool(const ServerState&)> has_received = [&seen](const ServerState& state) {
    const auto* const now = state.channel(seen.name);
    return now != nullptr && now->read_coordinates != seen.read_coordinates;
  };
  const auto deadline =
      Clock::now() + std::chrono::seconds(2) + time_between(replica, operation.source_of(seen), Exchange::answer);
  const auto received = co_await await_state(operation, replica, has_received, deadline);
  co_return !received || !*received;
}

}  // namespace

cluster::Readings readings_of(Operation& operation, const Server& server) {
  std::vector<InstanceKey> sources;
  std::ranges::transform(servers_above(operation, server), std::back_inserter(sources), &Server::key);
  const auto read = [&operation](const InstanceKey& key) {
    const auto& each = operation.server(key);
    const auto& fenced = operation.options.fenced;
    return cluster::Reading{each.is_read() ? each.state : cluster::last_probe(*operation.topology, key).state,
                            each.is_read(), fenced.contains(key) ? std::optional(fenced.at(key)) : std::nullopt};
  };
  cluster::Readings readings(*operation.topology, server.key(), std::move(sources), read);
  readings.replicas.clear();  // an operation also counts those on further channels
  std::ranges::transform(operation.replicas_of(server.key()), std::back_inserter(readings.replicas), &Server::key);
  return readings;
}

safety::Objections objections_to_writer(Operation& operation, const Server& server, const Server& master) {
  using enum safety::Occasion;
  auto readings = readings_of(operation, master);
  // The operation may have stopped these itself.
  std::erase_if(readings.replicas, [&](const auto& key) { return !operation.server(key).journaled.pending.empty(); });
  const bool is_extra = &server == &master && operation.row->kind != Kind::takeover;
  const auto otherwise = master.was_writable() ? takeover : idle_takeover;
  return may_take_writes(assess_writes(readings, cluster::UnreachableServer(), cluster::UnreachableServer()),
                         is_extra ? extra_writer : otherwise, server.key());
}

Result<void> check_writer(Operation& operation, const Server& server) {
  const auto& master = operation.row->kind == Kind::takeover ? operation.server(operation.request.instance) : server;
  auto found = objections_to_writer(operation, server, master);
  if (!found.empty() && found.back().weight == safety::Weight::risk) {
    operation.report.warnings.push_back(found.back().reason);
    found.pop_back();
  }
  const auto allowed = enforce(found, operation.request.overrides());
  return allowed ? allowed : explained(allowed.error(), "{} cannot be made writable", server.key());
}

Done check_stoppable(Operation& operation, Server& replica, ReplicationChannel channel, Stop stop) {
  if (!replica.blocker && may_block(replica, channel, stop) && !operation.request.allows(Refusal::locked)) {
    co_await read_blocker(replica);
  }
  co_return is_blocked(replica, channel, stop)
      ? operation.refuse(Refusal::locked, "the replication of {} cannot be stopped while {}", replica.key(),
                         describe_blocker(replica))
      : Result<void>();
}

// The replicas are asked: MySQL's count of clients still includes one that has stopped (seen on 8.0.33 and 8.4.2).
Done check_departure(Operation& operation, Server& replica, std::string channel) {
  const auto* const now = replica.state.channel(channel);
  if (replica.is_departing || now == nullptr || now->io_thread != ThreadState::running ||
      !replica.state.semi_sync.replica_status) {
    co_return Result<void>();
  }
  const auto position = now->read_coordinates;
  auto& source = operation.source_of(*now);
  if (!source.is_read() && !source.has_failed()) {
    [[maybe_unused]] const auto read = co_await source.read();
  }
  if (!source.is_read() || !source.state.semi_sync.master_status) {
    co_return Result<void>();
  }
  const auto others = operation.replicas_of(source.key());
  auto unread = others;
  std::erase_if(unread, [](const Server* each) { return each->is_read() || each->has_failed(); });
  co_await operation.read_all(unread);
  const auto stays = [&](const Server* each) {
    const auto* const link = channel_from(operation, *each, source);
    return each != &replica && each->is_read() && !each->is_departing && link != nullptr &&
           link->io_thread == ThreadState::running && each->state.semi_sync.replica_status;
  };
  std::vector<const Server*> receivers;
  for (auto* each : others) {
    if (stays(each) && receivers.size() < std::max(1U, source.state.semi_sync.master_wait_for_replica_count)) {
      const auto link = *channel_from(operation, *each, source);
      const bool is_lost = co_await is_cut_off(operation, *each, link, position);
      receivers.insert(receivers.end(), is_lost ? 0 : 1, each);
    }
  }
  const auto left = others.empty() ? std::max(1U, source.state.semi_sync.master_clients) - 1
                                   : static_cast<std::size_t>(std::ranges::count_if(receivers, stays));
  const auto done = enforce(safety::still_commits(source.state, left), operation.request.overrides());
  replica.is_departing = done.has_value();
  co_return explained(done, "{} is needed as a semi-sync replica", replica.key());
}

// Each server is read only while the others leave a doubt. A rebuild replaces the data, and lists its losses itself.
Done check_relay_log(Operation& operation, Server& replica, mysql::Change change) {
  const auto* const discarded = discarded_relay_log(change, replica.state);
  if (discarded == nullptr || operation.request.allows(Refusal::relay_log) ||
      (operation.row != nullptr && operation.row->kind == Kind::rebuild)) {
    co_return Result<void>();
  }
  auto& source = operation.server(operation.options.resolve(discarded->source.reattached()));
  const auto channel = discarded->name;
  const auto* const move = std::get_if<mysql::SourceChange>(&change);
  auto* const next = move != nullptr && move->source.is_valid()
                         ? &operation.server(operation.options.resolve(move->source))
                         : replica.approved_source;
  const std::array<Server*, 4> to_read{nullptr, next, &source, &replica};
  const std::array holders{next, &source};
  safety::Objections found;
  for (auto* const server : to_read) {
    if (server != nullptr) {
      [[maybe_unused]] const auto read = co_await server->read();
    }
    for (auto* const holder : holders) {
      if (holder != nullptr && holder->is_read()) {
        co_await holder->read_log_start();
      }
    }
    found = objections_to_deletion(replica, change, source, next);
    if (found.empty()) {
      co_return Result<void>();
    }
  }
  const auto& reason = found.front().reason;
  const auto remedy = how_to_apply_stopped(replica.state.channel(channel));
  if (operation.row == nullptr) {
    co_return refusal("{}{}{}", reason, remedy.empty() ? "" : "; ", remedy);
  }
  co_return refusal(Refusal::relay_log, "{}; {}", reason, remedy.empty() ? "let it apply them first" : remedy);
}

Done guard(Operation& operation, Server& server, mysql::Change change) {
  if (const auto* access = std::get_if<mysql::SetWriteAccess>(&change)) {
    if (access->access != mysql::WriteAccess::writable || !server.state.read_only) {
      co_return Result<void>();
    }
    if (operation.row->kind != Kind::takeover) {  // a takeover asks before its window
      CO_TRY(co_await check_abandoned_commits(operation, server));
    }
    co_return check_writer(operation, server);
  }
  // A takeover has asked all this before its point of no return. A lost replica follows by the rules of its failover.
  const auto kind = operation.row->kind;
  if (operation.takeover || (operation.request.is_lost_replica && (kind == Kind::move || kind == Kind::repair))) {
    co_return Result<void>();
  }
  server.applies_until = server.applies_until || std::holds_alternative<mysql::ApplyUntil>(change);
  auto done = Result<void>();
  if (const auto* next = std::get_if<mysql::SourceChange>(&change)) {
    const auto* const now = server.state.channel(next->channel);
    if (now != nullptr && next->positioning == mysql::Positioning::coordinates) {
      done = co_await check_coordinates(server, *now);
    }
    if (done) {
      done = co_await check_new_source(operation, server, *next);
    }
  }
  if (const auto* role = std::get_if<mysql::SemiSyncReplica>(&change); role != nullptr && !role->enabled) {
    const auto channels = server.state.channels;
    for (std::size_t at = 0; done && at < channels.size(); ++at) {
      done = co_await check_departure(operation, server, channels[at].name);
    }
    // Scripts switch semi-sync off on the replicas before they do on the master.
    if (!done && operation.row->kind == Kind::semi_sync_replica) {
      warn_instead(operation, done, "");
    }
  }
  if (const auto interruption = interruption_by(change, server.state); done && interruption.channel != nullptr) {
    done = co_await check_interruption(operation, server, interruption);
  }
  co_return done;
}

boost::asio::awaitable<bool> has_channel_option(Server& replica, ReplicationChannel channel, std::string name) {
  if (!channel.auto_position) {
    co_return false;
  }
  const std::string question = "SELECT * FROM performance_schema.replication_connection_configuration";
  const auto rows = co_await replica.ask(&mysql::ServerControl::select, question, question);
  bool is_set = false;
  for (std::size_t at = 0; rows && at < rows->size(); ++at) {
    is_set = is_set || (rows->row(at).text("CHANNEL_NAME") == channel.name && rows->row(at).flag(name));
  }
  co_return is_set;
}

}  // namespace topology::operations
