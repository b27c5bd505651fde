// The processes, sessions and commits of the simulated servers.
#include "world/world.hpp"

#include <algorithm>

#include "world/statements.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

namespace {

Reply execute_first(World& world, Session& session) try {
  return execute(world, session, session.statements.front());
} catch (const NotSimulated&) {
  if (!world.options.rejects_unknown) throw;
  return {.error = not_simulated_error};
}

}  // namespace

World::World(const WorldOptions& given) : options(given), servers(given.servers) {
  for (Host host = 0; host < servers.size(); ++host) {
    if (host > 0 && !is_source(host))
      servers[host].channel.emplace().source_name = options.uses_full_names ? full_name_of(0) : name_of(0);
    if (is_west(host) && is_west(host - 1))
      servers[host].channel = Channel{.source = host - 1, .source_name = name_of(host - 1)};
    const bool heads_west = is_west(host) && !is_west(host - 1);
    if (heads_west) servers[host].channel->is_outside = true;
    boot(host);
    servers[host].process->started = -1h;
    if (options.is_standby) {  // it was loaded from a backup of its source
      const Transaction loaded{.origin = servers.size() - 1, .sequence = 1, .kind = Transaction::Kind::empty};
      commit(host, loaded, WaitingCommit::Owner::server);
      servers[host].slave_position = is_source(host) ? Transaction() : loaded;
    }
    if (host > 0) receive(host);
  }
  auto& master = servers.front().process->settings;
  master.read_only = 0;
  master.semi_sync_source = 1;
}

Contact World::contact(Host from, Host to) const {
  if (cuts_[from][to] || states_[to] == HostState::without_power || states_[to] == HostState::frozen) {
    return Contact::silent;
  }
  return states_[to] == HostState::running ? Contact::answers : Contact::refused;
}

void World::set_state(Host host, HostState state) {
  states_.at(host) = state;
  const bool has_process = state == HostState::running || state == HostState::frozen;
  if (host < first_node && has_process != servers.at(host).process.has_value()) {
    if (state == HostState::without_power) cut_log(host);
    has_process ? boot(host) : crash(host);
  }
}

// MySQL keeps the GTIDs of a lost tail in gtid_purged, which Gtids cannot express.
void World::cut_log(Host host) {
  auto& server = servers[host];
  if (server.process->settings.sync_binlog == 1 || !is_mariadb() || !server.channel) return;
  server.log.resize(std::clamp(server.synced, server.file_starts.back(), server.log.size()));
  server.flushed = std::min(server.flushed, server.log.size());
  server.logged = server.purged;
  for (const auto& each : server.log) server.logged[each.origin] = each.sequence;
}

void World::reset_logs(Host server) {
  auto& own = servers[server];
  own.reset_entries += own.log.size();
  own.log.clear();
  own.file_starts = {0};
  own.stopped_files.clear();
  own.flushed = own.synced = 0;
  own.logged = own.purged = own.process->executed = {};
  own.process->dumps.clear();
}

void World::crash(Host host) {
  auto& server = servers[host];
  for (const auto& [id, session] : server.process->sessions) session->is_open = false;
  if (server.process->settings.flush_log_at_commit != 1) {
    for (auto at = server.flushed; at < server.log.size(); ++at) server.rows.reset(server.log[at].row);
    server.slave_position = server.flushed_slave_position;
  }
  // The leader needs up to two seconds to detect that flushing is enabled again.
  const auto& unflushed = server.process->last_unflushed;
  const auto& settings = server.process->settings;
  if (settings.flush_log_at_commit != 1 || settings.sync_binlog != 1 || (unflushed && now - *unflushed < 2s)) {
    // A MariaDB replica stores its position with its rows. A master in a switchover has a channel too.
    const bool has_written_last =
        !server.log.empty() && server.log.back().origin == host && server.log.back().kind == Transaction::Kind::rows;
    const bool keeps_rows = is_mariadb() && server.channel && !server.channel->is_by_position && !has_written_last;
    server.has_crashed_unflushed |= !keeps_rows;
    const auto logged = server.log.empty() ? server.last_purged().sequence : server.log.back().sequence;
    if (keeps_rows && logged != server.slave_position.sequence)
      server.log_gap = std::max({server.log_gap, logged, server.slave_position.sequence});
  }
  server.process.reset();
  server.file_starts.push_back(server.log.size());
  if (auto& channel = server.channel) {  // relay_log_recovery
    channel = Channel{.is_outside = channel->is_outside,
                      .source = channel->source,
                      .source_name = channel->source_name,
                      .is_by_position = channel->is_by_position,
                      .relay_file = is_mariadb() ? 1 : channel->relay_file + 1,
                      .read = channel->applied,
                      .applied = channel->applied};
  }
}

// MySQL answers with ER_SERVER_SHUTDOWN while it waits for its dump threads.
void World::shut_down(Host server) {
  if (states_[server] != HostState::running || servers[server].process->ends_at) return;
  servers[server].process->ends_at = now + (is_mariadb() ? 3 * step : 500ms);
}

void World::finish_shutdown(Host host) {
  auto& server = servers[host];
  if (!is_mariadb()) release_commits(host);
  server.process->settings.flush_log_at_commit = server.process->settings.sync_binlog = 1;
  server.process->last_unflushed.reset();
  server.stopped_files.insert(server.file_starts.size());
  set_state(host, HostState::down);
}

void World::boot(Host host) {
  auto& server = servers[host];
  server.process = Process{.started = now - 1s, .executed = server.logged};
  const bool is_set_up = now == 0s && host > 0 && !is_west(host);
  server.process->settings.semi_sync_replica =
      options.has_role_in_option_file || options.has_timeout || is_set_up ? 1 : 0;
  server.process->settings.read_only = is_source(host) ? 0 : 1;
  if (server.channel) {
    server.channel->io_position = server.slave_position;
    server.channel->is_applying = true;
    start_receiver(host);
  }
}

void World::advance() {
  for (Host host = 0; host < servers.size(); ++host) {
    if (states_[host] != HostState::running) continue;
    auto& server = servers[host];
    collect_acknowledgements(host);
    apply(host);
    receive(host);
    if (server.process->settings.flush_log_at_commit == 1 || now % 1s == 0s) {
      server.flushed = server.log.size();
      server.flushed_slave_position = server.slave_position;
    }
    const auto& settings = server.process->settings;
    if (settings.sync_binlog == 1 || now % 30s == 0s) server.synced = server.log.size();
    if (settings.flush_log_at_commit != 1 || settings.sync_binlog != 1) server.process->last_unflushed = now;
    if (const auto* const source = server.channel ? &servers[server.channel->source] : nullptr;
        source && source->channel)
      server.may_lack_rows |= source->may_lack_rows || source->log_gap > 0;
    serve_all(host);
    if (server.process && server.process->ends_at && now >= *server.process->ends_at) finish_shutdown(host);
  }
}

Transaction World::next_transaction(Host server) {
  const auto& own = servers[server];
  if (next_row_ == own.rows.size()) throw NotSimulated("so many transactions; choose a slower pace");
  const auto last =
      is_mariadb() ? std::max(std::ranges::max(own.logged), own.slave_position.sequence) : own.logged[server];
  return {server, last + 1, next_row_++};
}

// While one group of commits waits for a replica, one more is logged.
void World::write(Host server) {
  if (states_[server] != HostState::running || !servers[server].is_writable()) return;
  const auto& process = *servers[server].process;
  const auto blocks = [](const auto& each) {
    return each.second->awaits_global_lock || each.second->holds_global_lock;
  };
  if (process.waiting.size() < 2 && !process.ends_at && std::ranges::none_of(process.sessions, blocks)) {
    commit(server, next_transaction(server), WaitingCommit::Owner::client);
  }
}

std::vector<RowChange> World::changes_of(const Transaction& transaction) const {
  if (transaction.kind != Transaction::Kind::rows) return {};
  const auto undo = undos.find(transaction.row);
  return undo == undos.end() ? std::vector{RowChange{transaction.row}} : undo->second;
}

void World::commit(Host server, const Transaction& transaction, WaitingCommit::Owner owner) {
  auto& own = servers[server];
  own.log.push_back(transaction);
  own.logged[transaction.origin] = transaction.sequence;
  for (const auto& [row, inserts] : changes_of(transaction)) own.rows.set(row, inserts);
  own.process->waiting.push_back({transaction, own.log.size(), ++last_id_, owner, now});
  if (own.process->has_timed_out) ++own.process->bypassed_commits;
  if (!own.process->waits_for_replicas()) complete_commit(server, {});
}

void World::release_commits(Host server) {
  auto& process = *servers[server].process;
  ++process.times_switched_off;
  process.bypassed_commits += process.waiting.empty() ? 0 : 1;
  while (!process.waiting.empty()) complete_commit(server, {});
}

void World::complete_commit(Host server, const std::vector<Host>& replicas) {
  auto& process = *servers[server].process;
  const auto done = process.waiting.front();
  process.waiting.pop_front();
  process.executed[done.transaction.origin] = done.transaction.sequence;
  if (done.transaction.origin != server) servers[server].slave_position = done.transaction;
  if (done.owner == WaitingCommit::Owner::client) events.on_commit(server, done.transaction, replicas);
}

std::shared_ptr<Session> World::connect(Host client, Host server) {
  const auto id = ++last_id_;
  return servers[server].process->sessions[id] = std::make_shared<Session>(Session{id, client, server});
}

void World::send(Session& session, std::string_view statements) const {
  for (const auto each : split(statements, ';')) session.statements.emplace_back(each);
  session.have_arrived = false;
  session.since = session.sent_at = now;
  session.results.clear();
  session.error = 0;
}

void World::serve(Session& session) {
  if (!session.have_arrived) {
    // The host of a killed client repeats a lost packet for a while.
    if (!session.has_client && cuts_[session.client][session.server] && now - session.since > 15s) {
      session.statements.clear();
    }
    if (!reaches(session.client, session.server)) return;
    session.have_arrived = true;
    session.since = now;
  }
  while (!session.statements.empty() && session.is_open && states_[session.server] == HostState::running) {
    auto reply = execute_first(*this, session);
    if (reply.waits) return;
    const auto statement = std::move(session.statements.front());
    session.statements.pop_front();
    session.since = now;
    session.error = reply.error;
    if (reply.error == 0) {
      session.results.push_back(std::move(reply.table));
    } else {
      session.statements.clear();
    }
    if (reply.is_change) events.on_change(session, statement);
  }
}

void World::serve_all(Host server) {
  std::vector<std::shared_ptr<Session>> busy;  // a statement may end sessions, or the process
  auto& sessions = servers[server].process->sessions;
  for (auto at = sessions.begin(); at != sessions.end();) {
    const auto& session = *at->second;
    if (!session.statements.empty()) busy.push_back(at->second);
    const bool has_left =
        !session.has_client && session.statements.empty() && contact(server, session.client) != Contact::silent;
    at = has_left ? sessions.erase(at) : std::next(at);
  }
  for (const auto& session : busy) serve(*session);
}

}  // namespace orchestrator::simulation
