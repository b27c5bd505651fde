// Loses a master and watches what follows, as clients would see it.
#include "failover_run.hpp"

#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <future>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <thread>
#include <vector>

#include "failover/database_cluster.hpp"
#include "failover/installation.hpp"
#include "failover/published_masters.hpp"
#include "failover/recorded_recoveries.hpp"
#include "group_of_servers.hpp"
#include "recommended_deployment.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/http.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr std::size_t first_database_host = 3;

constexpr std::size_t large_transaction_megabytes = 20;

// Pauses between rows, or the figure would be that of the replicas' backlog. Ends when its server does.
void write_until_stopped(const std::stop_token& stop, sandbox::SqlConnection client, std::uint64_t row) {
  try {
    while (!support::wait_until([&] { return stop.stop_requested(); }, 20ms, 20ms)) {
      client.execute("INSERT INTO app.written VALUES (" + std::to_string(row++) + ")");
    }
  } catch (const sandbox::SqlError&) {
    return;
  }
}

e2e::ClusterPlan cluster_plan(const RunPlan& plan, std::size_t number) {
  const std::size_t replicas = std::max<std::size_t>(plan.replicas, plan.loss == Loss::frozen_in_turn ? 3 : 2);
  const std::size_t servers = replicas + 1;
  return {.alias = "shop" + std::to_string(number),
          .flavour = plan.flavour,
          .servers = servers,
          .first_host = first_database_host + number * servers,
          .semi_sync = plan.semi_sync,
          .settings = plan.load == Load::light ? std::vector<std::string>() : e2e::Workload::server_settings()};
}

class Run {
 public:
  Run(e2e::Network& network, const RunPlan& plan)
      : network_(network),
        plan_(plan),
        consul_(sandbox::found_or_skip(sandbox::find_consul()), {.host = network.outside_address()}) {
    for (std::size_t number = 0; number < plan.clusters; ++number)
      clusters_.emplace_back(network, cluster_plan(plan, number));
    auto settings = recovery_settings(consul_, clusters_);
    settings.insert(plan.settings.begin(), plan.settings.end());
    switch (plan.nodes) {
      case Nodes::none:
        return;
      case Nodes::one:
        single_.emplace(settings, sandbox::Site{network.hosts(), 0});
        if (!plan.server.empty()) single_->use_program(plan.server);
        single_->start();
        break;
      case Nodes::three:
      case Nodes::three_without_leader:
        group_.emplace(3, settings, network.hosts());
        group_->start();
        leader_ = group_->leader();
        break;
    }
    for (auto& cluster : clusters_) {
      static_cast<void>(leader().get("discover/" + cluster[0].host() + "/" + std::to_string(cluster[0].port())));
    }
    for (auto& cluster : clusters_) {
      const bool ready = leader().discover(cluster[0], clusters_.size() * cluster.size()) &&
                         support::wait_until([&] { return published(cluster) == cluster[0].endpoint(); }, 60s) &&
                         support::wait_until([&] { return every_node_sees(cluster[0]); }, 60s);
      if (!ready) throw std::runtime_error("the servers were not discovered and published:\n" + leader().log());
      if (settings.contains("Clusters")) await_durability(leader(), cluster.alias());
    }
    if (plan.load != Load::light) workload_ = make_busy(clusters_.front(), consul_, plan.load);
    start_writers();
  }

  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;
  // The next run has the same hosts.
  ~Run() {
    if (cut_) network_.mend(*cut_);
    for (auto& cluster : clusters_) cluster[0].kill();  // lets the writers go
  }

  FailoverTimes measure() {
    if (group_) leader_ = group_->leader();  // it may have changed since the start
    const auto lost = lose_masters();
    const std::jthread later([&](const std::stop_token& stop) { freeze_others(stop, lost); });
    std::vector<std::future<void>> promotions;
    for (auto& cluster : clusters_) {
      if (plan_.nodes == Nodes::none)
        promotions.push_back(std::async(std::launch::async, [this, &cluster] { promote_by_hand(cluster); }));
    }
    // When the condition has held for every cluster.
    const auto until = [&](auto condition) {
      for (auto& cluster : clusters_) {
        if (!support::wait_until([&] { return condition(cluster); }, 90s, 1ms)) {
          throw std::runtime_error("no failover within 90 s:\n" + logs());
        }
      }
      return std::chrono::duration<double, std::milli>(Clock::now() - lost).count();
    };
    FailoverTimes times;
    times.published = until([&](auto& cluster) { return successor(cluster) != 0; });
    times.writable = until([&](auto& cluster) {
      auto client = cluster[successor(cluster)].connect(sandbox::application_account());
      return writes(client);
    });
    times.followed = until([&](auto& cluster) {
      if (cluster.size() < 3 || workload_) return true;
      const auto number = successor(cluster);
      auto& sibling = cluster[number == 1 ? 2 : 1];
      return sandbox::replication_runs(sibling) && sandbox::caught_up(sibling, cluster[number]);
    });
    if (plan_.prints_log) std::fputs(e2e::telling_lines(logs()).c_str(), stdout);
    return times;
  }

 private:
  [[nodiscard]] e2e::RunningServer& leader() { return group_ ? (*group_)[leader_] : *single_; }
  [[nodiscard]] std::string published(const e2e::DatabaseCluster& cluster) {
    return e2e::published_master(consul_, cluster.alias());
  }
  // 0 until there is one.
  [[nodiscard]] std::size_t successor(const e2e::DatabaseCluster& cluster) {
    return cluster.find(published(cluster)).value_or(0);
  }

  // As it is a second after a master has become known; other programs have no such route.
  [[nodiscard]] bool every_node_sees(const sandbox::Server& master) {
    const auto path = "master-view/" + master.host() + "/" + std::to_string(master.port());
    if (!group_) return !plan_.server.empty() || single_->get(path).body == "answers\n";
    for (std::size_t number = 0; number < group_->size(); ++number) {
      if ((*group_)[number].get(path).body != "answers\n") return false;
    }
    return true;
  }

  // Returns when each master has taken twenty rows for each of them.
  void start_writers() {
    constexpr std::uint64_t rows_of_a_writer = 1'000'000'000;
    for (auto& cluster : clusters_) {
      for (std::size_t number = 1; number <= plan_.writers; ++number) {
        writers_.emplace_back(write_until_stopped, cluster[0].connect(sandbox::application_account()),
                              number * rows_of_a_writer);
      }
    }
    for (auto& cluster : clusters_) {
      const auto rows = [&] { return std::stoull(cluster[0].query("SELECT COUNT(*) FROM app.written").scalar()); };
      if (!support::wait_until([&] { return rows() >= 20 * plan_.writers; }, 60s)) {
        throw std::runtime_error("the writers do not get on");
      }
    }
  }

  Clock::time_point lose_masters() {
    auto& first = clusters_.front();
    if (plan_.loss == Loss::killed_while_sending) return first.kill_while_sending(0, large_transaction_megabytes);
    const auto moment = Clock::now();
    if (plan_.nodes == Nodes::three_without_leader && plan_.loss != Loss::frozen_in_turn) leader().signal(SIGKILL);
    if (plan_.loss == Loss::dropped) {
      cut_ = network_.isolation_of(first_database_host);
      network_.cut(*cut_);
    } else {
      for (auto& cluster : clusters_) ::kill(cluster[0].pid(), plan_.loss == Loss::killed ? SIGKILL : SIGSTOP);
    }
    return moment;
  }

  // The cluster is idle, so no replica is ahead of the first one.
  void promote_by_hand(e2e::DatabaseCluster& cluster) const {
    for (const auto* statement : {"STOP REPLICA", "RESET REPLICA ALL"}) cluster[1].execute(statement);
    if (plan_.semi_sync == sandbox::SemiSync::on) cluster.enable_semi_sync(1);
    for (std::size_t number = 2; number < cluster.size(); ++number) {
      cluster[number].execute("STOP REPLICA");
      cluster.replicate(number, 1);
    }
    cluster[1].execute("SET GLOBAL read_only = 0");
    static_cast<void>(sandbox::http_request({.host = consul_.host(),
                                             .port = consul_.http_port(),
                                             .method = "PUT",
                                             .target = "/v1/kv/mysql/master/" + cluster.alias(),
                                             .body = cluster[1].endpoint()}));
  }

  void freeze_others(const std::stop_token& stop, Clock::time_point lost) {
    const auto reaches = [&](Clock::duration time) {
      return support::wait_until([&] { return stop.stop_requested() || Clock::now() >= lost + time; }, 10s, 1ms) &&
             !stop.stop_requested();
    };
    if (plan_.loss != Loss::frozen_in_turn) return;
    if (reaches(1200ms)) clusters_.front()[3].freeze();
    if (reaches(2s)) leader().signal(SIGSTOP);
  }

  static bool writes(sandbox::SqlConnection& client) {
    try {
      client.execute("INSERT INTO app.written VALUES (1)");
      return true;
    } catch (const sandbox::SqlError&) {
      return false;
    }
  }

  [[nodiscard]] std::string logs() {
    if (!group_) return single_ ? single_->log() : "";
    std::string text;
    for (std::size_t number = 0; number < group_->size(); ++number) text += (*group_)[number].log() + "\n";
    return text;
  }

  e2e::Network& network_;
  RunPlan plan_;
  std::optional<e2e::Network::Cut> cut_;
  sandbox::ConsulAgent consul_;
  std::deque<e2e::DatabaseCluster> clusters_;
  std::optional<e2e::RunningServer> single_;
  std::optional<e2e::GroupOfServers> group_;
  std::size_t leader_ = 0;
  std::vector<std::jthread> writers_;
  std::unique_ptr<e2e::Workload> workload_;
};

}  // namespace

FailoverTimes measure_failover(e2e::Network& network, const RunPlan& plan) {
  return Run(network, plan).measure();
}
