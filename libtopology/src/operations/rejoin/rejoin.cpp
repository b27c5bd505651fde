// Compares both masters, then changes the old one.
#include "topology/recovery/rejoin.hpp"

#include "engine/acknowledgements.hpp"
#include "engine/restart_checks.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/functions.hpp"
#include "operations/moves.hpp"
#include "operations/rejoin/attachment.hpp"
#include "operations/rejoin/by_markers.hpp"
#include "operations/rejoin/comparison.hpp"
#include "operations/rejoin/export_command.hpp"
#include "operations/rejoin/position_checks.hpp"
#include "operations/rejoin/skipped_transactions.hpp"
#include "recovery/errant_events.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/fence.hpp"

namespace topology::operations {

namespace {

using mysql::ServerControl;

boost::asio::awaitable<Result<MariadbGtidPosition>> read_slave_position(Server& server) {
  const auto text = co_await server.ask(&ServerControl::read_variable, "gtid_slave_pos");
  co_return text ? MariadbGtidPosition::parse(*text) : text.error();
}

// A MariaDB server that was made from a backup names what it began with only in gtid_slave_pos.
Done add_backup_positions(const Operation& operation, Server& server, Server& master) {
  const auto own = co_await read_slave_position(server);
  const auto other = co_await read_slave_position(master);
  if (!own || !other) {
    co_return own ? other.error() : own.error();
  }
  const recovery::SlavePositions positions{*own, *other};
  const bool has_log = !server.state.binlog_state.empty();
  if (server.state.channels.empty()) {
    auto known = co_await check_position(operation, server, master, positions);
    if (known) {
      TransactionSet data(own->united(server.state.binlog_state));
      known = co_await check_skipped_transactions(operation, server, master, std::move(data));
    }
    if (!known) {
      co_return known;
    }
  }
  for (const auto& gtid : recovery::gtids_of(*other)) {
    master.state.binlog_state.add(gtid);
  }
  server.state.binlog_state = has_log ? server.state.binlog_state : *own;
  co_return Result<void>();
}

// The first that answers and replicates from the new master; null when there is none.
boost::asio::awaitable<Server*> find_sibling(Operation& operation, const Server& new_master) {
  constexpr std::size_t most_siblings = 3;
  const auto& siblings = operation.request.siblings;
  for (std::size_t at = 0; at < std::min(siblings.size(), most_siblings); ++at) {
    auto& sibling = operation.server(siblings[at]);
    const auto read = co_await sibling.read();
    if (read && recovery::channel_from(sibling.state, new_master.state) != nullptr) {
      co_return &sibling;
    }
  }
  co_return nullptr;
}

// A replica that is still a semi-sync source would wait for an acknowledgement of all that it applies (tried on MariaDB
// 10.11).
Changes replica_role(const ServerState& old_master, bool acknowledges) {
  Changes changes;
  if (old_master.semi_sync.available) {
    changes.emplace_back(mysql::SemiSyncReplica{acknowledges && !old_master.lacks_semi_sync_replica});
    changes.emplace_back(mysql::SemiSyncSource());
  }
  return changes;
}

// read_only does not stop an applier, so what it writes would be on this server only.
Result<void> check_other_channels(const Operation& operation, const Server& server, std::string_view own) {
  for (const auto& channel : server.state.channels) {
    if (channel.name != own && is_started(channel.sql_thread)) {
      return operation.refuse(
          Refusal::outside_channel,
          "{} replicates from {} on channel '{}', whose writes would not reach the master; stop that channel",
          server.key(), channel.source, channel.name);
    }
  }
  return {};
}

// A MariaDB master that returns with a channel replicates on, and its successor's transactions overtake its own last
// ones.
recovery::ExtraTransactions extra_of(Operation& operation, const Server& old_master, const Server& new_master) {
  auto extra = recovery::find_extra_transactions(old_master.state, new_master.state);
  if (old_master.state.channels.empty() || old_master.instance == nullptr || new_master.instance == nullptr) {
    return extra;
  }
  for (const auto& gtid : overtaken_errant(operation, old_master, new_master)) {
    if (gtid.server_id == old_master.state.server_id) {
      extra.ranges.push_back(gtid.to_string());
      ++extra.count;
    }
  }
  return extra;
}

// An account statement that the server has logged as a master is lost like any other commit, so only two kinds of extra
// transactions pass. Those from its time as a replica are on record as harmless. A restarted server also logs that it
// has emptied a MEMORY table, near the beginning of its last binary log. On MariaDB, either would be taken for the
// position from which to replicate.
boost::asio::awaitable<bool> has_only_harmless_extra(const Operation& operation, Server& server, const Server& master) {
  constexpr std::size_t most_events = 1000;
  if (server.state.version.is_mariadb()) {
    co_return false;
  }
  recovery::Contender noted;
  noted.instance = server.instance;
  noted.state = server.state;
  if (noted.instance != nullptr) {
    operation.options.describe(noted);
  }
  recovery::ErrantEvents events(Flavour::mysql, server.state.executed.subtracted(master.state.executed), noted.harmless,
                                {});
  if (events.has_seen_all()) {
    co_return true;
  }
  const auto files = co_await server.ask(&ServerControl::read_binary_logs);
  if (!files || files->empty()) {
    co_return false;
  }
  const auto logged =
      co_await server.ask(&ServerControl::read_log_events, mysql::LogRange{{files->back(), 4}, "", most_events});
  for (std::size_t at = 0; logged && at < logged->size() && events.take((*logged)[at]); ++at) {
  }
  co_return logged && (logged->size() < most_events) && events.only_empty_memory_tables();
}

bool has_running_channel(const ServerState& server, const std::string& name) {
  const auto* const channel = server.channel(name);
  return channel != nullptr && (is_started(channel->io_thread) || is_started(channel->sql_thread));
}

// Stops the clients and the channel, and reads the server again. A MySQL applier keeps running, because a change of the
// source keeps the relay log only then; what it will apply counts as executed.
Done stop_all_writes(Operation& operation, Server& server, const std::string& channel) {
  using Threads = mysql::ReplicationThreads;
  const bool is_mariadb = server.state.version.is_mariadb();
  if (!recovery::refuses_writes(server.state)) {
    CO_TRY(co_await operation.fence(server));
  }
  if (has_running_channel(server.state, channel)) {
    Changes stop{mysql::StopThreads{channel, is_mariadb ? Threads::both : Threads::receiver}};
    CO_TRY(co_await operation.apply(server, std::move(stop)));
  }
  CO_TRY(co_await server.read());
  if (has_running_channel(server.state, channel)) {
    server.state.executed = server.state.received;
  }
  co_return Result<void>();
}

// The master need not have been read.
bool have_gtids(const Server& server, const Server& master) {
  return server.state.version.is_mariadb() || (can_use_gtid(server) && can_use_gtid(master));
}

// Without GTIDs, `start` becomes the position from which the old master is to replicate.
Done compare(Operation& operation, Server& old_master, Server& new_master, std::optional<BinlogCoordinates>& start) {
  if (have_gtids(old_master, new_master)) {
    co_return co_await compare_masters(operation, old_master, new_master);
  }
  auto done = co_await new_master.read();
  if (!done) {
    co_return done;
  }
  if (auto obstacle = recovery::find_role_obstacle(old_master.state, new_master.state)) {
    co_return std::move(*obstacle);
  }
  if (const auto* const present = recovery::channel_from(old_master.state, new_master.state);
      present != nullptr && present->is_replicating()) {
    co_return done;
  }
  if (!old_master.state.channels.empty()) {
    co_return refusal("{} has a source and no GTIDs; use relocate", old_master.key());
  }
  CO_TRY_ASSIGN(const auto match, co_await match_old_master(operation, old_master, new_master));
  start = match;
  done = co_await check_joining(operation, old_master, new_master);
  co_return done;
}

}  // namespace

Done check_joining(Operation& operation, Server& server, Server& master) {
  SourceUse use{.by_gtid = have_gtids(server, master), .is_compared = true};
  const auto done = co_await check_source(operation, server, master, std::move(use));
  if (done) {
    co_return done;
  }
  auto error = explained(done.error(), "{} cannot replicate from {}", server.key(), master.key());
  error.context += is_refused_as(done, Refusal::purged_logs) ? ": rebuild it from a backup" : "";
  co_return error;
}

// The new master last: what it writes meanwhile would look like a loss otherwise.
Done compare_masters(Operation& operation, Server& old_master, Server& new_master) {
  CO_TRY(co_await new_master.read());
  if (old_master.state.version.is_mariadb() && new_master.state.version.is_mariadb()) {
    CO_TRY(co_await add_backup_positions(operation, old_master, new_master));
  }
  // A commit that waits for a semi-sync acknowledgement may wait for this very server.
  new_master.state.executed = new_master.state.executed.united(new_master.state.committing);
  if (auto obstacle = recovery::find_obstacle(old_master.state, new_master.state)) {
    co_return std::move(*obstacle);
  }
  const auto* present = recovery::channel_from(old_master.state, new_master.state);
  auto extra = extra_of(operation, old_master, new_master);
  if (!extra.empty() && co_await has_only_harmless_extra(operation, old_master, new_master)) {
    operation.report.warnings.push_back(format("{} keeps harmless transactions that {} lacks: {}", old_master.key(),
                                               new_master.key(), join(extra.ranges, ", ")));
    extra = {};
  }
  operation.report.extra_transactions = extra.count;
  if (present != nullptr && present->is_replicating()) {
    if (!extra.empty()) {
      operation.report.warnings.push_back(recovery::list_extra(old_master.state, new_master.state, extra));
    }
    co_return Result<void>();
  }
  if (extra.empty()) {
    CO_TRY(co_await check_joining(operation, old_master, new_master));
    if (!old_master.state.version.is_mariadb()) {
      CO_TRY(co_await check_skipped_transactions(operation, old_master, new_master, old_master.state.executed));
    }
    co_return Result<void>();
  }
  operation.report.lines = extra.ranges;
  std::string advice;  // it would leave out overtaken transactions
  if (extra.count == recovery::find_extra_transactions(old_master.state, new_master.state).count) {
    advice = co_await export_advice(old_master, new_master);
  }
  co_return refusal("{}{}", recovery::list_extra(old_master.state, new_master.state, extra), advice);
}

boost::asio::awaitable<Result<Attachment>> plan_attachment(Operation& operation, Server& server, Server& master) {
  auto* const sibling = co_await find_sibling(operation, master);
  auto change = source_change(
      operation, sibling == nullptr ? "" : recovery::channel_from(sibling->state, master.state)->name, master);
  // MariaDB refuses MASTER_DEMOTE_TO_SLAVE without a binary log.
  change.positioning = server.state.log_bin ? mysql::Positioning::former_primary : mysql::Positioning::automatic;
  change.tls = operation.request.tls;
  if (server.state.channel(change.channel) == nullptr) {
    change.options = operation.request.channel_options;
  }

  CO_TRY(co_await find_account(operation, server, master, sibling, change));
  if (change.credentials) {
    const auto login = login_of(change);
    CO_TRY(co_await check_account(operation, server, master, login));
  }
  // A restart or a failover may have turned the master's semi-sync off. It returns only with a replica.
  const auto known = operation.options.recall(master.key());
  const auto term = term_of(operation, master);
  const bool acknowledges =
      term && term->needs_proof
          ? term->holders.replicas.size() <= std::max(1U, term->holders.wait_count) ||
                server.state.semi_sync.replica_enabled
          : ((known.rules.manages_semi_sync || is_standby(operation, master) || sibling == nullptr) &&
             server.state.semi_sync.replica_enabled) ||
                (sibling != nullptr
                     ? sibling->state.semi_sync.replica_enabled
                     : master.state.semi_sync.master_enabled || (master.state.read_only && known.semi_sync));
  co_return Attachment{std::move(change), acknowledges};
}

Done attach(Operation& operation, Server& server, Attachment attachment) {
  const auto channel = attachment.change.channel;
  auto changes = replica_role(server.state, attachment.acknowledges);
  // MariaDB's position is taken from its binary log, which must stand still for that.
  if (const auto* present = server.state.channel(channel);
      present != nullptr && is_started(present->sql_thread) && server.state.version.is_mariadb()) {
    changes.emplace_back(mysql::StopThreads{channel});
  }
  changes.emplace_back(std::move(attachment.change));
  changes.emplace_back(mysql::StartThreads{channel});
  CO_TRY(co_await stop_events(operation, server));
  CO_TRY(co_await operation.commit(server, std::move(changes)));
  co_return co_await verify_receiving(operation, server, channel);
}

Done rejoin(Operation& operation, Server& old_master) {
  auto& new_master = operation.server(*operation.request.destination);
  auto& report = operation.report;
  report.successor = new_master.key();
  if (operation.row->variant == Variant::on && (!old_master.state.read_only || !old_master.state.channels.empty())) {
    co_return refusal("{} {}", old_master.key(),
                      old_master.state.read_only ? "has a source; use relocate"
                                                 : "is writable, so it may be a master; use set-read-only first");
  }
  std::optional<BinlogCoordinates> start;
  auto done = co_await compare(operation, old_master, new_master, start);
  const auto* present = recovery::channel_from(old_master.state, new_master.state);
  if (!done || (present != nullptr && present->is_replicating())) {
    report.message = format("{} replicates from {} already", old_master.key(), new_master.key());
    co_return done;
  }
  if (!operation.request.force &&
      (operation.row->variant == Variant::plain || !old_master.state.binlog_state.empty())) {
    const auto crash = co_await describe_doubtful_restart(operation, old_master);
    if (!crash.empty()) {
      co_return refusal("{} {}; rebuild it, or compare its data and use --force", old_master.key(), crash);
    }
  }
  CO_TRY(check_trusted_master(operation, new_master));
  auto attachment = co_await plan_attachment(operation, old_master, new_master);
  CO_TRY(attachment ? check_other_channels(operation, old_master, attachment->change.channel) : attachment.error());
  // Nothing may be written between the last comparison and the change.
  if (!recovery::refuses_writes(old_master.state) ||
      has_running_channel(old_master.state, attachment->change.channel)) {
    CO_TRY(co_await stop_all_writes(operation, old_master, attachment->change.channel));
    CO_TRY(co_await compare(operation, old_master, new_master, start));
  }
  if (start) {
    attachment->change.positioning = mysql::Positioning::coordinates;
    attachment->change.coordinates = *start;
  }
  done = co_await attach(operation, old_master, std::move(*attachment));
  if (done) {
    co_await release_source(operation, old_master, new_master);
  }
  // The binary log, and with it the GTIDs, may know of commits that a crashed server's tables have lost.
  const auto flushing = co_await old_master.ask(&ServerControl::read_variable, "innodb_flush_log_at_trx_commit");
  report.message = format("{} {} from {}", old_master.key(),
                          old_master.connect_options().model ? "would replicate" : "replicates", new_master.key());
  if (flushing && *flushing != "1") {
    report.message += format(
        "; it does not flush every commit (innodb_flush_log_at_trx_commit is {}), so if it has crashed, compare its "
        "data or rebuild it",
        *flushing);
  }
  co_return done;
}

}  // namespace topology::operations
