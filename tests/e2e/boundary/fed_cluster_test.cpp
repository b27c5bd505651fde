// A cluster from `orchestrator setup` that also replicates from an outside source.
#include <boost/json.hpp>
#include <format>

#include "boundary/boundary.hpp"
#include "routine/newcomer.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

// Three servers, and a source with another GTID domain.
struct FedCluster {
  explicit FedCluster(sandbox::Flavour flavour)
      : user(flavour),
        legacy(network, {.alias = "legacy",
                         .flavour = flavour,
                         .servers = 1,
                         .first_host = 3,
                         .settings = source_settings(flavour)}) {
    forget_history(legacy);
  }

  // Starts the node with the file of setup, and an entry for the source.
  void add_source_account() {
    auto configuration = boost::json::parse(e2e::file_text(user.here + "/out/orchestrator.conf.json")).as_object();
    auto& entries = configuration["Servers"];
    (entries.is_array() ? entries.as_array() : entries.emplace_array())
        .insert(entries.as_array().begin(),
                boost::json::object{{"Match", "^" + source.endpoint() + "$"},
                                    {"ReplicationUser", sandbox::replication_account().name},
                                    {"ReplicationPassword", sandbox::replication_account().password}});
    user.nodes.clear();
    std::filesystem::create_directory(user.here + "/etc");
    std::ofstream(user.installed) << boost::json::serialize(configuration);
    start_node();
  }

  static std::vector<std::string> source_settings(sandbox::Flavour flavour) {
    return {flavour == sandbox::Flavour::mysql ? "binlog_format=ROW" : "gtid_domain_id=5", "binlog_format=ROW"};
  }
  void start_node() { user.start_node(user.here + "/etc"); }

  // Every running member gets the source's rows, and only the master has a channel from it.
  [[nodiscard]] bool is_fed() {
    const auto master = user.cluster.master();
    bool has_all = true;
    for (std::size_t number = 0; number < servers.size(); ++number) {
      auto& server = servers[number];
      has_all = has_all &&
                (!server.running() || (follows(server, source) &&
                                       support::wait_until([&] { return count_channels(server) == 1; }, patience)));
    }
    const auto* const name = is_mysql(source) ? "SHOW STATUS LIKE 'Rpl_semi_sync_%ca_status'"
                                              : "SHOW STATUS LIKE 'Rpl_semi_sync_slave_status'";
    const auto role = servers[master].query(name);
    if (!has_all) UNSCOPED_INFO(dba.run({"status", "shop"}).output << dba.log());
    return has_all && (role.empty() || role.text("Value") == "OFF");
  }

  e2e::Newcomer user;
  e2e::DatabaseCluster& servers = user.cluster.servers;
  e2e::Network network{4, e2e::Network::Use::loopback};
  e2e::DatabaseCluster legacy;
  sandbox::Server& source = legacy[0];
  Operator dba{
      [this](Command command) {
        command.insert(command.begin(), e2e::program("orchestrator-client"));
        return e2e::run({command, {{"ORCHESTRATOR_API", "http://127.0.0.1:" + std::to_string(user.port.port())}}});
      },
      [this] { return e2e::file_text(user.here + "/etc/log"); }};
};

void check_refusals(FedCluster& shop) {
  const auto name = shop.source.endpoint();
  CHECK(shop.dba.gets({"set-source", "shop", "127.0.0.1:1"}, 1, "cannot be checked from this node"));
  CHECK(shop.dba.gets({"set-source", "shop", "127.0.0.1:1", "--force"}, 1, "cannot replicate from 127.0.0.1:1"));
  CHECK(shop.dba.gets({"set-source", "shop", shop.servers[1].endpoint()}, 1, "has the server_id of the member"));
  CHECK(shop.dba.gets({"promote", "shop"}, 1, "is no standby"));
  CHECK(shop.dba.gets({"set-source", "shop", name, "--standby"}, 1, "has none of the transactions of"));
  CHECK(shop.dba.gets({"set-source", "shop", name, "--dry-run"}, 0, "CHANGE "));
  CHECK(count_channels(shop.servers[0]) == 0);
  CHECK_FALSE(is_read_only(shop.servers[0]));
  CHECK_FALSE(e2e::contains(shop.dba.run({"status", "shop"}).output, "set-source"));
}

// The source may have purged what waits in the relay log.
void check_unapplied_relay_log(FedCluster& shop, const std::string& candidate) {
  auto& master = shop.servers[shop.user.cluster.master()];
  const auto applier = [&](const std::string& verb) {
    master.execute(verb +
                   (is_mysql(master) ? " REPLICA SQL_THREAD FOR CHANNEL 'outside'" : " SLAVE 'outside' SQL_THREAD"));
  };
  applier("STOP");
  CHECK(shop.dba.sees({"switchover", "shop", candidate, "--dry-run"}, 1, "let it apply them first"));
  CHECK(shop.dba.gets({"switchover", "shop", candidate}, 1, "let it apply them first"));
  applier("START");
  REQUIRE(shop.is_fed());
}

// The channel of the old master starts with it, so rows of the source follow the extra transaction.
void check_rewind(FedCluster& shop) {
  const auto number = shop.user.cluster.master();
  auto& old = shop.servers[number];
  old.kill();
  REQUIRE(shop.is_fed());
  shop.user.nodes.clear();
  shop.servers.start(number);
  if (is_mysql(old)) old.execute("SET GLOBAL super_read_only = OFF");
  old.execute(is_mysql(old) ? "SET GLOBAL rpl_semi_sync_source_enabled = OFF"
                            : "SET GLOBAL rpl_semi_sync_master_enabled = OFF");
  old.execute("INSERT INTO app.written VALUES (-1)");
  REQUIRE(follows(old, shop.source));
  shop.start_node();
  REQUIRE(shop.dba.sees({"status", "shop"}, 1, "has transactions that the master lacks"));
  REQUIRE(shop.dba.sees({"rebuild", old.endpoint(), "--method", "rewind", "--accept-data-loss"}, 0, "rewound"));
  REQUIRE(shop.is_fed());
}

// The list of sources of such a channel would not move with the master.
void check_refuses_automatic_failover(FedCluster& shop) {
  auto& master = shop.servers[0];
  master.execute(
      std::format("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '{}', SOURCE_PORT = {}, SOURCE_AUTO_POSITION = 1, "
                  "SOURCE_CONNECTION_AUTO_FAILOVER = 1 FOR CHANNEL 'legacy'",
                  shop.source.host(), shop.source.port()));
  CHECK(shop.dba.sees({"set-source", "shop", shop.source.endpoint()}, 1, "has SOURCE_CONNECTION_AUTO_FAILOVER"));
  master.execute("RESET REPLICA ALL FOR CHANNEL 'legacy'");
}

void check_fed_cluster(sandbox::Flavour flavour) {
  FedCluster shop(flavour);
  shop.user.protect();
  shop.add_source_account();
  REQUIRE(shop.dba.sees({"status"}, 0, "semi-sync  yes"));
  const auto commands = guide_commands("Feed a cluster");
  REQUIRE(commands.size() == 3);
  e2e::Client feeder([&] { return shop.source.endpoint(); });
  REQUIRE(feeder.makes_progress(3, patience));
  check_refusals(shop);
  if (flavour == sandbox::Flavour::mysql) check_refuses_automatic_failover(shop);
  REQUIRE(shop.dba.gets(with_names(commands[0], {{"legacy:3306", shop.source.endpoint()}}), 0, "replicates from"));
  REQUIRE(shop.dba.sees(commands[1], 0, "the master also replicates from " + shop.source.endpoint()));
  REQUIRE(shop.is_fed());
  CHECK(shop.dba.gets({"all-instances"}, 0, ""));
  CHECK_FALSE(e2e::contains(shop.dba.run({"all-instances"}).output, shop.source.endpoint()));

  shop.servers[0].kill();
  REQUIRE(shop.is_fed());
  shop.servers.start(0);
  REQUIRE(shop.dba.sees({"status", "shop"}, 0, "semi-sync  yes"));
  REQUIRE(shop.is_fed());
  CHECK(shop.dba.gets({"audit-recovery", "shop"}, 0, "LOSSLESS"));

  check_unapplied_relay_log(shop, shop.servers[0].endpoint());
  REQUIRE(shop.dba.gets({"switchover", "shop", shop.servers[0].endpoint()}, 0, "is now the master"));
  REQUIRE(shop.is_fed());
  REQUIRE(shop.dba.sees({"drain", shop.servers[0].endpoint()}, 0, "can be stopped"));
  REQUIRE(shop.is_fed());
  REQUIRE(shop.dba.gets({"undrain", shop.servers[0].endpoint()}, 0, ""));
  REQUIRE(shop.dba.sees({"status", "shop"}, 0, "semi-sync  yes"));
  check_rewind(shop);

  feeder.stop();
  for (std::size_t number = 0; number < shop.servers.size(); ++number) {
    CHECK(support::wait_until([&] { return rows_of(shop.servers[number]) == rows_of(shop.source); }, patience));
  }
  shop.source.kill();
  CHECK(shop.dba.sees({"status", "shop"}, 1, "it does not replicate from " + shop.source.endpoint()));
  CHECK(shop.dba.gets(commands[2], 0, "has no outside source"));
  CHECK(count_channels(shop.servers[shop.user.cluster.master()]) == 0);
}

TEST_CASE("The outside channel follows the master through a crash, a switchover, a drain and a rewind") {
  check_fed_cluster(sandbox::Flavour::mariadb);
}

TEST_CASE("A MySQL master keeps its outside channel", "[.][mysql]") {
  check_fed_cluster(sandbox::Flavour::mysql);
}

TEST_CASE("setup writes the configuration of a second group with the accounts that a copy has") {
  e2e::Newcomer user(sandbox::Flavour::mariadb);
  const Command first{"--account", "guard", "--apply"};
  REQUIRE(user.setup(first).exit_status == 0);
  const auto east = user.here + "/out/orchestrator.conf.json";
  auto& source = user.cluster.servers[0];
  auto& master = user.cluster.servers[1];
  auto& replica = user.cluster.servers[2];
  const auto logged = source.query("SELECT @@gtid_binlog_pos").scalar();
  REQUIRE(support::wait_until([&] { return master.query("SELECT @@gtid_binlog_pos").scalar() == logged; }, patience));
  replica.execute("STOP REPLICA");
  replica.execute("CHANGE MASTER TO MASTER_HOST = '" + master.host() +
                  "', MASTER_PORT = " + std::to_string(master.port()));
  replica.execute("START REPLICA");
  REQUIRE(support::wait_until([&] { return !master.query("SHOW REPLICA HOSTS").empty(); }, patience));

  Command second{"setup", master.endpoint(), "--alias", "west", "--source", source.endpoint(), "--standby", "--apply"};
  second.insert(second.end(),
                {"--output", user.here + "/west", "--listen", "127.0.0.1:" + std::to_string(user.port.port())});
  auto with_name = second;
  with_name.insert(with_name.end(), {"--account", "guard"});
  CHECK(e2e::contains(user.administer(with_name).errors, "--accounts-from"));
  second.insert(second.end(), {"--accounts-from", east});
  const auto applied = user.administer(second);
  INFO(applied.output << applied.errors);
  REQUIRE(applied.exit_status == 0);
  CHECK(master.query("SELECT @@gtid_binlog_pos").scalar() == logged);

  user.start_node(user.here + "/west");
  const e2e::Client feeder([&] { return source.endpoint(); });
  source.execute("SET GLOBAL rpl_semi_sync_master_enabled = OFF");
  REQUIRE(user.shows("disable-semi-sync-replica " + master.endpoint(), ""));
  REQUIRE(user.shows("set-source " + master.endpoint() + " " + source.endpoint() + " --standby", "read-only standby"));
  CHECK(user.shows("which-cluster-master west", master.endpoint()));
  CHECK(follows(replica, source));
  CHECK(user.administer(second).exit_status == 0);
}

TEST_CASE("setup prepares a standby that replicates already, and logs nothing on it") {
  FedCluster shop(sandbox::Flavour::mariadb);
  auto& master = shop.servers[0];
  const auto source = shop.source.endpoint();
  master.execute("SET GLOBAL read_only = ON");
  master.execute("CHANGE MASTER TO MASTER_HOST = '" + shop.source.host() + "', MASTER_PORT = " +
                 std::to_string(shop.source.port()) + ", MASTER_USER = '" + sandbox::replication_account().name +
                 "', MASTER_PASSWORD = '" + sandbox::replication_account().password + "', MASTER_USE_GTID = slave_pos");
  master.execute("START REPLICA");
  const auto logged = master.query("SELECT @@gtid_binlog_state").scalar();
  CHECK(e2e::contains(shop.user.setup({"--standby"}).errors, "--standby needs --source"));
  const Command flags{"--source", source, "--standby", "--account", "guard", "--semi-sync", "wait", "--apply"};
  const auto applied = shop.user.setup(flags);
  REQUIRE(applied.exit_status == 0);
  CHECK(e2e::contains(applied.output, "set-source " + master.endpoint() + " " + source + " --standby"));
  CHECK(master.query("SELECT @@gtid_binlog_state").scalar() == logged);

  shop.add_source_account();
  const e2e::Client feeder([&] { return shop.source.endpoint(); });
  REQUIRE(follows(master, shop.source));
  REQUIRE(shop.dba.sees({"set-source", master.endpoint(), source, "--standby"}, 0, "which " + source + " lacks"));
  CHECK(shop.dba.sees({"status", "shop"}, 0, "is a read-only standby of " + source));
  shop.user.api = "http://127.0.0.1:" + std::to_string(shop.user.port.port());
  const auto repeated = shop.user.setup(flags);
  CHECK(repeated.exit_status == 0);
  master.kill();
  REQUIRE(shop.dba.sees({"audit-recovery", "shop"}, 0, "DeadMaster"));
  REQUIRE(follows(shop.servers[1], shop.source));
  REQUIRE(follows(shop.servers[2], shop.source));
  CHECK((is_read_only(shop.servers[1]) && is_read_only(shop.servers[2])));
}

}  // namespace
