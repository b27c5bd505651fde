// Checks that an operator's holds are kept.
#include <fmt/format.h>

#include <algorithm>

#include "judge.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

bool Judge::is_drained(Host server) const {
  const auto drains = [server](const auto& note) { return note.drain && note.key == key_of(server); };
  return std::ranges::any_of(notes_, [&](const auto& each) { return std::ranges::any_of(each.second, drains); });
}

bool Judge::is_held(Host server) const {
  return downtimed_at_.contains(server) || is_drained(server);
}

bool Judge::has_holds() const {
  for (Host host = 0; host < world_.servers.size(); ++host) {
    if (is_held(host)) return true;
  }
  return !group_.pauses.empty() || may_be_blocked();
}

// A decision that was made just before the hold may still be on its way.
void Judge::check_holds(const topology::supervisor::Command& command) {
  using namespace topology::supervisor;
  if (const auto* const begin = std::get_if<BeginDowntime>(&command)) {
    const auto server = server_at(begin->downtime.key.hostname);
    if (begin->downtime.owner != "orchestrator") {
      downtimed_at_.emplace(server, world_.now);
    } else if (const auto own = downtimed_at_.extract(server); own && world_.now - own.mapped() > 1s) {
      report_("ignored-hold", fmt::format("the downtime of {} is overwritten", name_of(server)));
    }
  } else if (const auto* const end = std::get_if<EndDowntime>(&command)) {
    downtimed_at_.erase(server_at(end->key.hostname));
  } else if (const auto* const save = std::get_if<SaveClusterRecord>(&command)) {
    notes_[save->cluster_id] =
        save->text.empty() ? std::vector<MemberNote>() : decode_cluster_record(save->text).value().notes;
  } else if (const auto* const claim = std::get_if<ClaimRecovery>(&command)) {
    if (!claim->forced && claim->recovery.epoch == 0 && group_.pauses.contains(claim->recovery.cluster_id) &&
        world_.now - unpaused_at_ > 5s) {
      report_("ignored-hold", "a recovery begins during a pause");
    }
  }
}

}  // namespace orchestrator::simulation
