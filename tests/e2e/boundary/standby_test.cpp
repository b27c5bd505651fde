// A standby, its promotion and the loss of a site, between groups that are not paired beforehand.
#include "boundary/two_sites.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

void check_standby_recovers(Site& west, Site& east) {
  west.servers[2].kill();
  west.servers[0].kill();
  REQUIRE(west.dba.sees({"audit-recovery", "west"}, 0, "DeadMaster"));
  REQUIRE(follows(west.servers[1], east.servers[0]));
  west.servers.start(2);
  REQUIRE(follows(west.servers[2], east.servers[0]));
  CHECK(west.is_closed());
  west.servers.start(0);
  REQUIRE(west.dba.sees({"ack-cluster-recoveries", "west", "-r", "seen"}, 0, ""));
  REQUIRE(west.dba.sees({"status", "west"}, 0, "is a read-only standby of"));
  REQUIRE(west.dba.gets({"switchover", "west", west.servers[0].endpoint()}, 0, "is now the master"));
  for (std::size_t number = 0; number < west.servers.size(); ++number) {
    REQUIRE(follows(west.servers[number], east.servers[0]));
    CHECK(support::wait_until([&] { return count_channels(west.servers[number]) == 1; }, patience));
  }
  CHECK(west.is_closed());
}

void check_two_sites(sandbox::Flavour flavour) {
  TwoSites sites(flavour);
  auto& east = sites.east;
  auto& west = sites.west;
  auto& client = *sites.client;
  const auto promote = sites.command("Change the site", 3);
  for (const auto& server : {west.servers[0].endpoint(), west.servers[1].endpoint()}) {
    CHECK(west.dba.gets({"set-writeable", server, "--force", "--accept-data-loss"}, 1, "use promote"));
  }
  CHECK(west.dba.gets({"remove-source", "west"}, 1, "use promote"));
  CHECK(west.dba.gets(promote, 1, "takes writes; make it read-only first"));
  CHECK(west.dba.gets({"promote", "west", "--allow", "second-writer"}, 1, "--accept-data-loss"));
  CHECK(east.dba.gets({"promote", "east"}, 1, "is no standby"));
  REQUIRE(east.dba.sees({"status", "east"}, 1, " standby "));
  CHECK(east.dba.gets({"stop-replica", west.servers[1].endpoint()}, 1, "is a guest"));
  check_standby_recovers(west, east);

  REQUIRE(west.dba.gets({"stop-replica", west.servers[0].endpoint()}, 0, ""));
  CHECK(east.dba.gets(sites.with_group_of_west("switch-site"), 1, "does not replicate"));
  CHECK_FALSE(east.is_closed());
  REQUIRE(west.dba.gets({"start-replica", west.servers[0].endpoint()}, 0, ""));
  REQUIRE(follows(west.servers[0], east.servers[0]));

  REQUIRE(east.dba.gets(sites.with_group_of_west("switch-site"), 0, "LOSSLESS"));
  check_changed(east, west);
  CHECK(east.dba.gets(sites.with_group_of_west("switch-site"), 0, "takes writes already"));
  REQUIRE(client.makes_progress(5, patience));
  REQUIRE(follows(east.servers[2], west.servers[0]));
  REQUIRE(west.dba.gets(sites.command("Build a standby", 0), 0, "read-only standby"));
  REQUIRE(west.dba.sees({"status"}, 2, "no site takes writes"));
  REQUIRE(east.dba.sees({"status"}, 2, "orchestrator-client promote east"));
  REQUIRE(east.dba.gets({"promote", "east"}, 0, "takes writes"));
  check_changed(west, east);
  sites.check_no_row_is_lost();
}

void check_lost_site(sandbox::Flavour flavour) {
  TwoSites sites(flavour);
  auto& east = sites.east;
  auto& west = sites.west;
  REQUIRE(east.dba.sees({"status", "east"}, 1, " standby "));
  REQUIRE(follows(west.servers[0], east.servers[0]));
  west.servers[0].execute(is_mysql(west.servers[0]) ? "STOP REPLICA" : "STOP ALL REPLICAS");
  REQUIRE(follows(east.servers[1], east.servers[0]));
  REQUIRE(east.dba.gets({"retire", east.servers[2].endpoint()}, 0, ""));
  east.node.kill();
  east.servers[0].kill();
  east.servers[1].kill();

  CHECK(west.dba.gets({"promote", "west"}, 1, "cannot be read"));
  CHECK(west.is_closed());
  REQUIRE(west.dba.gets(sites.command("When a site is lost", 0), 0, "takes writes"));
  CHECK(west.dba.gets({"audit-recovery", "west"}, 0, "UNKNOWN"));
  REQUIRE(sites.client->makes_progress(5, patience));

  east.servers.start(0);
  east.servers.start(1);
  west.node.freeze();
  west.servers[0].freeze();
  east.node.start();
  REQUIRE(east.dba.sees({"status", "east"}, 2, "the master of its standby does not answer"));
  REQUIRE(east.is_closed());
  west.servers[0].thaw();
  west.node.signal(SIGCONT);
  REQUIRE(east.dba.sees({"status", "east"}, 2, "takes writes at another site"));
  CHECK(east.is_closed());
  CHECK(east.dba.gets(sites.command("Change the site", 2), 1, "lacks"));
  for (const std::size_t number : {3U, 1U, 2U})
    REQUIRE(east.dba.gets(sites.command("When a site is lost", number), 0, ""));
  REQUIRE(east.dba.sees({"status", "east"}, 0, "is a read-only standby"));
  sites.client->stop();
  for (const std::size_t number : {0U, 1U}) {
    CHECK(support::wait_until([&] { return rows_of(east.servers[number]) == rows_of(west.servers[0]); }, patience));
  }
}

void check_sites_behind_proxies(sandbox::Flavour flavour) {
  TwoSites sites(flavour, {}, {}, Link::proxies_with_tls);
  auto& east = sites.east;
  auto& west = sites.west;
  const auto uses_tls = [](sandbox::Server& master) {
    const auto status = master.query(is_mysql(master) ? "SHOW REPLICA STATUS" : "SHOW ALL REPLICAS STATUS");
    return status.text(is_mysql(master) ? "Source_SSL_Allowed" : "Master_SSL_Allowed") == "Yes";
  };
  REQUIRE(follows(west.servers[0], east.servers[0]));
  CHECK(uses_tls(west.servers[0]));
  CHECK(west.dba.gets({"promote", "west"}, 1, "takes writes; make it read-only first"));
  REQUIRE(east.dba.gets(sites.with_group_of_west("switch-site"), 0, "LOSSLESS"));
  check_changed(east, west);
  REQUIRE(follows(east.servers[2], west.servers[0]));
  CHECK(uses_tls(east.servers[0]));
  REQUIRE(west.dba.gets({"switch-site", "west", "east", "--source", sites.east_address, "--to-api", east.node.url()}, 0,
                        "LOSSLESS"));
  check_changed(west, east);
  sites.check_no_row_is_lost();
}

TEST_CASE("Sites that see each other through proxies, with TLS, change twice without losing a row") {
  check_sites_behind_proxies(sandbox::Flavour::mariadb);
}

TEST_CASE("MySQL sites that see each other through proxies change twice", "[.][mysql]") {
  check_sites_behind_proxies(sandbox::Flavour::mysql);
}

TEST_CASE("A standby fails over without taking writes, and the site changes twice without losing a row") {
  check_two_sites(sandbox::Flavour::mariadb);
}

TEST_CASE("A MySQL standby fails over, and the site changes twice", "[.][mysql]") {
  check_two_sites(sandbox::Flavour::mysql);
}

TEST_CASE("MySQL 8.0 is upgraded to 8.4 through a new cluster, and the way back works", "[.][mysql]") {
  TwoSites sites(sandbox::Flavour::mysql, "8.0.33", "8.4.2");
  auto& east = sites.east;
  auto& west = sites.west;
  auto change = sites.with_group_of_west("switch-site");
  CHECK(east.dba.gets(change, 1, "--allow version"));
  CHECK_FALSE(east.is_closed());
  change.insert(change.end(), {"--allow", "version"});
  REQUIRE(east.dba.gets(change, 0, "LOSSLESS"));
  check_changed(east, west);
  REQUIRE(follows(east.servers[2], west.servers[0]));
  REQUIRE(west.dba.gets({"switch-site", "west", "east", "--to-api", east.node.url()}, 0, "LOSSLESS"));
  check_changed(west, east);
  sites.check_no_row_is_lost();
}

TEST_CASE("A change of site is refused if the standby has a transaction of its own") {
  TwoSites sites(sandbox::Flavour::mariadb);
  REQUIRE(follows(sites.west.servers[0], sites.east.servers[0]));
  REQUIRE(sites.east.dba.sees({"status", "east"}, 1, "its standby is not paired"));
  sites.west.servers[0].execute("SET STATEMENT gtid_domain_id = 9 FOR CREATE DATABASE stray");
  CHECK(sites.west.dba.sees({"status", "west"}, 1, "has errant transactions"));
  CHECK(sites.east.dba.gets(sites.with_group_of_west("switch-site"), 1, "is in doubt"));
  REQUIRE(sites.west.dba.gets({"accept-data", sites.west.servers[0].endpoint(), "-r", "compared"}, 0, ""));
  CHECK(sites.east.dba.gets(sites.with_group_of_west("switch-site"), 1, "--allow errant-transactions"));
  CHECK_FALSE(sites.east.is_closed());
}

TEST_CASE("A lost site stays read-only when it returns, and is rewound to a standby") {
  check_lost_site(sandbox::Flavour::mariadb);
}

TEST_CASE("A lost MySQL site is rewound to a standby", "[.][mysql]") {
  check_lost_site(sandbox::Flavour::mysql);
}

}  // namespace
