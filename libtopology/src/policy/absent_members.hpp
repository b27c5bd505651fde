// Keeps the notes on the members that a recovery has lost or deposed. All functions are pure.
#pragma once

#include "policy/failure_scope.hpp"

namespace topology::supervisor {

// Makes the note if there is none, and files it with the cluster.
MemberNote& file_note(MemberNotes& notes, const InstanceKey& server, const ClusterId& cluster);

// A server that is lost already keeps what is known of it.
void note_lost(MemberNotes& notes, const InstanceKey& server, const ClusterId& cluster, const FleetView& view);
// The cluster's other absent members get the new successor.
void note_old_master(MemberNotes& notes, const DeposedMaster& server);
[[nodiscard]] std::vector<DeposedMaster> noted_as_old_master(const MemberNotes& notes);

// The lost server has answered since, and still has an old master as its source.
[[nodiscard]] bool is_stranded(const InstanceKey& server, const FleetView& view);

// The lost servers that replicate from a living master again, or are one. A replica that has come back with the old
// master still has no place.
[[nodiscard]] std::vector<InstanceKey> found_again(const FleetView& view,
                                                   const std::function<bool(const InstanceKey&)>& is_replaced);

// An old master that takes no writes, with the replicas that were left below it. They are members of its successor's
// cluster, and no cluster of their own. Neither is a server that is joining a cluster.
[[nodiscard]] bool is_remnant(const Cluster& cluster, const FleetView& view);

// The members that `master` has replaced under a write term without a recorded recovery: by SQL, or before a restore.
// They do not answer, were last seen as semi-sync masters, and have no replica that answers. The write term names
// another server, so any commit that they complete is one outside the cluster. If the term has been restored, the
// result may instead be `master` itself, which cannot commit beside a member that does.
[[nodiscard]] std::vector<DeposedMaster> abandoned_masters(const Cluster& cluster, const Node& master,
                                                           const FleetView& view);

// The entry of the fence list for a master that was replaced without a recovery.
[[nodiscard]] DeposedMaster replaced_unseen(const Node& old, const Node& successor, const ClusterId& cluster,
                                            const FleetView& view);

}  // namespace topology::supervisor
