// The operations that change one server and leave it in its place.
#include <charconv>

#include "core/error_numbers.hpp"
#include "engine/acknowledgements.hpp"
#include "engine/reopening.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/functions.hpp"
#include "operations/moves.hpp"
#include "operations/outside_channel.hpp"
#include "recovery/assessment.hpp"

namespace topology::operations {

namespace {

using mysql::ReplicationThreads;
using mysql::StartThreads;
using mysql::StopThreads;

Result<std::uint64_t> number_of(const Operation& operation, std::string_view what, std::uint64_t largest) {
  const auto& text = operation.request.value;
  std::uint64_t number = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code != std::errc() || end != text.data() + text.size() || number > largest) {
    return make_error(Errc::invalid_argument, format("{} must be a number from 0 to {}", what, largest));
  }
  return number;
}

bool is_on(const Operation& operation) {
  return operation.row->variant == Variant::on;
}

// DetectSemiSyncEnforcedQuery: its semi-sync role follows its role in replication.
bool has_semi_sync_priority(const Server& server) {
  return server.instance != nullptr && server.instance->semi_sync.priority > 0 && server.state.semi_sync.available;
}

Done start_threads(Operation& operation, Server& replica, ReplicationChannel channel) {
  Changes start{StartThreads{channel.name}};
  if (has_semi_sync_priority(replica) && !replica.state.lacks_semi_sync_replica && !is_started(channel.io_thread)) {
    const bool acknowledges = described(operation, replica).rule != PromotionRule::must_not;
    start.insert(start.begin(), mysql::SemiSyncReplica{acknowledges});
    if (replica.state.read_only && replica.semi_sync_clients() == 0) {
      start.insert(start.begin(), mysql::SemiSyncSource());  // it would stall the applier
    }
  }
  // A receiver that its source has refused sleeps until its next attempt, by default for a minute.
  if (channel.io_thread == ThreadState::other && is_connection_refusal(channel.last_io_errno) &&
      is_started(channel.sql_thread) && !channel.has_until_condition) {
    start.insert(start.begin(), StopThreads{channel.name, ReplicationThreads::receiver});
  }
  auto done = co_await operation.commit(replica, std::move(start));
  constexpr unsigned unusable_master_info = 1201;  // ER_MASTER_INFO
  if (!done && done.error().number == unusable_master_info && channel.uses_mariadb_gtid()) {
    co_return explained(done.error(),
                        "a crash may have damaged the relay log of {}; restart it with relay_log_recovery=ON",
                        replica.key());
  }
  CO_TRY(done);
  if (!channel.source.is_detached()) {
    CO_TRY(co_await verify_receiving(operation, replica, channel.name));
  }
  if (!channel.source.is_detached()) {
    co_await release_source(operation, replica, operation.source_of(channel));
  }
  co_return Result<void>();
}

Done stop_threads(Operation& operation, Server& replica, std::string channel) {
  return operation.apply(replica, {StopThreads{std::move(channel)}});
}

// MariaDB deletes its relay log when it starts again. If the source cannot be read, nothing shows that it would send
// those transactions again, so they are applied first.
Done stop_for_restart(Operation& operation, Server& replica, ReplicationChannel channel) {
  auto& source = operation.source_of(channel);
  if (channel.uses_mariadb_gtid() && is_started(channel.sql_thread) && channel.sql_delay.count() == 0 &&
      !source.is_read() && !co_await source.read()) {
    CO_TRY(co_await drain_relay_log(operation, replica, channel.name));
  }
  co_return co_await stop_threads(operation, replica, channel.name);
}

// MariaDB does not show a password, so a working account cannot be put back once it is replaced.
Done read_new_account(Operation& operation, Server& replica, const ReplicationChannel& channel,
                      mysql::SourceChange& change) {
  change.tls = channel.tls;
  auto done = co_await find_present_account(operation, replica, change);
  if (!done || !operation.options.has_account() || channel.user.empty() || channel.last_io_errno != 0 ||
      channel.source.is_detached() || operation.request.allows(Refusal::replication_account)) {
    co_return done;
  }
  auto& source = operation.source_of(channel);
  if (co_await source.read()) {
    const auto login = login_of(change);
    done = co_await try_account(operation, source, login);
  }
  co_return done
      ? done
      : refusal(Refusal::replication_account,
                "the new account cannot log in from here ({}), and the present one of {} could not be restored",
                text_of(done.error()), replica.key());
}

// Sets the same position in another way, or with another name or account.
Done set_source_again(Operation& operation, Server& replica, ReplicationChannel channel) {
  const auto kind = operation.row->kind;
  const bool by_gtid = kind == Kind::gtid ? is_on(operation) : channel.uses_gtid();
  auto& source = operation.server(operation.options.resolve(channel.source.reattached()));
  auto change = source_change(operation, channel.name, source);
  change.source = channel.source;
  if (kind == Kind::detach) {
    if (channel.source.is_detached() == is_on(operation)) {
      co_return refusal("{} is {} detached", replica.key(), is_on(operation) ? "already" : "not");
    }
    change.source = is_on(operation) ? InstanceKey{"//" + channel.source.hostname, channel.source.port}
                                     : channel.source.reattached();
    channel.io_thread = is_on(operation) ? channel.io_thread : ThreadState::running;
    channel.sql_thread = is_on(operation) ? channel.sql_thread : ThreadState::running;
  } else if (kind == Kind::credentials) {
    CO_TRY(co_await read_new_account(operation, replica, channel, change));
  } else if (by_gtid == channel.uses_gtid()) {
    co_return Result<void>();
  } else if (by_gtid && !can_use_gtid(replica)) {
    co_return refusal("gtid_mode is not ON on {}", replica.key());
  } else if (is_started(channel.sql_thread) && channel.sql_delay.count() == 0) {
    // Until the relay log is applied, MariaDB's GTID position and its coordinates differ.
    CO_TRY(co_await drain_relay_log(operation, replica, channel.name));
  }
  CO_TRY(co_await (kind == Kind::credentials ? stop_for_restart(operation, replica, channel)
                                             : stop_threads(operation, replica, channel.name)));
  if (!by_gtid) {
    change.positioning = mysql::Positioning::coordinates;
    change.coordinates = replica.state.channel(channel.name)->exec_coordinates;
  }
  auto done = co_await switch_source(operation, replica, std::move(change), std::move(channel));
  if (!done && kind == Kind::credentials && done.error().code == Errc::query_failed && done.error().number == 0) {
    [[maybe_unused]] const auto restarted = co_await operation.settle(replica);
    operation.keep(replica);
    co_return refusal("{}; it keeps the new account", text_of(done.error()));
  }
  co_return done;
}

// MySQL with GTIDs has no skip counter: the transaction is replaced by an empty one.
Result<Changes> skip_changes(const Server& replica, const ReplicationChannel& channel) {
  if (is_started(channel.sql_thread) || channel.last_sql_errno == 0) {
    return refusal("the SQL thread of {} has not stopped on an error", replica.key());
  }
  if (replica.state.version.is_mariadb() || !can_use_gtid(replica)) {
    return Changes{mysql::SkipTransaction{channel.name, channel.exec_coordinates}};
  }
  const auto retrieved = TransactionSet::parse(Flavour::mysql, channel.retrieved_gtid_set);
  const auto waiting = retrieved ? retrieved->subtracted(replica.state.executed) : TransactionSet();
  if (waiting.mysql() == nullptr || waiting.mysql()->sources().size() != 1) {
    return refusal("cannot tell which transaction has failed on {}; waiting: '{}'", replica.key(), waiting);
  }
  const auto& [source, intervals] = *waiting.mysql()->sources().begin();
  MysqlGtidSet failed;
  failed.add(source, {intervals.front().first, intervals.front().first});
  return Changes{mysql::InjectEmpty{TransactionSet(std::move(failed))},
                 StartThreads{channel.name, ReplicationThreads::applier}};
}

// The GTIDs will not show the skip, so the mark is stored first.
Done record_skip(Operation& operation, Server& replica, std::uint32_t error) {
  operation.report.warnings.push_back(
      format("{} will not be promoted until you compare its data and use accept-data, or rebuild it", replica.key()));
  if (replica.connect_options().model) {
    co_return Result<void>();
  }
  co_return co_await operation.terms().add_doubt(
      replica.key(), {recovery::DataDoubt::Cause::not_applied,
                      format("has skipped a transaction that failed with error {}, so it may lack rows", error)});
}

Done set_delay(Operation& operation, Server& replica, ReplicationChannel channel) {
  CO_TRY_ASSIGN(const auto seconds, number_of(operation, "the delay", (std::uint64_t{1} << 31U) - 1));
  if (channel.sql_delay == std::chrono::seconds(seconds)) {
    co_return Result<void>();
  }
  if (replica.state.version.is_mariadb()) {
    CO_TRY(co_await check_login(operation, channel, operation.source_of(channel)));
  }
  // MySQL keeps the relay log while the receiver runs (MySQL Reference Manual, "CHANGE REPLICATION SOURCE TO
  // Statement").
  CO_TRY(co_await (replica.state.version.is_mariadb()
                       ? stop_for_restart(operation, replica, channel)
                       : operation.apply(replica, {StopThreads{channel.name, ReplicationThreads::applier}})));
  auto changes = mysql::start_as_before(channel);
  changes.insert(changes.begin(), mysql::SetDelay{channel.name, std::chrono::seconds(seconds)});
  CO_TRY(co_await operation.apply(replica, std::move(changes)));
  if (channel.is_replicating() && replica.state.version.is_mariadb()) {
    CO_TRY(co_await verify_receiving(operation, replica, channel.name));
  }
  co_return Result<void>();
}

Done check_reopening(Operation& operation, Server& master, const std::vector<Server*>& replicas,
                     const recovery::ReadOnlyMaster& known) {
  CO_TRY(co_await await_restarted_replicas(operation, master, replicas, known.holders));
  CO_TRY_ASSIGN(const auto facts, co_await assess_reopening(operation, master, replicas, known));
  co_return enforce(safety::may_take_writes(facts, safety::Occasion::reopening), operation.request.overrides());
}

// A master passes the same checks as in a recovery, and gets a write term. A server that takes writes beside a writable
// master, or as a replica, gets none.
Done prepare_reopening(Operation& operation, Server& server) {
  CO_TRY(check_not_standby(operation, server));
  CO_TRY(co_await check_abandoned_commits(operation, server));
  if (!server.state.read_only) {
    co_return Result<void>();
  }
  const auto replicas = operation.replicas_of(server.key());
  const auto term = term_of(operation, server);
  auto& writer = term ? operation.server(term->writer) : server;
  const bool is_replica = (replicas.empty() && !server.state.channels.empty()) ||
                          std::ranges::any_of(server.state.channels, is_started, &ReplicationChannel::io_thread);
  // An interrupted switchover leaves the writer with a channel from its successor.
  if (is_replica && !is_writer(operation, server) && std::ranges::count(replicas, &writer) == 0) {  // and no co-master
    const bool lacks_master =
        &writer != &server && (writer.has_failed() || (writer.is_read() && writer.state.read_only));
    co_return lacks_master
        ? operation.refuse(
              Refusal::data_loss,
              "{} is a replica, so its master {} would lack its commits; make that server writable or recover it",
              server.key(), writer.key())
        : Result<void>();
  }
  auto others = replicas;
  others.insert(others.end(), writer.is_read() || writer.has_failed() ? 0 : 1, &writer);
  co_await operation.read_all(others);
  const auto known = operation.options.recall(server.key());
  auto done = Result<void>();
  if (!is_replica) {
    done = co_await check_reopening(operation, server, replicas, known);
  }
  if (!done) {
    co_return explained(done.error(), "{} cannot be made writable", server.key());
  }
  const auto warnings = operation.report.warnings;
  done = check_writer(operation, server);  // a term is not undone, so nothing may refuse after it
  operation.report.warnings = warnings;
  if (!done || (writer.is_read() && !writer.state.read_only)) {
    co_return done;
  }
  CO_TRY(co_await restore_roles(operation, server, replicas, known));
  co_return co_await store_reopening(operation, server, replicas, known);
}

Result<Changes> thread_changes(const Server& master, const ReplicationChannel& channel, Kind kind) {
  if (kind == Kind::skip) {
    return skip_changes(master, channel);
  }
  Changes changes(kind == Kind::start ? 0 : 1, StopThreads{channel.name});
  changes.insert(changes.end(), kind == Kind::stop ? 0 : 1, StartThreads{channel.name});
  return changes;
}

// The master of a standby or of a fed cluster has no other channel.
Done change_declared_channel(Operation& operation, Server& master, ReplicationChannel channel) {
  const auto kind = operation.row->kind;
  const auto source = *outside_source_of(operation, master);
  if (kind == Kind::credentials) {
    const auto* const command = source.is_standby ? "set-source --standby" : "set-source";
    co_return refusal("{} gives the channel from {} the account of its configuration", command, source.server);
  }
  const auto changes = thread_changes(master, channel, kind);
  CO_TRY(changes);
  if (kind == Kind::skip && source.is_standby) {  // the members of any other cluster remain equal
    CO_TRY(co_await record_skip(operation, master, channel.last_sql_errno));
  }
  for (std::size_t at = 0; at < changes->size(); ++at) {
    auto change = std::visit(
        [](const auto& each) -> mysql::Change {
          if constexpr (std::is_constructible_v<decltype(mysql::ChangeOutsideChannel::change), decltype(each)>) {
            return mysql::ChangeOutsideChannel{each};
          } else {
            return each;
          }
        },
        (*changes)[at]);
    CO_TRY(co_await operation.attempt(master, std::move(change)));
  }
  co_return Result<void>();
}

}  // namespace

Done change_replication(Operation& operation, Server& replica) {
  const auto kind = operation.row->kind;
  if (kind == Kind::reset && replica.state.channels.empty()) {
    co_return Result<void>();
  }
  constexpr std::array for_any_channel{Kind::start, Kind::stop, Kind::restart, Kind::skip, Kind::credentials};
  if (const auto* const declared = declared_channel(operation, replica);
      declared != nullptr && replica.state.channels.empty() && std::ranges::count(for_any_channel, kind) > 0) {
    const auto outside = *declared;
    co_return co_await change_declared_channel(operation, replica, outside);
  }
  CO_TRY_ASSIGN(const auto channel, channel_of(operation, replica));
  auto done = Result<void>();
  if (channel.io_thread == ThreadState::running &&
      (kind == Kind::restart || (kind == Kind::gtid && is_on(operation) != channel.uses_gtid()))) {
    done = co_await check_login(operation, channel, operation.source_of(channel));
  }
  if (kind == Kind::stop && is_on(operation) && is_started(channel.sql_thread) && channel.sql_delay.count() == 0) {
    done = co_await drain_relay_log(operation, replica, channel.name);
  }
  CO_TRY(done);
  if (kind == Kind::restart) {
    CO_TRY(co_await stop_for_restart(operation, replica, channel));
  } else if (kind == Kind::stop || kind == Kind::reset) {
    CO_TRY(co_await stop_threads(operation, replica, channel.name));
  }
  if (kind == Kind::stop) {
    co_return Result<void>();
  }
  if (kind == Kind::start || kind == Kind::restart) {
    CO_TRY(co_await start_threads(operation, replica, channel));
  } else if (kind == Kind::delay) {
    CO_TRY(co_await set_delay(operation, replica, channel));
  } else if (kind == Kind::reset || kind == Kind::skip) {
    CO_TRY_ASSIGN(auto changes, kind == Kind::skip ? skip_changes(replica, channel)
                                                   : Result<Changes>(Changes{mysql::ForgetSource{channel.name}}));
    if (kind == Kind::skip) {
      CO_TRY(co_await record_skip(operation, replica, channel.last_sql_errno));
    }
    CO_TRY(co_await operation.commit(replica, std::move(changes)));
  } else {
    CO_TRY(co_await set_source_again(operation, replica, channel));
  }
  co_return Result<void>();
}

Done change_role(Operation& operation, Server& server) {
  using mysql::WriteAccess;
  const auto kind = operation.row->kind == Kind::promote ? Kind::read_only : operation.row->kind;
  const auto& state = server.state;
  Changes changes;
  if (kind == Kind::read_only && !is_on(operation)) {
    CO_TRY(co_await prepare_reopening(operation, server));
  }
  if (kind == Kind::read_only) {
    const auto fenced = operation.options.use_super_read_only || state.super_read_only ? WriteAccess::super_read_only
                                                                                       : WriteAccess::read_only;
    changes.emplace_back(mysql::SetWriteAccess{is_on(operation) ? fenced : WriteAccess::writable});
    if (has_semi_sync_priority(server) && !state.lacks_semi_sync_source) {  // no commit is made without it
      changes.insert(is_on(operation) ? changes.end() : changes.begin(), mysql::SemiSyncSource{!is_on(operation), 0});
    }
  } else if (!state.semi_sync.available ||
             (is_on(operation) &&
              (kind == Kind::semi_sync_source ? state.lacks_semi_sync_source : state.lacks_semi_sync_replica))) {
    co_return refusal("{} has no semi-sync plugin for this role", server.key());
  } else if (kind == Kind::semi_sync_source) {
    changes.emplace_back(mysql::SemiSyncSource{is_on(operation), 0});
  } else if (state.semi_sync.replica_enabled != is_on(operation) ||
             state.semi_sync.replica_status != is_on(operation)) {
    changes.emplace_back(mysql::SemiSyncReplica{is_on(operation)});
    for (const auto& channel : state.channels) {
      if (is_started(channel.io_thread)) {
        changes.emplace_back(StopThreads{channel.name, ReplicationThreads::receiver});
        changes.emplace_back(StartThreads{channel.name, ReplicationThreads::receiver});
      }
    }
  }
  CO_TRY(co_await operation.apply(server, changes));
  co_await release_sources(operation, server, changes);
  if (kind != Kind::semi_sync_replica) {  // the replicas' roles may be enabled next
    const auto possible = operation.terms().possible_semi_sync_replicas(server.key()).size();
    std::ranges::transform(safety::still_commits(state, std::max<std::size_t>(possible, server.semi_sync_clients())),
                           std::back_inserter(operation.report.warnings), &safety::Objection::reason);
  }
  if (kind == Kind::read_only) {
    const auto persisted = co_await operation.attempt(server, mysql::PersistRole());
    if (!persisted) {
      operation.report.warnings.push_back("the setting may not outlast a restart: " + text_of(persisted.error()));
    }
  }
  co_return Result<void>();
}

// An event that is enabled and a receiver that is started stay so, even if a later change fails.
Done repair(Operation& operation, Server& server) {
  // Where a proof is needed, a role that an undo had lowered would pass for an operator's choice.
  const bool keeps_roles = needs_proof(operation, server);
  const auto is_provisioning = [keeps_roles](const mysql::Change& change) {  // stays if a later change fails
    const bool is_role =
        std::holds_alternative<mysql::SemiSyncSource>(change) || std::holds_alternative<mysql::SemiSyncReplica>(change);
    return (is_role && keeps_roles) || std::holds_alternative<mysql::SetVariable>(change) ||
           std::holds_alternative<mysql::InstallPlugin>(change) ||
           std::holds_alternative<mysql::ChangeOutsideChannel>(change) ||
           std::holds_alternative<mysql::EndLogReaders>(change) ||
           std::holds_alternative<mysql::ProvideAccount>(change) || std::holds_alternative<mysql::WriteMarker>(change);
  };
  // A rule compares the state with a probe, in which each source has the name that the topology uses.
  auto state = server.state;
  for (auto& channel : state.channels) {
    channel.source = operation.options.resolve(channel.source);
  }
  const auto changes = operation.request.repair ? operation.request.repair(state) : Changes();
  if (changes.empty()) {
    co_return refusal("{} needs no repair that can be made now; see failover-readiness", server.key());
  }
  Events events;
  auto done = Result<void>();
  for (std::size_t at = 0; at < changes.size(); ++at) {
    if (const auto* set = std::get_if<mysql::SetEvent>(&changes[at]); set != nullptr && set->enabled) {
      events.push_back(set->event);
    } else if (std::holds_alternative<mysql::ForgetSource>(changes[at])) {  // cannot be undone
      Changes one{changes[at]};
      done = co_await operation.commit(server, std::move(one));
    } else if (std::holds_alternative<mysql::EndClientSessions>(changes[at])) {  // and keep them out
      done = co_await operation.fence(server);
    } else if (is_provisioning(changes[at])) {
      done = co_await operation.attempt(server, changes[at]);
    } else if (events.empty() || !std::holds_alternative<mysql::SetEventScheduler>(changes[at])) {
      Changes one{changes[at]};
      done = co_await operation.apply(server, std::move(one));
    }
    if (const auto* start = std::get_if<StartThreads>(&changes[at]); done && start != nullptr) {
      operation.keep(server);
      if (start->threads != mysql::ReplicationThreads::applier) {
        done = co_await verify_receiving(operation, server, start->channel);
      }
    }
    CO_TRY(done);
  }
  co_await release_sources(operation, server, changes);
  if (!events.empty()) {
    CO_TRY(co_await start_events(operation, server, std::move(events), Scheduler::running));
  }
  co_return Result<void>();
}

// Never repeated after a crash: the session may be running another statement by then.
Done kill_query(Operation& operation, Server& server) {
  CO_TRY_ASSIGN(const auto session, number_of(operation, "the process id", std::numeric_limits<std::int64_t>::max()));
  const auto question = format("SELECT ID FROM information_schema.processlist WHERE ID = {}", session);
  const auto found = co_await server.ask(&mysql::ServerControl::select, question, question);
  if (found && found->size() == 0) {
    co_return refusal("{} has no session {}; SHOW PROCESSLIST lists the ids", server.key(), session);
  }
  const mysql::KillQuery kill{session};
  co_return co_await operation.attempt(server, kill);
}

}  // namespace topology::operations
