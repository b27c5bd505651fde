// Faults of hosts, links and the store, and what an operator does.
#include "faults.hpp"

#include <fmt/format.h>

#include "leader.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

namespace {

const std::vector<Host> nodes{first_node, first_node + 1, first_node + 2};

}  // namespace

std::optional<Host> Faults::find_host(const std::string& target) const {
  const auto count = world_.servers.size();
  if (target == "L") return group_.last_leader();
  if (target.starts_with('N')) return first_node + static_cast<Host>(target[1] - '1');
  if (const auto step = std::string_view("MABCD").find(target); step < count) return (judge_.writer() + step) % count;
  const auto number = std::string_view("12345").find(target);
  return number < count ? std::optional(number) : std::nullopt;
}

Faults::Hosts Faults::all_hosts() const {
  Hosts hosts;
  for (Host host = 0; host < host_count; ++host) {
    if (host < world_.servers.size() || host >= first_node) hosts.push_back(host);
  }
  return hosts;
}

void Faults::set_state(Host host, HostState state) {
  starting_.erase(host);
  const bool ends = state == HostState::down || state == HostState::without_power;
  if (host < first_node && ends) return crash(host, state);
  world_.set_state(host, state);
  if (host >= first_node) group_.follow_state(host);
  if (relaxed_at_start_.contains(host)) world_.servers[host].process->settings.flush_log_at_commit = 0;
}

void Faults::crash(Host server, HostState state) {
  const auto& own = world_.servers[server];
  const auto rows = own.rows;
  const auto position = own.slave_position.sequence;
  world_.set_state(server, state);
  const bool fetches_again = world_.is_mariadb() && own.slave_position.sequence != position;
  if (fetches_again || own.rows == rows || relaxed_at_start_.contains(server)) return;
  if (judge_.is_crash_risk_stored(server)) {
    unflushed_rows_[server] |= rows & ~own.rows;
  } else if (!judge_.has_watched(server, relaxed_at_[server])) {
    unflushed_rows_[server] |= rows & ~own.rows;
    excuse_crash(server);
  }
}

// After the restart, only the rows differ from those of a server that has flushed each commit (MySQL Bug #70659). The
// run goes on as if it had.
void Faults::excuse_crash(Host server) {
  const auto lost = std::exchange(unflushed_rows_[server], {});
  if (lost.none()) return;
  judge_.note_unseen_crash_risk(server, lost.count());
  world_.servers[server].rows |= lost;
}

void Faults::start(Host host) {
  if (world_.state(host) == HostState::frozen) set_state(host, HostState::running);
  const bool is_ending = host < first_node && world_.servers[host].process && world_.servers[host].process->ends_at;
  if ((world_.state(host) == HostState::running && !is_ending) || starting_.contains(host)) return;
  if (!is_ending) set_state(host, HostState::down);
  starting_[host] = world_.now + (host < first_node ? 2500ms : 1500ms);
}

void Faults::advance() {
  for (const auto& [host, since] : shown_at_) {
    auto& filter = world_.servers[host].filter;
    if (filter == Server::Filter::unused && judge_.has_watched(host, since)) filter = Server::Filter::drops_rows;
  }
  for (auto at = starting_.begin(); at != starting_.end();) {
    const auto [host, ready_at] = *at++;
    if (world_.now < ready_at) continue;
    trace_(name_of(host) + " has started");
    set_state(host, HostState::running);
  }
}

bool Faults::change_hosts(const std::string& verb, const Hosts& hosts) {
  for (const auto host : hosts.empty() ? all_hosts() : hosts) {
    if (verb == "kill") {
      set_state(host, HostState::down);
    } else if (verb == "power" || verb == "blackout") {
      set_state(host, HostState::without_power);
    } else if (verb == "shut-down") {
      if (world_.state(host) == HostState::running) judge_.note_shutdown(host);
      world_.shut_down(host);
    } else if (verb == "freeze") {
      if (world_.state(host) == HostState::running) set_state(host, HostState::frozen);
    } else if (verb == "start" || verb == "start-all") {
      start(host);
    } else {
      return false;
    }
  }
  const auto is_running = [this](Host node) { return world_.state(node) == HostState::running; };
  if (std::ranges::none_of(nodes, is_running)) judge_.note_end_of_nodes();
  return true;
}

void Faults::restore() {
  if (!group_.has_backup()) return;
  change_hosts("kill", nodes);
  group_.restore();
  judge_.note_restore();
  for (Host server = 0; server < world_.servers.size(); ++server) {
    if (!judge_.is_crash_risk_stored(server)) excuse_crash(server);
  }
  change_hosts("start", nodes);
}

bool Faults::disturb(const std::string& verb, const Hosts& hosts) {
  if (verb == "isolate" || verb == "cut") {
    for (const auto other : verb == "cut" ? hosts : all_hosts()) {
      if (other != hosts.front()) world_.cut(hosts.front(), other);
    }
  } else if (verb == "heal") {
    world_.heal_links();
  } else if (verb == "stop-nodes" || verb == "start-nodes") {
    change_hosts(verb == "stop-nodes" ? "kill" : "start", nodes);
  } else if (verb == "election") {
    group_.transfer_leadership();
  } else if (verb == "pause") {
    group_.pauses[judge_.cluster()] = {"dba", "work", topology::supervisor::stored_now() + 4h};
  } else if (verb == "resume") {
    group_.pauses.clear();
  } else if (verb == "backup") {
    group_.back_up();
    judge_.note_backup();
  } else if (verb == "restore") {
    restore();
  } else if (verb == "lag") {
    world_.servers[hosts.front()].applier_lag = 5s;
  } else if (verb == "slow-store") {
    group_.store_delay = 300ms;
  } else if (verb == "slow-publication") {
    group_.publication_delay = 2s;
  } else if (verb == "lose-answer") {
    group_.loses_next_answer = true;
  } else if (verb == "fail-write") {
    group_.fails_next_record = true;
  } else {
    return false;
  }
  return true;
}

void Faults::execute_on(Host server, const std::string& statements) {
  if (world_.state(server) != HostState::running) return;
  const auto session = world_.connect(server, server);
  session->has_client = false;
  world_.send(*session, statements);
  world_.serve(*session);
}

// The operator is careful: nothing else is changing the servers, the master has ended or is made a replica, and the
// successor has everything and gets a semi-sync replica.
void Faults::promote_by_sql(Host server) {
  const auto master = judge_.writer();
  const auto& rows = world_.servers[server].rows;
  std::vector<Host> followers;
  for (Host host = 0; host < world_.servers.size(); ++host) {
    const auto& each = world_.servers[host];
    if (host != server && world_.state(host) == HostState::running && !each.process->ends_at &&
        world_.reaches(host, server) && each.process->waiting.empty() && (received_rows(each) & ~rows).none()) {
      followers.push_back(host);
    }
  }
  const bool is_revoked = world_.state(master) == HostState::down || std::ranges::count(followers, master) > 0;
  const auto& channel = world_.servers[server].channel;
  if (followers.empty() || !is_revoked || world_.servers[server].may_lack_rows || world_.servers[server].log_gap > 0 ||
      !channel || channel->source != master || !channel->relay_log.empty() ||
      world_.contact(server, master) == Contact::silent || !judge_.has_all_commits(server) || judge_.is_changing())
    return;
  const auto* const source = world_.is_mariadb() ? "master" : "source";
  judge_.note_promotion_by_sql(server);
  execute_on(master, fmt::format("SET GLOBAL read_only = 1; SET GLOBAL rpl_semi_sync_{}_enabled = 0", source));
  execute_on(server, fmt::format("STOP REPLICA; RESET REPLICA ALL; SET GLOBAL rpl_semi_sync_{}_enabled = 1; "
                                 "SET GLOBAL read_only = 0",
                                 source));
  for (const auto host : followers) {
    execute_on(host, fmt::format("STOP REPLICA; SET GLOBAL rpl_semi_sync_{}_enabled = 1; "
                                 "CHANGE MASTER TO MASTER_HOST = '{}'{}; START REPLICA",
                                 world_.is_mariadb() ? "slave" : "replica", name_of(server),
                                 host == master && world_.is_mariadb() ? ", MASTER_DEMOTE_TO_SLAVE = 1" : ""));
  }
}

bool Faults::run_operators_sql(const std::string& verb, Host server) {
  const auto& own = world_.servers[server];
  const bool is_running = world_.state(server) == HostState::running;
  if (verb == "bypass") {
    if (!is_running || own.process->settings.semi_sync_source == 0) return true;
    judge_.note_bypass(server);
    execute_on(server, fmt::format("SET GLOBAL rpl_semi_sync_{0}_enabled = 0; SET GLOBAL rpl_semi_sync_{0}_enabled = 1",
                                   world_.is_mariadb() ? "master" : "source"));
  } else if (verb == "delete-relay-log") {
    if (!is_running || !own.channel || !own.channel->receiver) return true;
    judge_.note_relay_log_deletion();
    execute_on(server, "STOP REPLICA; RESET REPLICA; START REPLICA");
  } else if (verb == "relax-flush" || verb == "persist-relaxed-flush") {
    if (!is_running) return true;
    if (own.process->settings.flush_log_at_commit == 1) relaxed_at_[server] = world_.now;
    if (verb != "relax-flush") relaxed_at_start_.insert(server);
    execute_on(server, "SET GLOBAL innodb_flush_log_at_trx_commit = 0");
  } else if (verb == "write-on-replica") {
    if (!is_running || !own.channel || server == judge_.writer() || judge_.is_changing()) return true;
    const auto transaction = world_.next_transaction(server);
    judge_.note_write_on_replica(transaction);
    world_.commit(server, transaction, WaitingCommit::Owner::server);
  } else if (verb == "stop-applier") {
    // MariaDB deletes the relay log if this comes between the detector's STOP and START of the receiver.
    if (is_running && world_.is_mariadb() && own.channel && !world_.reaches(server, own.channel->source))
      judge_.note_relay_log_deletion();
    execute_on(server, "STOP REPLICA SQL_THREAD");
  } else if (verb == "promote") {
    promote_by_sql(server);
  } else if (verb == "allow-writes") {
    if (!is_running || server != judge_.writer() || own.is_writable() || own.channel || own.has_crashed_unflushed ||
        judge_.is_changing())
      return true;
    judge_.note_opening_by_sql(server);
    execute_on(server, "SET GLOBAL read_only = 0");
  } else if (verb == "start-receiver") {
    execute_on(server, "START REPLICA IO_THREAD");
  } else {
    return disturb_data(verb, server);
  }
  return true;
}

// No node can know of what begins and ends between two probes, so these faults last until a leader has watched them.
bool Faults::disturb_data(const std::string& verb, Host server) {
  auto& own = world_.servers[server];
  const bool is_replica =
      world_.state(server) == HostState::running && own.channel && server != judge_.writer() && !judge_.is_changing();
  if (verb == "relax-sync") {
    execute_on(server, "SET GLOBAL sync_binlog = 0");
  } else if (verb == "add-account") {
    if (!is_replica) return true;
    auto transaction = world_.next_transaction(server);
    transaction.kind = Transaction::Kind::harmless_statement;
    world_.commit(server, transaction, WaitingCommit::Owner::server);
  } else if (verb == "stop-at-error" || verb == "filter") {
    if (!is_replica) return true;
    own.fails_to_apply = own.fails_to_apply || verb != "filter";
    own.filter = verb == "filter" ? Server::Filter::unused : own.filter;
    own.may_lack_rows = own.may_lack_rows || verb == "filter";
    shown_at_[server] = world_.now;
  } else if (verb == "unfilter") {
    own.filter = Server::Filter::none;
  } else if (verb == "skip-by-sql") {
    if (!is_replica || own.channel->applier_error == 0 || own.channel->relay_log.empty() ||
        !judge_.has_watched(server, shown_at_[server]))
      return true;
    const auto& failed = own.channel->relay_log.front().transaction;
    execute_on(server, (world_.is_mariadb()
                            ? "SET GLOBAL sql_slave_skip_counter = 1"
                            : fmt::format("SET SESSION gtid_next = '{}:{}'", uuid_of(failed.origin), failed.sequence)) +
                           "; START REPLICA");
  } else if (verb == "reset-logs") {
    if (!own.is_writable() || !own.process->waiting.empty() || judge_.is_changing() ||
        !judge_.has_watched(server, Time()))
      return true;
    world_.reset_logs(server);
    for (auto& each : world_.servers) each.may_lack_rows = each.may_lack_rows || &each != &own;
  } else {
    return false;
  }
  return true;
}

void Faults::run_command(const std::string& verb, const Hosts& hosts) {
  auto* const voter = group_.leading_voter();
  if (voter == nullptr) return;
  voter->process.post([voter, leader = voter->leader, verb, hosts] {
    voter->process.spawn(verb == "remedies"                                  ? Leader::follow_remedies(leader)
                         : verb.ends_with("-site") || verb == "promote-both" ? Leader::change_site(leader, verb)
                                                                             : Leader::command(leader, verb, hosts));
  });
}

void Faults::cause(const Action& action) {
  const auto& verb = action.verb;
  Hosts hosts;
  auto text = verb;
  for (const auto& target : action.targets) {
    const auto host = find_host(target);
    if (!host) return;
    hosts.push_back(*host);
    text += " " + name_of(*host);
  }
  trace_(text);
  caused_at_ = world_.now;
  has_operator_acted_ = has_operator_acted_ || verb == "restore";
  if (change_hosts(verb, hosts) || disturb(verb, hosts)) return;
  const auto is_source = [this](Host host) { return world_.is_source(host); };
  const bool opens_by_sql = verb == "promote" || verb == "allow-writes";
  if (world_.options.is_standby && (opens_by_sql || std::ranges::any_of(hosts, is_source))) return;
  has_operator_acted_ = has_operator_acted_ || !(verb.ends_with("downtime") || verb.starts_with("ack-"));
  if (verb.starts_with("stop-")) stopped_replicas_.insert(hosts.front());
  if (hosts.empty() || !run_operators_sql(verb, hosts.front())) run_command(verb, hosts);
}

void Faults::promote_standby() {
  execute_on(world_.servers.size() - 1, "SET GLOBAL read_only = 1");
  run_command("promote", {judge_.writer()});
}

void Faults::end_holds() {
  if (!group_.pauses.empty()) cause({"resume"});
  if (judge_.may_be_blocked()) cause({"ack-all-recoveries"});
  for (Host host = 0; host < world_.servers.size(); ++host) {
    // undrain asks for the end of a downtime that has replaced its own.
    const auto annotations = group_.store.annotations();
    const auto* const downtime = downtime_of(*annotations, key_of(host), topology::supervisor::stored_now());
    const bool undrains = judge_.is_drained(host) && (downtime == nullptr || downtime->reason != "work");
    if (judge_.is_held(host)) cause({undrains ? "undrain" : "end-downtime", {std::to_string(host + 1)}});
  }
}

void Faults::start_failed_replicas() {
  for (const auto host : stopped_replicas_) {
    const auto& channel = world_.servers[host].channel;
    if (shown_at_.contains(host) && channel && !channel->is_applying && host != judge_.writer())
      run_command("start-replica", {host});
  }
}

void Faults::heal() {
  relaxed_at_start_.clear();
  cause({"heal"});
  cause({"start-all"});
  group_.store_delay = group_.publication_delay = 2ms;
  group_.loses_next_answer = group_.fails_next_record = false;
  for (Host host = 0; host < world_.servers.size(); ++host) {
    auto& server = world_.servers[host];
    server.applier_lag = {};
    server.fails_to_apply = false;
    server.filter = Server::Filter::none;
    if (server.process) server.process->settings.flush_log_at_commit = server.process->settings.sync_binlog = 1;
    if (stopped_replicas_.contains(host) && server.channel && host != judge_.writer())
      run_command("start-replica", {host});
  }
}

}  // namespace orchestrator::simulation
