// Changes of the group and of its leader, one request at a time.
#include "catch.hpp"
#include "group.hpp"

namespace scenario {
namespace {

using namespace consensus;
using namespace std::chrono_literals;

std::optional<std::error_code> refusal(const Group& group, RequestId request) {
  const auto outcome = group.result(request);
  if (!outcome || outcome->has_value()) return std::nullopt;
  return outcome->error().code;
}

std::string configuration(const Group& group, const std::string& name) {
  return group.status(name).configuration.to_string();
}

TEST_CASE("a change is in force when it is appended, and known everywhere when it is committed") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.add_blank("d");
  const RequestId request = group.change("a", {add_voter("d")});
  CHECK(configuration(group, "a") == "voters=(a b c d)");
  group.advance(500ms);
  REQUIRE(group.result(request));
  CHECK(group.result(request)->value() == Index(2));
  for (const char* name : {"a", "b", "c", "d"}) CHECK(configuration(group, name) == "voters=(a b c d)");
}

TEST_CASE("a joint configuration needs both majorities and is left by itself") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  for (const char* name : {"d", "e"}) group.add_blank(name);
  group.isolate("d");
  group.isolate("e");
  const RequestId request = group.change("a", {remove_member("b"), remove_member("c"), add_voter("d"), add_voter("e")});
  CHECK(configuration(group, "a") == "voters=(a d e)&&(a b c) autoleave");
  group.run();
  // The old majority has it, the new one does not.
  CHECK_FALSE(group.result(request));
  group.heal();
  group.advance(500ms);
  CHECK(group.result(request));
  for (const char* name : {"a", "d", "e"}) CHECK(configuration(group, name) == "voters=(a d e)");
}

TEST_CASE("an explicit joint configuration stays until it is left by request") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.change("a", {add_learner("c")}, Transition::explicit_joint);
  group.advance(500ms);
  CHECK(configuration(group, "b") == "voters=(a b)&&(a b c) learners_next=(c)");
  group.change("a", {});
  group.advance(500ms);
  CHECK(configuration(group, "c") == "voters=(a b) learners=(c)");
}

TEST_CASE("a leader that is removed does not count itself") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.isolate("c");
  group.change("a", {remove_member("a")});
  group.run();
  // a and b have it; of b and c only one.
  CHECK(group.status("a").commit == Index(1));
  group.heal();
  group.advance(300ms);
  CHECK(group.status("a").role != Role::leader);
}

TEST_CASE("without stepping down on removal a leader leads on but takes nothing new") {
  CoreOptions options = brisk_options();
  options.step_down_on_removal = false;
  Group group({"a", "b", "c"}, options);
  REQUIRE(group.elect("a"));
  group.change("a", {remove_member("a")});
  const RequestId during = group.propose("a", "x");
  group.run();
  CHECK(group.status("a").role == Role::leader);
  REQUIRE(group.result(during));
  CHECK(group.result(during)->has_value());
  CHECK(refusal(group, group.propose("a", "y")) == Errc::not_member);
}

TEST_CASE("who is left out by a change that is not committed may still be needed as leader") {
  Group group({"a", "b"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.change("a", {remove_member("a")});
  group.lose([](const Message&) { return true; });
  // b knows nothing of the change and has the shorter log.
  group.crash("a");
  group.restart("a");
  group.advance(3s);
  CHECK(group.leader() == "b");
  CHECK(configuration(group, "b") == "voters=(b)");
}

TEST_CASE("an address changes without a joint step") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.change("a", {{MemberAction::update_address, {NodeId("b"), "elsewhere"}}});
  group.run();
  CHECK(group.status("c").configuration.voters[1].address == "elsewhere");
}

TEST_CASE("leadership goes to the member that is named, and proposals wait meanwhile") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  const RequestId transfer = group.transfer("a", "c");
  CHECK(refusal(group, group.propose("a", "x")) == Errc::change_in_progress);
  group.run();
  CHECK(group.leader() == "c");
  REQUIRE(group.result(transfer));
  CHECK(group.result(transfer)->has_value());
}

TEST_CASE("leadership goes to the one with the longest log when nobody is named") {
  Group group({"a", "b", "c"}, brisk_options());
  REQUIRE(group.elect("a"));
  group.isolate("b");
  group.propose("a", "x");
  group.run();
  group.heal();
  group.transfer("a");
  group.run();
  CHECK(group.leader() == "c");
}

TEST_CASE("leadership is not given to learners or strangers, and giving it to oneself changes nothing") {
  Group group({"a", "b", "c"}, brisk_options(), {"d"});
  REQUIRE(group.elect("a"));
  for (const char* name : {"d", "x"}) {
    CHECK(refusal(group, group.transfer("a", name)) == Errc::invalid_argument);
  }
  const RequestId self = group.transfer("a", "a");
  REQUIRE(group.result(self));
  CHECK(group.result(self)->has_value());
  CHECK(is_not_leader(group.result(group.transfer("b", "a"))->error()));
}

}  // namespace
}  // namespace scenario
