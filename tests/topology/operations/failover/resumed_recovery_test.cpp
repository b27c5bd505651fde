// A program that recovers is gone in the middle, and another one goes on from its journal.
#include <algorithm>
#include <cstdio>
#include <string>

#include "engine/journaled_terms.hpp"
#include "recovery_fixture.hpp"
#include "wait_until.hpp"

namespace test {
namespace {

using topology::recovery::RecoveryEnd;

sandbox::Topology small_topology() {
  return sandbox::Topology(of_flavour(sandbox::star(3)));
}

// What is left when the recovery has ended well: one server takes writes, the other one follows it.
void check_one_master(sandbox::Topology& topology, const RecoveryReport& report) {
  REQUIRE(report.successor);
  const bool first = key_of(topology[1]) == *report.successor;
  auto& successor = topology[first ? 1 : 2];
  auto& follower = topology[first ? 2 : 1];
  CHECK(successor.query("SELECT @@global.read_only").scalar() == "0");
  CHECK(follower.query("SELECT @@global.read_only").scalar() == "1");
  CHECK(replication_status(successor).empty());
  successor.execute("CREATE DATABASE after_it");
  CHECK(support::wait_until([&] { return !follower.query("SHOW DATABASES LIKE 'after_it'").empty(); },
                            std::chrono::seconds(20)));
}

// Another program with the journal of the first one.
RecoveryReport resume(Recovery& recovery, topology::recovery::MasterFailure failure, const Recovery& first) {
  failure.journal = first.journal.entries;
  return recovery.recover(std::move(failure));
}

}  // namespace

TEST_CASE("Wherever a recovery is cut off, another program finishes it, and there is one master") {
  // Asked before each change: here before the freeze, in its middle, and before each statement from the promotion on.
  const int consents = GENERATE(0, 1, 3, 5, 6, 7, 8);
  auto topology = small_topology();
  Recovery first;
  first.journal.consents = consents;
  const auto failure = first.failure(topology);
  topology.master().kill();
  const auto cut_off = first.recover(failure);
  CAPTURE(consents);
  INFO(timeline(cut_off));
  REQUIRE(cut_off.end == RecoveryEnd::unfinished);
  CHECK(first.journal.finished == 0);

  Recovery second;
  const auto report = resume(second, failure, first);
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::recovered);
  CHECK(report.lost.empty());
  CHECK(second.journal.finished == 1);
  CHECK(second.publication.published == std::vector{*report.successor});
  check_one_master(topology, report);
}

TEST_CASE("When the master is back before the other program begins, that one undoes what the first one did") {
  auto topology = small_topology();
  Recovery first;
  first.journal.consents = 4;  // until the receivers are stopped
  const auto failure = first.failure(topology);
  const auto before = threads_and_flags(topology);
  REQUIRE(first.recover(failure).end == RecoveryEnd::unfinished);
  REQUIRE(threads_and_flags(topology) != before);

  Recovery second;
  second.witness.judgement = {topology::FailureVerdict::alive, "it answers"};
  const auto report = resume(second, failure, first);
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::master_is_alive);
  CHECK(threads_and_flags(topology) == before);
}

TEST_CASE("When the server that was being opened has died, too, another one takes its place") {
  auto topology = small_topology();
  Recovery first;
  first.journal.consents = 6;  // until the successor's name is in the journal
  auto failure = first.failure(topology);
  topology.master().kill();
  REQUIRE(first.recover(failure).end == RecoveryEnd::unfinished);
  const auto chosen = first.journal.entries.back().instance;
  REQUIRE(first.journal.entries.back().step == Step::promote);
  auto& gone = key_of(topology[1]) == chosen ? topology[1] : topology[2];
  auto& left = key_of(topology[1]) == chosen ? topology[2] : topology[1];
  gone.kill();
  const bool is_forgotten = GENERATE(false, true);
  CAPTURE(is_forgotten);
  std::erase_if(failure.replicas, [&](const auto& each) { return is_forgotten && each.instance->key == chosen; });

  Recovery second;
  const auto report = resume(second, failure, first);
  INFO(timeline(report));
  CHECK(report.successor == key_of(left));
  CHECK(report.may_be_writable == std::vector{chosen});
  CHECK(report.lost == std::vector{chosen});
}

TEST_CASE("A successor that takes writes remains the only master, even if it has been forgotten") {
  auto topology = small_topology();
  Recovery first;
  first.journal.consents = 6;  // until the successor's name is in the journal
  auto failure = first.failure(topology);
  topology.master().kill();
  REQUIRE(first.recover(failure).end == RecoveryEnd::unfinished);
  const auto chosen = first.journal.entries.back().instance;
  auto& successor = key_of(topology[1]) == chosen ? topology[1] : topology[2];
  successor.execute(successor.query("SELECT @@version LIKE '%MariaDB%'").scalar() == "1" ? "STOP SLAVE"
                                                                                         : "STOP REPLICA");
  successor.execute("SET GLOBAL read_only = 0");
  std::erase_if(failure.replicas, [&](const auto& each) { return each.instance->key == chosen; });

  Recovery second;
  const auto report = resume(second, failure, first);
  INFO(timeline(report));
  CHECK(report.successor == chosen);
  check_one_master(topology, report);
}

TEST_CASE("A successor that has taken writes and crashed is not given up for the old master") {
  const bool has_restarted = GENERATE(true, false);  // otherwise only its replica has the writes
  CAPTURE(has_restarted);
  auto topology = small_topology();
  Recovery first;
  first.journal.before_opening = [&] { first.journal.consents = 1; };  // for the write of the term
  const auto failure = first.failure(topology);
  REQUIRE(first.recover(failure).end == RecoveryEnd::unfinished);
  const auto chosen = topology::operations::read_term(first.journal.entries, {}).writer;
  REQUIRE(chosen.is_valid());
  auto& successor = topology[key_of(topology[1]) == chosen ? 1 : 2];
  auto& follower = topology[key_of(topology[1]) == chosen ? 2 : 1];
  successor.execute("SET GLOBAL read_only = 0");
  successor.execute("CREATE DATABASE acknowledged");
  sandbox::stop_replication(follower);
  sandbox::start_replication(follower, successor);
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(follower, successor); }, std::chrono::seconds(20)));
  successor.kill();
  if (has_restarted) {
    successor.start();
    successor.execute("SET GLOBAL read_only = 1");
  }
  // A restart is recognized only if the previous process had run for some seconds.
  for (auto& entry : first.journal.entries) {
    for (auto& [name, value] : entry.facts) {
      value = name == chosen.to_string() + "/started" ? std::to_string(std::stoll(value) - 60) : value;
    }
  }

  Recovery second;
  second.witness.judgement = {topology::FailureVerdict::alive, "it answers"};
  const auto report = resume(second, failure, first);
  INFO(timeline(report));
  CHECK(report.successor == chosen);
  CHECK(report.has_lost_successor);
  const auto* const column = follower.flavour() == sandbox::Flavour::mysql ? "Source_Port" : "Master_Port";
  CHECK(replication_status(follower).text(column) == std::to_string(successor.port()));
}

TEST_CASE("A resumed recovery promotes the replica that was requested") {
  auto topology = small_topology();
  Recovery first;
  first.journal.consents = 1;
  auto failure = first.failure(topology);
  failure.policy.requested = key_of(topology[2]);
  topology.master().kill();
  REQUIRE(first.recover(failure).end == RecoveryEnd::unfinished);

  failure.policy.requested.reset();
  Recovery second;
  CHECK(resume(second, failure, first).successor == key_of(topology[2]));
}

TEST_CASE("A recovery that begins on an old picture changes nothing") {
  auto topology = small_topology();
  Recovery first;
  const auto failure = first.failure(topology);
  topology.master().kill();
  REQUIRE(first.recover(failure).end == RecoveryEnd::recovered);
  const auto after = threads_and_flags(topology);

  Recovery second;
  const auto report = second.recover(failure);
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::outdated);
  CHECK(second.publication.published.empty());
  CHECK(threads_and_flags(topology) == after);
}

}  // namespace test
