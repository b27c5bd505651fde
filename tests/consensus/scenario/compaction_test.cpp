// When snapshots are taken, and what a core starts from.
#include "catch.hpp"
#include "group.hpp"

namespace scenario {
namespace {

using namespace consensus;
using namespace std::chrono_literals;

TEST_CASE("a snapshot is asked for when enough was applied") {
  CoreOptions options = brisk_options();
  options.snapshot_after_entries = 5;
  Group group({"a"}, options);
  REQUIRE(group.elect("a"));
  for (int i = 0; i < 3; ++i) group.propose("a", "x");
  CHECK_FALSE(group.node("a").snapshot);
  group.propose("a", "x");
  CHECK(group.node("a").snapshot);
}

TEST_CASE("a snapshot is also asked for by the size of what was applied") {
  CoreOptions options = brisk_options();
  options.snapshot_after_bytes = 1000;
  Group group({"a"}, options);
  REQUIRE(group.elect("a"));
  group.propose("a", std::string(999, 'x'));
  CHECK_FALSE(group.node("a").snapshot);
  group.propose("a", "x");
  CHECK(group.node("a").snapshot);
}

TEST_CASE("compaction keeps the trailing entries, and the configuration") {
  CoreOptions options = brisk_options();
  options.trailing_entries = 3;
  Group group({"a", "b", "c"}, options);
  REQUIRE(group.elect("a"));
  group.change("a", {{MemberAction::update_address, {NodeId("b"), "elsewhere"}}});
  group.run();
  for (int i = 0; i < 8; ++i) {
    group.propose("a", "x");
    group.run();
  }
  group.take_snapshot("a");
  group.input("a", input::Tick{});
  CHECK(group.status("a").first.index == Index(7));
  CHECK(group.node("a").disk.base().index == Index(7));
  group.crash("a");
  group.restart("a");
  CHECK(group.status("a").configuration.voters[1].address == "elsewhere");
  CHECK(group.status("a").configuration_index == Index(2));
}

TEST_CASE("what follows a snapshot is not applied before it is installed") {
  Group group({"a", "b", "c"}, brisk_options());
  group.hold_writes("a");
  const SnapshotMeta meta{{Index(3), Term(1), 77}, group.status("a").configuration, Index(0)};
  receive(group, "b", "a", Term(1), InstallSnapshot{meta});
  receive(group, "b", "a", Term(1), AppendRequest{Index(3), Term(1), Index(5), entries({1, 1}, meta.position), 0});
  CHECK(group.node("a").ranges.empty());
  while (group.node("a").write) group.release_write("a");
  CHECK(group.node("a").restores == std::vector{meta});
  CHECK(group.applied("a") == std::vector<std::string>{"t1", "t1"});
}

TEST_CASE("an installation that finds no space is tried again, with its restore") {
  Group group({"a", "b", "c"}, brisk_options());
  group.hold_writes("a");
  receive(group, "b", "a", Term(1), Heartbeat{});
  group.release_write("a");
  const SnapshotMeta meta{{Index(3), Term(1), 77}, group.status("a").configuration, Index(0)};
  receive(group, "b", "a", Term(1), InstallSnapshot{meta});
  group.release_write("a", input::WriteOutcome::no_space);
  group.skip(200ms);
  group.input("a", input::Tick{});
  REQUIRE(group.node("a").write);
  CHECK(group.node("a").write->write.install == meta);
  group.release_write("a");
  CHECK(group.node("a").restores == std::vector{meta});
  CHECK(group.status("a").applied == Index(3));
}

// MS-34: what the log, the snapshots and the state machine have when a core starts.
TEST_CASE("a core starts from whatever of log, snapshot and state machine is newest") {
  struct Row {
    const char* what;
    std::vector<std::uint64_t> log;  // terms
    Index base;
    Index snapshot;
    Term snapshot_term;
    Index applied;
    // Expected:
    bool installs;
    bool restores;
    Index last;
    Index commit;
  };
  const std::vector<Row> rows = {
      {"nothing anywhere", {}, {}, {}, {}, {}, false, false, Index(0), Index(0)},
      {"a log alone", {1, 1}, {}, {}, {}, {}, false, false, Index(2), Index(0)},
      {"a state machine that keeps its state", {1, 1}, {}, {}, {}, Index(2), false, false, Index(2), Index(2)},
      {"a snapshot within the log", {1, 1, 1}, {}, Index(2), Term(1), {}, false, true, Index(3), Index(2)},
      {"a snapshot that the state machine has",
       {1, 1, 1},
       {},
       Index(2),
       Term(1),
       Index(3),
       false,
       false,
       Index(3),
       Index(3)},
      {"a snapshot ahead of the log", {1, 1}, {}, Index(5), Term(2), {}, true, true, Index(5), Index(5)},
      {"a snapshot ahead of the log, known to the state machine",
       {1},
       {},
       Index(5),
       Term(2),
       Index(5),
       true,
       false,
       Index(5),
       Index(5)},
      {"a snapshot that the log disagrees with",
       {1, 1, 1, 1},
       {},
       Index(3),
       Term(2),
       {},
       true,
       true,
       Index(3),
       Index(3)},
  };
  for (const Row& row : rows) {
    INFO(row.what);
    Group group({"a", "b", "c"}, brisk_options());
    group.crash("a");
    ScriptedNode& node = group.node("a");
    Write write;
    write.append = entries(row.log);
    node.disk.write(write);
    if (!row.snapshot.is_zero()) {
      LogPosition position{row.snapshot, row.snapshot_term, 5};
      if (row.snapshot_term == Term(1)) position = entries(row.log)[row.snapshot.value() - 1].position();
      node.snapshot = SnapshotMeta{position, group.status("b").configuration, Index(0)};
    }
    node.applied = row.applied;
    RaftCore core(node.options, BootState{node.disk.stored(), node.snapshot, node.applied}, 1, group.now());
    const Output first = core.step(group.now(), input::Tick{});
    CHECK(core.status().last.index == row.last);
    CHECK(core.status().commit == row.commit);
    CHECK((first.write && first.write->install.has_value()) == row.installs);
    CHECK(first.restore.has_value() == row.restores);
  }
}

TEST_CASE("after a snapshot was restored at the start, what follows it is applied") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  for (int i = 0; i < 3; ++i) {
    group.propose("a", "x");
    group.run();
  }
  group.take_snapshot("b");
  group.input("b", input::Tick{});
  group.propose("a", "y");
  group.run();
  group.crash("b");
  group.node("b").applied = Index();
  group.restart("b");
  group.advance(500ms);
  CHECK(group.node("b").applied == Index(5));
  CHECK(group.applied("b").back() == "y");
}

TEST_CASE("a core applies from the store what it has not got in memory after a start") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  for (int i = 0; i < 20; ++i) group.propose("a", std::to_string(i));
  group.run();
  group.advance(200ms);
  group.crash("b");
  group.node("b").applied = Index();
  group.node("b").disk.tail_limit = 2;
  group.restart("b");
  group.advance(500ms);
  CHECK(group.applied("b") == group.applied("a"));
}

}  // namespace
}  // namespace scenario
