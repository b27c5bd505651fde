// Keeps the log of events, and the records of operations.
#include "state/applier.hpp"

namespace orchestrator::state {

namespace {

// All nodes must agree on it: another number is another state version.
constexpr std::uint64_t kept_events = 100'000;

}  // namespace

void Applier::add_event(Event event) {
  if (version_of(store_) < layout_of<Event>().text().since) return;
  event.id = next_id("event");
  store_.put(event);
  if (event.id > kept_events) store_.erase<Event>(values(event.id - kept_events));
}

// State version 4 derives them from the probes.
void Applier::add_member_events(const TopologyEvent& now, const std::string& cluster_before) {
  if (version_of(store_) >= layout_of<Member>().text().since) return;
  Event event{
      .at = now.at, .kind = EventKind::member_changed, .key = now.key, .other = now.master_key, .status = now.status};
  if (!cluster_before.empty() && cluster_before != now.cluster_id) {
    event.cluster_id = cluster_before;
    add_event(event);
  }
  if (!now.cluster_id.empty()) {
    event.cluster_id = now.cluster_id;
    event.is_member = true;
    add_event(event);
  }
}

Answer Applier::operator()(const RecordMaster& command) {
  const auto& [cluster_id, master] = command.master;
  const auto before = store_.find<ClusterMaster>(values(cluster_id)).value_or(ClusterMaster());
  if (before.key == master) return {.outcome = Outcome::unchanged};
  store_.put(command.master);
  add_event({.at = command.at,
             .kind = EventKind::master_changed,
             .cluster_id = cluster_id,
             .key = master,
             .other = before.key});
  return {.count = 1};
}

Event event_of(const Member& member, Time at) {
  return {.at = at,
          .kind = EventKind::member_changed,
          .cluster_id = member.cluster_id,
          .key = member.key,
          .other = member.source,
          .status = member.status,
          .is_member = !member.state.empty(),
          .subject = member.role,
          .outcome = member.state};
}

Answer Applier::operator()(const RecordMember& command) {
  const auto& member = command.member;
  const auto key = values(member.cluster_id, member.key.hostname, member.key.port);
  const auto before = store_.find<Member>(key);
  if (member.state.empty() ? !before : before == member) return {.outcome = Outcome::unchanged};
  if (member.state.empty()) {
    store_.erase<Member>(key);
  } else {
    store_.put(member);
  }
  add_event(event_of(member, command.at));
  return {.count = 1};
}

Answer Applier::operator()(const RecordOperation& command) {
  auto operation = command.operation;
  const auto known = store_.find<Operation>(values(operation.id));
  const bool is_open = known && !known->has_ended();
  const bool may_replace = operation.has_ended()
                               ? is_open || (known && known->outcome == "unknown" && operation.outcome != "unknown")
                               : !known || known->outcome == "refused";
  if (!may_replace) return {.outcome = Outcome::unchanged, .existed = known.has_value()};
  if (operation.has_ended()) {
    operation.name = known->name;
    operation.key = known->key;
    operation.cluster_id = known->cluster_id;
    operation.requested_by = known->requested_by;
    operation.request = known->request;
    operation.begun_at = known->begun_at;
    add_event({.at = operation.ended_at,
               .kind = EventKind::operation_ended,
               .cluster_id = operation.cluster_id,
               .key = operation.key,
               .subject = operation.id,
               .outcome = operation.outcome});
  }
  store_.put(operation);
  return {.count = 1, .existed = known.has_value()};
}

}  // namespace orchestrator::state
