// The etcd store against real etcd members.
#include "certificates.hpp"
#include "kvstore/etcd.hpp"
#include "kvstore/master_publisher.hpp"
#include "sandbox/etcd.hpp"
#include "sandbox/http.hpp"
#include "show_result.hpp"
#include "store_client.hpp"
#include "store_contract.hpp"
#include "wait_until.hpp"

using namespace kvstore;
using namespace kvstore_test;

namespace {

const sandbox::EtcdProgram& etcd_program() {
  static const sandbox::EtcdProgram program = sandbox::found_or_skip(sandbox::find_etcd());
  return program;
}

sandbox::EtcdCluster& shared_etcd() {
  static sandbox::EtcdCluster cluster(etcd_program());
  return cluster;
}

std::string fresh_root() {
  static int count = 0;
  return "test-" + std::to_string(++count);
}

std::shared_ptr<KvStore> store_of(EtcdOptions options) {
  auto store = make_etcd_store(std::move(options));
  REQUIRE(store);
  return *store;
}

}  // namespace

TEST_CASE("the etcd store keeps the contract of a store") {
  Loop loop;
  const auto store = store_of({.endpoints = shared_etcd().endpoints()});
  expect_store_contract(loop, *store, fresh_root());
}

TEST_CASE("an empty folder lists every key of etcd") {
  Loop loop;
  const sandbox::EtcdCluster cluster(etcd_program());
  const auto store = store_of({.endpoints = cluster.endpoints()});
  REQUIRE(Client(loop, *store).put({"b", "2"}));
  REQUIRE(Client(loop, *store).put({"a/x", "1"}));
  CHECK(Client(loop, *store).list("")->size() == 2);
}

TEST_CASE("etcd goes on when a member is killed or frozen, and a dead cluster is an error that names an address") {
  Loop loop;
  sandbox::EtcdCluster cluster(etcd_program(), {.members = 3});
  const auto store = store_of({.endpoints = cluster.endpoints()});
  MasterPublisher publisher({store}, {.store_timeout = 10s});
  int count = 0;
  const auto publish = [&] {
    return loop.run(publisher.publish({{"shop", "db" + std::to_string(++count), 3306, "", ""}}));
  };
  const auto is_published = [&] { return publish().count(PublishOutcome::published) == 1; };
  REQUIRE(is_published());
  SECTION("killed") {
    cluster.kill(0);
    CHECK(support::wait_until(is_published, 20s));
    cluster.restart(0);
    cluster.kill(1);
    CHECK(support::wait_until(is_published, 20s));
  }
  SECTION("frozen") {
    cluster.freeze(0);
    CHECK(support::wait_until(is_published, 20s));
    cluster.thaw(0);
  }
  SECTION("no majority") {
    for (const std::size_t member : {0u, 1u, 2u}) cluster.kill(member);
    const auto report = publish();
    REQUIRE(report.stores[0].error);
    CHECK(report.stores[0].error->message().find("etcd 127.0.0.1:") == 0);
    CHECK(report.stores[0].error->message().find("Connection refused") != std::string::npos);
  }
}

TEST_CASE("a member that is frozen while it holds a watch is noticed") {
  Loop loop;
  sandbox::EtcdCluster cluster(etcd_program());
  const auto store = store_of({.endpoints = cluster.endpoints()});
  const auto seen = loop.run(store->watch("a", Revision::none, in(10s)));
  REQUIRE(seen);
  cluster.freeze();
  CHECK(has_code(loop.run(store->watch("a", *seen, in(500ms))), Errc::timeout));
  cluster.thaw();
  CHECK(loop.run(store->watch("a", *seen, in(500ms))) == seen);
}

TEST_CASE("etcd users log in, again when their token has expired, and read and write what their role allows") {
  Loop loop;
  sandbox::EtcdCluster cluster(etcd_program());
  cluster.require_user("publisher", "secret-of-publisher", {"mysql/master"});

  const auto nobody = store_of({.endpoints = cluster.endpoints()});
  CHECK(has_code(Client(loop, *nobody).put({"mysql/master/a", "1"}), Errc::access_denied));
  const auto wrong = store_of({.endpoints = cluster.endpoints(), .user = "publisher", .password = "guess-at-it"});
  const auto refused = Client(loop, *wrong).get("mysql/master/a");
  REQUIRE(has_code(refused, Errc::access_denied));
  CHECK(refused.error().message().find("login of user publisher") != std::string::npos);
  CHECK(refused.error().message().find("guess-at-it") == std::string::npos);

  const auto store =
      store_of({.endpoints = cluster.endpoints(), .user = "publisher", .password = "secret-of-publisher"});
  REQUIRE(Client(loop, *store).put({"mysql/master/a", "1"}));
  CHECK(Client(loop, *store).list("mysql/master/")->size() == 1);
  CHECK(has_code(Client(loop, *store).put({"other", "1"}), Errc::access_denied));
  CHECK(loop.run(store->watch("mysql/master", Revision::none, in(5s))));
  CHECK(has_code(loop.run(store->watch("other", Revision{1}, in(5s))), Errc::access_denied));
  // Its simple tokens live in the member's memory.
  cluster.restart();
  CHECK(Client(loop, *store).put({"mysql/master/a", "2"}));
  CHECK(Client(loop, *store).get("mysql/master/a")->value == "2");
}

TEST_CASE("etcd over TLS is verified and sees the client's certificate") {
  Loop loop;
  const sandbox::TemporaryDirectory directory;
  const test::CertificateAuthority authority(directory.path());
  const auto server = authority.issue("server", "IP:127.0.0.1");
  const auto client = authority.issue("client", "DNS:client");
  const sandbox::EtcdCluster cluster(
      etcd_program(),
      {.ca_certificate = authority.certificate(), .certificate = server.certificate, .key = server.key});
  TlsOptions tls{.ca_file = authority.certificate(), .certificate_file = client.certificate, .key_file = client.key};
  CHECK(Client(loop, *store_of({.endpoints = cluster.endpoints(), .tls = tls})).put({"k", "v"}));
  tls.certificate_file.clear();
  tls.key_file.clear();
  CHECK(has_code(Client(loop, *store_of({.endpoints = cluster.endpoints(), .tls = tls})).get("k"), Errc::tls_failed));
  CHECK(has_code(Client(loop, *store_of({.endpoints = cluster.endpoints()})).get("k"), Errc::tls_failed));
}

TEST_CASE("endpoints that cannot be ones are refused") {
  for (const std::string endpoint : {"", "ftp://a", "host:port", "http://a/path"}) {
    INFO(endpoint);
    CHECK(has_code(make_etcd_store({.endpoints = {endpoint}}), Errc::invalid_argument));
  }
  CHECK(has_code(make_etcd_store({.endpoints = {}}), Errc::invalid_argument));
  const auto no_file = make_etcd_store({.endpoints = {"https://a"}, .tls = {.ca_file = "/no/such/file"}});
  REQUIRE(has_code(no_file, Errc::tls_failed));
  CHECK(no_file.error().message().find("/no/such/file") != std::string::npos);
}

TEST_CASE("a user works before etcd's authentication is enabled, and logs in afterwards") {
  Loop loop;
  const sandbox::EtcdCluster cluster(etcd_program());
  const auto store = store_of({.endpoints = cluster.endpoints(), .user = "publisher", .password = "secret"});
  CHECK(Client(loop, *store).put({"mysql/master/a", "1"}));
  cluster.require_user("publisher", "secret", {"mysql/master"});
  CHECK(Client(loop, *store).put({"mysql/master/a", "2"}));
  CHECK(loop.run(store->check_writable("mysql/master/a", in(10s))));
  CHECK(has_code(loop.run(store->check_writable("other", in(10s))), Errc::access_denied));
}

TEST_CASE("a full etcd is reported without a write") {
  Loop loop;
  const sandbox::EtcdCluster cluster(etcd_program());
  const auto store = store_of({.endpoints = cluster.endpoints()});
  CHECK(loop.run(store->check_writable("a", in(10s))));
  CHECK(Client(loop, *store).list("")->empty());
  const sandbox::HttpRequest alarm{.port = cluster.port(),
                                   .method = "POST",
                                   .target = "/v3/maintenance/alarm",
                                   .body = R"({"action":"ACTIVATE","memberID":"1","alarm":"NOSPACE"})"};
  REQUIRE(sandbox::http_request(alarm).status == 200);
  for (const auto& refused : {loop.run(store->check_writable("a", in(10s))), Client(loop, *store).put({"a", "1"})}) {
    REQUIRE(has_code(refused, Errc::too_large));
    CHECK_THAT(refused.error().message(), Catch::Matchers::Contains("NOSPACE"));
  }
}

TEST_CASE("a quiet watch does not make etcd read what others have written") {
  Loop loop;
  const sandbox::EtcdCluster cluster(etcd_program());
  const auto store = store_of({.endpoints = cluster.endpoints()});
  const auto seen = loop.run(store->watch("ours", Revision::none, in(10s))).value();
  Transaction others;
  for (int key = 0; key < 100; ++key) others.emplace_back(Put{"other/" + std::to_string(key), std::string(5000, 'x')});
  for (int round = 0; round < 20; ++round) REQUIRE(Client(loop, *store).transact(others));
  const auto allocated_bytes = [&] {
    const std::string name = "\ngo_memstats_alloc_bytes_total ";
    const auto metrics = sandbox::http_request({.port = cluster.port(), .target = "/metrics"}).body;
    return std::stod(metrics.substr(metrics.find(name) + name.size()));
  };
  const auto before = allocated_bytes();
  for (int watch = 0; watch < 3; ++watch) CHECK(loop.run(store->watch("ours", seen, in(700ms))) == seen);
  CHECK(allocated_bytes() - before < 20e6);  // each scan of the history allocates 10 MB or more
}
