// A cluster under writes, a server or a group that supervises it, and Consul.
#pragma once

#include <deque>
#include <optional>

#include "failover/client.hpp"
#include "failover/installation.hpp"
#include "failover/published_masters.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace e2e {

class SupervisedCluster {
 public:
  enum class Nodes { one, three };

  // With a network, which must outlive this object, each database server runs on a host of that network.
  explicit SupervisedCluster(const ClusterPlan& plan, Settings settings = {}, Nodes nodes = Nodes::one,
                             const std::vector<std::string>& launcher = {}, const std::string& program = "",
                             const Network* network = nullptr) {
    clusters_.emplace_back(network != nullptr ? *network : network_, plan);
    const auto account = sandbox::replication_account();
    settings.emplace("ReplicationCredentialsQuery",
                     quoted("SELECT '" + account.name + "', '" + account.password + "'"));
    settings.merge(recovery_settings(consul, clusters_));
    if (nodes == Nodes::one) {
      single_.emplace(settings);
      if (!program.empty()) single_->use_program(program);
      single_->start(launcher);
    } else {
      group_.emplace(3, settings).start(launcher);
    }
    const bool is_ready = server().discover((*this)[0], plan.servers) && publishes(0);
    if (!is_ready) throw std::runtime_error("the cluster was not discovered and published:\n" + server().log());
  }

  [[nodiscard]] sandbox::Server& operator[](std::size_t number) { return clusters_.front()[number]; }
  [[nodiscard]] DatabaseCluster& cluster() { return clusters_.front(); }
  [[nodiscard]] GroupOfServers& group() { return group_.value(); }
  [[nodiscard]] RunningServer& server() { return group_ ? (*group_)[group_->leader()] : *single_; }

  // GET /api/OPERATION/HOST/PORT…SUFFIX; the body.
  std::string order(const std::string& operation, const std::vector<std::size_t>& servers,
                    const std::string& suffix = "") {
    auto path = operation;
    for (const auto number : servers)
      path += "/" + (*this)[number].host() + "/" + std::to_string((*this)[number].port());
    return server().get(path + suffix).body;
  }

  [[nodiscard]] bool publishes(std::size_t number) {
    return support::wait_until(
        [&] { return published_master(consul, cluster().alias()) == (*this)[number].endpoint(); },
        std::chrono::seconds(30));
  }

  [[nodiscard]] bool is_writable(std::size_t number) {
    return (*this)[number].query("SELECT @@GLOBAL.read_only").scalar() == "0";
  }

  // Whether within 30 s it has all rows that the client was told were written.
  [[nodiscard]] bool has_rows_of(const Client& client, std::size_t number) {
    std::string rows = "0";
    const auto acknowledged = client.acknowledged();
    for (const auto& each : acknowledged) rows += "," + std::to_string(each.number);
    const auto question = "SELECT COUNT(*) FROM app.written WHERE number IN (" + rows + ")";
    return support::wait_until(
        [&] { return (*this)[number].query(question).scalar() == std::to_string(acknowledged.size()); },
        std::chrono::seconds(30));
  }

  sandbox::ConsulAgent consul{sandbox::found_or_skip(sandbox::find_consul())};

 private:
  Network network_{0, Network::Use::loopback};
  std::deque<DatabaseCluster> clusters_;
  std::optional<RunningServer> single_;
  std::optional<GroupOfServers> group_;
};

}  // namespace e2e
