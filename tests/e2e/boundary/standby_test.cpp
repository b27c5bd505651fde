// Two sites with one orchestrator group each, of which one is a standby.
#include "boundary/boundary.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

struct Site {
  Site(const e2e::Network& network, const std::string& alias, std::size_t first_host, sandbox::Flavour flavour)
      : servers(network,
                e2e::WatchedCluster::available({.alias = alias,
                                                .flavour = flavour,
                                                .first_host = first_host,
                                                .semi_sync = sandbox::SemiSync::on,
                                                .settings = {"sync-binlog=1", "innodb-flush-log-at-trx-commit=1"}})) {
    forget_history(servers);
    servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  }

  // Each group sees only its own site.
  void start(const e2e::DatabaseCluster& other) {
    node.configure(e2e::WatchedCluster::with_recovery(
        {{"ClusterNameToAlias", "{" + e2e::quoted(servers.name_pattern()) + ": " + e2e::quoted(servers.alias()) + "}"},
         {"DiscoveryIgnoreReplicaHostnameFilters", "[" + e2e::quoted(other.name_pattern()) + "]"},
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

void change_site(Site& from, Site& to, const Command& close, const Command& promote) {
  const auto epoch = from.published_epoch();
  REQUIRE(from.dba.gets(close, 0, "read-only standby"));
  CHECK(from.is_closed());
  REQUIRE(to.dba.gets(promote, 0, "takes writes"));
  CHECK(to.servers.waits_for_replicas(to.servers.find(to.master().endpoint()).value()));
  REQUIRE(to.dba.sees({"status"}, 0, "semi-sync  yes"));
  REQUIRE(from.dba.sees({"status"}, 0, ""));
  CHECK(support::wait_until([&] { return to.published_epoch() > epoch; }, patience));
}

void check_two_sites(sandbox::Flavour flavour) {
  const e2e::Network network(6, e2e::Network::Use::loopback);
  Site east(network, "east", 0, flavour);
  Site west(network, "west", 3, flavour);
  east.start(west.servers);
  west.start(east.servers);
  std::atomic<Site*> active = &east;
  e2e::Client client([&] { return active.load()->published_master(); });
  REQUIRE(client.makes_progress(5, patience));
  auto commands = guide_commands("Move to another cluster or site");
  REQUIRE(commands.size() == 4);
  for (auto& command : commands) {
    command = with_names(command,
                         {{"east-db:3306", east.servers[0].endpoint()}, {"west-db:3306", west.servers[0].endpoint()}});
  }

  REQUIRE(west.dba.gets(commands[0], 0, "read-only standby"));
  REQUIRE(west.dba.sees(commands[1], 0, "is a read-only standby of " + east.servers[0].endpoint()));
  for (const auto& server : {west.servers[0].endpoint(), west.servers[1].endpoint()}) {
    CHECK(west.dba.gets({"set-writeable", server, "--force", "--accept-data-loss"}, 1, "use promote"));
  }
  CHECK(west.dba.gets({"remove-source", "west"}, 1, "use promote"));
  CHECK(west.dba.gets(commands[3], 1, "takes writes; make it read-only first"));
  CHECK(west.dba.gets({"promote", "west", "--allow", "second-writer"}, 1, "--accept-data-loss"));
  const auto epoch = east.published_epoch();
  CHECK(east.dba.gets({"promote", "east"}, 1, "is no standby"));
  check_standby_recovers(west, east);
  CHECK(east.published_epoch() < epoch + 100'000);  // a new origin would add the microseconds since the start

  change_site(east, west, commands[2], commands[3]);
  active = &west;
  REQUIRE(client.makes_progress(5, patience));
  REQUIRE(follows(east.servers[2], west.servers[0]));
  change_site(west, east, commands[0], {"promote", "east"});
  active = &east;
  REQUIRE(client.makes_progress(5, patience));
  client.stop();
  CHECK(std::stoull(east.servers[0].query("SELECT COUNT(*) FROM app.written").scalar()) >=
        client.acknowledged().size());
  for (std::size_t number = 0; number < west.servers.size(); ++number) {
    CHECK(support::wait_until([&] { return rows_of(west.servers[number]) == rows_of(east.servers[0]); }, patience));
  }

  east.node.kill();
  east.servers[0].kill();
  CHECK(west.dba.gets(commands[3], 1, "cannot be read"));
  CHECK(west.is_closed());
  REQUIRE(west.dba.gets({"promote", "west", "--accept-data-loss"}, 0, "takes writes"));
}

TEST_CASE("A standby fails over without taking writes, and the site changes twice without losing a row") {
  check_two_sites(sandbox::Flavour::mariadb);
}

TEST_CASE("A MySQL standby fails over, and the site changes twice", "[.][mysql]") {
  check_two_sites(sandbox::Flavour::mysql);
}

}  // namespace
