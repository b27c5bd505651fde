// Real masters that die, and how long it takes to know.
#include <signal.h>

#include <algorithm>
#include <iostream>

#include "detection_fixture.hpp"
#include "sandbox/replication.hpp"
#include "wait_until.hpp"

using namespace test;

namespace {

bool all_replicate(sandbox::Topology& servers) {
  return std::ranges::all_of(servers.servers(), [&](sandbox::Server& server) {
    return &server == &servers.master() || sandbox::replication_runs(server);
  });
}

double milliseconds_of(std::chrono::microseconds time) {
  return std::chrono::duration<double, std::milli>(time).count();
}

}  // namespace

TEST_CASE("A killed master is known to be dead within milliseconds") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Detection detection;
  detection.watch(first_of(servers));
  std::vector<double> times;
  for (std::size_t round = 1; round <= 5; ++round) {
    const auto killed_at = Clock::now();
    ::kill(servers.master().pid(), SIGKILL);  // the sandbox would wait for its end, and the detector with it
    REQUIRE(detection.wait([&] { return detection.dead.size() == round; }));
    times.push_back(std::chrono::duration<double, std::milli>(Clock::now() - killed_at).count());
    servers.master().kill();
    const auto& dead = detection.dead.back();
    std::cout << "dead after " << times.back() << " ms, judged in " << milliseconds_of(dead.judged_in)
              << " ms: " << dead.judgement.reason << '\n';
    CHECK(dead.key == key_of(servers.master()));
    CHECK(dead.evidence.connection_ended);
    CHECK(dead.judgement.is_proven);
    REQUIRE(dead.last_seen);
    CHECK(dead.last_seen->server_id == servers.master().server_id());
    CHECK(detection.detector.sees(dead.key) == topology::VoterView::Word::master_lost);
    const auto pings = detection.detector.pings(dead.key);
    CHECK(pings.answered.back() == dead.last_seen);
    CHECK(pings.receivers.size() == 2);

    servers.master().start();
    REQUIRE(detection.wait([&] { return detection.alive.size() == round; }));
    REQUIRE(detection.wait([&] { return all_replicate(servers); }));
    detection.loop.context().run_for(1500ms);  // until the replicas have been looked at again
  }
  std::ranges::sort(times);
  std::cout << "median " << times[times.size() / 2] << " ms\n";
  CHECK(times[times.size() / 2] < 1000);
  CHECK(detection.undecided.empty());
}

TEST_CASE("Other nodes are asked, and their agreement is a part of the evidence") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  static topology::VoterView::Word others_see;
  others_see = topology::VoterView::Word::master_answers;
  const topology::AskVoters ask = [](auto, auto) -> boost::asio::awaitable<std::vector<topology::VoterView>> {
    co_return std::vector<topology::VoterView>(1, topology::VoterView{"node2", others_see});
  };
  Detection detection(sandbox::topology_account(), {}, ask);
  detection.watch(first_of(servers));
  servers.master().kill();
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::only_for_us);
  CHECK(detection.dead.empty());
  others_see = topology::VoterView::Word::master_lost;
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }));
  REQUIRE(detection.dead.back().evidence.voters.size() == 1);
  CHECK(detection.dead.back().evidence.voters.front().voter == "node2");
}

TEST_CASE("A frozen master is known to be dead when new connections fail for everybody") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Detection detection(sandbox::root_account());
  detection.watch(first_of(servers));
  const auto frozen_at = Clock::now();
  servers.master().freeze();
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }));
  const auto time = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - frozen_at);
  std::cout << "frozen, dead after " << time.count() << " ms: " << detection.dead.back().judgement.reason << '\n';
  CHECK(time > 1400ms);
  CHECK(time < 10s);
  CHECK_FALSE(detection.dead.back().evidence.connection_ended);

  // Their receivers have been restarted since.
  const auto key = key_of(servers.master());
  CHECK(detection.detector.pings(key).receivers.size() == 2);
  CHECK(detection.loop.run(detection.detector.investigate(key, in(5s))).verdict == FailureVerdict::dead);
  servers.master().thaw();
  REQUIRE(detection.wait([&] { return !detection.alive.empty(); }));
  CHECK(detection.loop.run(detection.detector.investigate(key, in(5s))).verdict == FailureVerdict::alive);
}

TEST_CASE("A master that was dead before the detector began is found out through a replica's new attempt") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  servers.master().kill();
  Detection detection(sandbox::root_account());
  detection.detector.watch({first_of(servers)});
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }));
  std::cout << "dead before, known after " << milliseconds_of(detection.dead.back().judged_in)
            << " ms: " << detection.dead.back().judgement.reason << '\n';
  CHECK_FALSE(detection.dead.back().last_seen);
}

TEST_CASE("A receiver that has used all its retries is started again to confirm a death") {
  if (!test::is_mysql_since({8, 0, 33})) {
    return;  // the others do not report that the last retry has failed
  }
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  servers.master().kill();
  change_source_option(servers[1], "RETRY_COUNT=1");
  REQUIRE(support::wait_until(
      [&] { return servers[1].query("SHOW REPLICA STATUS").text("Replica_IO_Running") == "No"; }, 20s));
  Detection detection(sandbox::recovery_account());
  detection.detector.watch({first_of(servers)});
  CHECK(detection.wait([&] { return !detection.dead.empty(); }));
}
