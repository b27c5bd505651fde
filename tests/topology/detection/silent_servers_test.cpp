// Servers that fall silent without closing a connection, and what looking for them must not do.
#include <signal.h>

#include <boost/asio/ip/tcp.hpp>
#include <iostream>
#include <utility>
#include <vector>

#include "backlog.hpp"
#include "cut_proxy.hpp"
#include "detection_fixture.hpp"

using namespace test;

namespace {

// Addresses where connections are accepted and nobody ever says a word, as on a host that hangs.
class SilentHosts {
 public:
  explicit SilentHosts(boost::asio::io_context& context) : context_(context) {}

  topology::InstanceKey add() {
    using Tcp = boost::asio::ip::tcp;
    const Tcp::endpoint anywhere(boost::asio::ip::address_v4::loopback(), 0);
    const auto& listener = listeners_.emplace_back(context_, anywhere);
    return {"127.0.0.1", listener.local_endpoint().port()};
  }

 private:
  boost::asio::io_context& context_;
  std::vector<boost::asio::ip::tcp::acceptor> listeners_;
};

// The replica has received three rows that it has not applied.
void hold_rows_back(sandbox::Topology& servers) {
  prepare_for_load(servers.master());
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  change_thread(servers[1], "STOP", "SQL_THREAD");
  insert_rows(servers.master(), 3);
  await_received(servers[1], servers.master());
}

// Without its master.
void check_rows_held_back(sandbox::Topology& servers) {
  servers.master().kill();
  change_thread(servers[1], "START", "SQL_THREAD");
  CHECK(support::wait_until([&] { return rows_of(servers[1]) == 3; }, 10s));
}

}  // namespace

TEST_CASE("A silent master is known to be dead in seconds, though its replica would wait for a minute") {
  auto layout = of_flavour(sandbox::star(2));
  layout.timers = sandbox::server_default_timers;
  sandbox::Topology servers(layout);
  Detection detection(sandbox::root_account());
  detection.watch(first_of(servers));
  servers.master().freeze();
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }, 10s));
  std::cout << detection.dead.back().judgement.reason << '\n';
  CHECK(detection.undecided.empty());
}

TEST_CASE("Looking for a silent master costs its replica nothing that it has received") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  hold_rows_back(servers);
  Detection detection(sandbox::root_account());
  detection.watch(first_of(servers));
  servers.master().freeze();
  // By then the replica is told to connect anew, where that is harmless.
  static_cast<void>(detection.wait([&] { return !detection.dead.empty(); }, 3s));
  check_rows_held_back(servers);
}

TEST_CASE("A master that only this node has lost is alive, also when its replica applies nothing") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  hold_rows_back(servers);
  Detection detection(sandbox::root_account());
  CutProxy proxy(detection.loop.context(), servers.master().port());
  auto master = first_of(servers);
  master.key = proxy.key();
  detection.watch(master);
  proxy.cut();
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::only_for_us);
  CHECK(detection.dead.empty());
  check_rows_held_back(servers);
}

TEST_CASE("A master that only this node has lost is known to be dead when it freezes for everybody") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Detection detection(sandbox::root_account());
  CutProxy proxy(detection.loop.context(), servers.master().port());
  auto master = first_of(servers);
  master.key = proxy.key();
  detection.watch(master);
  proxy.cut();
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::only_for_us);
  servers.master().freeze();
  CHECK(detection.wait([&] { return !detection.dead.empty(); }, 15s));
}

TEST_CASE("Many silent servers delay nobody who finds out that another master is dead") {
  if (is_mysql) {
    return;  // the vendor plays no part
  }
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  Detection detection;
  SilentHosts silent(detection.loop.context());
  std::vector<topology::WatchedMaster> masters;
  for (int cluster = 0; cluster < 40; ++cluster) {
    topology::WatchedMaster master{.key = silent.add()};
    master.replicas = {silent.add(), silent.add()};
    masters.push_back(std::move(master));
  }
  masters.push_back(first_of(servers));
  const auto key = masters.back().key;
  detection.detector.watch(std::move(masters));
  REQUIRE(detection.wait([&] { return detection.detector.last_seen(key).has_value(); }, 10s));
  detection.loop.context().run_for(2s);  // by then the silent ones are suspected
  ::kill(servers.master().pid(), SIGKILL);
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }, 10s));
  CHECK(detection.dead.back().key == key);
  std::cout << "judged in " << detection.dead.back().judged_in.count() / 1000 << " ms\n";
  CHECK(detection.dead.back().judged_in < 1s);
}

TEST_CASE("A replica whose applier is stopped does not keep a silent master alive") {
  auto layout = of_flavour(sandbox::star(3));
  layout.timers = sandbox::server_default_timers;
  sandbox::Topology servers(layout);
  hold_rows_back(servers);
  Detection detection(sandbox::recovery_account());
  detection.watch(first_of(servers));
  servers.master().freeze();
  CHECK(detection.wait([&] { return !detection.dead.empty(); }, 15s));
  check_rows_held_back(servers);
}

TEST_CASE("A semi-sync master falls silent together with one of its replicas") {
  auto layout = of_flavour(sandbox::star(3));
  layout.timers = sandbox::server_default_timers;
  layout.semi_sync = sandbox::SemiSync::on;
  sandbox::Topology servers(layout);
  const auto timeout = [&] {
    return servers[1]
        .query(is_mysql ? "SELECT @@slave_net_timeout" : "SELECT @@rpl_semi_sync_slave_kill_conn_timeout")
        .scalar();
  };
  const auto timeout_before = timeout();
  Detection detection(sandbox::recovery_account());
  auto master = first_of(servers);
  master.semi_sync_replicas = master.replicas;
  master.prefers_consistency = true;
  detection.watch(master);
  servers.master().freeze();
  servers[2].freeze();

  // The two may be working on behind a partition.
  REQUIRE(detection.wait([&] { return !detection.undecided.empty() || !detection.dead.empty(); }));
  REQUIRE(detection.dead.empty());
  CHECK(detection.undecided.back().judgement.reason.find("PreferConsistencyClusterFilters") != std::string::npos);
  CHECK(detection.detector.pings(master.key).silent_replicas == std::vector{key_of(servers[2])});

  master.prefers_consistency = false;
  detection.detector.watch({master});
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }));
  CHECK_FALSE(detection.dead.back().judgement.is_proven);
  CHECK(timeout() == timeout_before);
}

TEST_CASE("A replica that returns with its old connection does not keep a silent master alive") {
  auto layout = of_flavour(sandbox::star(3));
  layout.timers = sandbox::server_default_timers;
  sandbox::Topology servers(layout);
  Detection detection(sandbox::recovery_account());
  detection.watch(first_of(servers));
  servers[2].freeze();
  servers.master().freeze();
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }));
  servers[2].thaw();
  const auto is_confirmed_by_both = [&] {
    const auto judgement = detection.loop.run(detection.detector.investigate(key_of(servers[0]), in(5s)));
    return judgement.verdict == FailureVerdict::dead && judgement.answering_replicas.size() == 2;
  };
  CHECK(support::wait_until(is_confirmed_by_both, 20s));
}
