// A member can get destroyed GTIDs only from their origin, or from another member that has them.
#include "policy/destroyed_gtids.hpp"

#include <set>

#include "core/message_text.hpp"
#include "recovery/assessment.hpp"
#include "recovery/destroyed.hpp"

namespace topology::supervisor {
namespace {

bool shows_any_of(const Node& server, const DestroyedGtids& destroyed) {
  return server.instance() != nullptr && recovery::has_any_of(recovery::observed_state(*server.instance()), destroyed);
}

// The nearest comes first.
std::vector<const Node*> sources_of(const Node& member, const Topology& topology) {
  std::vector<const Node*> sources;
  for (auto index = member.master; index; index = topology.node(*index).master) {
    const auto* const source = &topology.node(*index);
    if (source == &member || std::ranges::count(sources, source) > 0) {
      break;
    }
    sources.push_back(source);
  }
  return sources;
}

bool may_get(const Node& member, const DestroyedGtids& destroyed, const Node& master, const Topology& topology) {
  for (const auto* source : sources_of(member, topology)) {
    if (source == &master || source->key() == destroyed.origin || shows_any_of(*source, destroyed)) {
      return source != &master;
    }
  }
  return true;
}

}  // namespace

std::vector<InstanceKey> possible_holders(const DestroyedGtids& destroyed, const InstanceKey& master,
                                          const FleetView& view) {
  const auto& topology = *view.topology;
  const auto* const writer = view.find(master);
  const auto* const origin = view.find(destroyed.origin);
  if (writer == nullptr || origin == nullptr || destroyed.gtids.empty()) {
    return {};
  }
  const auto& cluster = topology.cluster_of(*writer);
  const auto& recorded = view.record_of(cluster.id).members;
  std::set<InstanceKey> members(recorded.begin(), recorded.end());
  for (const auto* part : {&cluster, &topology.cluster_of(*origin)}) {
    for (const auto index : part->members) {
      members.insert(topology.node(index).key());
    }
  }
  for (const auto& [key, note] : *view.notes) {
    if (note.cluster == cluster.id) {
      members.insert(key);
    }
  }
  std::vector<InstanceKey> holders;
  for (const auto& key : members) {
    const auto* const member = view.find(key);
    if (member != nullptr && member != writer && member != origin &&
        (shows_any_of(*member, destroyed) || may_get(*member, destroyed, *writer, topology))) {
      holders.push_back(key);
    }
  }
  return holders;
}

void examine_semi_sync_replica(MemberNote& note, const FleetView& view) {
  const auto* const member = view.find(note.key);
  if (member == nullptr || !member->observation->check.last_check_valid ||
      member->observation->check.last_checked == SystemTime()) {
    return;
  }
  const auto state = recovery::observed_state(*member->instance());
  const auto may_have_changed = [&](const InstanceKey& server) {
    return view.changed_at(server) >= member->observation->check.last_attempted;
  };
  const auto may_still_send = [&](const Node* source) {
    const auto& its = view.note_on(source->key());
    return its.copies > 0 || !its.may_hold.empty() || may_have_changed(source->key());
  };
  for (auto& each : note.may_hold) {
    each.was_seen = each.was_seen || recovery::has_any_of(state, each);
  }
  if (std::ranges::none_of(sources_of(*member, *view.topology), may_still_send)) {
    std::erase_if(note.may_hold, [&](const DestroyedGtids& each) {
      return !may_have_changed(each.origin) && recovery::find_destroyed(state, {&each, 1}) == nullptr;
    });
  }
}

const DestroyedGtids* destroyed_gtids_on(const Node& member, const FleetView& view) {
  const auto& entries = view.note_on(member.key()).may_hold;
  return entries.empty() || member.instance() == nullptr
             ? nullptr
             : recovery::find_destroyed(recovery::observed_state(*member.instance()), entries);
}

bool is_issued_again(const DestroyedGtids& destroyed, const Node& master) {
  return shows_any_of(master, destroyed);
}

std::string describe_reuse(const InstanceKey& successor, const FleetView& view) {
  std::vector<InstanceKey> holders;
  for (const auto& [key, note] : *view.notes) {
    if (std::ranges::count(note.may_hold, successor, &DestroyedGtids::origin) > 0) {
      holders.push_back(key);
    }
  }
  return holders.empty() ? ""
                         : format(
                               "as the master, {} reuses the GTIDs that its rebuild has destroyed, and {} may still "
                               "have the old transactions",
                               successor, join(holders, ", "));
}

}  // namespace topology::supervisor
