// Makes the MySQL servers of protected clusters start with super_read_only.
//
// An old master is fenced only when it answers, which may be after its first clients have written. So the setting is
// persisted on every member beforehand, and the supervisor makes the master writable after its restart. The record
// comes first, so that no master starts read-only unless every later leader knows why.
#pragma once

#include "policy/readiness.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Brings ClusterRecord::starts and the servers into line with their settings, which is repeated after an error at the
// next call. Takes the setting back in clusters that are no longer protected, and in the one that has `state_server`:
// its master could not be made writable without the state. Returns the servers that it has changed.
[[nodiscard]] boost::asio::awaitable<std::vector<InstanceKey>> guard_restarts(
    Context& context, SettingsByServer settings, std::optional<ServerIdentity> state_server);

// Takes the setting back on a server that is about to leave orchestrator's care. The server must answer.
[[nodiscard]] boost::asio::awaitable<Result<void>> end_restart_guard(Context& context, InstanceKey server);

}  // namespace topology::supervisor
