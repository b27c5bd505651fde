// A Reconciler keeps a store equal to the masters without being called.
#include "kvstore/reconciler.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "kvstore/memory_store.hpp"
#include "publication_history.hpp"
#include "show_result.hpp"
#include "store_client.hpp"

using namespace kvstore;
using namespace kvstore_test;

namespace {

template <class Value>
boost::asio::awaitable<Value> at_once(Value value) {
  co_return value;
}

struct Fixture {
  Fixture() {
    ports.wanted = [this] { return at_once(masters); };
    ports.log = [this](Severity, const std::string& message) { log.push_back(message); };
  }

  std::string value() {
    const auto entry = Client(loop, *store).get("mysql/master/shop");
    return entry ? entry->value : "";
  }
  bool comes_to_have(const std::string& wanted) {
    return loop.wait_until([&] { return value() == wanted; });
  }
  void overwrite() { REQUIRE(Client(loop, *store).put({"mysql/master/shop", "db9:3306"})); }

  Loop loop;
  std::shared_ptr<MemoryStore> store = std::make_shared<MemoryStore>();
  Reconciler::Masters masters{{"shop", "db1", 3306}};
  Reconciler::Ports ports;
  std::vector<std::string> log;
};

}  // namespace

TEST_CASE_METHOD(Fixture, "a reconciler follows the master and repairs an edit") {
  Reconciler reconciler(loop.context().get_executor(), store, {}, ports);
  reconciler.start();
  REQUIRE(comes_to_have("db1:3306"));
  masters.front().hostname = "db2";
  REQUIRE(comes_to_have("db2:3306"));
  overwrite();
  REQUIRE(comes_to_have("db2:3306"));
  CHECK(log.front() == "memory: the master of shop is published");
}

TEST_CASE_METHOD(Fixture, "a foreign value that the check keeps is reported, and yields only to force") {
  std::vector<Repair> asked;
  ports.check = [&asked](Repair repair) {
    asked.push_back(std::move(repair));
    return at_once(RepairDecision{RepairDecision::Action::keep, "db9 is writable"});
  };
  Reconciler reconciler(loop.context().get_executor(), store, {}, ports);
  reconciler.start();
  REQUIRE(comes_to_have("db1:3306"));
  overwrite();
  REQUIRE(loop.wait_until([&] { return !reconciler.health().error.empty() && !asked.empty(); }));
  REQUIRE(loop.wait_until([&] { return log.back() == "memory: cluster shop: db9 is writable"; }));
  CHECK(reconciler.health().is_reachable);
  CHECK(asked.front().stored == "db9:3306");
  CHECK_FALSE(asked.front().is_own_value);
  CHECK(value() == "db9:3306");

  CHECK(loop.run(reconciler.force(masters)).clusters.front().outcome == PublishOutcome::published);
  CHECK(value() == "db1:3306");
  CHECK(reconciler.health().error.empty());
}

TEST_CASE_METHOD(Fixture, "a requested write that the loop overtakes returns when the store has the master") {
  std::optional<Reconciler> reconciler;
  int writes = 0;
  int released = 0;
  // Each write is held until the one before it has gone on, and the first one until the loop's has begun.
  const PublisherOptions options{.may_write = [&]() -> boost::asio::awaitable<bool> {
    const int own = writes++;
    reconciler->start();
    boost::asio::steady_timer turn(loop.context());
    do {
      turn.expires_after(std::chrono::milliseconds(1));
      co_await turn.async_wait(boost::asio::use_awaitable);
    } while (writes < 2 || released < own);
    ++released;
    co_return true;
  }};
  reconciler.emplace(loop.context().get_executor(), store, options, ports);
  const auto write = GENERATE(&Reconciler::publish, &Reconciler::force);
  CHECK(loop.run(std::invoke(write, *reconciler, masters)).clusters.front().outcome == PublishOutcome::unchanged);
  CHECK(value() == "db1:3306");
  loop.run(reconciler->shutdown());
}

TEST_CASE_METHOD(Fixture, "a reconciler that is destroyed leaves no work on its executor") {
  {
    Reconciler reconciler(loop.context().get_executor(), store, {}, ports);
    reconciler.start();
    REQUIRE(comes_to_have("db1:3306"));
  }
  CHECK(loop.wait_until([&] { return store.use_count() == 1; }));
}

TEST_CASE_METHOD(Fixture, "a reconciler continues after an exception, and has no work left after its shutdown") {
  bool has_thrown = false;
  ports.wanted = [&] {
    if (!std::exchange(has_thrown, true)) throw std::runtime_error("a bug");
    return at_once(masters);
  };
  {
    Reconciler reconciler(loop.context().get_executor(), store, {}, ports);
    reconciler.start();
    REQUIRE(comes_to_have("db1:3306"));
    loop.run(reconciler.shutdown());
  }
  CHECK(store.use_count() == 1);
  CHECK(log.front() == "memory: comparison failed: a bug; retrying");
}

TEST_CASE("own changes are written at once, and repairs back off while they repeat") {
  PublicationHistory history;
  const auto replaces = [&](const std::string& host) {
    ClusterMaster master{"shop", host, 3306};
    history.guard(master);
    return master.replaces;
  };
  using Values = std::vector<std::string>;
  CHECK(replaces("db1") == Values{""});
  history.confirm({"shop", "db1", 3306});
  CHECK(replaces("db1") == Values{});
  CHECK(replaces("db2") == Values{"db1:3306"});
  history.force({"shop", "db2", 3306});
  CHECK_FALSE(replaces("db2").has_value());
  history.confirm({"shop", "db2", 3306});
  CHECK(replaces("db2") == Values{});

  PublicationHistory::Instant now(1h);
  std::vector<std::chrono::seconds::rep> delays;
  for (int repair = 0; repair < 10; ++repair) {
    history.count_repair("shop", now);
    const auto next = std::max(now, history.next_repair("shop", "db9:3306"));
    delays.push_back((next - std::exchange(now, next)) / 1s);
  }
  CHECK(delays == std::vector<std::chrono::seconds::rep>{0, 0, 1, 2, 4, 8, 16, 32, 60, 60});
  CHECK_FALSE(history.count_repair("shop", now + 2min));
}
