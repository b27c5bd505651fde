// One group with several clusters: their accounts and policies, rotating secrets, and nodes that agree.
#include <boost/json.hpp>

#include "certificates.hpp"
#include "failover/watched_cluster.hpp"
#include "group_of_servers.hpp"
#include "orchestrator/setup.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::patience;
using orchestrator::blocking;

bool group_shows(const e2e::GroupOfServers& group, const std::vector<std::string>& command, int status,
                 const std::string& text) {
  e2e::ProgramRun last;
  const bool has_matched = support::wait_until(
      [&] {
        last = group.client(command);
        return last.exit_status == status && e2e::contains(last.output, text);
      },
      patience, 200ms);
  if (!has_matched) UNSCOPED_INFO(last.output << last.errors);
  return has_matched;
}

void prepare(e2e::WatchedCluster& cluster, orchestrator::setup::Options options) {
  options.seed = {cluster.servers[0].host(), cluster.servers[0].port()};
  options.administrator = {sandbox::root_account().name, sandbox::root_account().password};
  options.rebuild = orchestrator::setup::Rebuild::off;
  const auto planned = orchestrator::setup::plan(options);
  const auto applied = planned ? orchestrator::setup::apply(*planned) : planned.error();
  REQUIRE((applied ? "" : applied.error().context) == "");
  CHECK_FALSE(orchestrator::setup::apply(*planned));
}

// Returns the successor.
std::size_t fail_over_under_writes(e2e::WatchedCluster& cluster) {
  auto& master = cluster.servers[cluster.master()];
  e2e::Client client([&master] { return master.endpoint(); });
  REQUIRE(client.makes_progress(10, patience));
  master.kill();
  const auto successor = cluster.master();
  client.stop();
  CHECK(cluster.has_rows_of(client, successor));
  return successor;
}

void check_two_clusters(sandbox::Flavour second) {
  const sandbox::TemporaryDirectory directory;
  const auto& here = directory.path();
  const test::CertificateAuthority authority(here);
  const auto certificate = authority.issue("pay", "IP:127.0.0.2,IP:127.0.0.3,IP:127.0.0.4");
  e2e::WatchedCluster shop;
  e2e::WatchedCluster pay(
      {.flavour = second,
       .settings = {"ssl-cert=" + certificate.certificate.string(), "ssl-key=" + certificate.key.string()}});
  prepare(shop, {.alias = "shop", .account = "guard", .output = here});
  auto keys = boost::json::parse(e2e::file_text(here / "orchestrator.conf.json")).as_object();
  keys.erase("ListenAddress");
  e2e::Settings settings;
  for (const auto& [key, value] : keys) settings[key] = boost::json::serialize(value);
  e2e::GroupOfServers group(3, settings);
  group.start();

  prepare(pay, {.ca_file = authority.certificate(),
                .alias = "pay",
                .semi_sync = orchestrator::setup::SemiSync::lose,
                .account = "teller",
                .output = here,
                .group = {.urls = group[0].url()}});
  pay.servers[0].execute("ALTER USER teller REQUIRE SSL");
  auto entries = boost::json::parse(e2e::file_text(here / "pay.entry.json")).at("Servers");
  auto& password = entries.at(0).at("MySQLTopologyPassword");
  std::ofstream(here / "password") << std::string(password.as_string());
  password = "${file:" + (here / "password").string() + "}";
  for (std::size_t node = 0; node < group.size(); ++node)
    group[node].configure({{"Servers", boost::json::serialize(entries)}});
  REQUIRE(group_shows(group, {"reload"}, 0, "Reloaded"));
  REQUIRE(group_shows(group, {"status", "pay"}, 0, "From the entry alias=pay: Durability lose"));
  REQUIRE(group_shows(group, {"status", "shop"}, 0, "From the entry alias=shop: Durability wait"));

  std::ofstream(here / "password") << "Rotated-1\n";
  CHECK(group_shows(group, {"status"}, 1, "can log in only with its previous password"));
  CHECK(group_shows(group, {"status"}, 1, "the password is from " + (here / "password").string()));
  pay.servers[0].execute("ALTER USER teller IDENTIFIED BY 'Rotated-1'");
  REQUIRE(group_shows(group, {"status"}, 0, "survives 1 more failure"));
  auto& leader = group[group.leader()];
  CHECK_THAT(leader.log() + e2e::file_text(leader.state_file()) + group.command(0, {"-c", "dump-config"}).output,
             !Contains("Rotated-1"));
  leader.kill();

  REQUIRE(group_shows(group, {"failover-readiness"}, 0, "pay"));
  fail_over_under_writes(shop);
  fail_over_under_writes(pay);
  pay.servers.start(0);  // it rejoins with the replication account of its entry
  CHECK(support::wait_until([&] { return e2e::occurrences(group.client({"topology", "pay"}).output, ",ok,") == 3; },
                            patience, 200ms));
}

}  // namespace

TEST_CASE("Two clusters with their own accounts, TLS and durability fail over after a rotation and an election") {
  check_two_clusters(sandbox::Flavour::mariadb);
}

TEST_CASE("So do a MariaDB and a MySQL cluster", "[.][mysql]") {
  check_two_clusters(sandbox::Flavour::mysql);
}

TEST_CASE("A master is replaced at each step of a rotation") {
  const std::string step = GENERATE("files", "corrected files", "servers", "lost files");
  CAPTURE(step);
  e2e::WatchedCluster cluster({.semi_sync = sandbox::SemiSync::on});
  const std::map<std::string, sandbox::Account> accounts{{"MySQLTopologyPassword", sandbox::recovery_account()},
                                                         {"ReplicationPassword", sandbox::replication_account()}};
  e2e::Settings settings;
  for (const auto& [key, account] : accounts) {
    std::ofstream(cluster.directory.path() / key) << account.password;
    settings[key] = e2e::quoted("${file:" + (cluster.directory.path() / key).string() + "}");
  }
  cluster.start(settings);
  for (const auto& [key, account] : accounts) {
    const auto file = cluster.directory.path() / key;
    const auto write = [&](const char* password) {
      const auto readings = [&] {
        return e2e::occurrences(cluster.node.log(), "a new secret was read from " + file.string());
      };
      const auto before = readings();
      std::ofstream(file) << password;
      REQUIRE(support::wait_until([&] { return readings() > before; }, patience));
    };
    if (step == "corrected files") write("Mistyped-1");
    write("Rotated-1");
    if (step == "servers" || step == "lost files")
      cluster.servers[0].execute("ALTER USER " + account.name + " IDENTIFIED BY 'Rotated-1'");
    if (step == "lost files") {
      std::filesystem::remove(file);
      CHECK(cluster.logs(file.string() + " is empty or cannot be read"));
    }
  }
  const auto successor = fail_over_under_writes(cluster);
  const auto follows = [&] {
    const auto status = cluster.servers[3 - successor].query("SHOW SLAVE STATUS");
    return status.text("Slave_IO_Running") == "Yes" && status.text("Master_Host") == cluster.servers[successor].host();
  };
  CHECK(support::wait_until(follows, patience));
}

TEST_CASE("Health names a voter that differs or cannot log in, and a reload checks all nodes first") {
  e2e::WatchedCluster cluster({.servers = 2});
  e2e::GroupOfServers group(3, e2e::WatchedCluster::with_recovery({}));
  group[2].configure({{"MySQLTopologyPassword", R"("outdated")"}, {"MaxLostTransactions", "7"}});
  group.start();
  REQUIRE(group.let_lead(0));
  REQUIRE(group[0].discover(cluster.servers[0], 2));
  CHECK(group_shows(group, {"status"}, 1, "its settings differ in MaxLostTransactions\n"));
  CHECK(group_shows(group, {"status"}, 1, "cannot log in"));
  CHECK(group_shows(group, {"status"}, 1, "survives 0 more failures"));

  const auto control = orchestrator::Client::create({.urls = group[1].url()}).value();
  group[2].configure(e2e::WatchedCluster::with_recovery({{"MaxLostTransactions", "7"}}));
  group[0].configure({{"Servers", R"([{"Match": "^pay-", "MySQLTopologyUser": "pay"}])"}});
  CHECK_THAT(blocking(control->reload()).error().message, Contains("^pay-") && Contains("no node was reloaded"));
  CHECK_THAT(group[2].log(), !Contains("read again"));
  group[0].configure({{"Servers", "[]"}, {"MaxLostTransactions", "7"}});
  group[1].configure({{"MaxLostTransactions", "7"}});
  CHECK(blocking(control->reload()));
  CHECK(group_shows(group, {"status"}, 0, "survives 1 more failure"));
}

TEST_CASE("protect and pause outlast a restart and a change of master, and an entry sets the cluster's policy") {
  e2e::WatchedCluster cluster;
  cluster.start({{"RecoverMasterClusterFilters", "[]"},
                 {"AuditToBackendDB", "true"},
                 {"Clusters", R"([{"Match": "alias=shop", "RecoveryPeriodBlockSeconds": 0}])"}});
  const auto control = orchestrator::Client::create({.urls = cluster.node.url()}).value();
  CHECK(blocking(control->protect("unknown")).error().code == orchestrator::ControlErrc::not_found);
  CHECK(cluster.node.client({"protect", "shop", "--durability", "always"}).exit_status == 1);
  REQUIRE(blocking(control->protect("shop")));
  REQUIRE(cluster.shows({"status", "shop"}, 0, "From protect by"));
  REQUIRE(cluster.node.client({"pause", "shop", "-r", "new disks"}).exit_status == 0);
  cluster.node.kill();
  cluster.node.start();
  REQUIRE(cluster.shows({"status"}, 1, "new disks"));

  cluster.servers[0].kill();
  REQUIRE(cluster.shows({"status"}, 2, "its master is down"));
  REQUIRE(cluster.logs("is not recovered"));
  CHECK(blocking(control->recoveries()).value().empty());
  REQUIRE(blocking(control->pause("shop", "almost done", 1s)));
  const auto successor = cluster.master();
  REQUIRE(cluster.shows({"failover-readiness", "shop"}, 0, cluster.servers[successor].endpoint()));
  cluster.servers[successor].kill();
  CHECK(cluster.master() == 3 - successor);
  CHECK(cluster.shows({"unprotect", "shop"}, 0, "is only watched"));
  CHECK_THAT(cluster.node.answer({"audit"}), Contains("\tprotect\t") && Contains("\tpause\t"));
}
