// Graceful takeovers on real servers under writes.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <future>

#include "operated_cluster.hpp"

using namespace test;
using namespace std::chrono_literals;
using topology::HookMoment;
using topology::operations::Handle;

namespace {

constexpr std::string_view takeover = "graceful-master-takeover-auto";

void before_window(OperatedCluster& cluster, const std::function<void()>& action) {
  cluster.at_hook(HookMoment::pre_takeover_window, [action] {
    action();
    return topology::Result<bool>(false);
  });
}

boost::asio::awaitable<void> at_first_step(std::weak_ptr<Handle> handle, std::function<void()> action) {
  while (!handle.expired() && handle.lock()->steps.empty()) {
    co_await boost::asio::post(boost::asio::use_awaitable);
  }
  if (!handle.expired()) {
    action();
  }
}

void there_and_back(OperatedCluster& cluster, const std::string& there, const std::string& back) {
  cluster.must(takeover, 0, 1U);
  CHECK(cluster.shape() == there);
  cluster.await_writes();
  cluster.must(takeover, 1, 0U);
  CHECK(cluster.shape() == back);
  cluster.check_data();
}

}  // namespace

TEST_CASE("A takeover loses no row, twice in a row") {
  auto& cluster = arranged("-002", GENERATE(Positioning::gtid, Positioning::file_position));
  cluster.start_writes();
  there_and_back(cluster, "1-12", "-002");
}

TEST_CASE("A takeover under semi-sync lets no commit through asynchronously") {
  struct Case {
    std::string shape;
    int wait_count;
    Positioning positioning;
  };
  const auto each = GENERATE(Case{"-00", 1, Positioning::gtid}, Case{"-0", 1, Positioning::gtid},
                             Case{"-00", 1, Positioning::file_position}, Case{"-0", 1, Positioning::file_position},
                             Case{"-00", 2, Positioning::gtid}, Case{"-000", 2, Positioning::gtid});
  if (each.wait_count > 1 && !is_mysql) {
    return;
  }
  CAPTURE(each.shape, each.wait_count, each.positioning);
  auto& cluster = arranged(each.shape, each.positioning);
  cluster.enable_semi_sync(each.wait_count);
  // So a missing replica shows as an asynchronous commit instead of a wait.
  const std::string waits = is_mysql ? "rpl_semi_sync_source_wait_no_replica" : "rpl_semi_sync_master_wait_no_slave";
  cluster[1].execute("SET GLOBAL " + waits + " = 0");
  cluster.cleanups[&cluster[1]].push_back("SET GLOBAL " + waits + " = 1");
  cluster.start_writes();
  cluster.must(takeover, 0, 1U);
  cluster.check_data();
  const auto role = cluster.probe(1)->semi_sync;
  CHECK(role.master_status);
  CHECK(role.master_no_transactions == 0);
  CHECK((!is_mysql || std::cmp_equal(role.master_wait_for_replica_count, each.wait_count)));
  CHECK(cluster.probe(0)->semi_sync.replica_status);
  CHECK_FALSE(cluster.probe(0)->semi_sync.master_enabled);
}

TEST_CASE("Without -auto the old master's replication stays stopped, and the dry run lists the same statements") {
  auto& cluster = arranged("-00");
  cluster.expect(End::refused, cluster.request("graceful-master-takeover", 0), "name one with -d");
  cluster.expect(End::refused, cluster.request(takeover, 0, 0U), "is the master already");
  cluster.start_writes();
  cluster.must_as_in_dry_run(cluster.request("graceful-master-takeover", 0, 2U));
  CHECK(cluster.shape() == "22-");
  CHECK_FALSE(replication_runs(cluster[0]));
  cluster.expect(End::refused, cluster.request(takeover, 0, 2U), "must be directly replicating from the master");
  cluster.must("start-replica", 0);
  // Under writes, either replica may be ahead, so the successor is named.
  cluster.must_as_in_dry_run(cluster.request(takeover, 2, 0U));
  cluster.check_data();
}

TEST_CASE("A takeover waits for the last write of a master that has a leftover channel") {
  auto& cluster = arranged("-0");
  start_replication(cluster[0], cluster[1]);
  REQUIRE(support::wait_until([&] { return replication_runs(cluster[0]); }, generous_timeout));
  cluster.check_data();
  stop_replication(cluster[0]);
  cluster.start_writes();
  before_window(cluster, [&] {
    cluster[1].execute("STOP REPLICA SQL_THREAD");
    cluster.await_writes();
  });
  cluster.expect(End::undone, cluster.request(takeover, 0, 1U), "has not applied");
  cluster.must("start-replica", 1);
  cluster.ports.run_hooks = {};
  cluster.must(takeover, 0, 1U);
  cluster.check_data();
}

TEST_CASE("A takeover names a blocker, and is undone when one comes later") {
  auto& cluster = arranged("-00");
  auto session = cluster[0].connect(sandbox::application_account());
  session.execute("XA START 'x'");
  session.execute("INSERT INTO app.t VALUES (-1)");
  session.execute("XA END 'x'");
  session.execute("XA PREPARE 'x'");
  if (is_mysql && !is_mysql_before(cluster[0].programs(), 8, 0)) {
    cluster.grant("XA_RECOVER_ADMIN");
  }
  cluster.options.catch_up_timeout = 200ms;
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "prepared XA");
  session.execute("XA COMMIT 'x'");
  cluster.options.catch_up_timeout = 30s;
  cluster.options.window_timeout = 4s;
  before_window(cluster, [&] { session.execute("LOCK TABLES app.t WRITE"); });
  cluster.expect(End::undone, cluster.request(takeover, 0, 1U), "could not be made read-only");
  session.execute("UNLOCK TABLES");
  CHECK(cluster.shape() == "-00");
  cluster.check_data();
  // With XA in use MySQL needs the lock too.
  cluster.ports.run_hooks = {};
  cluster.options.window_timeout = 30s;
  cluster.start_writes();
  cluster.must(takeover, 0, 1U);
  cluster.check_data();
  if (is_mysql) {
    cluster[0].restart();  // resets its XA counters
  }
}

TEST_CASE("A takeover is refused for a missing privilege, a sibling that could not follow, or an errant transaction") {
  auto& cluster = arranged("-00");
  OperatedCluster::unlogged(cluster[1], "REVOKE RELOAD ON *.* FROM recovery");
  cluster.cleanups[&cluster[1]].emplace_back("GRANT RELOAD ON *.* TO recovery");
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "GRANT RELOAD");
  cluster[1].kill();
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "does not answer");
  cluster.expect(End::refused, cluster.request(takeover, 0, 2U), "could not follow");
  cluster[2].execute("INSERT INTO app.t VALUES (-1)");
  cluster.expect(End::refused, cluster.request(takeover, 0, 2U), "lacks (");
}

TEST_CASE("A takeover that is interrupted at any change is undone or finished", "[.long]") {
  const auto positioning = GENERATE(Positioning::gtid, Positioning::file_position);
  const auto [before, after] =
      GENERATE(table<std::string, std::string>({{"-0", "1-"}, {"-00", "1-1"}, {"10", "10"}, {"100", "101"}}));
  for (int allowed = 0;; ++allowed) {
    CAPTURE(positioning, before, allowed);
    auto& cluster = arranged("-" + before.substr(1), positioning);
    cluster.enable_semi_sync(1);
    if (before.front() != '-') {
      cluster.must("make-co-master", 1);
    }
    cluster.start_writes();
    cluster.ports.may_act = [left = allowed]() mutable { return answer(left-- > 0); };
    const auto first = cluster.run(cluster.request(takeover, 0, 1U));
    INFO(described(first));
    if (first.end == End::done) {
      break;
    }
    REQUIRE(first.end == End::unfinished);
    cluster.ports.may_act = {};
    const auto report = cluster.loop.run(
        topology::operations::resume(cluster.journal, cluster.snapshot(), cluster.options, cluster.ports));
    INFO(described(report));
    REQUIRE(report.end == (cluster.master == 0 ? End::undone : End::done));
    CHECK(cluster.shape() == (cluster.master == 0 ? before : after));
    cluster.check_data();
  }
}

TEST_CASE("The old master takes writes again when the candidate freezes", "[.long]") {
  auto& cluster = arranged("-00");
  cluster.options.connect_timeout = cluster.options.statement_timeout = 3s;
  cluster.start_writes();
  before_window(cluster, [&] { cluster[1].freeze(); });
  cluster.expect(End::undone, cluster.request(takeover, 0, 1U));
  cluster.await_writes();
  cluster[1].thaw();
  cluster.check_data();
}

TEST_CASE("A transaction that the master is still committing is not errant on the candidate") {
  if (!is_mysql) {
    return;
  }
  auto& cluster = arranged("-00");
  cluster.enable_semi_sync(2);
  cluster[2].execute("STOP REPLICA");
  cluster.forget_last();
  auto commit =
      std::async(std::launch::async, [session = cluster[0].connect(sandbox::application_account())]() mutable {
        session.execute("INSERT INTO app.t VALUES (-1)");
      });
  const auto release = [&] { cluster[0].execute("SET GLOBAL rpl_semi_sync_source_enabled = 0"); };
  CHECK(support::wait_until([&] { return !cluster[1].query("SELECT id FROM app.t").empty(); }, generous_timeout));
  cluster.options.catch_up_timeout = 200ms;
  CHECK_THAT(cluster.run(cluster.request(takeover, 0, 1U)).message, Catch::Contains("has not finished committing"));

  cluster.options.catch_up_timeout = 30s;
  cluster.ports.handle = std::make_shared<Handle>();
  boost::asio::co_spawn(cluster.loop.executor(), at_first_step(cluster.ports.handle, release), boost::asio::detached);
  const auto report = cluster.loop.run(
      topology::operations::run(cluster.request(takeover, 0, 1U), cluster.snapshot(), cluster.options, cluster.ports));
  cluster.ports = {};
  release();
  commit.get();
  INFO(described(report));
  CHECK(report.end == End::done);
}

#ifndef TEST_WITH_MYSQL

TEST_CASE("A takeover loses no row of a privileged writer") {
  const std::string shape = GENERATE("-00", "-0");
  auto& cluster = arranged(shape);
  for (std::size_t at = 0; at < shape.size(); ++at) {
    OperatedCluster::unlogged(cluster[at], "GRANT ALL ON *.* TO admin IDENTIFIED BY 'admin password'");
  }
  cluster.enable_semi_sync(1);
  cluster.start_writes({"admin", "admin password"});
  there_and_back(cluster, std::string("1-1").substr(0, shape.size()), shape);
}

TEST_CASE("A takeover needs no log_slave_updates") {
  OperatedCluster cluster(3, {"log-slave-updates=OFF", "gtid-strict-mode=ON"});
  cluster.arrange("-00");
  reset_replication(cluster[2]);
  start_replication(cluster[2], cluster[1]);
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "log_slave_updates is off");
  cluster.arrange("-00");
  cluster.must(takeover, 0, 1U);
  cluster.must(takeover, 1, 0U);
  cluster.start_writes();
  there_and_back(cluster, "1-1", "-00");
  cluster.enable_semi_sync(1);
  cluster.start_writes();
  there_and_back(cluster, "1-1", "-00");
}

#endif
