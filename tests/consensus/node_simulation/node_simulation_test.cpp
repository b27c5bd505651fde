// Seeds of every profile on whole nodes: no invariant breaks, every history is linearizable, every group recovers.
#include "consensus/simulator/node_simulation.hpp"

#include <string>
#include <string_view>

#include "catch.hpp"
#include "consensus/simulator/isolation.hpp"

using namespace consensus::simulator;

namespace {

Statistics pass_seed(std::string_view profile, std::uint64_t seed) {
  const Report report = run_isolated([&] { return simulate_nodes(make_node_plan(profile, seed).value()); });
  if (report.failure) {
    FAIL(report.failure->kind << ": " << report.failure->text
                              << "\nreplay and shrink: bin/raft-simulate --whole-nodes --profile " << profile
                              << " --seed " << seed << " --seeds 1");
  }
  return report.statistics;
}

Statistics pass(std::string_view profile, std::uint64_t seeds) {
  Statistics sum;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) sum += pass_seed(profile, seed);
  CHECK(sum.committed > seeds * 20);
  CHECK(sum.answered > sum.unknown);
  return sum;
}

}  // namespace

TEST_CASE("whole nodes without faults keep their leader and answer everything") {
  const Statistics done = pass("calm", 2);
  CHECK(done.elections == 2);
  CHECK(done.unknown == 0);
}

TEST_CASE("a network that loses, doubles, reorders and cuts breaks no group of whole nodes") {
  CHECK(pass("network", 4).elections > 4);
}

TEST_CASE("whole nodes that die, lose power, stand still and stop break nothing") {
  CHECK(pass("crash", 6).crashes > 30);
}

TEST_CASE("disks that fail, stall, lie, rot and fill up break nothing") {
  const Statistics done = pass("storage", 8);
  CHECK(done.damaged > 0);
  CHECK(done.snapshots_installed > 0);
}

TEST_CASE("whole nodes that join, leave, move and are emptied break nothing") {
  CHECK(pass("membership", 8).configurations > 100);
}

TEST_CASE("whole nodes find each other after all have moved at once") {
  CHECK(pass("addresses", 4).configurations > 50);
}

TEST_CASE("all faults of whole nodes together break nothing") {
  CHECK(pass("chaos", 10).crashes > 25);
}

TEST_CASE("seeds that found something find nothing any more") {
  // A sender lost its power while the receiver of its snapshot was being made, which was then kept for nobody.
  CHECK(pass_seed("crash", 100143).snapshots_installed > 0);
  // A bit in the head of the log's database made SQLite call its format unsupported, which was not taken for damage.
  CHECK(pass_seed("storage", 100241).answered > 0);
  // A spoiled list of free pages was met by each write and by no start, so that the node failed again and again.
  CHECK(pass_seed("chaos", 200211).answered > 0);
  // What a failed sync had left in the page cache was built on, and lost from the middle of the log when power went.
  CHECK(pass_seed("chaos", 200234).answered > 0);
  CHECK(pass_seed("storage", 300967).answered > 0);
  // A command that was on its way when its time was up was said not to have happened, and happened.
  CHECK(pass_seed("network", 400895).answered > 0);
  // A process died before it had synced the names of its files, and the next one took them for durable.
  CHECK(pass_seed("storage", 604591).answered > 0);
  // Without space to say so, the write-ahead log was emptied, and missed at the next start.
  CHECK(pass_seed("storage", 900415).answered > 0);
  // A damaged log had another entry than the one that the state came from, with another client's key.
  CHECK(pass_seed("storage", 703196).answered > 0);
  // A moved leader's new address was in an entry that another leader replaced, and nobody told it again.
  CHECK(pass_seed("chaos", 700752).answered > 0);
  // A node moved, and what was left of its damaged log knew of nobody whom it could have told.
  CHECK(pass_seed("chaos", 1302642).answered > 0);
  // A member moved before it knew that it was a voter, and there was no leader without it whom it could have told.
  CHECK(pass_seed("membership", 1703899).answered > 0);
  // A node stopped after it had forwarded a command, and its transport reported that nothing had happened.
  CHECK(pass_seed("addresses", 110).answered > 0);
}
