// The operations that change one server and leave it in its place.
#include <charconv>

#include "engine/acknowledgements.hpp"
#include "engine/waits.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"
#include "operations/moves.hpp"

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
    return refusal("{} must be a number from 0 to {}", what, largest);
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
  if (has_semi_sync_priority(replica) && !is_started(channel.io_thread)) {
    const bool acknowledges = described(operation, replica).rule != PromotionRule::must_not;
    start.insert(start.begin(), mysql::SemiSyncReplica{acknowledges});
    if (replica.state.read_only && replica.state.semi_sync.master_clients == 0) {
      start.insert(start.begin(), mysql::SemiSyncSource());  // it would stall the applier
    }
  }
  auto done = co_await operation.commit(replica, std::move(start));
  if (done && !channel.source.is_detached()) {
    done = co_await verify_receiving(operation, replica, channel.name);
  }
  if (done && !channel.source.is_detached()) {
    co_await release_source(operation, replica, operation.source_of(channel));
  }
  co_return done;
}

Done stop_threads(Operation& operation, Server& replica, std::string channel) {
  return operation.apply(replica, {StopThreads{std::move(channel)}});
}

// Sets the same position in another way, or with another name or account.
Done set_source_again(Operation& operation, Server& replica, ReplicationChannel channel) {
  const auto kind = operation.row->kind;
  const bool by_gtid = kind == Kind::gtid ? is_on(operation) : channel.uses_gtid();
  auto& source = operation.server(operation.options.resolve(channel.source.reattached()));
  auto change = source_change(operation, channel.name, source);
  change.source = channel.source;
  auto done = Result<void>();
  if (kind == Kind::detach) {
    if (channel.source.is_detached() == is_on(operation)) {
      co_return refusal("{} is {} detached", replica.key(), is_on(operation) ? "already" : "not");
    }
    change.source = is_on(operation) ? InstanceKey{"//" + channel.source.hostname, channel.source.port}
                                     : channel.source.reattached();
    channel.io_thread = is_on(operation) ? channel.io_thread : ThreadState::running;
    channel.sql_thread = is_on(operation) ? channel.sql_thread : ThreadState::running;
  } else if (kind == Kind::credentials) {
    if (operation.options.credentials_query.empty()) {
      co_return refusal("ReplicationCredentialsQuery is not set");
    }
    change.tls = channel.tls;
    done = co_await ask_for_account(operation, replica, change);
  } else if (by_gtid == channel.uses_gtid()) {
    co_return done;
  } else if (by_gtid && !can_use_gtid(replica)) {
    co_return refusal("gtid_mode is not ON on {}", replica.key());
  } else if (is_started(channel.sql_thread) && channel.sql_delay.count() == 0) {
    // Until the relay log is applied, MariaDB's GTID position and its coordinates differ.
    done = co_await drain_relay_log(operation, replica, channel.name);
  }
  if (done) {
    done = co_await stop_threads(operation, replica, channel.name);
  }
  if (!done) {
    co_return done;
  }
  if (!by_gtid) {
    change.positioning = mysql::Positioning::coordinates;
    change.coordinates = replica.state.channel(channel.name)->exec_coordinates;
  }
  done = co_await switch_source(operation, replica, std::move(change), std::move(channel));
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

Done set_delay(Operation& operation, Server& replica, ReplicationChannel channel) {
  const auto seconds = number_of(operation, "the delay", (std::uint64_t{1} << 31U) - 1);
  if (!seconds) {
    co_return seconds.error();
  }
  auto done = co_await stop_threads(operation, replica, channel.name);
  auto changes = mysql::start_as_before(channel);
  changes.insert(changes.begin(), mysql::SetDelay{channel.name, std::chrono::seconds(*seconds)});
  if (done) {
    done = co_await operation.apply(replica, std::move(changes));
  }
  co_return done;
}

}  // namespace

Done change_replication(Operation& operation, Server& replica) {
  const auto channel = channel_of(operation, replica);
  if (!channel) {
    co_return channel.error();
  }
  const auto kind = operation.row->kind;
  auto done = Result<void>();
  if (kind == Kind::stop && is_on(operation) && is_started(channel->sql_thread) && channel->sql_delay.count() == 0) {
    done = co_await drain_relay_log(operation, replica, channel->name);
  }
  if (done && (kind == Kind::stop || kind == Kind::restart || kind == Kind::reset)) {
    done = co_await stop_threads(operation, replica, channel->name);
  }
  if (!done || kind == Kind::stop) {
    co_return done;
  }
  if (kind == Kind::start || kind == Kind::restart) {
    done = co_await start_threads(operation, replica, *channel);
  } else if (kind == Kind::delay) {
    done = co_await set_delay(operation, replica, *channel);
  } else if (kind == Kind::reset || kind == Kind::skip) {
    auto changes = kind == Kind::skip ? skip_changes(replica, *channel)
                                      : Result<Changes>(Changes{mysql::ForgetSource{channel->name}});
    if (!changes) {
      co_return changes.error();
    }
    done = co_await operation.commit(replica, std::move(*changes));
  } else {
    done = co_await set_source_again(operation, replica, *channel);
  }
  co_return done;
}

Done change_role(Operation& operation, Server& server) {
  using mysql::WriteAccess;
  const auto kind = operation.row->kind;
  const auto& state = server.state;
  Changes changes;
  if (kind == Kind::read_only) {
    const auto fenced = operation.options.use_super_read_only || state.super_read_only ? WriteAccess::super_read_only
                                                                                       : WriteAccess::read_only;
    changes.emplace_back(mysql::SetWriteAccess{is_on(operation) ? fenced : WriteAccess::writable});
    if (has_semi_sync_priority(server)) {  // no commit is made without it
      changes.insert(is_on(operation) ? changes.end() : changes.begin(), mysql::SemiSyncSource{!is_on(operation), 0});
    }
  } else if (!state.semi_sync.available) {
    co_return refusal("{} has no semi-sync plugin", server.key());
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
  auto done = co_await operation.apply(server, changes);
  if (done) {
    co_await release_sources(operation, server, changes);
  }
  if (done && kind == Kind::read_only) {
    const auto persisted = co_await operation.attempt(server, mysql::PersistRole());
    if (!persisted) {
      operation.report.warnings.push_back("the setting may not outlast a restart: " + text_of(persisted.error()));
    }
  }
  co_return done;
}

// An event that is enabled and a receiver that is started stay so, even if a later change fails.
Done repair(Operation& operation, Server& server) {
  constexpr unsigned unknown_event = 1539;
  const auto changes = operation.request.repair ? operation.request.repair(server.state) : Changes();
  if (changes.empty()) {
    co_return refusal("{} needs no repair that can be made now; see failover-readiness", server.key());
  }
  auto done = Result<void>();
  for (std::size_t at = 0; done && at < changes.size(); ++at) {
    Changes one{changes[at]};
    done = co_await operation.apply(server, std::move(one));
    if (std::holds_alternative<mysql::SetEvent>(changes[at])) {
      done = !done && done.error().number == unknown_event ? Result<void>() : done;  // it has been dropped
      operation.keep(server);
    }
    if (const auto* start = std::get_if<StartThreads>(&changes[at]); done && start != nullptr) {
      operation.keep(server);
      done = co_await verify_receiving(operation, server, start->channel);
    }
  }
  if (done) {
    co_await release_sources(operation, server, changes);
  }
  co_return done;
}

Done flush_logs(Operation& operation, Server& server) {
  constexpr int most_rotations = 1000;
  const BinlogCoordinates wanted{operation.request.value};
  for (int rotations = 0; rotations < most_rotations; ++rotations) {
    const auto now = co_await server.ask(&mysql::ServerControl::read_log_position);
    if (!now || now->empty()) {
      co_return !now ? now.error() : refusal("log_bin is off on {}", server.key());
    }
    if (!wanted.empty() && now->file == wanted.file) {
      co_return Result<void>();
    }
    if (!wanted.empty() && !(*now < wanted)) {
      co_return refusal("{} writes to {}, so it will never reach {}", server.key(), now->file, wanted.file);
    }
    const auto done = co_await operation.attempt(server, mysql::FlushLogs());
    if (!done || wanted.empty() || server.connect_options().model) {
      co_return done;
    }
  }
  co_return refusal("{} has not reached {} after {} rotations", server.key(), wanted.file, most_rotations);
}

Done purge_logs(Operation& operation, Server& server) {
  const auto files = co_await server.ask(&mysql::ServerControl::read_binary_logs);
  if (!files) {
    co_return files.error();
  }
  const auto& value = operation.request.value;
  const BinlogCoordinates first_kept{value == "latest" && !files->empty() ? files->back() : value};
  if (std::ranges::count(*files, first_kept.file) == 0) {
    co_return refusal("{} has no binary log {}", server.key(), value);
  }
  const auto replicas = operation.request.force ? std::vector<Server*>() : operation.replicas_of(server.key());
  co_await operation.read_all(replicas);
  for (const auto* replica : replicas) {
    const auto* channel = channel_from(operation, *replica, server);
    if (!replica->is_read() || (channel != nullptr && !(channel->exec_coordinates >= first_kept))) {
      co_return refusal("{} {} the binary logs before {}; --force purges them all the same", replica->key(),
                        replica->is_read() ? "has not applied" : "does not answer, and may still need",
                        first_kept.file);
    }
  }
  Changes purge{mysql::PurgeLogs{first_kept.file}};
  const auto done = co_await operation.commit(server, std::move(purge));
  co_return done;
}

// Never repeated after a crash: the session may be running another statement by then.
Done kill_query(Operation& operation, Server& server) {
  const auto session = number_of(operation, "the process id", std::numeric_limits<std::int64_t>::max());
  if (!session) {
    co_return session.error();
  }
  const mysql::KillQuery kill{*session};
  const auto done = co_await operation.attempt(server, kill);
  co_return done;
}

}  // namespace topology::operations
