// Takeovers in situations in which users of failover tools have reported failures.
#include <future>

#include "operated_cluster.hpp"
#include "skip.hpp"
#include "slow_logins.hpp"

using namespace test;
using namespace std::chrono_literals;
using topology::HookMoment;

namespace {

constexpr std::string_view takeover = "graceful-master-takeover-auto";

topology::Result<bool> veto() {
  return topology::make_error(topology::Errc::unsupported, "the hook says no");
}

}  // namespace

TEST_CASE("Co-masters change roles and stay co-masters") {
  const auto [positioning, has_semi_sync] = GENERATE(table<Positioning, bool>(
      {{Positioning::gtid, false}, {Positioning::gtid, true}, {Positioning::file_position, false}}));
  CAPTURE(positioning, has_semi_sync);
  auto& cluster = arranged("-00", positioning);
  if (has_semi_sync) {
    cluster.enable_semi_sync(1);
  }
  cluster.must("make-co-master", 2);
  cluster.start_writes();
  const auto is_ring_closed = [&] { return replication_runs(cluster[0]) && replication_runs(cluster[2]); };
  const auto check_ring = [&](const std::string& shape) {
    CHECK(cluster.shape() == shape);
    CHECK(is_ring_closed());
  };
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "is not the only master");
  cluster.expect(End::refused, cluster.request(takeover, 2, 0U), "is writable already");
  cluster.at_hook(HookMoment::pre_takeover_window, veto);
  cluster.expect(End::undone, cluster.request(takeover, 0));
  CHECK(support::wait_until(is_ring_closed, 20s));
  check_ring("200");

  cluster.ports.run_hooks = {};
  cluster.must(takeover, 0);
  check_ring("220");
  cluster.await_writes();
  cluster.must("graceful-master-takeover", 2, 0U);
  check_ring("200");
  cluster.check_data();
  cluster.must_as_in_dry_run(cluster.request(takeover, 0));
  cluster.must(takeover, 2);  // without a write in between
  cluster.check_data();
  check_ring("200");
}

TEST_CASE("A takeover reports a co-master that cannot connect again") {
  auto& cluster = arranged("-0");
  cluster.must("make-co-master", 1);
  const auto alter_account = "ALTER USER " + sandbox::replication_account().name + " ACCOUNT ";
  cluster.cleanups[&cluster[0]].push_back(alter_account + "UNLOCK");
  OperatedCluster::unlogged(cluster[0], alter_account + "LOCK");  // the open connection stays
  cluster.expect(End::partial, cluster.request(takeover, 0), "does not replicate");
  cluster.expect(End::refused, cluster.request(takeover, 1, 0U), "does not replicate from its co-master");
}

TEST_CASE("A takeover waits for a receiver that has just been started") {
  auto& cluster = arranged("-0");
  const auto snapshot = cluster.snapshot();
  cluster[1].execute("STOP REPLICA IO_THREAD");
  cluster[0].freeze();
  cluster[1].execute("START REPLICA IO_THREAD");
  const auto thawed = std::async(std::launch::async, [&] {
    static_cast<void>(support::wait_until([] { return false; }, 300ms));  // the time that the receiver needs
    cluster[0].thaw();
  });
  const auto report = cluster.loop.run(
      topology::operations::run(cluster.request(takeover, 0, 1U), snapshot, cluster.options, cluster.ports));
  thawed.wait();
  INFO(described(report));
  REQUIRE(report.end == End::done);
  cluster.check_data();
}

TEST_CASE("A takeover says in few words that the new master has frozen", "[.long]") {
  auto& cluster = arranged("-0");
  cluster.options.connect_timeout = cluster.options.statement_timeout = 3s;
  cluster.at_hook(HookMoment::post_takeover_window, [&] {
    cluster[1].freeze();
    return topology::Result<bool>(true);
  });
  const auto report = cluster.expect(End::partial, cluster.request(takeover, 0, 1U), "timed out");
  CHECK(report.errors.front().size() < 120);
}

TEST_CASE("A row that a lost candidate acknowledges at the last moment is kept", "[.long]") {
  const auto positioning = GENERATE(Positioning::gtid, Positioning::file_position);
  const auto [before, after] = GENERATE(table<std::string, std::string>({{"-0", "1-"}, {"-00", "1-1"}}));
  CAPTURE(positioning, before);
  auto& cluster = arranged(before, positioning);
  cluster.enable_semi_sync(1);
  cluster.options.connect_timeout = cluster.options.statement_timeout = 3s;
  cluster.ports.record = [](const Report&) { return OperatedCluster::succeed(); };
  enum class Candidate { replica, frozen, written } candidate = Candidate::replica;
  cluster.before_statement([&](const topology::InstanceKey& server, const std::string& text) {
    if (candidate == Candidate::replica && server == cluster.key(1) && text.find("read_only") != std::string::npos) {
      cluster[1].freeze();
      candidate = Candidate::frozen;
    } else if (candidate == Candidate::frozen && text.starts_with("STOP")) {
      cluster[1].thaw();
      CHECK(support::wait_until([&] { return cluster[1].query("SELECT @@read_only + 0").scalar() == "0"; }, 20s));
      cluster[1].connect(sandbox::application_account()).execute("INSERT INTO app.t VALUES (-1)");
      candidate = Candidate::written;
    }
  });
  cluster.expect(End::unfinished, cluster.request(takeover, 0, 1U), "has taken writes");
  const auto report = cluster.loop.run(
      topology::operations::resume(cluster.journal, cluster.snapshot(), cluster.options, cluster.ports));
  INFO(described(report));
  CHECK(report.end == End::done);
  REQUIRE(cluster.shape() == after);
  cluster.check_data();
}

TEST_CASE("A takeover succeeds with slow logins, and is refused when they time out", "[.long]") {
  const auto [shape, slow_server] =
      GENERATE(table<std::string, std::size_t>({{"-0", 0}, {"-0", 1}, {"-00", 0}, {"-00", 1}, {"-00", 2}}));
  const auto delay = GENERATE(500ms, 2500ms);
  CAPTURE(shape, slow_server, delay);
  auto& cluster = arranged(shape);
  cluster.enable_semi_sync(1);
  cluster.start_writes();
  const topology::operations::Options defaults;
  cluster.options.connect_timeout = defaults.connect_timeout;
  cluster.options.window_timeout = defaults.window_timeout;
  const auto snapshot = cluster.snapshot();
  std::optional<support::SlowLogins> slow(std::in_place, cluster[slow_server].pid(), delay);
  if (!support::wait_until([&] { return slow->has_begun(); }, 20s)) {
    support::skip_test("this process may not trace its children");
  }
  const auto report = cluster.loop.run(
      topology::operations::run(cluster.request(takeover, 0, 1U), snapshot, cluster.options, cluster.ports));
  slow.reset();
  INFO(described(report));
  CHECK(report.end == (delay < defaults.connect_timeout ? End::done : End::refused));
  cluster.check_data();
}

TEST_CASE("Nothing changes before the first hooks agree, and no hook runs for the master under another name") {
  auto& cluster = arranged("-00");
  cluster.enable_semi_sync(1);
  cluster.at_hook(HookMoment::pre_graceful_takeover, veto);
  CHECK(cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "says no").statements.empty());
  auto request = cluster.request(takeover, 0, 0U);
  request.destination->hostname = "localhost";
  cluster.expect(End::refused, request, "is the master already");
}

TEST_CASE("A takeover is undone when a lock holds up the candidate's applier") {
  auto& cluster = arranged("-0");
  cluster.start_writes();
  cluster.options.window_timeout = 3s;
  auto session = cluster[1].connect(sandbox::root_account());
  cluster.at_hook(HookMoment::pre_takeover_window, [&] {
    session.execute("LOCK TABLES app.t READ");
    cluster.await_writes();
    return topology::Result<bool>(true);
  });
  cluster.expect(End::undone, cluster.request(takeover, 0, 1U), "has not applied");
  cluster.await_writes();
  session.execute("UNLOCK TABLES");
  cluster.check_data();
}

TEST_CASE("A takeover, a start and a rejoin release a commit whose acknowledgement was lost") {
  const auto operation = GENERATE(as<std::string_view>(), takeover, "start-replica", "rejoin");
  CAPTURE(operation);
  auto& cluster = arranged("-0");
  const std::string source = is_mysql ? "SET GLOBAL rpl_semi_sync_source_" : "SET GLOBAL rpl_semi_sync_master_";
  cluster[0].execute(source + "wait_point = AFTER_SYNC");
  cluster[0].execute(source + "enabled = 1");
  auto commit =
      std::async(std::launch::async, [session = cluster[0].connect(sandbox::application_account())]() mutable {
        session.execute("INSERT INTO app.t VALUES (-1)");
      });
  CHECK(support::wait_until([&] { return !cluster[1].query("SELECT id FROM app.t WHERE id < 0").empty(); }, 20s));
  // The replica does not acknowledge what it has already.
  auto request = cluster.request(takeover, 0, 1U);
  if (operation == takeover) {
    cluster.enable_semi_sync(1);
  } else {
    stop_replication(cluster[1]);
    cluster[1].execute(is_mysql ? "SET GLOBAL rpl_semi_sync_replica_enabled = 1"
                                : "SET GLOBAL rpl_semi_sync_slave_enabled = 1");
    request = operation == "rejoin" ? cluster.request(operation, 1, 0U) : cluster.request(operation, 1);
  }
  const auto report = cluster.run(request);
  INFO(described(report));
  CHECK_NOTHROW(commit.get());  // the client gives up long before the master does
  cluster[0].execute(source + "enabled = 0");
  REQUIRE(report.end == End::done);
  cluster.check_data();
}

TEST_CASE("A takeover needs neither a writable master, nor its leftover account, nor a downtimed replica") {
  auto& cluster = arranged("-00");
  start_replication(cluster[0], cluster[1]);
  stop_replication(cluster[0]);
  cluster[0].execute(is_mysql ? "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'gone'"
                              : "CHANGE MASTER TO MASTER_USER = 'gone'");
  cluster[0].execute("SET GLOBAL read_only = 1");
  static_cast<void>(cluster.snapshot());
  cluster[2].kill();
  cluster.options.describe = [down = cluster.key(2)](topology::recovery::Contender& contender) {
    contender.second_choice = contender.state.key == down ? "it is downtimed" : "";
  };
  const auto report = cluster.must(takeover, 0);
  CHECK_THAT(report.warnings, Catch::VectorContains(cluster.key(2).to_string() + " stays below " +
                                                    cluster.key(0).to_string() + ": it does not answer"));
  CHECK(replication_runs(cluster[0]));
  cluster.forget_last();
  cluster.check_data();
}

TEST_CASE("A semi-sync replica is not moved below a candidate that lacks what it has acknowledged") {
  auto& cluster = arranged("-00");
  cluster.enable_semi_sync(1);
  bool is_ahead = false;
  cluster.before_statement([&](const topology::InstanceKey&, const std::string&) {
    if (!std::exchange(is_ahead, true)) {
      cluster[1].execute("STOP REPLICA IO_THREAD");
      cluster[0].execute("INSERT INTO app.t VALUES (-1)");
    }
  });
  const auto report = cluster.expect(End::undone, cluster.request(takeover, 0, 1U), "has not applied");
  CHECK_THAT(described(report), !Catch::Contains("CHANGE"));
}

TEST_CASE("A client session that ends just before it is killed is no error") {
  auto& cluster = arranged("-0");
  auto session = std::optional(cluster[0].connect(sandbox::application_account()));
  const auto id = session->query("SELECT CONNECTION_ID()").scalar();
  const auto is_gone = [&] {
    return cluster[0].query("SELECT 1 FROM information_schema.processlist WHERE ID = " + id).empty();
  };
  cluster.before_statement([&](const topology::InstanceKey&, const std::string& text) {
    if (text.starts_with("KILL") && session) {
      session.reset();
      CHECK(support::wait_until(is_gone, 20s));
    }
  });
  cluster.must(takeover, 0, 1U);
  CHECK_FALSE(session);
}
