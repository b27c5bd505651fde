// PublishMasterProcesses, and the examples that are shipped for it.
#include <iterator>
#include <list>

#include "failover/watched_cluster.hpp"
#include "group_of_servers.hpp"
#include "routing/manual.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::patience;

e2e::ClusterPlan semi_sync_plan() {
  return {.semi_sync = sandbox::SemiSync::on};
}

e2e::ProgramRun shell(const std::string& command, std::map<std::string, std::string> environment = {}) {
  return e2e::run({{"/bin/bash", "-c", "PATH=$PATH:/usr/sbin; " + command}, std::move(environment)});
}

void need(const std::string& programs) {
  if (shell("type " + programs).exit_status != 0) support::skip_test("One of these is not there: " + programs);
}

// A takeover, a time without orchestrator, a failover, and a command from a deposed leader.
void check_that_writes_follow(e2e::WatchedCluster& cluster, const std::string& command,
                              std::function<std::string()> find_master) {
  cluster.start({{"PublishMasterProcesses", e2e::one_command(command)}});
  e2e::Client client(std::move(find_master));
  const auto writes = [&] {
    const bool has_written = client.makes_progress(10, patience);
    UNSCOPED_INFO(client.latest_trouble() << "\n" << cluster.node.log());
    return has_written;
  };
  REQUIRE(writes());
  REQUIRE(cluster.node.client({"switchover", "shop", cluster.servers[1].endpoint()}).exit_status == 0);
  REQUIRE(writes());

  cluster.node.kill();
  REQUIRE(writes());
  cluster.node.start();
  REQUIRE(cluster.shows({"status"}, 0, cluster.servers[1].endpoint()));
  cluster.servers[1].kill();
  const auto master = cluster.master();
  REQUIRE(writes());
  CHECK(cluster.shows({"kv-status"}, 0, "shop: " + cluster.servers[master].endpoint()));

  const auto stale = shell(command, {{"ORC_CLUSTER_ALIAS", "shop"},
                                     {"ORC_MASTER_HOST", cluster.servers[1].host()},
                                     {"ORC_MASTER_IPV4", cluster.servers[1].host()},
                                     {"ORC_MASTER_IPV6", ""},
                                     {"ORC_MASTER_PORT", std::to_string(cluster.servers[1].port())},
                                     {"ORC_EPOCH", "0"}});
  CHECK(stale.exit_status == 1);
  CHECK_THAT(stale.errors, Contains("epoch"));
  REQUIRE(writes());
  client.stop();
  CHECK(cluster.has_rows_of(client, master));
}

}  // namespace

TEST_CASE("Writes follow the master through HAProxy's runtime socket") {
  const auto fetched = (sandbox::cache_directory() / "servers/haproxy/usr").string();
  const auto environment =
      "PATH=$PATH:/usr/sbin:" + fetched + "/sbin; export LD_LIBRARY_PATH=$(echo " + fetched + "/lib/*-linux-*); ";
  if (shell(environment + "type haproxy").exit_status != 0) {
    support::skip_test("HAProxy is not there: ./dev setup --haproxy");
  }
  e2e::WatchedCluster cluster(semi_sync_plan());
  const sandbox::PortLease port;
  auto front = "127.0.0.1:" + std::to_string(port.port());
  const auto here = cluster.directory.path().string();
  const sandbox::PortLease admin_port;
  const auto admin = "127.0.0.1:" + std::to_string(admin_port.port());
  std::ofstream(here + "/haproxy.cfg") << e2e::manual_block(
      "route.md", "stats socket", {{"192.0.2.5:9999", admin}, {"bind :3306", "bind " + front}});
  const sandbox::ProcessOptions haproxy{
      {"/bin/bash", "-c", environment + "exec haproxy -n 100 -f haproxy.cfg"}, {}, here, {}};
  std::optional<sandbox::Process> proxy(haproxy);
  check_that_writes_follow(cluster, e2e::routing_command("haproxy.sh", {{"192.0.2.5:9999 192.0.2.6:9999", admin}}),
                           [&] { return front; });

  proxy.emplace(haproxy);  // the next run of every minute would be too late
  const auto is_routed = [&] {
    try {
      return !sandbox::SqlConnection({"127.0.0.1", port.port(), sandbox::application_account()})
                  .query("SELECT 1")
                  .empty();
    } catch (const sandbox::SqlError&) {
      return false;
    }
  };
  CHECK(support::wait_until(is_routed, patience));
}

TEST_CASE("Writes follow the master through a DNS name", "[.][nsupdate]") {
  need("named tsig-keygen nsupdate dig");
  e2e::WatchedCluster cluster(semi_sync_plan());
  const sandbox::PortLease lease;
  const auto port = std::to_string(lease.port());
  const auto here = cluster.directory.path().string();
  std::ofstream(here + "/key") << shell("tsig-keygen orchestrator").output;
  std::ofstream(here + "/zone") << "$TTL 1\n@ SOA ns root 1 60 60 60 1\n@ NS ns\nns A 127.0.0.1\n";
  std::ofstream(here + "/named.conf") << "options { directory \"" << here << "\"; listen-on port " << port
                                      << R"( { 127.0.0.1; };
  listen-on-v6 { none; }; recursion no; dnssec-validation no; notify no; pid-file none; session-keyfile none; };
controls { };
include "key";
zone "db.example" { type primary; file "zone"; update-policy { grant orchestrator name shop.db.example A AAAA TXT; }; };
)";
  const sandbox::Process named({{"/usr/sbin/named", "-g", "-c", here + "/named.conf"}, here + "/log", here, {}});
  std::map<std::string, std::string> endpoints;  // each server has a port of its own
  for (std::size_t number = 0; number < cluster.servers.size(); ++number) {
    endpoints[cluster.servers[number].host() + "\n"] = cluster.servers[number].endpoint();
  }
  check_that_writes_follow(cluster,
                           e2e::routing_command("nsupdate.sh", {{".com ns1.example.com", " 127.0.0.1"},
                                                                {"/etc/orchestrator/dns.key", here + "/key " + port}}),
                           [&] { return endpoints[shell("dig +short @127.0.0.1 shop.db.example -p " + port).output]; });
}

TEST_CASE("Writes follow the master through a virtual IP address", "[.][virtual-ip]") {
  need("ip arping nsenter");
  auto plan = semi_sync_plan();
  plan.settings = {"bind-address=0.0.0.0", "extra-port=3306", "extra-max-connections=20"};
  e2e::WatchedCluster cluster(plan, e2e::Network::Use::if_allowed);
  if (!cluster.network.can_cut()) support::skip_test(cluster.network.obstacle());
  const auto here = cluster.directory.path().string();
  REQUIRE(
      shell("ip link add lan type bridge && ip address add 10.88.0.1/24 dev lan && ip link set lan up").exit_status ==
      0);
  std::list<sandbox::Process> residents;  // nsenter finds a host through its process
  std::string hosts;
  for (std::size_t number = 0; number < cluster.servers.size(); ++number) {
    {
      const sandbox::Hosts::Visit visit(*cluster.network.hosts(), number);
      residents.emplace_back(sandbox::ProcessOptions{{"/bin/sleep", "600"}, {}, here, {}});
    }
    const auto plugged = shell(R"(set -e; mkdir "$HOST"; echo "$PID" >"$HOST/pid"
      ip link add "port$N" type veth peer name eth0 netns "$PID"; ip link set "port$N" master lan up
      nsenter -n -t "$PID" sh -c "ip address add 10.88.0.1$N/24 dev eth0; ip link set eth0 up")",
                               {{"HOST", here + "/" + cluster.servers[number].host()},
                                {"PID", std::to_string(residents.back().pid())},
                                {"N", std::to_string(number)}});
    REQUIRE(plugged.errors.empty());
    hosts += " " + cluster.servers[number].host();
  }
  std::ofstream(here + "/remote") << "export PATH=$PATH:/usr/sbin VIP_STATE=" << here << "/$1\n"
                                  << "exec nsenter -n -t $(cat $VIP_STATE/pid) $2\n";
  check_that_writes_follow(
      cluster,
      "VIP_REMOTE='sh " + here + "/remote' " +
          e2e::routing_command("virtual-ip.sh", {{"192.0.2.100", "10.88.0.100"}, {" db1 db2 db3", hosts}}),
      [] { return "10.88.0.100:3306"; });
}

TEST_CASE("The virtual address reports a host that refuses the login, but not one that is down") {
  const auto [answer, status] =
      GENERATE(table<std::string, int>({{"Host key verification failed.", 1}, {"Connection timed out", 0}}));
  const sandbox::TemporaryDirectory directory;
  const auto remote = (directory.path() / "remote").string();
  std::ofstream(remote) << "tail -n 1; test $1 = db2 || { echo '" << answer << "' >&2; exit 255; }\n";
  const auto ran = shell(
      e2e::example_hook("virtual-ip.sh") + " shop 192.0.2.100/24 eth0 db1 db2",
      {{"VIP_REMOTE", "sh " + remote}, {"ORC_CLUSTER_ALIAS", "shop"}, {"ORC_MASTER_HOST", "db2"}, {"ORC_EPOCH", "1"}});
  CHECK(ran.exit_status == status);
  CHECK_THAT(ran.output, Contains("apply add"));
  CHECK_THAT(ran.errors, Contains("may still have"));
  CHECK(e2e::contains(ran.output, "repeat-after: ") == (status == 0));
}

TEST_CASE("The virtual address finds the master by its address, and stays in place if the master is not listed") {
  const sandbox::TemporaryDirectory directory;
  const auto remote = (directory.path() / "remote").string();
  std::ofstream(remote) << "echo $1 $(tail -n 1)\n";
  const auto publish = [&](const std::string& address) {
    return shell(e2e::example_hook("virtual-ip.sh") + " shop 192.0.2.100/24 eth0 127.0.0.11 localhost 2>&1",
                 {{"VIP_REMOTE", "sh " + remote},
                  {"ORC_CLUSTER_ALIAS", "shop"},
                  {"ORC_MASTER_HOST", "db1.example.com"},
                  {"ORC_MASTER_IPV4", address},
                  {"ORC_EPOCH", "1"}});
  };
  const auto listed = publish("127.0.0.1");
  CHECK(listed.exit_status == 0);
  CHECK_THAT(listed.output,
             Contains("127.0.0.11 apply del") && Contains("localhost apply add") && !Contains("localhost apply del"));
  const auto unlisted = publish("127.0.0.2");
  CHECK(unlisted.exit_status == 1);
  CHECK_THAT(unlisted.output, Contains("is not listed") && !Contains("apply"));
}

TEST_CASE("A publishing command is retried, shown while it fails, and delays no recovery when it hangs") {
  e2e::WatchedCluster cluster({.servers = 2});
  const auto here = cluster.directory.path().string();
  const std::string alias = "it's $(touch " + here + "/injected)";
  std::ofstream(here + "/publish") << "cd " << here << "; test -e works || exit 7\n"
                                   << "echo \"$1 $ORC_MASTER_PORT after $ORC_PREVIOUS_MASTER_PORT.\" >>runs\n"
                                   << "test ! -e hangs || exec tail -f /dev/null\n";
  cluster.start({{"ClusterNameToAlias", R"({".*": ")" + alias + R"("})"},
                 {"PublishMasterProcesses", e2e::one_command("sh " + here + "/publish {clusterAlias}")},
                 {"PublishMasterProcessesTimeoutSeconds", "600"}});
  const auto port = [&](std::size_t number) { return std::to_string(cluster.servers[number].port()); };
  const auto has_run = [&](const std::string& text) {
    return support::wait_until([&] { return e2e::contains(e2e::file_text(here + "/runs"), text); }, patience);
  };
  CHECK(cluster.shows({"kv-status"}, 1, "7"));
  CHECK(cluster.shows({"status"}, 2, "PublishMasterProcesses"));
  std::ofstream(here + "/works").flush();
  REQUIRE(has_run(alias + " " + port(0) + " after ."));
  CHECK(cluster.shows({"kv-status"}, 0, cluster.servers[0].endpoint()));

  std::ofstream(here + "/hangs").flush();
  REQUIRE(cluster.node.client({"switchover", cluster.servers[0].endpoint()}).exit_status == 0);
  REQUIRE(has_run(port(1) + " after " + port(0) + "."));
  cluster.servers[1].kill();
  CHECK(cluster.master() == 0);
  CHECK(has_run(port(0) + " after " + port(1) + "."));
  CHECK_FALSE(std::filesystem::exists(here + "/injected"));
}

// With the backoff alone, the eighth run would begin after a minute.
TEST_CASE("A failing command is repeated as soon as it asks") {
  e2e::WatchedCluster cluster({.servers = 2});
  const auto runs = (cluster.directory.path() / "runs").string();
  cluster.start({{"PublishMasterProcesses", e2e::one_command("echo >>" + runs + "; echo repeat-after: 1; false")}});
  CHECK(support::wait_until([&] { return e2e::file_text(runs).size() >= 8; }, 50s));
}

TEST_CASE("A command that hangs holds up no other, and a new state has higher epochs") {
  e2e::WatchedCluster cluster({.servers = 2});
  const auto runs = (cluster.directory.path() / "runs").string();
  const e2e::Settings settings{
      {"PublishMasterProcesses", R"(["tail -f /dev/null", "echo {epoch} {masterPort}. >)" + runs + "\"]"},
      {"PublishMasterProcessesTimeoutSeconds", "600"}};
  const auto epoch_for = [&](std::size_t master) {
    std::string line;
    REQUIRE(support::wait_until(
        [&] {
          return e2e::contains(line = e2e::file_text(runs), " " + std::to_string(cluster.servers[master].port()) + ".");
        },
        patience));
    return std::stoull(line);
  };
  cluster.start(settings);
  REQUIRE(cluster.node.client({"switchover", "shop"}).exit_status == 0);
  const auto before = epoch_for(1);
  cluster.node.kill();
  std::filesystem::remove(runs);

  e2e::RunningServer replacement;
  replacement.configure(e2e::WatchedCluster::with_recovery(settings));
  replacement.start();
  REQUIRE(replacement.discover(cluster.servers[1], 2));
  CHECK(epoch_for(1) > before);
}

TEST_CASE("A client address that misses the master is published again and critical, and causes no failover") {
  e2e::WatchedCluster cluster({.servers = 2});
  const sandbox::PortLease unused;
  const auto closed = "127.0.0.1:" + std::to_string(unused.port());
  const auto runs = (cluster.directory.path() / "runs").string();
  const auto addresses = [](const std::string& first, const std::string& second) {
    return e2e::routing_settings("ClientAddresses", {{"proxy1:6033", first}, {"proxy2:6033", second}});
  };
  cluster.servers[0].execute(e2e::manual_block("route.md", "CREATE USER"));
  cluster.node.configure({{"PublishMasterProcesses", e2e::one_command("echo >>" + runs)}});
  cluster.start(addresses(cluster.servers[1].endpoint(), closed));
  CHECK(cluster.shows({"status"}, 2, "instead of the master " + cluster.servers[0].endpoint()));
  CHECK(cluster.shows({"status"}, 2, closed + ": no writer answers"));
  CHECK(e2e::file_text(runs).size() > 2);
  CHECK(cluster.master() == 0);
  CHECK_FALSE(e2e::contains(cluster.node.log(), "CHECK-PASSWORD"));

  cluster.node.configure(addresses(cluster.servers[1].endpoint(), cluster.servers[1].endpoint()));
  REQUIRE(cluster.node.get("reload-configuration").status == 200);
  REQUIRE(cluster.node.client({"switchover", "shop"}).exit_status == 0);
  CHECK(cluster.shows({"status"}, 0, cluster.servers[1].endpoint()));
}

TEST_CASE("A new leader runs the publishing command again, with an epoch that is not lower") {
  e2e::WatchedCluster cluster({.servers = 2});
  const auto runs = (cluster.directory.path() / "runs").string();
  e2e::GroupOfServers group(
      3, e2e::WatchedCluster::with_recovery({{"PublishMasterProcesses", e2e::one_command("echo {epoch} >>" + runs)}}));
  group.start();
  REQUIRE(group[group.leader()].discover(cluster.servers[0], 2));
  const auto count = [&] { return e2e::occurrences(e2e::file_text(runs), "\n"); };
  REQUIRE(support::wait_until([&] { return count() > 0; }, patience));
  group[group.leader()].kill();
  const auto before = count();
  REQUIRE(support::wait_until([&] { return count() > before; }, patience));
  std::istringstream lines(e2e::file_text(runs));
  const std::vector<std::uint64_t> epochs(std::istream_iterator<std::uint64_t>(lines), {});
  CHECK(std::ranges::is_sorted(epochs));
}
