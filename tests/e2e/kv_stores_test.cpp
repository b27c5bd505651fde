// One server publishes to a real Consul, etcd and ZooKeeper at once.
#include <filesystem>
#include <map>
#include <string>

#include "catch.hpp"
#include "certificates.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/http.hpp"
#include "sandbox/topology.hpp"
#include "show_result.hpp"
#include "store_client.hpp"
#include "text.hpp"
#include "three_stores.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

constexpr auto shop = "mysql/master/shop";

std::string json_text(const std::string& text) {
  return '"' + text + '"';
}

struct World : kvstore_test::ThreeStores {
  World() {
    server.start();
    REQUIRE(server.discover(topology.master(), 2));
  }

  [[nodiscard]] bool comes_to_name(kvstore::KvStore& store, const sandbox::Server& master) {
    const auto names = [&] {
      const auto entry = kvstore_test::Client(loop, store).get(shop);
      return entry && entry->value == master.endpoint();
    };
    return support::wait_until(names, 20s);
  }
  [[nodiscard]] e2e::ProgramRun status() const { return server.client({"-c", "kv-status", "-alias", "shop"}); }
  [[nodiscard]] bool comes_in_step() const {
    return support::wait_until([&] { return status().exit_status == 0; }, 30s, 100ms);
  }

  kvstore_test::Loop loop;
  sandbox::Topology topology{sandbox::star(2)};
  e2e::RunningServer server{e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"},
                                          {"KVClusterMasterPrefix", R"("/mysql/master")"},
                                          {"RecoverMasterClusterFilters", R"(["*"])"},
                                          {"MySQLTopologyUser", json_text(sandbox::recovery_account().name)},
                                          {"MySQLTopologyPassword", json_text(sandbox::recovery_account().password)},
                                          {"ConsulAddress", json_text(consul.socket_address())},
                                          {"EtcdAddresses", "[" + json_text(etcd.endpoint()) + "]"},
                                          {"ZkAddress", json_text(zookeeper_address())}}};
};

// Copies the files of a server that does not run meanwhile.
void copy_while_down(auto& store, const std::filesystem::path& from, const std::filesystem::path& to) {
  store.kill();
  std::filesystem::remove_all(to);
  std::filesystem::copy(from, to, std::filesystem::copy_options::recursive);
  store.restart();
}

// What a server with these settings says when it is told to publish the master.
e2e::ProgramRun publish_with(e2e::Settings settings, const sandbox::Server& master) {
  settings.insert({"ClusterNameToAlias", R"({".*": "shop"})"});
  e2e::RunningServer server(settings);
  server.start();
  REQUIRE(server.discover(master, 1));
  auto run = server.client({"-c", "submit-masters-to-kv-stores"});
  CHECK_THAT(run.output + run.errors + server.log(), !Contains("secret-"));
  return run;
}

}  // namespace

TEST_CASE_METHOD(World, "every store names the master, also after an edit or a deletion, and is left alone otherwise") {
  for (const auto& store : clients) {
    CAPTURE(store->name());
    kvstore_test::Client by_hand(loop, *store);
    REQUIRE(comes_to_name(*store, topology.master()));
    REQUIRE(by_hand.put({shop, "nowhere"}));
    CHECK(comes_to_name(*store, topology.master()));
    REQUIRE(by_hand.remove({shop}));
    CHECK(comes_to_name(*store, topology.master()));
    CHECK(by_hand.list("mysql/master").value().size() == 5);
  }
  CHECK_THAT(server.answer({"-c", "kv-status"}),
             Contains("  shop: " + topology.master().endpoint() + ", epoch ") && !Contains("epoch 0"));
  const auto versions = [&] {
    std::vector<kvstore::Version> all;
    for (const auto& store : clients) all.push_back(kvstore_test::Client(loop, *store).get(shop).value().version);
    return all;
  };
  const auto before = versions();
  CHECK_FALSE(support::wait_until([&] { return versions() != before; }, 1500ms, 100ms));
  CHECK(server.stop() == 0);
}

TEST_CASE_METHOD(World, "a writable server that another tool has published stays until an operator decides") {
  REQUIRE(comes_in_step());
  for (const auto* statement : {"STOP SLAVE", "RESET SLAVE ALL", "SET GLOBAL read_only = 0"})
    topology[1].execute(statement);
  for (const auto& store : clients) {
    CAPTURE(store->name());
    kvstore_test::Client by_hand(loop, *store);
    const auto warnings = [&] { return e2e::occurrences(server.log(), "cluster shop: another writer has published"); };
    const auto before = warnings();
    REQUIRE(by_hand.put({shop, topology[1].endpoint()}));
    CHECK(support::wait_until([&] { return warnings() > before; }, 10s));
    CHECK(by_hand.get(shop).value().value == topology[1].endpoint());
  }
  CHECK_THAT(server.client({"-c", "submit-masters-to-kv-stores"}).errors, Contains("another writer has published"));
  CHECK(server.client({"-c", "submit-masters-to-kv-stores", "-alias", "shop"}).exit_status == 0);
  CHECK(status().exit_status == 0);
}

TEST_CASE_METHOD(World, "stores that hang or are dead hold up neither the failover nor the third, and catch up") {
  REQUIRE(comes_in_step());
  consul.freeze();
  zookeeper.kill();
  topology.master().kill();
  REQUIRE(comes_to_name(*clients[1], topology[1]));
  const auto recoveries = [&] { return server.get("audit-recovery").body; };
  REQUIRE(support::wait_until([&] { return recoveries().find(R"("IsSuccessful":true)") != std::string::npos; }, 20s));
  CHECK_THAT(recoveries(), Contains(consul.socket_address() + " is not waited for"));
  const auto meanwhile = status();
  CHECK(meanwhile.exit_status == 1);
  CHECK_THAT(meanwhile.output, Contains("cannot be read") && Contains("shop: " + topology[1].endpoint()));
  consul.thaw();
  zookeeper.restart();
  for (const auto& store : clients) CHECK(comes_to_name(*store, topology[1]));
  CHECK(comes_in_step());
  CHECK_THAT(status().output, Contains("last error"));
}

TEST_CASE_METHOD(World, "a backup from before a failover is corrected when it is restored") {
  REQUIRE(comes_in_step());
  const sandbox::TemporaryDirectory backups;
  const auto snapshot = sandbox::http_request({.port = consul.http_port(), .target = "/v1/snapshot"});
  REQUIRE(snapshot.status == 200);
  copy_while_down(etcd, etcd.data_directory(), backups.path() / "etcd");
  copy_while_down(zookeeper, zookeeper.data_directory(), backups.path() / "zookeeper");
  topology.master().kill();
  for (const auto& store : clients) {
    REQUIRE(comes_to_name(*store, topology[1]));
    // So that the clients have seen revisions which the restored store does not soon reach again.
    for (int write = 0; write < 20; ++write) {
      REQUIRE(kvstore_test::Client(loop, *store).put({"later", std::to_string(write)}));
    }
  }
  REQUIRE(comes_in_step());

  const sandbox::HttpRequest restore{
      .port = consul.http_port(), .method = "PUT", .target = "/v1/snapshot", .body = snapshot.body};
  REQUIRE(sandbox::http_request(restore).status == 200);
  copy_while_down(etcd, backups.path() / "etcd", etcd.data_directory());
  copy_while_down(zookeeper, backups.path() / "zookeeper", zookeeper.data_directory());
  for (const auto& store : clients) {
    CAPTURE(store->name());
    CHECK(comes_to_name(*store, topology[1]));
    CHECK(kvstore_test::has_code(kvstore_test::Client(loop, *store).get("later"), kvstore::Errc::not_found));
  }
  CHECK(comes_in_step());
}

TEST_CASE("the server logs in to etcd as a user with the documented rights") {
  sandbox::Topology topology(sandbox::star(1));
  const sandbox::EtcdCluster etcd(sandbox::found_or_skip(sandbox::find_etcd()));
  etcd.require_user("publisher", "secret-right", {"mysql/master", "orchestrator/epoch/mysql/master"});
  e2e::Settings settings{{"EtcdAddresses", "[" + json_text(etcd.endpoint()) + "]"},
                         {"EtcdUser", json_text("publisher")},
                         {"EtcdPassword", json_text("secret-wrong")}};
  CHECK_THAT(publish_with(settings, topology.master()).errors, Contains("login of user publisher"));
  settings["EtcdPassword"] = json_text("secret-right");
  CHECK(publish_with(settings, topology.master()).exit_status == 0);
}

TEST_CASE("the server verifies etcd's certificate and shows its own") {
  sandbox::Topology topology(sandbox::star(1));
  const sandbox::TemporaryDirectory directory;
  const test::CertificateAuthority authority(directory.path());
  const auto member = authority.issue("member", "IP:127.0.0.1");
  const auto client = authority.issue("client", "DNS:client");
  const sandbox::EtcdCluster etcd(
      sandbox::found_or_skip(sandbox::find_etcd()),
      {.ca_certificate = authority.certificate(), .certificate = member.certificate, .key = member.key});
  e2e::Settings settings{{"EtcdAddresses", "[" + json_text(etcd.endpoint()) + "]"},
                         {"EtcdCertFile", json_text(client.certificate)},
                         {"EtcdPrivateKeyFile", json_text(client.key)}};
  CHECK_THAT(publish_with(settings, topology.master()).errors, Contains("certificate"));
  settings["EtcdSkipVerify"] = "true";
  CHECK(publish_with(settings, topology.master()).exit_status == 0);
  settings.erase("EtcdSkipVerify");
  settings["EtcdCAFile"] = json_text(authority.certificate());
  CHECK(publish_with(settings, topology.master()).exit_status == 0);
}

TEST_CASE("nodes that the server makes in ZooKeeper have the configured ACL") {
  sandbox::Topology topology(sandbox::star(1));
  const sandbox::ZooKeeperEnsemble zookeeper(sandbox::found_or_skip(sandbox::find_zookeeper()));
  const e2e::Settings settings{{"ZkAddress", json_text(zookeeper.addresses())},
                               {"ZkUser", json_text("publisher")},
                               {"ZkPassword", json_text("secret-right")},
                               {"ZkAcl", json_text("owner-writes")}};
  REQUIRE(publish_with(settings, topology.master()).exit_status == 0);
  kvstore_test::Loop loop;
  const auto store = kvstore::make_zookeeper_store({.servers = zookeeper.addresses()}).value();
  kvstore_test::Client guest(loop, *store);
  CHECK(guest.get(shop).value().value == topology.master().endpoint());
  CHECK(kvstore_test::has_code(guest.put({shop, "nowhere:1"}), kvstore::Errc::access_denied));
}

TEST_CASE("Consul's transactions hold as many whole clusters as ConsulMaxKVsPerTransaction allows") {
  const sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  sandbox::Topology topology(sandbox::star(3));
  e2e::RunningServer server({{"ConsulAddress", json_text(consul.address())},
                             {"ConsulKVStoreProvider", json_text("consul-txn")},
                             {"ConsulMaxKVsPerTransaction", "13"}});
  for (auto& each : topology.servers()) {
    for (const auto* statement : {"STOP SLAVE", "RESET SLAVE ALL", "SET GLOBAL read_only = 0"}) each.execute(statement);
  }
  server.start();
  for (const auto& each : topology.servers())
    REQUIRE(server.client({"-c", "discover", "-i", each.endpoint()}).exit_status == 0);
  kvstore_test::Loop loop;
  const auto store = kvstore::make_consul_store({.address = consul.address()}).value();
  const auto entries = [&] { return kvstore_test::Client(loop, *store).list("mysql/master").value(); };
  const auto is_complete = [&] { return entries().size() == 15; };
  REQUIRE(support::wait_until(is_complete, 20s));

  const sandbox::HttpRequest wipe{.port = consul.http_port(), .method = "DELETE", .target = "/v1/kv/mysql?recurse"};
  REQUIRE(sandbox::http_request(wipe).status == 200);
  REQUIRE(support::wait_until(is_complete, 20s));
  std::map<kvstore::Version, int> keys_by_transaction;
  for (const auto& entry : entries()) ++keys_by_transaction[entry.version];
  REQUIRE(keys_by_transaction.size() == 2);
  CHECK(std::max(keys_by_transaction.begin()->second, keys_by_transaction.rbegin()->second) == 10);
}
