// MasterPublisher brings every store up to date, whatever one of them does.
#include "kvstore/master_publisher.hpp"

#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>

#include "faulty_store.hpp"
#include "show_result.hpp"
#include "store_client.hpp"

using namespace kvstore;
using namespace kvstore_test;

namespace {

ClusterMaster master_of(const std::string& alias, const std::string& host) {
  return {alias, host, 3306, "", ""};
}

struct Fixture {
  Loop loop;
  std::shared_ptr<FaultyStore> store = std::make_shared<FaultyStore>();
  MasterPublisher publisher{{store}, {.store_timeout = 300ms}};

  PublishReport publish(std::vector<ClusterMaster> masters) { return loop.run(publisher.publish(std::move(masters))); }
  std::string value(const std::string& key) {
    const auto entry = Client(loop, store->memory).get(key);
    return entry ? entry->value : "(none)";
  }
  void write(const std::string& key, const std::string& text) { REQUIRE(Client(loop, store->memory).put({key, text})); }
};

}  // namespace

TEST_CASE_METHOD(Fixture, "masters are written once, then found unchanged") {
  const auto first = publish({master_of("c1", "db1"), master_of("c2", "db2")});
  CHECK(first.count(PublishOutcome::published) == 2);
  REQUIRE(first.pairs.size() == 10);
  CHECK(first.pairs[0] == KeyValue{"mysql/master/c1", "db1:3306"});
  CHECK(first.pairs[5] == KeyValue{"mysql/master/c2", "db2:3306"});
  CHECK(value("mysql/master/c1/hostname") == "db1");
  CHECK(value("mysql/master/c2/port") == "3306");
  CHECK(value("mysql/master/c2/ipv6").empty());

  const auto second = publish({master_of("c1", "db1"), master_of("c2", "db2")});
  CHECK(second.count(PublishOutcome::unchanged) == 2);
  CHECK(second.pairs.size() == 10);
  CHECK(store->transactions == 2);
}

TEST_CASE_METHOD(Fixture, "only the cluster that differs is written, and drift is repaired") {
  REQUIRE(publish({master_of("c1", "db1"), master_of("c2", "db2")}).count(PublishOutcome::published) == 2);
  write("mysql/master/c2/hostname", "edited by hand");
  const auto report = publish({master_of("c1", "db1"), master_of("c2", "db2")});
  CHECK(report.stores[0].clusters[0].outcome == PublishOutcome::unchanged);
  CHECK(report.stores[0].clusters[1].outcome == PublishOutcome::published);
  CHECK(value("mysql/master/c2/hostname") == "db2");
}

TEST_CASE_METHOD(Fixture, "a cluster without alias is left out, and one that cannot be published fails alone") {
  const auto report = publish({master_of("", "db0"), master_of("c1", ""), master_of("c2", "db2"),
                               master_of("c2/hostname", "db3"), master_of("c\n4", "db4")});
  REQUIRE(report.stores[0].clusters.size() == 4);
  CHECK(report.stores[0].clusters[0].error->message() == "master of c1 has no host name or no port: invalid argument");
  CHECK(report.stores[0].clusters[1].outcome == PublishOutcome::published);
  CHECK(report.stores[0].clusters[2].error->message() ==
        "another cluster has the key mysql/master/c2/hostname: invalid argument");
  CHECK(report.stores[0].clusters[3].outcome == PublishOutcome::failed);
  CHECK(value("mysql/master/c2/hostname") == "db2");
  CHECK_FALSE(report.stores[0].error);
}

TEST_CASE_METHOD(Fixture, "nothing to publish is a report without clusters") {
  CHECK(publish({}).stores.at(0).clusters.empty());
  publisher.set_stores({});
  CHECK(publish({master_of("c1", "db1")}).stores.empty());
}

TEST_CASE_METHOD(Fixture, "another writer of the same keys is seen, and its work is repaired") {
  store->before_transact = [&](std::size_t call) -> std::optional<Error> {
    if (call == 1) write("mysql/master/c1/port", "1");
    return std::nullopt;
  };
  const auto report = publish({master_of("c1", "db1")});
  CHECK(report.count(PublishOutcome::published) == 1);
  CHECK(value("mysql/master/c1/port") == "3306");
  CHECK(store->transactions == 2);
}

TEST_CASE_METHOD(Fixture, "a writer that never stops makes the cluster fail after a bounded number of tries") {
  store->before_transact = [&](std::size_t call) -> std::optional<Error> {
    write("mysql/master/c1/port", std::to_string(call));
    return std::nullopt;
  };
  const auto report = publish({master_of("c1", "db1")});
  REQUIRE(report.count(PublishOutcome::failed) == 1);
  CHECK(is_conflict(*report.stores[0].clusters[0].error));
  CHECK(store->transactions == 3);
}

TEST_CASE_METHOD(Fixture, "a write whose answer was lost is looked for before it is repeated") {
  store->after_transact = [&](std::size_t) -> std::optional<Error> {
    return make_error(Errc::outcome_unknown, "answer lost");
  };
  const auto report = publish({master_of("c1", "db1")});
  CHECK(report.count(PublishOutcome::published) == 1);
  CHECK(store->transactions == 1);
  CHECK(store->lists == 2);
}

TEST_CASE("an error at any step is reported, leaves whole clusters, and the next publish completes") {
  const std::vector<ClusterMaster> masters{master_of("c1", "db1"), master_of("c2", "db2"), master_of("c3", "db3")};
  for (const Errc code : {Errc::connection_failed, Errc::access_denied, Errc::timeout, Errc::outcome_unknown}) {
    for (std::size_t failing = 0; failing <= 3; ++failing) {
      Fixture fixture;
      std::size_t step = 0;
      const auto fail_at = [&](std::size_t) -> std::optional<Error> {
        return step++ == failing ? std::optional(make_error(code, "injected")) : std::nullopt;
      };
      fixture.store->before_list = fail_at;
      fixture.store->before_transact = fail_at;
      const auto report = fixture.publish(masters);
      const bool repaired_at_once = failing > 0 && code == Errc::outcome_unknown;
      CHECK(report.count(PublishOutcome::failed) == (failing == 0 ? 3 : repaired_at_once ? 0 : 1));
      CHECK(report.stores[0].error.has_value() == (failing == 0));
      const auto present = Client(fixture.loop, fixture.store->memory).list("mysql/master");
      CHECK(present->size() % 5 == 0);
      CHECK(fixture.publish(masters).count(PublishOutcome::failed) == 0);
      CHECK(Client(fixture.loop, fixture.store->memory).list("mysql/master")->size() == 15);
    }
  }
}

TEST_CASE_METHOD(Fixture, "a store that hangs or refuses neither delays nor hides another") {
  auto hanging = std::make_shared<FaultyStore>("hanging");
  hanging->hangs = true;
  auto refusing = std::make_shared<FaultyStore>("refusing");
  refusing->before_list = [](std::size_t) { return make_error(Errc::connection_failed, "refused"); };
  bool hung_ones_are_waiting_when_healthy_one_is_written = false;
  store->after_transact = [&](std::size_t) -> std::optional<Error> {
    hung_ones_are_waiting_when_healthy_one_is_written = hanging->lists == 1;
    return std::nullopt;
  };
  publisher.set_stores({hanging, refusing, store});
  const auto began = std::chrono::steady_clock::now();
  const auto report = publish({master_of("c1", "db1")});
  CHECK(std::chrono::steady_clock::now() - began < 5s);
  REQUIRE(report.stores.size() == 3);
  CHECK(report.stores[0].store == "hanging");
  CHECK(report.stores[0].error->code == make_error_code(Errc::timeout));
  CHECK(report.stores[1].error->message() == "refused: connection failed");
  CHECK(report.stores[2].clusters[0].outcome == PublishOutcome::published);
  CHECK(hung_ones_are_waiting_when_healthy_one_is_written);
  CHECK(value("mysql/master/c1") == "db1:3306");
}

TEST_CASE("a cancelled publish ends at once") {
  Loop loop;
  auto hanging = std::make_shared<FaultyStore>("hanging");
  hanging->hangs = true;
  MasterPublisher publisher({hanging, std::make_shared<MemoryStore>()}, {.store_timeout = 60s});
  CHECK(loop.ends_when_cancelled(publisher.publish({master_of("c1", "db1")}), 50ms));
  CHECK(hanging->lists == 1);
}

TEST_CASE_METHOD(Fixture, "of two overlapping calls the later one wins") {
  std::optional<PublishReport> later;
  store->before_transact = [&](std::size_t call) -> std::optional<Error> {
    if (call > 1) return std::nullopt;
    // The first call has read and is about to write: another begins and ends here.
    Loop inner;
    later = inner.run(publisher.publish({master_of("c1", "newer")}));
    return std::nullopt;
  };
  const auto earlier = publish({master_of("c1", "older")});
  CHECK(later->count(PublishOutcome::published) == 1);
  CHECK(earlier.count(PublishOutcome::superseded) == 1);
  CHECK(value("mysql/master/c1") == "newer:3306");
}

TEST_CASE_METHOD(Fixture, "a publisher asks whether it may write after it has read and before each write") {
  REQUIRE(publish({master_of("c1", "old")}).count(PublishOutcome::published) == 1);
  std::size_t questions = 0;
  bool leads = true;
  PublisherOptions options;
  options.may_write = [&]() -> boost::asio::awaitable<bool> {
    CHECK(store->lists == 2 + questions);
    ++questions;
    co_return leads;
  };
  MasterPublisher leader({store}, std::move(options));
  const auto publish_as_leader = [&](const std::string& host) {
    return loop.run(leader.publish({master_of("c1", host)}));
  };
  CHECK(publish_as_leader("old").count(PublishOutcome::unchanged) == 1);
  CHECK(questions == 0);
  store->lists = 1;
  SECTION("it may") {
    // Another one has written since: what is read again is asked about again.
    store->before_transact = [&](std::size_t call) -> std::optional<Error> {
      if (call == 2) write("mysql/master/c1", "of another one");
      return std::nullopt;
    };
    CHECK(publish_as_leader("new").count(PublishOutcome::published) == 1);
    CHECK(questions == 2);
    CHECK(value("mysql/master/c1") == "new:3306");
  }
  SECTION("it may not") {
    leads = false;
    const auto report = publish_as_leader("new");
    CHECK(report.count(PublishOutcome::forbidden) == 1);
    CHECK_FALSE(report.stores[0].clusters[0].error);
    CHECK(questions == 1);
    CHECK(value("mysql/master/c1") == "old:3306");
    CHECK(store->transactions == 1);
  }
}

TEST_CASE("many threads publishing different masters leave one whole master") {
  auto store = std::make_shared<MemoryStore>();
  MasterPublisher publisher({store}, {.max_attempts = 100});
  boost::asio::thread_pool pool(4);
  std::vector<std::future<PublishReport>> reports;
  for (int i = 0; i < 200; ++i) {
    auto work = publisher.publish({master_of("c1", "db" + std::to_string(i)), master_of("c2", "other")});
    reports.push_back(boost::asio::co_spawn(pool, std::move(work), boost::asio::use_future));
  }
  for (auto& report : reports) CHECK(report.get().count(PublishOutcome::failed) == 0);
  pool.join();
  Loop loop;
  Client client(loop, *store);
  CHECK(client.list("mysql/master")->size() == 10);
  CHECK(client.get("mysql/master/c1")->value == client.get("mysql/master/c1/hostname")->value + ":3306");
}

namespace {

ClusterMaster decided(const std::string& host, std::uint64_t epoch) {
  return {"c1", host, 3306, "", "", epoch};
}

}  // namespace

TEST_CASE_METHOD(Fixture, "a leader that is deposed between its decision and its write cannot write") {
  store->drops_flags = GENERATE(false, true);
  // The master that the store has already is the harder case: the successor has nothing but its epoch to write.
  const std::string masters_of_successor = GENERATE("db1", "db3");
  REQUIRE(loop.run(publisher.publish({decided("db1", 5)})).count(PublishOutcome::published) == 1);
  bool leads = true;
  PublisherOptions options;
  options.may_write = [&]() -> boost::asio::awaitable<bool> { co_return leads; };
  MasterPublisher deposed({store}, std::move(options));
  MasterPublisher successor({store}, {});
  const std::size_t its_write = store->transactions + 1;
  store->before_transact = [&](std::size_t call) -> std::optional<Error> {
    if (call != its_write) return std::nullopt;
    // It has looked, decided and asked whether it leads. Here it stands still, and another one is elected.
    leads = false;
    Loop inner;
    CHECK(inner.run(successor.publish({decided(masters_of_successor, 20)})).count(PublishOutcome::failed) == 0);
    return std::nullopt;
  };
  CHECK(loop.run(deposed.publish({decided("db2", 10)})).count(PublishOutcome::forbidden) == 1);
  CHECK(value("mysql/master/c1") == masters_of_successor + ":3306");
  const auto state = loop.run(successor.look({decided(masters_of_successor, 20)}));
  CHECK(state.at(0).clusters.at(0).epoch == 20);
  CHECK(state.at(0).clusters.at(0).is_in_step);
}

TEST_CASE_METHOD(Fixture, "an epoch costs one write of a cluster, and those who list the masters do not see it") {
  store->drops_flags = GENERATE(false, true);
  const auto publish_decided = [&](MasterPublisher& by, std::uint64_t epoch) {
    return loop.run(by.publish({decided("db1", epoch)})).stores.at(0).clusters.at(0).outcome;
  };
  CHECK(publish_decided(publisher, 5) == PublishOutcome::published);
  CHECK(publish_decided(publisher, 5) == PublishOutcome::unchanged);
  CHECK(store->transactions == 1);
  MasterPublisher next({store}, {});
  // A number that is too low, as after a restored backup, is raised over the one that is there.
  CHECK(publish_decided(next, 3) == PublishOutcome::unchanged);
  CHECK(publish_decided(next, 3) == PublishOutcome::unchanged);
  CHECK(store->transactions == 2);
  CHECK(loop.run(next.look({decided("db1", 3)})).at(0).clusters.at(0).epoch == 6);
  CHECK(publish_decided(next, 9) == PublishOutcome::unchanged);
  // The first one, which never noticed, does not fight for its number.
  CHECK(publish_decided(publisher, 5) == PublishOutcome::unchanged);
  CHECK(store->transactions == 2);
  CHECK(Client(loop, store->memory).list("mysql/master")->size() == 5);
}

TEST_CASE_METHOD(Fixture,
                 "clusters are written together up to a number of keys, and a conflict of one hurts no other") {
  MasterPublisher together({store}, {.max_parallel_writes = 1, .max_keys_per_write = 17});
  std::vector<ClusterMaster> masters;
  for (int i = 0; i < 7; ++i) masters.push_back(master_of("c" + std::to_string(i), "db"));
  CHECK(loop.run(together.publish(masters)).count(PublishOutcome::published) == 7);
  CHECK(store->transactions == 3);
  for (ClusterMaster& master : masters) master.hostname = "other";
  store->before_transact = [&](std::size_t call) -> std::optional<Error> {
    if (call == 4) write("mysql/master/c1", "of another one");
    return std::nullopt;
  };
  CHECK(loop.run(together.publish(masters)).count(PublishOutcome::published) == 7);
  CHECK(value("mysql/master/c1") == "other:3306");
}

TEST_CASE_METHOD(Fixture, "what was decided earlier does not replace what was decided later") {
  CHECK(loop.run(publisher.publish({decided("db2", 7)})).count(PublishOutcome::published) == 1);
  CHECK(loop.run(publisher.publish({decided("db1", 6)})).count(PublishOutcome::superseded) == 1);
  CHECK(value("mysql/master/c1") == "db2:3306");
  CHECK(loop.run(publisher.publish({decided("db1", 8)})).count(PublishOutcome::published) == 1);
}

TEST_CASE("calls about different stores do not supersede each other") {
  Loop loop;
  auto first = std::make_shared<FaultyStore>("first");
  auto second = std::make_shared<FaultyStore>("second");
  MasterPublisher publisher({first, second}, {});
  first->before_transact = [&](std::size_t) -> std::optional<Error> {
    Loop inner;
    CHECK(inner.run(publisher.publish_to({second}, {master_of("c1", "db1")})).count(PublishOutcome::published) == 1);
    return std::nullopt;
  };
  CHECK(loop.run(publisher.publish_to({first}, {master_of("c1", "db1")})).count(PublishOutcome::published) == 1);
}

TEST_CASE_METHOD(Fixture, "a value that may not be replaced stays, and is reported") {
  auto guarded = master_of("c1", "db1");
  guarded.replaces = std::vector<std::string>{"", "db0:3306"};
  REQUIRE(publish({guarded}).count(PublishOutcome::published) == 1);
  write("mysql/master/c1", "db9:3306");
  const auto report = publish({guarded, master_of("c2", "db2")}).stores.at(0);
  CHECK(report.clusters[0].outcome == PublishOutcome::failed);
  CHECK(report.clusters[0].kept_value == "db9:3306");
  CHECK(report.clusters[1].outcome == PublishOutcome::published);
  CHECK(value("mysql/master/c1") == "db9:3306");
  write("mysql/master/c1", "db0:3306");
  CHECK(publish({guarded}).count(PublishOutcome::published) == 1);
}

TEST_CASE_METHOD(Fixture, "each new master gets a higher epoch, also when the store is ahead or loses the keys") {
  store->drops_flags = GENERATE(false, true);
  const auto epoch_after = [&](MasterPublisher& by, const std::string& host, std::uint64_t epoch) {
    REQUIRE(loop.run(by.publish({decided(host, epoch)})).count(PublishOutcome::failed) == 0);
    return loop.run(by.look({decided(host, epoch)})).at(0).clusters.at(0).epoch;
  };
  REQUIRE(epoch_after(publisher, "db1", 5000) == 5000);
  MasterPublisher restored({store}, {});
  CHECK(epoch_after(restored, "db1", 3) == 5001);
  CHECK(epoch_after(restored, "db2", 4) == 5002);
  Client by_hand(loop, store->memory);
  const auto entries = by_hand.list("").value();
  for (const Entry& entry : entries) REQUIRE(by_hand.remove({entry.key}));
  CHECK(epoch_after(restored, "db3", 5) == 5003);
}

TEST_CASE_METHOD(Fixture, "with the root as the prefix, the first key is the alias") {
  store->drops_flags = GENERATE(false, true);
  MasterPublisher at_root({store}, {.prefix = "/"});
  const std::vector<ClusterMaster> masters{{"a", "db1", 3306, "", "", 7}, {"b", "db2", 3306, "", "", 7}};
  CHECK(loop.run(at_root.publish(masters)).count(PublishOutcome::published) == 2);
  CHECK(loop.run(at_root.publish(masters)).count(PublishOutcome::unchanged) == 2);
  CHECK(Client(loop, store->memory).get("b").value().value == "db2:3306");
  CHECK(loop.run(at_root.look(masters)).at(0).clusters.at(1).epoch == 7);
}
