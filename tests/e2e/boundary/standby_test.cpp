// Two sites with one orchestrator group each, of which one is a standby.
#include <csignal>

#include "boundary/boundary.hpp"
#include "certificates.hpp"
#include "topology/rewind.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

std::vector<std::string> server_settings(const test::Certificate* certificate) {
  std::vector<std::string> settings{"sync-binlog=1", "innodb-flush-log-at-trx-commit=1", "binlog-format=ROW"};
  if (certificate != nullptr) {
    settings.insert(settings.end(),
                    {"ssl-cert=" + certificate->certificate_file(), "ssl-key=" + certificate->key_file()});
  }
  return settings;
}

// Another address for a server, from which no connection tells where it leads.
struct Proxy {
  explicit Proxy(const sandbox::Server& server)
      : process({{"/usr/bin/env", "socat",
                  "TCP-LISTEN:" + std::to_string(port.port()) + ",bind=127.0.0.1,fork,reuseaddr,nodelay",
                  "TCP:" + server.endpoint() + ",nodelay"},
                 {},
                 {},
                 {}}) {
    REQUIRE(support::wait_until([&] { return sandbox::http_request({.port = port.port()}).connected; }, patience));
  }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(port.port()); }

  sandbox::PortLease port;
  sandbox::Process process;
};

enum class Link { direct, proxies_with_tls };

struct Site {
  Site(const e2e::Network& network, const std::string& alias, std::size_t first_host, sandbox::Flavour flavour,
       const std::string& version, const test::Certificate* certificate)
      : servers(network, e2e::WatchedCluster::available({.alias = alias,
                                                         .flavour = flavour,
                                                         .first_host = first_host,
                                                         .semi_sync = sandbox::SemiSync::on,
                                                         .settings = server_settings(certificate),
                                                         .version = version})) {
    const auto release = topology::parse_server_version(servers[0].query("SELECT @@version").scalar(), "");
    for (const auto& each : topology::rewind_privileges(release))
      servers[0].execute("GRANT " + each + " ON *.* TO recovery");
    const auto* const logged =
        flavour == sandbox::Flavour::mysql ? "SELECT @@gtid_executed" : "SELECT @@gtid_binlog_pos";
    for (const std::size_t number : {1U, 2U}) {
      REQUIRE(support::wait_until(
          [&] { return servers[number].query(logged).scalar() == servers[0].query(logged).scalar(); }, patience));
    }
    begin_with_shared_history(servers);
    servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  }

  void start() {
    node.configure(e2e::WatchedCluster::with_recovery(
        {{"ClusterNameToAlias", "{" + e2e::quoted(servers.name_pattern()) + ": " + e2e::quoted(servers.alias()) + "}"},
         {"RebuildSaveDirectory", e2e::quoted(directory.path().string())},
         {"Clusters", R"([{"Match": "*", "Durability": "wait"}])"},
         {"AutoRejoinDeposedMaster", "true"},
         {"RecoverNonWriteableMaster", "true"},
         {"PublishMasterProcesses",
          e2e::one_command("printf '%s:%s %s' {masterHost} {masterPort} {epoch} >" + published.string())}}));
    node.start();
    REQUIRE(node.discover(servers[0], servers.size()));
    REQUIRE(dba.sees({"status"}, 0, "semi-sync  yes"));
  }

  [[nodiscard]] sandbox::Server& master() {
    const auto name = node.answer({"which-cluster-master", servers.alias()});
    return servers[servers.find(name.substr(0, name.find('\n'))).value()];
  }
  [[nodiscard]] bool is_closed() {
    for (std::size_t number = 0; number < servers.size(); ++number) {
      if (servers[number].running() && !is_read_only(servers[number])) return false;
    }
    return true;
  }
  [[nodiscard]] std::string published_master() const {
    const auto text = e2e::file_text(published);
    return text.substr(0, text.find(' '));
  }
  // 0 while the command is writing the file.
  [[nodiscard]] std::uint64_t published_epoch() const {
    const auto text = e2e::file_text(published);
    return e2e::contains(text, " ") ? std::stoull(text.substr(text.find(' '))) : 0;
  }

  sandbox::TemporaryDirectory directory;
  std::filesystem::path published = directory.path() / "master";
  e2e::DatabaseCluster servers;
  e2e::RunningServer node;
  Operator dba = operator_of(node);
};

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

// The client writes to the site that was published last.
struct TwoSites {
  explicit TwoSites(sandbox::Flavour flavour, const std::string& east_version = {},
                    const std::string& west_version = {}, Link link = Link::direct)
      : east(network, "east", 0, flavour, east_version, link == Link::direct ? nullptr : &certificate),
        west(network, "west", 3, flavour, west_version, link == Link::direct ? nullptr : &certificate) {
    if (link == Link::proxies_with_tls) {
      east_address = east_proxy.emplace(east.servers[0]).address();
      west_address = west_proxy.emplace(west.servers[0]).address();
    }
    east.start();
    west.start();
    REQUIRE(support::wait_until([&] { return east.published_epoch() > 0 && west.published_epoch() > 0; }, patience));
    std::filesystem::remove(west.published);
    client.emplace(
        [this] { return (west.published_epoch() > east.published_epoch() ? west : east).published_master(); });
    REQUIRE(west.dba.gets(command("Build a standby", 0), 0, "read-only standby"));
    REQUIRE(west.dba.sees(command("Build a standby", 1), 0, "is a read-only standby of " + east_address));
  }

  [[nodiscard]] Command command(const std::string& heading, std::size_t number) {
    return with_names(guide_commands(heading).at(number), {{"east-db:3306", east_address},
                                                           {"west-db:3306", west_address},
                                                           {"db1:3306", east.servers[0].endpoint()},
                                                           {"db2:3306", east.servers[1].endpoint()},
                                                           {"https://orc-west:3000", west.node.url()}});
  }

  void check_no_row_is_lost() {
    REQUIRE(client->makes_progress(5, patience));
    client->stop();
    CHECK(e2e::has_rows_of(*client, east.servers[0]));
    for (std::size_t number = 0; number < west.servers.size(); ++number) {
      CHECK(support::wait_until([&] { return rows_of(west.servers[number]) == rows_of(east.servers[0]); }, patience));
    }
  }

  const e2e::Network network{6, e2e::Network::Use::loopback};
  const test::Certificate certificate{test::Subject()};
  Site east;
  Site west;
  std::string east_address = east.servers[0].endpoint();  // for the other site
  std::string west_address = west.servers[0].endpoint();
  std::optional<Proxy> east_proxy;
  std::optional<Proxy> west_proxy;
  std::optional<e2e::Client> client;
};

void check_changed(Site& from, Site& to) {
  CHECK(from.is_closed());
  CHECK(to.servers.waits_for_replicas(to.servers.find(to.master().endpoint()).value()));
  REQUIRE(to.dba.sees({"status"}, 0, "semi-sync  yes"));
  REQUIRE(from.dba.sees({"status"}, 0, "is a read-only standby"));
  CHECK(to.dba.gets({"audit-recovery", to.servers.alias()}, 0, "LOSSLESS"));
  CHECK(support::wait_until([&] { return to.published_epoch() > from.published_epoch(); }, patience));
}

void check_two_sites(sandbox::Flavour flavour) {
  TwoSites sites(flavour);
  auto& east = sites.east;
  auto& west = sites.west;
  auto& client = *sites.client;
  const auto promote = sites.command("Change the site", 2);
  for (const auto& server : {west.servers[0].endpoint(), west.servers[1].endpoint()}) {
    CHECK(west.dba.gets({"set-writeable", server, "--force", "--accept-data-loss"}, 1, "use promote"));
  }
  CHECK(west.dba.gets({"remove-source", "west"}, 1, "use promote"));
  CHECK(west.dba.gets(promote, 1, "takes writes; make it read-only first"));
  CHECK(west.dba.gets({"promote", "west", "--allow", "second-writer"}, 1, "--accept-data-loss"));
  CHECK(east.dba.gets({"promote", "east"}, 1, "is no standby"));
  REQUIRE(east.dba.sees({"status", "east"}, 0, " standby "));
  CHECK(east.dba.gets({"stop-replica", west.servers[1].endpoint()}, 1, "is a guest"));
  check_standby_recovers(west, east);

  REQUIRE(west.dba.gets({"stop-replica", west.servers[0].endpoint()}, 0, ""));
  CHECK(east.dba.gets(sites.command("Change the site", 0), 1, "does not replicate"));
  CHECK_FALSE(east.is_closed());
  REQUIRE(west.dba.gets({"start-replica", west.servers[0].endpoint()}, 0, ""));
  REQUIRE(follows(west.servers[0], east.servers[0]));

  REQUIRE(east.dba.gets(sites.command("Change the site", 0), 0, "LOSSLESS"));
  check_changed(east, west);
  CHECK(east.dba.gets(sites.command("Change the site", 0), 0, "takes writes already"));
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
  REQUIRE(east.dba.sees({"status", "east"}, 0, " standby "));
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
  CHECK(east.dba.gets(sites.command("Change the site", 1), 1, "lacks"));
  for (const std::size_t number : {1U, 2U, 3U})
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
  REQUIRE(east.dba.gets(sites.command("Change the site", 0), 0, "LOSSLESS"));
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
  auto change = sites.command("Change the site", 0);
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
  sites.west.servers[0].execute("SET STATEMENT gtid_domain_id = 9 FOR CREATE DATABASE stray");
  CHECK(sites.east.dba.gets(sites.command("Change the site", 0), 1, "--allow errant-transactions"));
  CHECK_FALSE(sites.east.is_closed());
}

TEST_CASE("A lost site stays read-only when it returns, and is rewound to a standby") {
  check_lost_site(sandbox::Flavour::mariadb);
}

TEST_CASE("A lost MySQL site is rewound to a standby", "[.][mysql]") {
  check_lost_site(sandbox::Flavour::mysql);
}

}  // namespace
