// A supervised pair for the tests of data in doubt.
#pragma once

#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace fencing {

using namespace std::chrono_literals;
using sandbox::Flavour;

// A pair with 50 rows.
class Pair : public e2e::SupervisedCluster {
 public:
  explicit Pair(Flavour flavour, e2e::Settings settings = {}, std::vector<std::string> options = {},
                std::size_t servers = 2)
      : SupervisedCluster({.flavour = flavour,
                           .servers = servers,
                           .semi_sync = sandbox::SemiSync::on,
                           .settings = std::move(options)},
                          with_rejoin(std::move(settings))) {
    for (int row = 1; row <= 50; ++row)
      (*this)[0].execute("INSERT INTO app.written VALUES (" + std::to_string(row) + ")");
    REQUIRE(catches_up(1, 0));
    cluster().set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  }

  [[nodiscard]] bool catches_up(std::size_t replica, std::size_t source) {
    return awaits([&] { return sandbox::caught_up((*this)[replica], (*this)[source]); });
  }
  // Until the node has noticed it. A process that has just started cannot be told from the next one.
  [[nodiscard]] bool relaxes(std::size_t number, const std::string& assignment) {
    const auto seen = server().log().size();
    (*this)[number].execute("SET GLOBAL " + assignment);
    return awaits([&] {
      return e2e::contains(server().log().substr(seen), "a crash of " + (*this)[number].endpoint()) &&
             std::stoi((*this)[number].query("SHOW STATUS LIKE 'Uptime'").text("Value")) > 2;
    });
  }
  [[nodiscard]] bool shows(const std::string& text) {
    return awaits([&] { return e2e::contains(server().client({"status", "shop"}).output, text); });
  }
  [[nodiscard]] bool logs(const std::string& text) {
    return awaits([&] { return e2e::contains(server().log(), text); });
  }
  // After a probe that shows the latest change.
  [[nodiscard]] bool is_ready() {
    order("refresh", {1});
    order("refresh", {0});
    return awaits([&] {
      return server().client({"failover-readiness"}).exit_status == 0 &&
             !e2e::contains(server().client({"status", "shop"}).output, "diverged");
    });
  }
  [[nodiscard]] bool records(const std::string& verdict) {
    return awaits([&] { return e2e::contains(server().client({"audit-recovery", "shop"}).output, verdict); });
  }
  [[nodiscard]] int run(const std::vector<std::string>& command) { return server().client(command).exit_status; }
  [[nodiscard]] std::string rows_on(std::size_t number) {
    return (*this)[number].query("SELECT COUNT(*) FROM app.written").scalar();
  }

 private:
  static e2e::Settings with_rejoin(e2e::Settings settings) {
    settings.emplace("AutoRejoinDeposedMaster", "true");
    return settings;
  }
  bool awaits(const std::function<bool()>& condition) {
    const bool holds = support::wait_until(condition, 30s, 100ms);
    if (!holds) UNSCOPED_INFO(server().client({"status", "shop"}).output << server().log());
    return holds;
  }
};

}  // namespace fencing
