// Reads by rounds and by leases, one message at a time.
#include "catch.hpp"
#include "group.hpp"

namespace scenario {
namespace {

using namespace consensus;
using namespace std::chrono_literals;

bool is_read(const Group& group, RequestId request, Index index) {
  const auto outcome = group.result(request);
  return outcome && outcome->has_value() && outcome->value() == index;
}

TEST_CASE("a leader's read waits for a round of heartbeats that began after it") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const RequestId read = group.read("a");
  CHECK_FALSE(group.result(read));
  CHECK(under_way<Heartbeat>(group, "a", "b").size() == 1);
  group.run();
  CHECK(is_read(group, read, Index(1)));
}

TEST_CASE("a group of one reads at once") {
  Group group({"a"}, brisk_options());
  REQUIRE(group.elect("a"));
  CHECK(is_read(group, group.read("a"), Index(1)));
}

TEST_CASE("any member reads by asking the leader, many reads with one question") {
  Group group({"a", "b", "c"}, brisk_options(), {"d"});
  REQUIRE(group.elect("a"));
  for (const char* name : {"b", "d"}) {
    const RequestId first = group.read(name);
    const RequestId second = group.read(name);
    const RequestId third = group.read(name);
    CHECK(under_way<ReadQuery>(group, name, "a").size() == 1);
    group.run();
    for (const RequestId read : {first, second, third}) CHECK(is_read(group, read, Index(1)));
  }
}

TEST_CASE("a question that is lost is asked again") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const RequestId read = group.read("b");
  REQUIRE(under_way<ReadQuery>(group, "b", "a").size() == 1);
  group.lose(carries<ReadQuery>);
  group.advance(300ms);
  CHECK(is_read(group, read, Index(1)));
}

TEST_CASE("an answer to a question of an earlier life is not taken for one of this life") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.read("b");
  const std::vector<ReadQuery> before = under_way<ReadQuery>(group, "b", "a");
  group.crash("b");
  group.restart("b");
  group.advance(100ms);
  group.read("b");
  const std::vector<ReadQuery> after = under_way<ReadQuery>(group, "b", "a");
  REQUIRE(before.size() == 1);
  REQUIRE(after.size() == 1);
  CHECK(before[0].batch != after[0].batch);
}

TEST_CASE("reads go on with the next leader") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.isolate("a");
  const RequestId at_old_leader = group.read("a");
  const RequestId at_follower = group.read("b");
  group.advance(1500ms);
  REQUIRE(group.leader() != "a");
  REQUIRE(group.leader());
  CHECK(is_read(group, at_follower, Index(2)));
  CHECK_FALSE(group.result(at_old_leader));
  group.heal();
  group.advance(500ms);
  CHECK(is_read(group, at_old_leader, Index(2)));
}

TEST_CASE("a read that nobody can confirm ends by itself, without having happened") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.crash("b");
  group.crash("c");
  const RequestId read = group.read("a");
  group.advance(5s);
  REQUIRE(group.result(read));
  CHECK(group.result(read)->error().code == Errc::timeout);
}

TEST_CASE("the first lease read asks for the lease, later ones are answered at once while it lasts") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const RequestId first = group.read("a", ReadMode::lease);
  CHECK_FALSE(group.result(first));
  REQUIRE(under_way<Heartbeat>(group, "a", "b").size() == 1);
  CHECK(under_way<Heartbeat>(group, "a", "b")[0].lease);
  group.run();
  CHECK(is_read(group, first, Index(1)));
  CHECK(is_read(group, group.read("a", ReadMode::lease), Index(1)));
  // Ten percent before the promise ends there it is over here (MS-42).
  group.skip(269ms);
  CHECK(is_read(group, group.read("a", ReadMode::lease), Index(1)));
  group.skip(1ms);
  CHECK_FALSE(group.result(group.read("a", ReadMode::lease)));
}

TEST_CASE("who promised a lease votes for nobody else, also when the connection broke or it was restarted (MS-42)") {
  for (const bool restarted : {false, true}) {
    Group group({"a", "b", "c"}, brisk_options());
    REQUIRE(group.elect("a"));
    group.read("a", ReadMode::lease);
    group.run();
    group.crash("a");
    if (restarted) {
      group.crash("b");
      group.restart("b");
      group.crash("c");
      group.restart("c");
    }
    for (const char* name : {"b", "c"}) group.input(name, input::PeerLost{NodeId("a")});
    for (const char* name : {"b", "c"}) group.input(name, input::Campaign{});
    group.advance(299ms);
    CHECK_FALSE(group.leader());
    CHECK(group.status("b").term == Term(1));
    group.advance(1s);
    CHECK(group.leader());
  }
}

}  // namespace
}  // namespace scenario
