// The waits are the servers' own where they have one.
#include "engine/waits.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "control/control_statements.hpp"
#include "core/gtid_list.hpp"
#include "core/pause.hpp"
#include "engine/configured_account.hpp"
#include "engine/guards.hpp"
#include "engine/log_scan.hpp"
#include "mysql/server_error.hpp"
#include "net/try.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

// "" while it may still get there.
std::string why_stuck(const ServerState& state, const Target& target) {
  const bool by_gtid = target.coordinates.empty();
  std::string reason = "it does not replicate";
  for (const auto& channel : state.channels) {
    const bool is_received =
        by_gtid ? state.received.contains(target.transactions) : channel.read_coordinates >= target.coordinates;
    if (target.channel && channel.name != *target.channel) {
      continue;
    }
    if (!is_started(channel.sql_thread)) {
      reason = "its SQL thread is stopped" + (channel.last_sql_error.empty() ? "" : ": " + channel.last_sql_error);
    } else if (!is_received && (!is_started(channel.io_thread) || channel.last_io_errno != 0)) {
      reason = "it does not receive from " + channel.source.to_string();
    } else {
      return {};
    }
  }
  return reason;
}

// "" when it has applied the target.
std::string unapplied_part(const ServerState& state, const Target& target) {
  if (target.coordinates.empty()) {
    return target.transactions.subtracted(state.executed).to_string();
  }
  const auto* channel = state.channel(target.channel.value_or(""));
  return channel != nullptr && channel->exec_coordinates >= target.coordinates ? "" : target.coordinates.to_string();
}

// True when the server says that it has applied the target. Otherwise its state decides, also after a late answer.
boost::asio::awaitable<Result<bool>> wait_on_server(Operation& operation, Server& server, Target target,
                                                    std::chrono::milliseconds interval) {
  CO_TRY_ASSIGN(const auto turn, co_await server.take_turn());
  const auto& version = turn->version();
  const bool by_gtid = target.coordinates.empty();
  // MASTER_GTID_WAIT looks only at gtid_slave_pos, and would wait in vain for what was written on this server.
  const auto wanted =
      version.is_mariadb() ? target.transactions.subtracted(server.state.executed) : target.transactions;
  if (by_gtid && wanted.empty()) {
    co_return Result<bool>(target.transactions.empty());
  }
  auto statement =
      by_gtid ? mysql::wait_statement(version, wanted, interval)
              : mysql::position_wait_statement(version, target.channel.value_or(""), target.coordinates, interval);
  const auto deadline = Clock::now() + interval + operation.options.connect_timeout / 2;
  auto asking = turn->select(std::move(statement), "", deadline);
  const auto rows = co_await std::move(asking);
  // MySQL keeps its GTIDs after gtid_mode is set to OFF, but refuses to wait for them.
  constexpr unsigned gtid_mode_off = 3062;
  if (!rows && rows.error().number == gtid_mode_off && server.state.executed.contains(wanted)) {
    co_return true;
  }
  if (!rows || rows->empty()) {
    co_return rows || is_outcome_unknown(rows.error()) ? Result<bool>(false) : Result<bool>(rows.error());
  }
  // A wait for a position gives the number of events, -1 after its limit, and NULL while the applier is stopped.
  const auto answer = rows->row(0).text(std::size_t{0});
  co_return by_gtid ? answer == "0" : !answer.empty() && answer != "-1";
}

bool has_thread_error(const ReplicationChannel& channel) {
  return channel.last_io_errno != 0 || channel.last_sql_errno != 0;
}

// The source of a connected receiver is searching its binary log for the position, and shows no progress meanwhile. A
// takeover that can still be undone does not wait for that, because writes may be stopped.
bool may_await_search(const Operation& operation, const ReplicationChannel& channel) {
  const bool may_stop_writes = operation.row != nullptr && operation.row->kind == Kind::takeover && !operation.takeover;
  return channel.io_thread == ThreadState::running && !may_stop_writes;
}

// A source names its binary log only after it has accepted a GTID position.
Done await_connection(Operation& operation, Server& replica, std::string channel) {
  const auto begun = Clock::now();
  // The receiver's former session may hold the source's last connection for a moment, so its next attempt counts.
  const auto awaits_retry = [&](const ReplicationChannel& now) {
    return now.last_io_errno == mysql::server_errno::too_many_connections && operation.row != nullptr &&
           operation.row->kind != Kind::takeover && Clock::now() - begun < 1500ms;
  };
  const std::function<bool(const ServerState&)> is_decided = [&](const ServerState& state) {
    const auto* now = state.channel(channel);
    return now == nullptr || !is_started(now->io_thread) || (has_thread_error(*now) && !awaits_retry(*now)) ||
           (now->io_thread == ThreadState::running && !now->read_coordinates.empty());
  };
  for (;;) {
    const auto next_check = Clock::now() + 250ms;
    const auto decided = co_await await_state(operation, replica, is_decided, next_check);
    const auto* now = replica.state.channel(channel);
    if (!decided || now == nullptr) {
      co_return decided ? Result<void>() : decided.error();
    }
    // A receiver does not notice that its source is frozen, and that may be a master's only semi-sync replica.
    auto& source = operation.source_of(*now);
    // A repair holds up the other repairs of its cluster, and a promotion holds up the failover of a lost successor.
    const bool is_brief = operation.row == nullptr || operation.takeover || operation.request.is_lost_replica
                              ? source.has_failed() || source.has_restarted()
                              : operation.row->kind == Kind::repair;
    const auto usual = operation.options.start_timeout;
    const auto timeout = is_brief ? std::min(usual, 2000ms) : may_await_search(operation, *now) ? 6 * usual : usual;
    const bool waits = !*decided && Clock::now() - begun < timeout + time_between(replica, source, Exchange::receiver);
    if ((waits || has_thread_error(*now)) && source.is_read()) {
      [[maybe_unused]] const auto read = co_await source.read();
    }
    if (!waits || source.is_lost()) {
      co_return Result<void>();
    }
  }
}

// A receiver that is working off a backlog is nearly always in the middle of a transaction, so it gets a moment to
// catch up before it is stopped again.
Done fetch_rest_of_transaction(Operation& operation, Server& replica, Target received, Clock::time_point deadline) {
  const auto channel = *received.channel;
  Changes start{mysql::StartThreads{channel, mysql::ReplicationThreads::receiver}};
  CO_TRY(co_await operation.apply(replica, std::move(start)));
  CO_TRY(co_await wait_until_applied(operation, replica, received, deadline));
  const std::function<bool(const ServerState&)> is_idle = [&](const ServerState& state) {
    const auto* now = state.channel(channel);
    return now == nullptr ||
           (now->exec_coordinates >= received.coordinates && now->exec_coordinates == now->read_coordinates);
  };
  const auto limit = std::min(deadline, Clock::now() + 500ms);
  const auto waited = co_await await_state(operation, replica, is_idle, limit);
  co_return waited ? Result<void>() : waited.error();
}

}  // namespace

boost::asio::awaitable<bool> ends_in_partial_transaction(Operation& operation, Server& replica, std::string channel) {
  const auto turn = co_await replica.take_turn();
  const auto* now = replica.state.channel(channel);
  if (!turn || now == nullptr) {
    co_return false;
  }
  co_return co_await recovery::has_only_partial_transaction(**turn, *now, replica.state.server_id,
                                                            operation.options.pseudo_gtid);
}

boost::asio::awaitable<Result<bool>> await_state(Operation& operation, Server& server,
                                                 std::function<bool(const ServerState&)> condition,
                                                 Clock::time_point deadline) {
  for (Clock::duration pause = 1ms; !condition(server.state); pause = std::min<Clock::duration>(pause * 3 / 2, 50ms)) {
    if (Clock::now() >= deadline) {
      co_return false;
    }
    co_await pause_for(pause);
    CO_TRY(co_await server.read());
    CO_TRY(operation.check_canceled());
  }
  co_return true;
}

boost::asio::awaitable<Result<bool>> poll_applied(Operation& operation, Server& server, Target target,
                                                  std::chrono::milliseconds interval) {
  const auto end = Clock::now() + interval;
  if (!server.connect_options().model) {
    const auto applied = co_await wait_on_server(operation, server, target, interval);
    if (!applied || *applied) {
      co_return applied;
    }
  }
  CO_TRY(co_await server.read());
  const auto what = unapplied_part(server.state, target);
  if (what.empty()) {
    co_return true;
  }
  if (const auto reason = why_stuck(server.state, target); !reason.empty()) {
    co_return refusal("{} has not applied {}: {}", server.key(), what, reason);
  }
  const auto rest = end - Clock::now();
  co_await pause_for(rest);
  co_return false;
}

Done wait_until_applied(Operation& operation, Server& server, Target target, Clock::time_point deadline) {
  const auto begun = Clock::now();
  for (bool is_shown = false;;) {
    CO_TRY(operation.check_canceled());
    const auto applied = co_await poll_applied(operation, server, target, 500ms);
    if (!applied || *applied) {
      co_return applied ? Result<void>() : applied.error();
    }
    const auto what = unapplied_part(server.state, target);
    if (Clock::now() >= deadline) {
      co_return refusal("{} has not applied {}: waited {} ms", server.key(), what, (Clock::now() - begun) / 1ms);
    }
    if (!std::exchange(is_shown, true)) {
      operation.step(recovery::Step::apply, begun, server.key(), "waiting until it has applied " + what);
    }
  }
}

// A MariaDB source ignores a replica's position in a domain that it has never logged (tried on 10.11).
Done wait_until_able_to_serve(Operation& operation, Server& source, TransactionSet position) {
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  const auto gtids = gtids_of(position.mariadb() == nullptr ? MariadbGtidPosition() : *position.mariadb());
  const auto may_have = [](const Server& server, const MariadbGtid& gtid) {
    return server.has_failed() || server.state.binlog_state.domain(gtid.domain).has_value();
  };
  // In a model, transactions pass only through servers that have been read.
  if (source.connect_options().model ||
      !std::ranges::all_of(gtids, [&](const auto& gtid) { return may_have(source, gtid); })) {
    auto chain = servers_above(operation, source);
    co_await operation.read_all(chain);
    chain.push_back(&source);
    MariadbGtidPosition expected;
    for (const auto& gtid : gtids) {
      if (std::ranges::any_of(chain, [&](const Server* each) { return may_have(*each, gtid); })) {
        expected.add(gtid);
      }
    }
    position = gtids.empty() ? position : TransactionSet(std::move(expected));
  }
  Target target(std::move(position));
  co_return co_await wait_until_applied(operation, source, std::move(target), deadline);
}

// A receiver stops after any event, also in the middle of a transaction, and then the applier never reaches its
// coordinates. One that was running fetches the rest.
Done drain_relay_log(Operation& operation, Server& replica, std::string channel) {
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  const auto* now = replica.state.channel(channel);
  const bool was_receiving = now != nullptr && now->io_thread == ThreadState::running;
  for (;;) {
    Changes stop{mysql::StopThreads{channel, mysql::ReplicationThreads::receiver}};
    auto done = co_await operation.apply(replica, std::move(stop));
    now = replica.state.channel(channel);
    if (!done || now == nullptr) {
      co_return done;
    }
    const bool by_gtid = now->uses_gtid();
    const Target received(channel, now->read_coordinates);
    if (by_gtid) {
      Target whole(replica.state.received);
      CO_TRY(co_await wait_until_applied(operation, replica, std::move(whole), deadline));
    }
    if (by_gtid && (!was_receiving || received.coordinates.empty())) {
      co_return Result<void>();
    }
    const auto limit = std::min(deadline, Clock::now() + 500ms);
    done = co_await wait_until_applied(operation, replica, received, limit);
    if (done || Clock::now() < limit || Clock::now() >= deadline) {
      co_return done;
    }
    const bool is_partial = co_await ends_in_partial_transaction(operation, replica, channel);
    if (is_partial ? !was_receiving : by_gtid) {
      co_return Result<void>();
    }
    if (is_partial) {
      done = co_await fetch_rest_of_transaction(operation, replica, received, deadline);
      if (!done) {
        co_return done;
      }
    }
  }
}

Done restart_other_receivers(Operation& operation, Server& replica, std::string own) {
  constexpr std::uint32_t fatal_error = 1593;  // has other causes too, so an old one waits for start-replica
  constexpr std::array<std::uint32_t, 3> errors{fatal_error, 1595, 13122};  // and two relay log write failures
  const bool is_asked = operation.row != nullptr && operation.row->kind == Kind::start;
  const auto& role = replica.state.semi_sync;  // any receiver that stops switches the status off
  const auto channels =
      role.replica_enabled || role.replica_status ? replica.state.channels : std::vector<ReplicationChannel>();
  for (const auto& channel : channels) {
    if (channel.name == own || is_started(channel.io_thread) || !is_started(channel.sql_thread) ||
        std::ranges::count(errors, channel.last_io_errno) == 0 ||
        (!is_asked && replica.first_receiver_error(channel.name) == fatal_error)) {
      continue;
    }
    mysql::Change start = mysql::StartThreads{channel.name, mysql::ReplicationThreads::receiver};
    const auto started = co_await operation.attempt(replica, std::move(start));
    if (!started && (operation.is_left || !replica.is_read())) {
      co_return started;
    }
    if (!started) {  // this operation may not be the cause
      operation.report.warnings.push_back(
          format("channel '{}' of {} does not receive: {}", channel.name, replica.key(), text_of(started.error())));
    }
  }
  co_return Result<void>();
}

bool applies_partial_transaction(const ServerState& replica) {
  return replica.gtid_owners.size() > replica.committing.count() && replica.executed.contains(replica.received);
}

Done verify_receiving(Operation& operation, Server& replica, std::string channel) {
  return verify_receiving(operation, replica, std::move(channel),
                          applies_partial_transaction(replica.state) ? Rollback::expected : Rollback::none);
}

Done verify_receiving(Operation& operation, Server& replica, std::string channel, Rollback rollback) {
  // The model connects a receiver only to a server that it has.
  if (const auto* now = replica.state.channel(channel); now != nullptr && replica.connect_options().model) {
    const bool has_connected_before = now->source_server_id != 0 && !has_thread_error(*now);
    const auto read = co_await operation.source_of(*now).read();
    if (!read && read.error().code == Errc::access_denied && has_connected_before) {
      co_return Result<void>();  // the source is alive, and the replica has an account of its own
    }
  }
  CO_TRY(co_await await_connection(operation, replica, channel));
  if (co_await renew_password(operation, replica, channel)) {
    CO_TRY(co_await await_connection(operation, replica, channel));
  }
  // The applier stops when it cannot roll a half-received transaction back (tried with MyISAM on MySQL 8.4.2).
  if (rollback == Rollback::expected) {
    const std::function<bool(const ServerState&)> has_passed = [&](const ServerState& state) {
      const auto* now = state.channel(channel);
      return now == nullptr || !now->is_replicating() || now->exec_coordinates == now->read_coordinates;
    };
    const auto limit = Clock::now() + 1s + replica.network_time(Exchange::answer);
    CO_TRY(co_await await_state(operation, replica, has_passed, limit));
  }
  // Coordinates are shown before the source has accepted them, so they are judged a moment later.
  if (const auto* now = replica.state.channel(channel); now != nullptr && !now->uses_gtid()) {
    co_await pause_for(20ms + time_between(replica, operation.source_of(*now), Exchange::answer));
    CO_TRY(co_await replica.read());
  }
  CO_TRY(co_await restart_other_receivers(operation, replica, channel));
  const auto* now = replica.state.channel(channel);
  if (now == nullptr) {
    co_return refusal("{} has lost its replication settings", replica.key());
  }
  if (now->io_thread == ThreadState::running && !now->read_coordinates.empty() && !has_thread_error(*now)) {
    co_return Result<void>();
  }
  const auto& reason = now->last_io_errno != 0 ? now->last_io_error : now->last_sql_error;
  co_return make_error(Errc::query_failed, format("{} was pointed at {} and does not replicate: {}", replica.key(),
                                                  now->source, reason.empty() ? "no connection yet" : reason));
}

}  // namespace topology::operations
