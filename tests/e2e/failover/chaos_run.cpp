// Rounds of chaos, and what is checked in each.
#include "failover/chaos_run.hpp"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>

#include "failover/failover_check.hpp"
#include "failover/recorded_recoveries.hpp"
#include "wait_until.hpp"

namespace e2e {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t rows_that_show_progress = 5;
constexpr std::size_t rows_of_a_quiet_second = 20;
constexpr std::chrono::seconds time_to_rebuild{120};  // a rebuilt server replays the whole run
constexpr std::size_t rounds_between_plain_kills = 4;

bool has_no_defects(const ClusterState& state) {
  return state.defects.empty();
}

// Nothing when it cannot be asked.
std::optional<std::set<std::uint64_t>> rows_if_reached(const sandbox::Server* server) {
  try {
    return server == nullptr ? std::nullopt : std::optional(rows_of(*server));
  } catch (const sandbox::SqlError&) {
    return std::nullopt;
  }
}

// The other checks leave out a server that does not run.
void require_running(Installation& installation) {
  for (auto& cluster : installation.clusters) {
    for (std::size_t number = 0; number < cluster.size(); ++number) {
      if (auto& server = cluster[number]; !server.running()) {
        throw std::runtime_error(server.endpoint() + " has ended by itself:\n" +
                                 sandbox::last_lines(server.log_file(), 100));
      }
    }
  }
}

}  // namespace

ChaosRun::ChaosRun(Installation& installation, std::uint64_t seed)
    : installation_(installation),
      publications_(installation.consul),
      recoveries_(installation.group),
      nemesis_(installation, seed) {
  for (auto& cluster : installation.clusters) start_clients(cluster);
}

// One follows Consul, one keeps its connection and alters a table now and then, and one on each server's host writes
// whenever that server lets it, on whichever side of a partition it is.
void ChaosRun::start_clients(DatabaseCluster& cluster) {
  using Lookup = ClientOptions::Lookup;
  constexpr std::uint64_t rows_of_a_client = 1'000'000'000;
  cluster[0].execute("CREATE TABLE app.altered (number INT PRIMARY KEY)");
  auto& clients = clients_.emplace_back();
  const auto add = [&](ClientOptions options) {
    options.pause_between_rows = clients.empty() ? 50ms : 100ms;
    options.first_row = clients.size() * rows_of_a_client + 1;
    clients.emplace_back(installation_.consul, cluster.alias(), std::move(options));
  };
  add({});
  add({.lookup = Lookup::after_errors, .occasional_statement = "ALTER TABLE app.altered FORCE"});
  for (std::size_t number = 0; number < cluster.size(); ++number) {
    add({.lookup = Lookup::never,
         .server = cluster[number].endpoint(),
         .site = {installation_.network.hosts(), cluster.host(number)}});
  }
}

void ChaosRun::report(const std::string& fault) {
  if (!reported_.insert(fault).second) return;
  faults_.push_back(fault);
  std::printf("          FAULT: %s\n", fault.c_str());
}

void ChaosRun::check_clients() {
  for (std::size_t number = 0; number < clients_.size(); ++number) {
    const auto& client = clients_[number].front();
    if (client.makes_progress(rows_that_show_progress, limits_.until_written)) continue;
    report(installation_.clusters[number].alias() + ": round " + std::to_string(rounds_) +
           ": no client has written for " + std::to_string(limits_.until_written.count()) +
           " s; the latest answer: " + client.latest_trouble());
  }
}

// Whoever was left alone replicates from the published master, or the group says that it does not.
void ChaosRun::check_followers() {
  for (const auto& state : wait_until_all(has_no_defects, limits_.until_followed)) {
    for (const auto& defect : state.defects) {
      report(defect + ", in round " + std::to_string(rounds_) + ", though it was neither disturbed nor listed as lost");
    }
  }
}

// With nothing else amiss, a semi-sync cluster loses nothing, and the certificate has to say so.
void ChaosRun::check_plain_kill(DatabaseCluster& cluster) {
  const auto where = cluster.alias() + ": round " + std::to_string(rounds_) + ": ";
  const auto master = cluster.find(published_master(installation_.consul, cluster.alias())).value();
  if (!support::wait_until([&] { return cluster.waits_for_replicas(master); }, limits_.until_followed, 200ms)) {
    report(where + "its master no longer uses semi-sync");
    return;
  }
  // Uptime counts whole seconds, so a replica that has just started may have done so after the master's last ping.
  for (std::size_t number = 0; number < cluster.size(); ++number) {
    const auto is_settled = [&] {
      return std::stoi(cluster[number].query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")) >= 3;
    };
    static_cast<void>(support::wait_until(is_settled, limits_.until_followed, 200ms));
  }
  // Enough for several pings, which a certificate rests on.
  static_cast<void>(clients_.front().front().makes_progress(rows_of_a_quiet_second, limits_.until_written));
  auto& leader = installation_.group[installation_.group.leader()];
  const auto earlier = recorded_recoveries(leader).size();
  nemesis_.kill_master(cluster);
  Recovery latest;
  const auto is_lossless = [&] {
    const auto recoveries = recorded_recoveries(installation_.group[installation_.group.leader()]);
    if (recoveries.size() > earlier) latest = recoveries.back();
    return latest.verdict == "LOSSLESS";
  };
  if (!support::wait_until(is_lossless, limits_.until_written, 200ms)) {
    report(where + "a plain kill under semi-sync is not certified LOSSLESS: " + latest.certificate);
  }
}

// ---- Whole again ---------------------------------------------------------------------------------------------------

std::vector<ClusterState> ChaosRun::look() {
  std::optional<std::vector<LostServer>> lost;
  std::string trouble = "no node leads";
  for (std::size_t number = 0; !lost && number < installation_.group.size(); ++number) {
    try {
      if (is_leader(installation_.group[number])) lost = lost_servers(installation_.group[number]);
    } catch (const std::runtime_error& error) {  // a leader may change between the two questions
      trouble = error.what();
    }
  }
  if (!lost) return {{.defects = {"the group does not answer: " + trouble}}};
  std::vector<ClusterState> states;
  for (auto& cluster : installation_.clusters) {
    states.push_back(look_at(cluster, published_master(installation_.consul, cluster.alias()), *lost, nemesis_.hurt()));
  }
  return states;
}

std::vector<ClusterState> ChaosRun::wait_until_all(const std::function<bool(const ClusterState&)>& is_well,
                                                   std::chrono::seconds limit) {
  std::vector<ClusterState> states;
  const auto all_are = [&] {
    states = look();
    return std::all_of(states.begin(), states.end(), is_well);
  };
  static_cast<void>(support::wait_until(all_are, limit, 200ms));
  return states;
}

// The group itself brings back every server that has nothing which the master lacks.
bool ChaosRun::check_whole() {
  const auto is_whole = [](const ClusterState& state) { return state.defects.empty() && state.lost == state.diverged; };
  const auto states = wait_until_all(is_whole, limits_.until_whole);
  const auto when =
      ", " + std::to_string(limits_.until_whole.count()) + " s after round " + std::to_string(rounds_) + " had ended";
  for (std::size_t number = 0; number < states.size(); ++number) {
    auto& cluster = installation_.clusters[number];
    for (const auto& defect : states[number].defects) report(defect + when);
    for (const auto server : states[number].lost) {
      if (std::ranges::count(states[number].diverged, server) > 0) continue;
      report(cluster.alias() + ": " + cluster[server].endpoint() + " has not diverged and is still lost" + when);
    }
    if (!rebuild(cluster, states[number])) return false;
  }
  return check_rebuilt();
}

// What an operator does with a server that has diverged. Any other one here has been reported as a fault.
bool ChaosRun::rebuild(DatabaseCluster& cluster, const ClusterState& state) {
  std::set<std::size_t> servers(state.wrong.begin(), state.wrong.end());
  servers.insert(state.lost.begin(), state.lost.end());
  const bool has_master = state.wrong.empty() ? state.defects.empty() : !servers.contains(state.master);
  if (!has_master) return false;
  for (const auto server : servers) cluster.rebuild(server, state.master);
  rebuilt_ += servers.size();
  return true;
}

bool ChaosRun::check_rebuilt() {
  const auto is_complete = [](const ClusterState& state) { return state.defects.empty() && state.lost.empty(); };
  const auto states = wait_until_all(is_complete, time_to_rebuild);
  for (std::size_t number = 0; number < states.size(); ++number) {
    for (const auto& defect : states[number].defects) report(defect + ", though it was rebuilt");
    for (const auto server : states[number].lost) {
      report(installation_.clusters[number][server].endpoint() + " is listed as lost, though it replicates again");
    }
  }
  return std::all_of(states.begin(), states.end(), is_complete);
}

// ---- Judging -------------------------------------------------------------------------------------------------------

ClusterHistory ChaosRun::history_of(std::size_t cluster, const std::vector<Recovery>& recoveries) {
  auto& servers = installation_.clusters[cluster];
  ClusterHistory history;
  history.alias = servers.alias();
  history.disturbances = nemesis_.disturbances();
  history.publications = publications_.publications(servers.alias());
  std::copy_if(recoveries.begin(), recoveries.end(), std::back_inserter(history.recoveries),
               [&](const Recovery& recovery) { return servers.find(recovery.failed).has_value(); });
  // In this order: a client may go on writing.
  for (const auto& client : clients_[cluster]) {
    std::ranges::move(client.acknowledged(), std::back_inserter(history.acknowledged));
  }
  history.shown = recoveries_.shown();
  auto rows = rows_if_reached(installation_.published(servers));
  if (rows) {
    history.present = std::move(*rows);
  } else {
    report(history.alias + ": the rows of its master cannot be read after round " + std::to_string(rounds_));
    history.acknowledged.clear();
  }
  return history;
}

void ChaosRun::judge() {
  std::vector<std::string> faults;
  const auto is_clean = [&] {
    faults = publications_.faults();
    const auto now = std::chrono::system_clock::now();
    const auto recoveries = recorded_recoveries(installation_.group[installation_.group.leader()]);
    for (const auto& recovery : recoveries) {
      if (recovery.is_running)
        faults.push_back("recovery " + recovery.uid + " of " + recovery.failed + " has not ended");
    }
    histories_.clear();
    for (std::size_t cluster = 0; cluster < clients_.size(); ++cluster) {
      histories_.push_back(history_of(cluster, recoveries));
      std::ranges::move(faults_of(histories_.back(), now), std::back_inserter(faults));
    }
    return std::ranges::all_of(faults, [this](const std::string& fault) { return reported_.contains(fault); });
  };
  // The certificate of a master that has just been fenced may not be settled yet.
  static_cast<void>(support::wait_until(is_clean, FailoverLimits{}.reaction, 500ms));
  for (const auto& fault : faults) report(fault);
}

void ChaosRun::note_longest_pause() {
  for (const auto& clients : clients_) {
    const auto pause = clients.front().longest_pause();
    if (pause <= longest_pause_) continue;
    longest_pause_ = pause;
    round_of_longest_pause_ = rounds_;
  }
}

bool ChaosRun::round() {
  ++rounds_;
  std::printf("round %zu\n", rounds_);
  try {
    auto& first = installation_.clusters.front();
    if (rounds_ % rounds_between_plain_kills == 1 && first.plan().semi_sync == sandbox::SemiSync::on) {
      check_plain_kill(first);
    } else if (!nemesis_.rage()) {
      report("a node of the group has ended by itself");
      return false;
    }
    check_clients();
    check_followers();
    nemesis_.heal();
    const bool goes_on = check_whole();
    require_running(installation_);
    judge();
    note_longest_pause();
    return goes_on;
  } catch (const std::exception& error) {  // such as a server that does not start again
    report("round " + std::to_string(rounds_) + ": " + error.what());
    return false;
  }
}

void ChaosRun::check_rows() {
  for (auto& cluster : installation_.clusters) {
    const auto* const master = installation_.published(cluster);
    const auto wanted = rows_if_reached(master);
    if (!wanted) continue;
    for (std::size_t number = 0; number < cluster.size(); ++number) {
      const auto& server = cluster[number];
      const auto has_all = [&] { return rows_if_reached(&server) == wanted; };
      if (&server == master || support::wait_until(has_all, 10s, 200ms)) continue;
      report(cluster.alias() + ": " + server.endpoint() + " has other rows than its master " + master->endpoint());
    }
  }
}

void ChaosRun::finish() {
  try {
    nemesis_.heal();
    for (auto& clients : clients_) {
      for (auto& client : clients) client.stop();
    }
    check_rows();
    judge();
  } catch (const std::exception& error) {
    report(std::string("after the last round: ") + error.what());
  }
}

std::string ChaosRun::summary() const {
  std::size_t recoveries = 0;
  std::size_t rows = 0;
  std::map<std::string, std::size_t> missing;
  for (const auto& history : histories_) {
    recoveries += static_cast<std::size_t>(std::count_if(history.recoveries.begin(), history.recoveries.end(),
                                                         [](const auto& recovery) { return recovery.successful; }));
    rows += history.acknowledged.size();
    for (const auto& [verdict, count] : missing_rows(history)) missing[history.alias + ", " + verdict] += count;
  }
  std::string text = std::to_string(rounds_) + " rounds, " + std::to_string(nemesis_.disturbances().size()) +
                     " disturbances, " + std::to_string(recoveries) + " recoveries, " + std::to_string(rebuilt_) +
                     " servers rebuilt, " + std::to_string(rows) + " rows acknowledged, longest pause of a client " +
                     std::to_string(longest_pause_.count()) + " ms in round " +
                     std::to_string(round_of_longest_pause_) + ", missing rows:";
  for (const auto& [why, count] : missing) text += " " + std::to_string(count) + " (" + why + ")";
  return text + (missing.empty() ? " none" : "");
}

}  // namespace e2e
