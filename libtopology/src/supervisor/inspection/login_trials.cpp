// Logs in to the servers of each cluster in turn. After a failure, the other servers are tried at once, and the failed
// one until it accepts a login.
#include "supervisor/inspection/login_trials.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>

#include "control/privileges.hpp"
#include "core/error_numbers.hpp"
#include "net/try.hpp"
#include "operations/failover/recovery_context.hpp"
#include "topology/mysql/session.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

constexpr std::chrono::milliseconds longest_turn = 55s;
constexpr std::chrono::milliseconds trial_interval = 10s;
constexpr std::chrono::milliseconds time_per_login = 170ms;  // limits a leader to six logins a second
constexpr auto shortest_interval = 2s;
constexpr auto quick_login = 1s;
constexpr auto overdue_login = 3s;

// Logs in, and returns a hash of the account's privileges.
asio::awaitable<Result<std::size_t>> log_in_once(mysql::ConnectOptions login) {
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = std::chrono::steady_clock::now() + recovery::slow_login_timeout;
  login.enables_autocommit = false;
  CO_TRY_ASSIGN(const auto session, co_await mysql::Session::connect(executor, std::move(login), deadline));
  // MariaDB admits an account whose password has expired, and refuses its statements (tried on 10.11).
  const auto answer = co_await session->query("DO 0; SHOW GRANTS", deadline);
  co_await session->close(deadline);
  if (!answer) {
    co_return answer.error();
  }
  if (answer->results.empty() && answer->failure) {
    co_return answer->failure->error;
  }
  co_return answer->failure ? 0 : mysql::hash_of_grants(answer->results.back());
}

bool is_refusal(const Error& error) {
  return error.code == Errc::tls_failed || is_from_server(error);
}

}  // namespace

void LoginTrials::watch(const std::vector<WatchedMaster>& masters) {
  auto earlier = std::exchange(clusters_, {});
  server_count_ = 0;
  for (const auto& master : masters) {
    if (master.is_intermediate) {
      continue;
    }
    clusters_.insert(earlier.extract(master.key));
    auto& cluster =
        clusters_.try_emplace(master.key, ClusterTrials{.next_turn = Clock::now() + shortest_interval}).first->second;
    auto& servers = cluster.servers;
    std::erase_if(servers, [&](const Trial& each) {
      return each.server != master.key && std::ranges::count(master.replicas, each.server) == 0;
    });
    if (servers.empty()) {
      servers.push_back({master.key});
    }
    for (const auto& replica : master.replicas) {
      if (std::ranges::count(servers, replica, &Trial::server) == 0) {
        servers.push_back({replica});
      }
    }
    server_count_ += servers.size();
  }
}

void LoginTrials::start_due(const mysql::ProbeSettings& settings, Frequency frequency) {
  auto allowance = 10 + (clusters_.size() / 40);  // spreads those of a large fleet
  const auto now = Clock::now();
  const auto round = std::max<std::chrono::milliseconds>(trial_interval, time_per_login * server_count_);
  for (auto& [master, cluster] : clusters_) {
    auto& servers = cluster.servers;
    const auto turn =
        frequency == Frequency::leader ? std::min(longest_turn, round / std::ssize(servers)) : longest_turn;
    cluster.next_turn = std::min(cluster.next_turn, now + turn);  // the node may have become the leader
    if (cluster.next_turn <= now && allowance > 0) {
      cluster.next_turn = now + turn;
      auto& next = servers[cluster.turn++ % servers.size()];
      next.due = next.error.code ? next.due : now;  // more refused logins could lock the account
    }
    // If one login is slow, try the other servers too: a failover waits only if all logins are slow.
    for (const auto& suspect : servers) {
      if (suspect.is_running && suspect.was_quick && suspect.began + quick_login <= now) {
        for (auto& other : servers) {
          other.due = other.began < suspect.began && !other.error.code ? now : other.due;
        }
      }
    }
    for (auto& trial : servers) {
      if ((trial.is_running || trial.error.code) && !detector_.held_session(trial.server)) {
        trial.is_down = true;
      } else if (trial.is_down && !trial.is_running && !is_refusal(trial.error)) {  // it is back
        trial = {.server = trial.server, .due = now, .grants = trial.grants};
      }
      if (trial.due <= now && !trial.is_running && allowance > 0) {
        --allowance;
        trial.began = now;
        trial.due = Clock::time_point::max();
        trial.is_running = true;
        tasks_.spawn("a trial login", try_server(master, settings.connect_options(trial.server)), shared_from_this());
      }
    }
  }
}

asio::awaitable<void> LoginTrials::try_server(InstanceKey master, mysql::ConnectOptions login) {
  auto current = login;
  current.previous_credentials.reset();
  const auto grants = co_await log_in_once(current);
  const auto ended = Clock::now();
  bool accepts_previous = false;
  if (!grants && is_refusal(grants.error()) && login.fall_back()) {
    const auto again = co_await log_in_once(login);
    accepts_previous = again.has_value();
  }
  const auto cluster = clusters_.find(master);
  if (cluster == clusters_.end()) {
    co_return;
  }
  auto& servers = cluster->second.servers;
  const auto trial = std::ranges::find(servers, login.server, &Trial::server);
  if (trial == servers.end()) {
    co_return;
  }
  const auto error = grants ? Error() : grants.error();
  const bool has_other_grants = grants && trial->grants != *grants;
  if (is_refusal(error) != is_refusal(trial->error) || has_other_grants) {
    changed_[trial->server] = grants ? *grants : 0;
  }
  if (is_refusal(error) != is_refusal(trial->error) || (has_other_grants && trial->grants != 0)) {
    for (auto& other : servers) {  // accounts replicate
      other.due = other.began < trial->began ? std::min(other.due, ended) : other.due;
    }
  }
  trial->is_running = false;
  trial->due = grants ? trial->due : std::min(trial->due, Clock::now() + trial_interval);
  trial->is_down = trial->is_down && !grants;
  trial->ended = ended;
  trial->error = error;
  trial->accepts_previous = accepts_previous;
  trial->was_quick = grants && ended < trial->began + quick_login;
  trial->grants = grants ? *grants : trial->grants;
}

void LoginTrials::try_all_soon(const InstanceKey& master) {
  if (const auto found = clusters_.find(master); found != clusters_.end()) {
    for (auto& trial : found->second.servers) {
      trial.due = std::min(trial.due, Clock::now() + shortest_interval);
    }
  }
}

bool LoginTrials::confirm(const InstanceKey& server) {
  for (auto& [master, cluster] : clusters_) {
    const auto trial = std::ranges::find(cluster.servers, server, &Trial::server);
    const auto is_refused = [](const Trial& each) { return is_refusal(each.error); };
    if (trial == cluster.servers.end() || std::ranges::any_of(cluster.servers, is_refused)) {
      continue;
    }
    // A login from before the question may also be from before the change of the account.
    trial->asked = Clock::now() < trial->asked + trial_interval ? trial->asked : Clock::now();
    if (!trial->is_running && !trial->error.code && trial->began >= trial->asked) {
      return true;
    }
    trial->due = std::min(trial->due, trial->began + shortest_interval);
  }
  return false;
}

void LoginTrials::repeat_soon() {
  for (auto& [master, cluster] : clusters_) {
    cluster.next_turn = {};
    for (auto& trial : cluster.servers) {
      trial.due = trial.error.code ? Clock::time_point() : trial.due;
    }
  }
}

// A name service that fails makes the logins to all servers slow, and a failover waits for those.
bool LoginTrials::hangs(const Trial& trial, const ClusterTrials& cluster) {
  const auto has_overtaken = [&](const Trial& other) {
    return &other != cluster.servers.data() && !other.is_running && other.was_quick && other.began >= trial.began;
  };
  return trial.is_running && trial.was_quick && Clock::now() >= trial.began + overdue_login &&
         std::ranges::any_of(cluster.servers, has_overtaken);
}

std::vector<RefusedLogin> LoginTrials::failures() const {
  std::vector<RefusedLogin> all;
  for (const auto& [master, cluster] : clusters_) {
    for (const auto& trial : cluster.servers) {
      const bool is_silent = trial.error.code ? !is_refusal(trial.error) : hangs(trial, cluster);
      const bool has_session = (is_silent || trial.error.code) && detector_.held_session(trial.server);
      if (is_refusal(trial.error) || (is_silent && has_session && !trial.is_down)) {
        const auto error = trial.error.code ? trial.error : make_error(Errc::timeout, trial.server.to_string());
        all.push_back({.server = trial.server,
                       .error = error.message(),
                       .accepts_previous = trial.accepts_previous,
                       .is_full = is_connection_limit(error.number),
                       .is_silent = is_silent,
                       .has_held_session = has_session,
                       .tried_at = trial.error.code ? trial.ended : Clock::now(),
                       .master_accepts = trial.server != master && !is_refusal(cluster.servers.front().error)});
      }
    }
  }
  return all;
}

std::vector<InstanceKey> LoginTrials::unresolved() const {
  std::vector<InstanceKey> all;
  for (const auto& [master, cluster] : clusters_) {
    for (const auto& trial : cluster.servers) {
      if (trial.error.code == Errc::name_resolution) {
        all.push_back(trial.server);
      }
    }
  }
  return all;
}

}  // namespace topology::supervisor
