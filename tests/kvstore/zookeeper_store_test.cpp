// The ZooKeeper store against real ensembles.
#include <random>
#include <thread>

#include "kvstore/master_publisher.hpp"
#include "kvstore/zookeeper.hpp"
#include "sandbox/zookeeper.hpp"
#include "show_result.hpp"
#include "store_client.hpp"
#include "store_contract.hpp"
#include "wait_until.hpp"

using namespace kvstore;
using namespace kvstore_test;

namespace {

const sandbox::ZooKeeperProgram& zookeeper_program() {
  static const sandbox::ZooKeeperProgram program = sandbox::found_or_skip(sandbox::find_zookeeper());
  return program;
}

sandbox::ZooKeeperEnsemble& shared_zookeeper() {
  static sandbox::ZooKeeperEnsemble ensemble(zookeeper_program());
  return ensemble;
}

std::string fresh_root() {
  static int count = 0;
  return "test-" + std::to_string(++count);
}

std::shared_ptr<KvStore> store_of(ZooKeeperOptions options) {
  auto store = make_zookeeper_store(std::move(options));
  REQUIRE(store);
  return *store;
}

}  // namespace

TEST_CASE("the ZooKeeper store keeps the contract of a store") {
  Loop loop;
  static const auto store = store_of({.servers = shared_zookeeper().addresses()});
  expect_store_contract(loop, *store, fresh_root());
}

TEST_CASE("keys are nodes below the path given, which is made as needed") {
  Loop loop;
  const std::string root = fresh_root();
  const auto whole = store_of({.servers = shared_zookeeper().addresses()});
  const auto below = store_of({.servers = shared_zookeeper().addresses() + "/" + root + "/deep"});
  REQUIRE(Client(loop, *below).put({"mysql/master/shop", "db1:3306"}));
  CHECK(Client(loop, *whole).get(root + "/deep/mysql/master/shop")->value == "db1:3306");
  CHECK(Client(loop, *whole).list(root)->size() == 1);
  CHECK(Client(loop, *below).list("")->front().key == "mysql/master/shop");
}

TEST_CASE("a watched folder is listed as the server has it, whatever others create, change and remove") {
  Loop loop;
  const std::string root = fresh_root();
  const auto watching = store_of({.servers = shared_zookeeper().addresses()});
  const auto other = store_of({.servers = shared_zookeeper().addresses()});
  REQUIRE(loop.run(watching->watch(root, Revision::none, in(10s))));
  const std::vector<std::string> keys{root, root + "/a", root + "/a/b", root + "/a/b/c", root + "/d", root + "-beside"};
  std::mt19937 random(GENERATE(1U, 2U));
  for (int step = 0; step < 200; ++step) {
    CAPTURE(step);
    const std::string& key = keys[random() % keys.size()];
    if (random() % 3 == 0) {
      REQUIRE(Client(loop, *other).put({key, std::to_string(step)}));
    } else {
      REQUIRE(Client(loop, *other).remove({key}));
    }
    const auto cached = Client(loop, *watching).list(root).value();
    REQUIRE(cached == Client(loop, *other).list(root).value());
  }
}

TEST_CASE("a watched folder never shows half of a transaction") {
  Loop loop;
  const std::string root = fresh_root();
  const auto watching = store_of({.servers = shared_zookeeper().addresses()});
  const auto other = store_of({.servers = shared_zookeeper().addresses()});
  REQUIRE(loop.run(watching->watch(root, Revision::none, in(10s))));
  constexpr std::size_t keys = 100;  // more than are read at once
  constexpr int rounds = 50;
  const std::jthread writer([&] {
    Loop own;
    for (int round = 1; round <= rounds; ++round) {
      Transaction all;
      for (std::size_t key = 0; key < keys; ++key)
        all.emplace_back(Put{root + "/" + std::to_string(key), std::to_string(round)});
      if (!Client(own, *other).transact(std::move(all))) return;
    }
  });
  const auto shows_last_round = [&] {
    const auto entries = Client(loop, *watching).list(root).value();
    if (entries.empty()) return false;
    REQUIRE(std::ranges::count(entries, entries.front().value, &Entry::value) == keys);
    return entries.front().value == std::to_string(rounds);
  };
  CHECK(support::wait_until(shows_last_round, 30s, 0ms));
}

TEST_CASE("an ensemble of three goes on when one is killed or frozen") {
  Loop loop;
  sandbox::ZooKeeperEnsemble ensemble(zookeeper_program(), 3);
  const auto store = store_of({.servers = ensemble.addresses()});
  MasterPublisher publisher({store}, {.store_timeout = 20s});
  int count = 0;
  const auto is_published = [&] {
    const auto report = loop.run(publisher.publish({{"shop", "db" + std::to_string(++count), 3306, "", ""}}));
    return report.count(PublishOutcome::published) == 1;
  };
  REQUIRE(is_published());
  const auto leader = ensemble.leader();
  REQUIRE(leader);
  ensemble.kill(*leader);
  CHECK(support::wait_until(is_published, 30s));
  ensemble.restart(*leader);
  const std::size_t other = (*leader + 1) % 3;
  ensemble.freeze(other);
  CHECK(support::wait_until(is_published, 30s));
  CHECK(Client(loop, *store).get("mysql/master/shop/hostname")->value == "db" + std::to_string(count));
}

TEST_CASE("a session that has expired is replaced, and its watch tells") {
  Loop loop;
  sandbox::ZooKeeperEnsemble ensemble(zookeeper_program());
  const auto store = store_of({.servers = ensemble.addresses(), .session_timeout = 1000ms});
  const auto other = store_of({.servers = ensemble.addresses()});
  REQUIRE(Client(loop, *store).put({"a", "1"}));
  const auto seen = loop.run(store->watch("a", Revision::none, in(10s)));
  REQUIRE(seen);
  ensemble.kill();
  CHECK(has_code(loop.run(store->get("a", in(300ms))), Errc::connection_failed));
  CHECK(has_code(loop.run(store->put({"a", "lost"}, in(2500ms))), Errc::connection_failed));
  ensemble.restart();
  REQUIRE(Client(loop, *other).put({"a", "2"}));
  CHECK(Client(loop, *store).get("a")->value == "2");
  const auto now = loop.run(store->watch("a", *seen, in(10s)));
  REQUIRE(now);
  CHECK(*now != *seen);
}

TEST_CASE("nodes of a user are written by that user only") {
  Loop loop;
  const std::string root = fresh_root();
  const std::string servers = shared_zookeeper().addresses() + "/" + root;
  const auto owner = store_of(
      {.servers = servers, .user = "publisher", .password = "secret", .access = ZooKeeperAccess::owner_writes});
  const auto guest = store_of({.servers = servers});
  const auto wrong = store_of({.servers = servers, .user = "publisher", .password = "guess"});
  REQUIRE(Client(loop, *owner).put({"a", "1"}));
  REQUIRE(Client(loop, *owner).put({"a", "2"}));
  CHECK(Client(loop, *guest).get("a")->value == "2");
  CHECK(has_code(Client(loop, *guest).put({"a", "3"}), Errc::access_denied));
  const auto refused = Client(loop, *wrong).put({"a", "3"});
  REQUIRE(has_code(refused, Errc::access_denied));
  CHECK(refused.error().message().find("guess") == std::string::npos);
  const auto secret = store_of({.servers = servers + "/secret",
                                .user = "publisher",
                                .password = "secret",
                                .access = ZooKeeperAccess::owner_only});
  REQUIRE(Client(loop, *secret).put({"a", "1"}));
  CHECK(Client(loop, *secret).get("a")->value == "1");
  CHECK(has_code(Client(loop, *guest).get("secret/a"), Errc::access_denied));
}

TEST_CASE("what a server would hang up on is refused with its size") {
  Loop loop;
  const auto store = store_of({.servers = shared_zookeeper().addresses()});
  const std::string root = fresh_root();
  CHECK(Client(loop, *store).put({root + "/k", std::string(990'000, 'x')}));
  const auto refused = Client(loop, *store).put({root + "/k", std::string(1'100'000, 'x')});
  REQUIRE(has_code(refused, Errc::too_large));
  CHECK(refused.error().message().find("the limit is 1000000") != std::string::npos);
}

TEST_CASE("servers that cannot be ones are refused, and so is TLS") {
  for (const std::string servers : {"", "a,,b", "a:port", "a:2181/..", "a:2181//b"}) {
    INFO(servers);
    CHECK(has_code(make_zookeeper_store({.servers = servers}), Errc::invalid_argument));
  }
  const auto tls = make_zookeeper_store({.servers = "tls://a:2281"});
  REQUIRE(has_code(tls, Errc::invalid_argument));
  CHECK(tls.error().message().find("this client has no TLS") != std::string::npos);
  CHECK(has_code(make_zookeeper_store({.access = ZooKeeperAccess::owner_only}), Errc::invalid_argument));
}

TEST_CASE("a store and the execution context of its abandoned calls end in any order") {
  const auto servers = shared_zookeeper().addresses();
  for (const bool store_first : {true, false}) {
    auto store = store_of({.servers = servers});
    auto loop = std::make_unique<Loop>();
    const auto seen = loop->run(store->watch("nothing", Revision::none, in(10s)));
    REQUIRE(seen);
    boost::asio::co_spawn(loop->context(), store->watch("nothing", *seen, in(60s)),
                          [](std::exception_ptr, const auto&) {});
    loop->context().restart();
    loop->context().run_for(50ms);
    if (store_first) store.reset();
    loop.reset();
  }
}

TEST_CASE("an unreadable node hides only itself, and a refusal names the node whose ACL refuses") {
  using Catch::Matchers::Contains;
  Loop loop;
  const std::string root = "/" + fresh_root();
  const std::string servers = shared_zookeeper().addresses() + root;
  const auto user_with = [&](ZooKeeperAccess access) {
    return store_of({.servers = servers, .user = "other", .password = "secret", .access = access});
  };
  const auto store = store_of({.servers = servers});
  Client guest(loop, *store);
  REQUIRE(guest.put({"masters/ours", "1"}));
  const auto other = user_with(ZooKeeperAccess::owner_only);
  REQUIRE(Client(loop, *other).put({"masters/theirs", "2"}));
  REQUIRE(Client(loop, *user_with(ZooKeeperAccess::owner_writes)).put({"closed", "3"}));
  CHECK(guest.list("masters").value().size() == 1);
  REQUIRE(loop.run(store->watch("masters", Revision::none, in(10s))));
  CHECK(guest.list("masters").value().size() == 1);
  CHECK(has_code(guest.list("masters/theirs"), Errc::access_denied));

  const auto refusal = [&](const std::string& key) {
    const auto refused = guest.transact({Put{"allowed", "4"}, Put{key, "4"}});
    REQUIRE(has_code(refused, Errc::access_denied));
    return refused.error().message();
  };
  CHECK_THAT(refusal("masters/theirs"), Contains(root + "/masters/theirs does not allow reading"));
  CHECK_THAT(refusal("closed"), Contains(root + "/closed does not allow writing"));
  CHECK_THAT(refusal("closed/a/b"), Contains(root + "/closed does not allow creating " + root + "/closed/a:"));

  REQUIRE(Client(loop, *other).remove({"masters/theirs"}));
  REQUIRE(guest.put({"masters/theirs", "5"}));
  CHECK(guest.list("masters").value().size() == 2);
}
