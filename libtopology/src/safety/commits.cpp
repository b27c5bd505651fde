// Does the master still commit afterwards? Source: MySQL Reference Manual, "Semisynchronous Replication".
#include <algorithm>

#include "core/message_text.hpp"
#include "safety/rules.hpp"

namespace topology::safety {

// A read-only source holds up only its own applier, which matters if it does not give up soon.
Objections still_commits(const ServerState& source, std::size_t semi_sync_replicas) {
  const auto& role = source.semi_sync;
  const auto needed = std::max(1U, role.master_wait_for_replica_count);
  const bool applies = std::ranges::any_of(source.channels, &ReplicationChannel::is_replicating);
  const bool is_held_up = !source.read_only || (applies && role.master_timeout > std::chrono::minutes(1));
  if (!role.master_enabled || !role.master_status || !is_held_up || semi_sync_replicas >= needed) {
    return {};
  }
  return {
      {Refusal::semi_sync,
       format("{} would wait for {} semi-sync replicas and have {}, so its commits would {}become asynchronous",
              source.key, needed, semi_sync_replicas,
              source.semi_sync_waits_without_replicas ? format("stall for {} ms and then ", role.master_timeout.count())
                                                      : "")}};
}

}  // namespace topology::safety
