// What the state tells of the past: topology events and the audit.
#include "state/topology_history.hpp"
#include "state_fixture.hpp"

namespace orchestrator::state {
namespace {

OwnedState state_with_history() {
  auto state = empty_state();
  must_apply(*state, RaiseVersion{3});
  return state;
}

RecordInstance seen_at(std::int64_t time, const std::string& host, const std::string& cluster,
                       InstanceStatus status = {}) {
  return {{.key = {host, 3306}, .cluster_id = cluster}, at(time), status};
}

// "a@10 b@20 "
std::string history_of(State& state, const std::string& cluster) {
  std::string text;
  const auto events = state.topology_events(cluster).value();
  for (const auto& event : events) {
    text += event.key.hostname + "@" + std::to_string(event.at.time_since_epoch().count()) + " ";
  }
  return text;
}

}  // namespace

TEST_CASE("An instance gets an event when its cluster, master or status changes, or it is forgotten") {
  const auto state = state_with_history();
  auto repointed = seen_at(40, "b", "shop");
  repointed.instance.master_key = {"a", 3306};
  must_apply(*state, {seen_at(10, "a", "shop"), seen_at(10, "b", "shop"), seen_at(10, "other", "blog"),
                      seen_at(20, "a", "shop"), seen_at(30, "a", "shop", {.reachable = true}), repointed,
                      seen_at(50, "a", "alone", {.reachable = true}), ForgetInstance{{"b", 3306}, at(60)}});
  CHECK(history_of(*state, "shop") == "a@10 b@10 a@30 b@40 a@50 b@60 ");
  CHECK(history_of(*state, "blog") == "other@10 ");
}

TEST_CASE("Events keep their order when a leader's clock is behind") {
  const auto state = state_with_history();
  must_apply(*state, {seen_at(100, "a", "shop"), seen_at(50, "a", "shop", {.read_only = true})});
  CHECK(history_of(*state, "shop") == "a@100 a@101 ");
}

TEST_CASE("An instance that flaps keeps only its newest events") {
  const auto state = state_with_history();
  std::vector<Command> flaps;
  for (std::int64_t time = 1; flaps.size() < max_events_per_instance + 5; ++time) {
    flaps.emplace_back(seen_at(time, "a", "shop", {.reachable = time % 2 == 0}));
  }
  must_apply(*state, flaps);
  const auto events = all<TopologyEvent>(*state);
  REQUIRE(events.size() == max_events_per_instance);
  CHECK(events.front().at == at(6));
}

TEST_CASE("An old event stays as long as it describes its instance") {
  const auto state = state_with_history();
  must_apply(*state, {seen_at(10, "steady", "shop"), seen_at(11, "busy", "shop"), seen_at(12, "gone", "shop"),
                      seen_at(20, "busy", "shop", {.reachable = true}), ForgetInstance{{"gone", 3306}, at(30)},
                      seen_at(200, "busy", "shop")});
  CHECK(must_apply(*state, Expire{.history_before = at(100)}).count == 3);
  CHECK(history_of(*state, "shop") == "steady@10 busy@20 busy@200 ");
}

TEST_CASE("A group that may have nodes of version 2 keeps neither events nor actors") {
  const auto state = empty_state();
  must_apply(*state, {seen_at(10, "a", "shop"), RecordAudit{{.type = "tag", .actor = "ann"}}});
  CHECK(all<TopologyEvent>(*state).empty());
  CHECK(all<Audit>(*state).front().actor.empty());
  CHECK(state->instances_without_events().error().code == Errc::group_too_old);
  must_apply(*state, RaiseVersion{3});
  CHECK(state->instances_without_events().value().size() == 1);
  must_apply(*state, seen_at(20, "a", "shop"));
  CHECK(state->instances_without_events().value().empty());
}

TEST_CASE("Audit lines are found by text, by actor, and by a cluster that has had other names") {
  const auto state = state_with_history();
  must_apply(*state, {RecordAudit{{.type = "a", .cluster_name = "db1:3306", .actor = "ann", .cluster_id = "shop"}},
                      RecordAudit{{.type = "b", .cluster_name = "db2:3306", .actor = "anne"}},
                      RecordAudit{{.type = "c", .message = "100% 'Größe'?"}}});
  const auto types = [&](const AuditQuery& query) {
    std::string found;
    const auto lines = state->audit(query).value();
    for (const auto& line : lines) found += line.type;
    return found;
  };
  CHECK(types({.text = "% 'Größe'?"}) == "c");
  CHECK(types({.text = "ann"}) == "ba");
  CHECK(types({.actor = "ann"}) == "a");
  CHECK(types({.cluster = ClusterRecord{.id = "shop", .name = "db2:3306"}}) == "ba");
  CHECK(types({.cluster = ClusterRecord{.name = "db1:3306"}}) == "a");
  must_apply(*state,
             {RecordAudit{{.type = "automatic-repair"}}, RecordAudit{{.type = "protection-lost", .actor = "ann"}}});
  CHECK(types({.actor = "orchestrator"}) == "automatic-repair");
}

}  // namespace orchestrator::state
