// Takeovers and failovers with default settings when packets are delayed or lost. Each case needs its own process, and
// prints the time without a writable master.
#include <iostream>

#include "catch.hpp"
#include "certificates.hpp"
#include "operations/supervised_cluster.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/packet_delay.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::SupervisedCluster;
using sandbox::Flavour;
using sandbox::PacketDelay;
using sandbox::SemiSync;

class DistantCluster : public SupervisedCluster {
 public:
  using SupervisedCluster::SupervisedCluster;

  // Return the longest gap between acknowledged writes.
  std::chrono::milliseconds take_over(std::size_t candidate) {
    return gap_of("takeover", [&] {
      const auto target = "/api/graceful-master-takeover-auto/shop/" + (*this)[candidate].host() + "/" +
                          std::to_string((*this)[candidate].port()) + "?report=true";
      const auto answer =
          sandbox::http_request({.host = server().host(), .port = server().port(), .target = target, .timeout = 120s});
      REQUIRE_THAT(answer.body, Catch::Contains(R"("End":"done")"));
      master_ = candidate;
    });
  }

  std::chrono::milliseconds fail_over(const std::string& how, void (sandbox::Server::*fault)()) {
    return gap_of(how + " master", [&] {
      const auto lost = (*this)[master_].endpoint();
      ((*this)[master_].*fault)();
      const auto published = [&] { return e2e::published_master(consul, "shop"); };
      const auto has_ended = [&] {
        return published() != lost && server().get("audit-recovery?activeOnly=true").body.starts_with("[]");
      };
      const bool is_replaced = support::wait_until(has_ended, 90s, 50ms);
      INFO(server().log());
      REQUIRE(is_replaced);
      CHECK_THAT(server().log(), !Catch::Contains("with errors"));
      master_ = cluster().find(published()).value();
    });
  }

  // The watches of the nodes connect after the discovery.
  void await_watch() {
    const auto is_watched = [&] { return order("master-view", {master_}) == "answers\n"; };
    REQUIRE(support::wait_until(is_watched, 60s, 50ms));
  }

 private:
  std::chrono::milliseconds gap_of(const std::string& what, const std::function<void()>& action) {
    e2e::Client client(consul, "shop",
                       {.lookup = e2e::ClientOptions::Lookup::after_errors,
                        .first_row = first_row_ += 1'000'000,
                        .pause_between_rows = 5ms});
    await_watch();
    REQUIRE(client.makes_progress(30, 60s));
    action();
    REQUIRE(client.makes_progress(5, 60s));
    client.stop();
    if (cluster().plan().semi_sync == SemiSync::on || what == "takeover") {
      CHECK(has_rows_of(client, master_));
    }
    std::cout << what << ": " << client.longest_pause().count() << " ms\n" << std::flush;
    return client.longest_pause();
  }

  std::size_t master_ = 0;
  std::uint64_t first_row_ = 1;
};

// Each login is refused without TLS and then repeated with it, which takes longer than the connect timeout.
void try_other_continent(Flavour flavour) {
  const PacketDelay delay(300ms, {.loss = 0.01});
  const sandbox::TemporaryDirectory directory;
  const test::CertificateAuthority authority(directory.path());
  const auto files = authority.issue("server", "IP:127.0.0.1");
  DistantCluster shop({.flavour = flavour,
                       .semi_sync = SemiSync::on,
                       .settings = {"ssl-ca=" + authority.certificate().string(),
                                    "ssl-cert=" + files.certificate.string(), "ssl-key=" + files.key.string()}},
                      {{"MySQLTopologySSLSkipVerify", "true"}});
  const auto accounts = shop[0].query("SELECT CONCAT(QUOTE(User), '@', QUOTE(Host)) FROM mysql.user WHERE User = '" +
                                      sandbox::recovery_account().name + "'");
  for (const auto& row : accounts.rows) {
    shop[0].execute("ALTER USER " + row.at(0).value() + " REQUIRE SSL");
  }
  shop.take_over(1);
  shop.fail_over("frozen", &sandbox::Server::freeze);
}

TEST_CASE("MariaDB is switched over and recovered at 300 ms, with TLS and packet loss", "[.distant-mariadb]") {
  try_other_continent(Flavour::mariadb);
}

TEST_CASE("MySQL is switched over and recovered at 300 ms, with TLS and packet loss", "[.distant-mysql]") {
  try_other_continent(Flavour::mysql);
}

TEST_CASE("a takeover stops writes for less than the round trip of one distant replica", "[.distant-replica]") {
  constexpr auto round_trip = 300ms;
  const PacketDelay delay(round_trip, {.only_address = "127.0.0.3"});
  DistantCluster shop({.servers = 4, .semi_sync = SemiSync::on});
  REQUIRE(shop[1].host() == "127.0.0.3");
  CHECK(shop.take_over(2) < round_trip);
  shop.fail_over("killed", &sandbox::Server::kill);
}

TEST_CASE("a group whose nodes are 70 ms apart switches over and recovers", "[.distant-group]") {
  const PacketDelay delay(70ms);
  DistantCluster shop({}, {}, SupervisedCluster::Nodes::three);
  for (std::size_t number = 0; number < shop.group().size(); ++number) {
    const auto address = shop.group().raft_address(number);
    PacketDelay::add_port(static_cast<std::uint16_t>(std::stoul(address.substr(address.rfind(':') + 1))));
    PacketDelay::add_port(shop.group().port(number));
  }
  shop.take_over(1);
  shop.take_over(2);
  shop.fail_over("killed", &sandbox::Server::kill);
}

}  // namespace
