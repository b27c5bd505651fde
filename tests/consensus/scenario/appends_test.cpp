// Proposals, appends and flow control, one message at a time.
#include "catch.hpp"
#include "group.hpp"

namespace scenario {
namespace {

using namespace consensus;
using namespace std::chrono_literals;

TEST_CASE("a campaign makes a leader that everybody knows") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  for (const char* name : {"a", "b", "c"}) {
    CHECK(group.status(name).leader == NodeId("a"));
    CHECK(group.status(name).term == Term(1));
    CHECK(group.status(name).commit == Index(1));
  }
}

TEST_CASE("a proposal is committed and applied everywhere") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const RequestId request = group.propose("a", "x");
  CHECK_FALSE(group.result(request));
  group.run();
  REQUIRE(group.result(request));
  CHECK(group.result(request)->value() == Index(2));
  for (const char* name : {"a", "b", "c"}) CHECK(group.applied(name) == std::vector<std::string>{"x"});
}

TEST_CASE("a follower refuses proposals and names the leader") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const RequestId request = group.propose("b", "x");
  REQUIRE(group.result(request));
  CHECK(is_not_leader(group.result(request)->error()));
  CHECK(group.result(request)->error().context == "a");
}

TEST_CASE("without anybody's help a group elects a leader, and another when it is gone") {
  Group group({"a", "b", "c"}, brisk_options());
  group.advance(2s);
  const std::string first = group.leader().value_or("");
  REQUIRE_FALSE(first.empty());
  group.crash(first);
  group.advance(2s);
  const std::string second = group.leader().value_or("");
  REQUIRE_FALSE(second.empty());
  CHECK(second != first);
  group.restart(first);
  group.advance(1s);
  CHECK(group.status(first).leader == NodeId(second));
}

TEST_CASE("a leader's requests leave before its own write, which counts only when durable") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.hold_writes("a");
  group.hold_writes("b");
  group.propose("a", "x");
  CHECK(under_way<AppendRequest>(group, "a", "b").size() == 1);
  group.isolate("c");
  group.run();
  group.release_write("b");
  group.run();
  CHECK(group.status("a").commit == Index(1));
  group.release_write("a");
  CHECK(group.status("a").commit == Index(2));
}

TEST_CASE("what arrives during a write goes into the next one, together") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.hold_writes("a");
  group.propose("a", "1");
  group.propose("a", "2");
  group.propose("a", "3");
  REQUIRE(group.node("a").write);
  CHECK(group.node("a").write->write.append.size() == 1);
  group.release_write("a");
  REQUIRE(group.node("a").write);
  CHECK(group.node("a").write->write.append.size() == 2);
}

TEST_CASE("acknowledgements that wait for the next write are dropped when their entries are replaced (MS-33)") {
  Group group({"a", "b", "c"}, brisk_options());
  group.hold_writes("a");
  receive(group, "b", "a", Term(1), AppendRequest{{}, {}, {}, entries({1}), 0});
  receive(group, "b", "a", Term(1), AppendRequest{Index(1), Term(1), {}, entries({1}, entries({1})[0].position()), 0});
  receive(group, "c", "a", Term(2), AppendRequest{{}, {}, {}, entries({2, 2}), 0});
  group.release_write("a");
  group.release_write("a");
  // To b only what the first write made durable.
  for (const AppendReply& reply : under_way<AppendReply>(group, "a", "b")) CHECK(reply.match <= Index(1));
  CHECK(group.node("a").disk.entries().size() == 2);
}

TEST_CASE("refusals skip whole terms on both sides") {
  struct Row {
    std::vector<std::uint64_t> follower;
    Index previous;
    Term previous_term;
    Index hint;
    Term hint_term;
  };
  const std::vector<Row> rows = {
      {{1, 1}, Index(5), Term(3), Index(2), Term(1)},
      {{1, 1, 1, 2, 2, 2}, Index(6), Term(1), Index(3), Term(1)},
      {{1, 1, 4, 4, 4}, Index(5), Term(3), Index(2), Term(1)},
      {{5, 5}, Index(2), Term(3), Index(0), Term(0)},
      {{}, Index(9), Term(3), Index(0), Term(0)},
  };
  for (const Row& row : rows) {
    Group group({"a", "b", "c"}, brisk_options());
    if (!row.follower.empty()) {
      receive(group, "b", "a", Term(9), AppendRequest{{}, {}, {}, entries(row.follower), 0});
    }
    group.lose([](const Message&) { return true; });
    receive(group, "b", "a", Term(9), AppendRequest{row.previous, row.previous_term, {}, {}, 0});
    const std::vector<AppendReply> replies = under_way<AppendReply>(group, "a", "b");
    REQUIRE(replies.size() == 1);
    CHECK_FALSE(replies[0].accepted);
    CHECK(replies[0].rejected == row.previous);
    CHECK(replies[0].hint_index == row.hint);
    CHECK(replies[0].hint_term == row.hint_term);
  }
}

TEST_CASE("a window is also bounded in bytes") {
  CoreOptions options = brisk_options();
  options.max_inflight_bytes = 100;
  Group group({"a", "b", "c"}, options);
  REQUIRE(group.elect("a"));
  for (int i = 0; i < 4; ++i) group.propose("a", std::string(60, 'x'));
  CHECK(under_way<AppendRequest>(group, "a", "b").size() == 2);
  group.run();
  CHECK(group.status("b").commit == Index(5));
}

TEST_CASE("a request carries at most so many bytes, and at least one entry") {
  CoreOptions options = brisk_options();
  options.max_request_bytes = 100;
  Group group({"a", "b", "c"}, options);
  REQUIRE(group.elect("a"));
  group.isolate("c");
  for (const std::size_t size : {40U, 40U, 40U, 500U, 40U}) group.propose("a", std::string(size, 'x'));
  group.run();
  group.heal();
  group.advance(300ms);
  CHECK(group.status("c").last.index == Index(6));
}

TEST_CASE("entries that are no longer in memory are read from the store for a late follower") {
  CoreOptions options = brisk_options();
  options.max_cached_bytes = 10;
  options.max_request_entries = 3;
  Group group({"a", "b", "c"}, options);
  REQUIRE(group.elect("a"));
  group.isolate("c");
  for (int i = 0; i < 20; ++i) {
    group.propose("a", "entry " + std::to_string(i));
    group.run();
  }
  group.heal();
  group.advance(500ms);
  CHECK(group.status("c").commit == Index(21));
  CHECK(group.applied("c") == group.applied("a"));
}

TEST_CASE("committed ranges are handed out in pieces, of durable entries only") {
  CoreOptions options = brisk_options();
  options.max_request_entries = 2;
  Group group({"a"}, options);
  REQUIRE(group.elect("a"));
  group.hold_applies("a");
  group.hold_writes("a");
  for (int i = 0; i < 20; ++i) group.propose("a", std::to_string(i));
  CHECK(group.node("a").ranges.empty());
  while (group.node("a").write) group.release_write("a");
  for (const CommittedRange& range : group.node("a").ranges) CHECK(range.entries.size() <= 2);
  group.let_applies("a");
  CHECK(group.applied("a").size() == 20);
}

TEST_CASE("too many bytes that are not committed are refused, but one proposal is always taken") {
  CoreOptions options = brisk_options();
  options.max_uncommitted_bytes = 100;
  Group group({"a", "b", "c"}, options);
  REQUIRE(group.elect("a"));
  const RequestId large = group.propose("a", std::string(1000, 'x'));
  const RequestId next = group.propose("a", "y");
  CHECK_FALSE(group.result(large));
  REQUIRE(group.result(next));
  CHECK(group.result(next)->error().code == Errc::overloaded);
  group.run();
  const RequestId later = group.propose("a", "z");
  group.run();
  REQUIRE(group.result(later));
  CHECK(group.result(later)->has_value());
}

TEST_CASE("a full disk refuses proposals and is tried again by and by (MS-47)") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.hold_writes("a");
  group.propose("a", "x");
  group.release_write("a", input::WriteOutcome::no_space);
  const RequestId refused = group.propose("a", "y");
  REQUIRE(group.result(refused));
  CHECK(group.result(refused)->error().code == Errc::no_space);
  CHECK(group.status("a").role == Role::leader);
  group.advance(350ms);
  REQUIRE(group.node("a").write);
  CHECK(group.node("a").write->write.append.size() == 1);
  // While it is tried again, too.
  const RequestId early = group.propose("a", "z");
  REQUIRE(group.result(early));
  CHECK(group.result(early)->error().code == Errc::no_space);
  group.release_write("a");
  CHECK(group.status("a").durable == Index(2));
  CHECK(group.status("a").role == Role::leader);
  CHECK_FALSE(group.result(group.propose("a", "w")));
}

TEST_CASE("little space on a quorum's disks refuses proposals until there is more") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  for (const char* name : {"b", "c"}) group.input(name, input::SpaceChanged{Space::low});
  group.advance(200ms);
  const RequestId refused = group.propose("a", "x");
  REQUIRE(group.result(refused));
  CHECK(group.result(refused)->error().code == Errc::no_space);
  group.input("b", input::SpaceChanged{Space::enough});
  group.advance(200ms);
  const RequestId taken = group.propose("a", "y");
  group.run();
  REQUIRE(group.result(taken));
  CHECK(group.result(taken)->has_value());
}

}  // namespace
}  // namespace scenario
