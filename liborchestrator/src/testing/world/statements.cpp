// The statements that change a simulated server.
#include "world/statements.hpp"

#include <algorithm>
#include <utility>

#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

namespace {

Reply changed(unsigned error = 0) {
  return {.error = error, .is_change = true};
}

Reply set_session(const Call& call) {
  for (const auto* name : {"lock_wait_timeout = ", "max_statement_time = "}) {
    if (const auto value = after(call.text, name); !value.empty()) {
      const bool is_unlimited = value.starts_with("DEFAULT") || call.text.starts_with("SET NAMES");
      call.session.lock_timeout = is_unlimited ? 1h : leading_seconds(value);
    }
  }
  return {};
}

// Nothing once the commits under way have ended. Until then it keeps new ones out.
std::optional<Reply> await_commits(const Call& call) {
  const auto own_limit = after(call.text, "max_statement_time = ");
  const auto limit = own_limit.empty() ? call.session.lock_timeout : leading_seconds(own_limit);
  call.session.awaits_global_lock = !call.process.waiting.empty() && call.waited() < limit;
  if (call.process.waiting.empty()) return std::nullopt;
  return call.session.awaits_global_lock ? Reply{.waits = true} : changed(call.world.is_mariadb() ? 1969 : 1205);
}

Reply set_read_only(const Call& call) {
  auto& settings = call.process.settings;
  if (auto reply = settings.read_only == 0 ? await_commits(call) : std::nullopt) return std::move(*reply);
  call.session.awaits_global_lock = false;
  settings.read_only = 1;
  if (has(call.text, "super_")) settings.super_read_only = 1;
  return changed();
}

Reply set_writable(const Call& call) {
  call.process.settings.super_read_only = 0;
  if (std::exchange(call.process.settings.read_only, 0) != 0) call.world.events.on_writable(call.host);
  return changed();
}

Reply lock_commits(const Call& call) {
  if (auto reply = await_commits(call)) return std::move(*reply);
  call.session.holds_global_lock = true;
  return changed();
}

Reply save_variable(const Call& call) {
  call.session.user_variable = leading_number(variable(call, after(call.text, "@@GLOBAL.")).value());
  return {};
}

Reply set_global(const Call& call) {
  const auto words = split(after(call.text, "GLOBAL").substr(1), ' ');
  const auto name = words.front();
  const auto value = words.back();
  auto* const target = setting(call, name);
  if (value.starts_with("@@") || (target == nullptr && has(value, variable(call, name).value_or("?")))) return {};
  if (target == nullptr || words.size() != 3) throw NotSimulated(std::string(call.text));
  auto& process = call.process;
  const auto before =
      std::exchange(*target, value.starts_with('@') ? call.session.user_variable : leading_number(value));
  if (target == &process.settings.semi_sync_source && *target < before) {
    process.has_timed_out = false;
    call.world.release_commits(call.host);
  }
  return {.is_change = !name.ends_with("_timeout")};
}

Reply set_slave_position(const Call& call) {
  const auto& channel = call.server.channel;
  if (channel && (channel->receiver || channel->is_applying)) return changed(1198);
  const auto position = parse_gtids(Vendor::mariadb, literals(call.text).back());
  call.server.slave_position = position.empty() ? Transaction() : position.front();
  call.process.has_set_position = true;
  return changed();
}

bool names_outside_channel(const Call& call) {
  return has(call.text, "'outside'");
}

// Runs the statement only if it names the channel that the server has.
template <auto run, unsigned error_for_default = 0>
Reply on_channel(const Call& call) {
  const bool has_outside_channel = call.server.channel && call.server.channel->is_outside;
  if (names_outside_channel(call) == has_outside_channel) return run(call);
  return changed(has_outside_channel ? error_for_default : call.world.is_mariadb() ? 1617 : 3074);
}

Reply start_threads(const Call& call) {
  auto& channel = call.server.channel;
  if (has(call.text, "UNTIL")) throw NotSimulated(std::string(call.text));
  if (!channel) return changed(1200);
  if (call.world.is_mariadb() && !channel->is_by_position && !channel->receiver && !channel->is_applying) {
    call.world.delete_relay_log(call.host);
    channel->io_position = call.server.slave_position;
  }
  if (!has(call.text, "SQL_THREAD")) call.world.start_receiver(call.host);
  if (!has(call.text, "IO_THREAD")) {
    channel->is_applying = true;
    channel->applier_error = 0;
  }
  return changed();
}

// With a silent source, MariaDB tries to end its dump thread, and MySQL cannot interrupt an attempt to connect.
bool is_slow_to_stop(const Call& call, const Receiver& receiver) {
  if (call.world.contact(call.host, call.server.channel->source) != Contact::silent || call.waited() >= 2s)
    return false;
  if (!call.world.is_mariadb()) return receiver.dump == 0 && call.world.now >= receiver.attempt_at;
  return receiver.dump != 0 && receiver.is_semi_sync &&
         call.waited() < std::chrono::seconds(call.process.settings.kill_conn_timeout);
}

Reply stop_threads(const Call& call) {
  auto& channel = call.server.channel;
  if (channel && !has(call.text, "IO_THREAD")) channel->is_applying = false;
  if (channel && channel->receiver && !has(call.text, "SQL_THREAD")) {
    if (is_slow_to_stop(call, *channel->receiver)) return {.waits = true};
    channel->receiver.reset();
  }
  return changed();
}

Reply reset_replica(const Call& call) {
  auto& channel = call.server.channel;
  if (channel && (channel->receiver || channel->is_applying)) return changed(call.world.is_mariadb() ? 1198 : 3081);
  if (!channel || has(call.text, " ALL")) {
    channel.reset();
  } else {
    channel = Channel{.is_outside = channel->is_outside,
                      .source = channel->source,
                      .source_name = channel->source_name,
                      .last_connected = channel->last_connected,
                      .relay_file = call.world.is_mariadb() ? channel->relay_file : 1};
  }
  return changed();
}

Reply change_source(const Call& call) {
  auto& server = call.server;
  const bool is_mariadb = call.world.is_mariadb();
  const bool is_by_position = has(call.text, "_LOG_FILE");
  if ((is_by_position && !is_mariadb) || !has(call.text, "_HOST = ")) throw NotSimulated(std::string(call.text));
  auto& channel = server.channel ? *server.channel : server.channel.emplace(Channel{names_outside_channel(call)});
  if (channel.is_outside != names_outside_channel(call)) throw NotSimulated("a second channel");
  if (channel.receiver || (is_mariadb && channel.is_applying)) return changed(is_mariadb ? 1198 : 3021);
  if (has(call.text, "DEMOTE_TO_SLAVE")) {
    const auto position = parse_gtids(Vendor::mariadb, variable(call, "gtid_current_pos").value());
    server.slave_position = position.empty() ? Transaction() : position.front();
  }
  channel.source_name = literals(after(call.text, "_HOST = ")).front();
  const auto source = server_at(channel.source_name);
  if (!is_mariadb && source != channel.source) channel.last_connected.reset();
  channel.source = source;
  if (!channel.is_applying) {
    channel.applied = {};
    channel.applier_error = 0;
    call.world.delete_relay_log(call.host);
  }
  channel.read = {};
  channel.is_by_position = is_by_position;
  if (is_by_position) {
    channel.read = channel.applied = {static_cast<std::size_t>(leading_number(after(call.text, "'log."))),
                                      static_cast<std::size_t>(leading_number(after(call.text, "_LOG_POS = ")))};
  }
  return changed();
}

// MariaDB completes the waiting commit of a killed session; MySQL lets it wait on.
Reply kill_session(const Call& call) {
  const auto id = static_cast<std::uint64_t>(leading_number(after(call.text, "KILL ")));
  auto& process = call.process;
  if (id == 0) throw NotSimulated(std::string(call.text));
  if (const auto ended = process.sessions.extract(id)) {
    ended.mapped()->is_open = false;
    return changed();
  }
  const auto commit = std::ranges::find(process.waiting, id, &WaitingCommit::session);
  if (commit == process.waiting.end()) {
    return changed(std::erase_if(process.dumps, [id](const Dump& each) { return each.id == id; }) > 0 ? 0 : 1094);
  }
  commit->owner = WaitingCommit::Owner::killed_client;
  while (call.world.is_mariadb() && !process.waiting.empty() &&
         process.waiting.front().owner == WaitingCommit::Owner::killed_client) {
    ++process.bypassed_commits;
    call.world.complete_commit(call.host, {});
  }
  return changed();
}

Reply log_empty_transaction(const Call& call) {
  call.world.commit(call.host, call.world.next_transaction(call.host), WaitingCommit::Owner::server);
  return changed();
}

// It commits the empty transaction at once.
Reply set_gtid_next(const Call& call) {
  auto transaction = parse_gtids(Vendor::mysql, literals(call.text).front()).front();
  transaction.kind = Transaction::Kind::injected;
  call.session.has_gtid_next = call.server.may_lack_rows = true;
  call.world.commit(call.host, transaction, WaitingCommit::Owner::server);
  return changed();
}

constexpr auto changes = std::to_array<Rule>({
    {"SET SESSION gtid_next = '", ":", set_gtid_next},
    {"SET SESSION ", "", set_session},
    {"SET NAMES ", "", set_session},
    {"SET ", "read_only = 1", set_read_only},
    {"SET GLOBAL read_only = 0", "", set_writable},
    {"SET GLOBAL gtid_slave_pos", "", set_slave_position},
    {"SET GLOBAL ", "", set_global},
    {"SET @@GLOBAL.", "", set_global},
    {"SET @", "= @@GLOBAL.", save_variable},
    {"FLUSH TABLES WITH READ LOCK", "", lock_commits},
    {"FLUSH ENGINE LOGS", "", log_empty_transaction},
    {"START ", "", on_channel<start_threads, 1200>},
    {"STOP ", "", on_channel<stop_threads>},
    {"RESET REPLICA", "", on_channel<reset_replica>},
    {"RESET SLAVE", "", on_channel<reset_replica>},
    {"CHANGE ", "", change_source},
    {"KILL ", "", kill_session},
});

}  // namespace

Reply execute(World& world, Session& session, std::string_view statement) {
  auto& server = world.servers[session.server];
  if (server.process->ends_at && !world.is_mariadb()) return {.error = 1053};
  for (const auto rules : {rewind_rules(), query_rules(), std::span<const Rule>(changes)}) {
    for (const auto& rule : rules) {
      if (statement.starts_with(rule.start) && has(statement, rule.part)) {
        return rule.run({world, session, session.server, server, *server.process, statement});
      }
    }
  }
  throw NotSimulated(std::string(statement));
}

}  // namespace orchestrator::simulation
