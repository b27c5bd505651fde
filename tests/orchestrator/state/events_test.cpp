// The log of events, and the records of operations.
#include "state_fixture.hpp"

namespace orchestrator::state {
namespace {

OwnedState state_with_events() {
  auto state = empty_state();
  must_apply(*state, RaiseVersion{4});
  return state;
}

RecordOperation end_of(std::string id, std::string outcome) {
  return {{.id = std::move(id), .ended_at = at(20), .outcome = std::move(outcome)}};
}

}  // namespace

TEST_CASE("A group with a node of release 0.7 keeps no events, so that all nodes have the same rows") {
  const auto state = empty_state();
  must_apply(*state, RaiseVersion{3});
  must_apply(*state, RecordInstance{{.key = {"a", 3306}, .cluster_id = "shop"}, at(1)});
  CHECK(all<Event>(*state).empty());
  CHECK(state->events_after(0).error().code == Errc::group_too_old);
}

TEST_CASE("A master that is recorded again has no second event") {
  const auto state = state_with_events();
  must_apply(*state, {RecordMaster{{"shop", {"a", 3306}}, at(1)}, RecordMaster{{"shop", {"a", 3306}}, at(2)},
                      RecordMaster{{"shop", {"b", 3306}}, at(3)}});
  const auto page = state->events_after(1).value();
  CHECK(page.latest == 2);
  CHECK(page.events ==
        std::vector<Event>{{.id = 2, .at = at(3), .cluster_id = "shop", .key = {"b", 3306}, .other = {"a", 3306}}});
}

TEST_CASE("A server that leaves its cluster has an event in both clusters") {
  const auto state = state_with_events();
  must_apply(*state,
             {RecordInstance{{.key = {"a", 3306}, .cluster_id = "shop"}, at(1)},
              RecordInstance{{.key = {"a", 3306}, .cluster_id = "shop"}, at(2)},
              RecordInstance{{.key = {"a", 3306}, .cluster_id = "alone"}, at(3)}, ForgetInstance{{"a", 3306}, at(4)}});
  std::string text;
  for (const auto& event : all<Event>(*state)) text += (event.is_member ? " +" : " -") + event.cluster_id;
  CHECK(text == " +shop -shop +alone -alone");
}

TEST_CASE("Only a refusal frees an id, and only an unknown end is replaced") {
  const auto state = state_with_events();
  const std::string outcome = GENERATE("done", "refused", "failed", "aborted", "unknown");
  const RecordOperation begin{{.id = "x", .name = "relocate", .cluster_id = "shop", .begun_at = at(10)}};
  CHECK(must_apply(*state, end_of("x", "done")).outcome == Outcome::unchanged);
  must_apply(*state, {begin, end_of("x", outcome), end_of("x", outcome)});
  CHECK(all<Operation>(*state).at(0).name == "relocate");
  CHECK(all<Event>(*state).size() == 1);

  must_apply(*state, end_of("x", "done"));
  CHECK(all<Operation>(*state).at(0).outcome == (outcome == "unknown" ? "done" : outcome));
  must_apply(*state, begin);
  CHECK(all<Operation>(*state).at(0).has_ended() == (outcome != "refused"));
  must_apply(*state, Expire{.history_before = at(30)});
  CHECK(all<Operation>(*state).empty() == (outcome != "refused"));
}

}  // namespace orchestrator::state
