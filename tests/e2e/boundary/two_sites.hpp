// Two sites with one orchestrator group each, of which one is a standby.
#pragma once

#include <csignal>

#include "boundary/boundary.hpp"
#include "certificates.hpp"
#include "topology/rewind.hpp"

namespace e2e::boundary {

inline std::vector<std::string> server_settings(const test::Certificate* certificate) {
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

// With `proxies`, each group knows only its own servers, and the other site's proxy.
enum class Link { direct, proxies_with_tls, proxies };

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

  void start(const std::string& hidden_servers) {
    node.configure(e2e::WatchedCluster::with_recovery(
        {{"ClusterNameToAlias", "{" + e2e::quoted(servers.name_pattern()) + ": " + e2e::quoted(servers.alias()) + "}"},
         {"RebuildSaveDirectory", e2e::quoted(directory.path().string())},
         {"Clusters", R"([{"Match": "*", "Durability": "wait"}])"},
         {"DiscoveryIgnoreReplicaHostnameFilters", "[" + e2e::quoted(hidden_servers) + "]"},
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

// The client writes to the site that was published last.
struct TwoSites {
  explicit TwoSites(sandbox::Flavour flavour, const std::string& east_version = {},
                    const std::string& west_version = {}, Link link = Link::direct)
      : east(network, "east", 0, flavour, east_version, link == Link::proxies_with_tls ? &certificate : nullptr),
        west(network, "west", 3, flavour, west_version, link == Link::proxies_with_tls ? &certificate : nullptr) {
    if (link != Link::direct) {
      east_address = east_proxy.emplace(east.servers[0]).address();
      west_address = west_proxy.emplace(west.servers[0]).address();
    }
    east.start(link == Link::proxies ? west.servers.name_pattern() : "^$");
    west.start(link == Link::proxies ? east.servers.name_pattern() : "^$");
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
                                                           {"https://orc4:3000", west.node.url()}});
  }

  // The nodes of these tests have no TLS, and admit everybody.
  [[nodiscard]] Command with_group_of_west(std::string name) {
    return {std::move(name), "east", "west", "--source", west_address, "--to-api", west.node.url()};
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

inline void check_changed(Site& from, Site& to) {
  CHECK(from.is_closed());
  CHECK(to.servers.waits_for_replicas(to.servers.find(to.master().endpoint()).value()));
  REQUIRE(to.dba.sees({"status"}, 0, "semi-sync  yes"));
  REQUIRE(from.dba.sees({"status"}, 0, "is a read-only standby"));
  CHECK(to.dba.gets({"audit-recovery", to.servers.alias()}, 0, "LOSSLESS"));
  CHECK(support::wait_until([&] { return to.published_epoch() > from.published_epoch(); }, patience));
}

}  // namespace e2e::boundary
