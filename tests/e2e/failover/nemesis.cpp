// Each disturbance comes with the function that ends it, which undoes that disturbance and nothing else.
#include "failover/nemesis.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <initializer_list>
#include <memory>
#include <utility>

#include "failover/published_masters.hpp"
#include "failover/recorded_recoveries.hpp"
#include "sandbox/accounts.hpp"
#include "slow_logins.hpp"
#include "wait_until.hpp"

namespace e2e {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t most_strikes = 4;
constexpr std::size_t hurt_in_a_cluster = 2;
constexpr std::size_t longest_pause_ms = 2000;
constexpr std::size_t large_transaction_megabytes = 8;
constexpr std::chrono::milliseconds login_delay{1200};    // below MySQLConnectTimeoutSeconds
constexpr std::chrono::milliseconds failover_time{2500};  // of a frozen master
constexpr std::chrono::milliseconds time_to_show_fence{3500};
// Long enough for a master that is cut off to stop waiting for its replicas, and for its certificate to say so.
constexpr std::chrono::milliseconds long_partition{17'000};

const char* to_text(Harm harm) {
  switch (harm) {
    case Harm::killed:
      return "is killed";
    case Harm::frozen:
      return "is frozen";
    case Harm::cut_off:
      return "is cut off from everybody";
    case Harm::unseen:
      return "is cut off from the group, and from nobody else";
    case Harm::unreachable:
      return "is cut off, and the network answers that it is unreachable";
    case Harm::killed_while_sending:
      return "is killed while it sends a large transaction";
    case Harm::restarted:
      return "is killed and restarted at once";
    case Harm::slow_logins:
      return "has slow logins, and ends the group's sessions";
    case Harm::locked:
      return "is locked for a backup";
    case Harm::applier_stopped:
      return "has its SQL thread stopped";
    case Harm::receiver_stopped:
      return "has its IO thread stopped";
    case Harm::forced_failover:
      return "is replaced by force-master-failover";
  }
  return "";
}

bool needs_hosts(Harm harm) {
  return harm == Harm::cut_off || harm == Harm::unseen || harm == Harm::unreachable;
}

// The session may be gone, and the replica may be a master by now. False when no answer came.
bool try_to(const sandbox::Server& server, const std::string& statement) {
  constexpr unsigned connection_lost = 2013;
  try {
    server.connect(sandbox::root_account()).execute(statement);
  } catch (const sandbox::SqlError& error) {
    std::printf("          %s: %s\n", server.endpoint().c_str(), error.what());
    return error.number() != connection_lost;
  }
  return true;
}

std::function<void()> stop_thread(const sandbox::Server& server, const std::string& thread) {
  const auto which = (server.flavour() == sandbox::Flavour::mysql ? " REPLICA " : " SLAVE ") + thread;
  try_to(server, "STOP" + which);
  // In the middle of a transaction MySQL's stop takes a minute, and holds up every other statement on the channel.
  return [&server, which] {
    static_cast<void>(support::wait_until([&] { return try_to(server, "START" + which); }, 70s, 200ms));
  };
}

std::function<void()> lock_for_backup(const sandbox::Server& server) {
  auto backup = std::make_shared<sandbox::SqlConnection>(server.connect(sandbox::root_account()));
  backup->execute("FLUSH TABLES WITH READ LOCK");
  return [backup]() mutable { backup.reset(); };
}

std::function<void()> slow_down_logins(const sandbox::Server& server) {
  auto root = server.connect(sandbox::root_account());
  auto slow = std::make_shared<support::SlowLogins>(server.pid(), login_delay);
  const auto sessions = root.query("SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '" +
                                   sandbox::recovery_account().name + "'");
  for (const auto& session : sessions.rows) {
    try {
      root.execute("KILL " + session.at(0).value_or("0"));
    } catch (const sandbox::SqlError&) {
      continue;  // it has ended by itself
    }
  }
  return [slow]() mutable { slow.reset(); };
}

}  // namespace

Nemesis::Nemesis(Installation& installation, std::uint64_t seed)
    : installation_(installation), random_(seed), begun_(std::chrono::system_clock::now()) {}

void Nemesis::note(const std::string& server, const std::string& what, Harm harm, Part part) {
  const auto now = std::chrono::system_clock::now();
  std::printf("%6.1f s  %s %s\n", std::chrono::duration<double>(now - begun_).count(), what.c_str(), to_text(harm));
  disturbances_.push_back({server, harm, now, std::nullopt, part});
  hurt_.insert(server);
}

// ---- What can be done to a server ----------------------------------------------------------------------------------

std::function<void()> Nemesis::cut(const Network::Cut& cut) {
  installation_.network.cut(cut);
  return [this, cut] { installation_.network.mend(cut); };
}

// It comes back in the role that it had, so a master comes back writable, unless its option file has been corrected.
std::function<void()> Nemesis::crash(DatabaseCluster& cluster, std::size_t number, Harm harm) {
  using Role = DatabaseCluster::Role;
  const bool is_writable =
      cluster[number].connect(sandbox::root_account()).query("SELECT @@read_only + 0").scalar() == "0";
  const auto role = harm == Harm::restarted ? Role::master_without_semi_sync : Role::master;
  cluster.set_role_at_start(number, is_writable ? role : Role::replica);
  if (harm == Harm::killed_while_sending) {
    cluster.kill_while_sending(number, large_transaction_megabytes);
  } else {
    cluster[number].kill();
  }
  if (harm != Harm::restarted) {
    return [this, &cluster, number, is_corrected = below(2) == 0] {
      const bool is_replaced = installation_.published(cluster) != &cluster[number];
      if (is_corrected && is_replaced) cluster.set_role_at_start(number, Role::replica);
      cluster.start(number);
    };
  }
  cluster.start(number);
  disturbances_.back().until = std::chrono::system_clock::now();
  return [this, &cluster, number] {
    const bool is_still_master = installation_.published(cluster) == &cluster[number];
    if (is_still_master && cluster.plan().semi_sync == sandbox::SemiSync::on) cluster.enable_semi_sync(number);
  };
}

std::function<void()> Nemesis::harm_database(DatabaseCluster& cluster, std::size_t number, Harm harm) {
  auto& network = installation_.network;
  auto& server = cluster[number];
  const auto host = cluster.host(number);
  switch (harm) {
    case Harm::killed:
    case Harm::killed_while_sending:
    case Harm::restarted:
      return crash(cluster, number, harm);
    case Harm::frozen:
      server.freeze();
      return [&server] { server.thaw(); };
    case Harm::cut_off:
      return cut(network.isolation_of(host));
    case Harm::unseen:
      return cut({.side = {host}, .other_side = {0, 1, 2}});
    case Harm::unreachable:
      network.reject_routes(host);
      return [&network, host, mend = cut(network.isolation_of(host))] {
        mend();
        network.restore_routes(host);
      };
    case Harm::slow_logins:
      return slow_down_logins(server);
    case Harm::locked:
      return lock_for_backup(server);
    case Harm::applier_stopped:
      return stop_thread(server, "SQL_THREAD");
    case Harm::receiver_stopped:
      return stop_thread(server, "IO_THREAD");
    case Harm::forced_failover:
      // It may be refused, for example while there is no leader.
      static_cast<void>(installation_.group.client({"-c", "force-master-failover", "-alias", cluster.alias()}));
      return [] {};
  }
  return {};
}

std::function<void()> Nemesis::harm_node(std::size_t number, Harm harm) {
  auto& node = installation_.group[number];
  if (harm == Harm::killed) {
    node.kill();
    return [&node] { node.start(); };
  }
  if (harm == Harm::frozen) {
    node.signal(SIGSTOP);
    return [&node] { node.signal(SIGCONT); };
  }
  return cut(installation_.network.isolation_of(number));
}

// ---- Whom it hits --------------------------------------------------------------------------------------------------

void Nemesis::strike_server(DatabaseCluster& cluster, std::size_t number, const Attack& attack) {
  const auto endpoint = cluster[number].endpoint();
  const std::string role = attack.whom == Whom::replica ? "replica " : "master ";
  note(endpoint, cluster.alias() + ": " + role + endpoint, attack.harm, Part::database);
  lasting_.push_back({disturbances_.size() - 1, harm_database(cluster, number, attack.harm)});
}

void Nemesis::strike_database(const Attack& attack) {
  auto& cluster = installation_.clusters[below(installation_.clusters.size())];
  std::vector<std::size_t> unhurt;
  for (std::size_t number = 0; number < cluster.size(); ++number) {
    if (!hurt_.contains(cluster[number].endpoint())) unhurt.push_back(number);
  }
  const auto master = cluster.find(published_master(installation_.consul, cluster.alias()));
  const auto choice = below(cluster.size());
  const bool is_long = below(4) == 0 && (attack.harm == Harm::cut_off || attack.harm == Harm::unreachable);
  if (cluster.size() - unhurt.size() >= hurt_in_a_cluster || !master) return;
  // While a failover may be under way, any replica may be the next master, which a backup's lock would stall.
  const bool is_master_hurt = std::erase(unhurt, *master) == 0;
  if (is_master_hurt && (attack.whom != Whom::replica || attack.harm == Harm::locked)) return;
  if (attack.whom == Whom::replica) {
    strike_server(cluster, unhurt[choice % unhurt.size()], attack);
  } else if (attack.whom == Whom::master_under_stress && unhurt.size() + 1 == cluster.size()) {
    strike_under_stress(cluster, *master, unhurt[choice % unhurt.size()]);
  } else {
    strike_server(cluster, *master, attack);
    if (is_long) pause(long_partition);
  }
}

// A paused master wakes up while a silent store and a backup still hold up its recovery.
void Nemesis::strike_under_stress(DatabaseCluster& cluster, std::size_t master, std::size_t replica) {
  note("Consul", "Consul", Harm::frozen, Part::store);
  installation_.consul.freeze();
  lasting_.push_back({disturbances_.size() - 1, [this] { installation_.consul.thaw(); }});
  strike_server(cluster, replica, {Whom::replica, Harm::locked});
  strike_server(cluster, master, {Whom::master, Harm::frozen});
  pause(failover_time);
  end(lasting_.size() - 1);
  pause(time_to_show_fence);
  end(lasting_.size() - 1);
  end(lasting_.size() - 1);
}

std::size_t Nemesis::leader_or(std::size_t otherwise) {
  auto& group = installation_.group;
  for (std::size_t number = 0; number < group.size(); ++number) {
    if (is_leader(group[number])) return number;
  }
  return otherwise;
}

void Nemesis::strike_node(const Attack& attack) {
  auto& group = installation_.group;
  const auto choice = below(group.size());
  const bool wants_leader = below(3) > 0;
  for (std::size_t number = 0; number < group.size(); ++number) {
    if (hurt_.contains(group[number].url())) return;
  }
  const auto victim = wants_leader ? leader_or(choice) : choice;
  note(group[victim].url(), "node" + std::to_string(victim) + " of the group", attack.harm, Part::node);
  lasting_.push_back({disturbances_.size() - 1, harm_node(victim, attack.harm)});
}

// From a deck, so that a short run sees many kinds.
Nemesis::Attack Nemesis::draw() {
  using enum Harm;
  if (deck_.empty()) {
    const auto add = [this](Whom whom, std::initializer_list<Harm> harms) {
      for (const auto harm : harms) {
        if (!needs_hosts(harm) || installation_.network.can_cut()) deck_.push_back({whom, harm});
      }
    };
    add(Whom::master, {killed, killed, frozen, frozen, cut_off, unseen, unreachable, killed_while_sending, restarted,
                       slow_logins, forced_failover});
    add(Whom::master_under_stress, {frozen});
    add(Whom::replica, {killed, frozen, cut_off, locked, applier_stopped, receiver_stopped});
    add(Whom::node, {killed, killed, frozen, cut_off});
  }
  std::swap(deck_[below(deck_.size())], deck_.back());
  const auto attack = deck_.back();
  deck_.pop_back();
  return attack;
}

// One that does not fit now, such as a second node, is left out; the next choice does not depend on that.
void Nemesis::strike() {
  const auto attack = draw();
  if (attack.whom == Whom::node) {
    strike_node(attack);
  } else {
    strike_database(attack);
  }
}

// ---- Rounds --------------------------------------------------------------------------------------------------------

void Nemesis::end(std::size_t lasting) {
  const auto ended = std::move(lasting_.at(lasting));
  lasting_.erase(lasting_.begin() + static_cast<std::ptrdiff_t>(lasting));
  ended.end();
  auto& record = disturbances_[ended.record];
  if (record.until) return;
  record.until = std::chrono::system_clock::now();
  std::printf("%6.1f s  %s is back\n", std::chrono::duration<double>(*record.until - begun_).count(),
              record.server.c_str());
}

// Those that it has not hurt itself.
bool Nemesis::all_run() {
  auto& group = installation_.group;
  for (std::size_t number = 0; number < group.size(); ++number) {
    if (!hurt_.contains(group[number].url()) && !group[number].running()) return false;
  }
  return true;
}

void Nemesis::pause(std::chrono::milliseconds time) {
  static_cast<void>(support::wait_until([this] { return !all_run(); }, time));
}

void Nemesis::kill_master(DatabaseCluster& cluster) {
  const auto master = cluster.find(published_master(installation_.consul, cluster.alias()));
  strike_server(cluster, master.value(), {Whom::master, Harm::killed});
}

bool Nemesis::rage() {
  const auto strikes = 1 + below(most_strikes);
  for (std::size_t count = 0; count < strikes; ++count) {
    strike();
    pause(std::chrono::milliseconds(below(longest_pause_ms)));
    if (!all_run()) return false;
    const auto comes_back = below(3 * most_strikes);
    if (comes_back < lasting_.size()) end(comes_back);
  }
  return true;
}

void Nemesis::heal() {
  while (!lasting_.empty()) end(0);
  hurt_.clear();
}

}  // namespace e2e
