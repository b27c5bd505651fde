// Terms, votes and pre-votes, one message at a time.
#include "catch.hpp"
#include "group.hpp"

namespace scenario {
namespace {

using namespace consensus;
using namespace std::chrono_literals;

CoreOptions without_pre_vote() {
  CoreOptions options = brisk_options();
  options.pre_vote = false;
  return options;
}

TEST_CASE("a pre-vote changes nobody's term") {
  Group group({"a", "b", "c"}, brisk_options());
  group.input("a", input::Campaign{});
  CHECK(group.status("a").role == Role::pre_candidate);
  CHECK(group.status("a").term == Term(0));
  group.deliver("a", "b");
  CHECK(group.status("b").term == Term(0));
  CHECK_FALSE(group.status("b").vote);
}

TEST_CASE("who hears a leader does not listen to candidates") {
  Group group({"a", "b", "c"}, without_pre_vote());
  REQUIRE(group.elect("a"));
  group.input("b", input::Campaign{});
  group.deliver("b", "a");
  group.deliver("b", "c");
  CHECK(group.status("a").role == Role::leader);
  CHECK(group.status("a").term == Term(1));
  CHECK(group.status("c").term == Term(1));
}

TEST_CASE("a stale leader is told of the higher term") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.input("b", input::Received{{NodeId("x"), NodeId("b"), Term(7), VoteReply{}}});
  REQUIRE(group.status("b").term == Term(7));
  group.input("b", input::Received{{NodeId("a"), NodeId("b"), Term(1), Heartbeat{}}});
  group.deliver("b", "a");
  CHECK(group.status("a").role == Role::follower);
  CHECK(group.status("a").term == Term(7));
}

TEST_CASE("a stale candidate is told of the higher term, which it may have to pass to win") {
  Group group({"a", "b", "c"}, without_pre_vote());
  group.input("b", input::Received{{NodeId("x"), NodeId("b"), Term(7), VoteReply{}}});
  group.input("b", input::Received{{NodeId("a"), NodeId("b"), Term(3), VoteRequest{}}});
  const std::vector<VoteReply> replies = under_way<VoteReply>(group, "b", "a");
  REQUIRE(replies.size() == 1);
  CHECK_FALSE(replies[0].granted);
  group.deliver("b", "a");
  CHECK(group.status("a").term == Term(7));
}

TEST_CASE("a leader that hears no quorum for an election timeout steps down") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.isolate("a");
  group.advance(700ms);
  CHECK(group.status("a").role != Role::leader);
}

TEST_CASE("a member is in contact across quorum checks, until it is cut off") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const auto is_in_contact = [&] {
    const auto peers = group.status("a").peers;
    return std::ranges::find(peers, NodeId("b"), &PeerStatus::id)->in_contact;
  };
  group.skip(500ms);
  group.input("a", input::Tick{});  // the check, after which nobody has answered yet
  CHECK(is_in_contact());
  group.isolate("b");
  group.advance(1000ms);
  CHECK_FALSE(is_in_contact());
}

TEST_CASE("a restarted member keeps its vote") {
  Group group({"a", "b", "c"}, without_pre_vote());
  group.input("a", input::Campaign{});
  group.deliver("a", "b");
  group.crash("b");
  group.restart("b");
  group.skip(300ms);
  group.input("b", input::Received{{NodeId("c"), NodeId("b"), Term(1), VoteRequest{}}});
  REQUIRE(under_way<VoteReply>(group, "b", "c").size() == 1);
  CHECK_FALSE(under_way<VoteReply>(group, "b", "c")[0].granted);
}

TEST_CASE("a candidate asks for votes only when its own is durable") {
  Group group({"a", "b", "c"}, without_pre_vote());
  group.hold_writes("a");
  group.input("a", input::Campaign{});
  CHECK(group.in_flight().empty());
  group.release_write("a");
  CHECK(group.in_flight().size() == 2);
}

TEST_CASE("a leader whose connections break is replaced within tens of milliseconds") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.crash("a");
  const TimePoint begin = group.now();
  for (const char* name : {"b", "c"}) group.input(name, input::PeerLost{NodeId("a")});
  while (!group.leader() && group.now() < begin + 300ms) group.advance(1ms);
  CHECK(group.leader());
  CHECK(group.now() - begin <= 60ms);
}

TEST_CASE("a broken connection alone does not depose a leader") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.input("b", input::PeerLost{NodeId("a")});
  group.advance(1s);
  CHECK(group.leader() == "a");
  CHECK(group.status("a").term == Term(1));
  CHECK(group.status("b").leader == NodeId("a"));
}

TEST_CASE("the only voter goes on leading while its disk hangs, and does not ask to be woken all the time") {
  Group group({"a"}, brisk_options(), {"b"});
  REQUIRE(group.elect("a"));
  group.hold_writes("a");
  group.propose("a", "x");
  for (int i = 0; i < 10; ++i) {
    group.skip(100ms);
    group.input("a", input::Tick{});
    CHECK(group.node("a").deadline > group.now());
  }
  CHECK(group.status("a").role == Role::leader);
}

}  // namespace
}  // namespace scenario
