// Says whether a cluster could fail over now, and what is in the way.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "policy/failure_scope.hpp"
#include "policy/obstacles.hpp"
#include "topology/analysis.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/server_identity.hpp"
#include "topology/supervisor/master_monitor.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/readiness.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// What servers said of their settings, or why they did not.
using SettingsByServer = std::map<InstanceKey, Result<mysql::FailoverSettings>>;

// What the controller finds in a cluster.
using RepairPoints = std::function<std::vector<ReadinessPoint>(const Cluster&, const FleetView&)>;

// What keeps the supervisor from starting the recovery of a finding, beyond obstacles_to().
using SupervisorBlockers = std::function<std::vector<ReadinessPoint>(const Finding&)>;

struct ReadinessFacts {
  const FleetView& view;
  const SupervisorPolicy& policy;
  GlobalRecoveries recoveries = GlobalRecoveries::enabled;
  // Successful ones that nobody has acknowledged, of any cluster, within RecoveryPeriodBlockSeconds.
  const std::vector<Recovery>& recent_recoveries;
  const SettingsByServer& settings;  // a server that is not in it was not asked, and is judged by the picture alone
  std::optional<ServerIdentity> state_server{};  // that holds this node's state, with BackendDB "mysql"
  std::vector<StoreHealth> stores{};
  RepairPoints repair_points{};  // may be empty
  bool has_rescue = false;       // RescueProcesses
  std::vector<RefusedLogin> refused_logins{};
  SupervisorBlockers supervisor_blockers{};  // may be empty
  ProgramReadiness program{};
  std::vector<ClusterId> blocked_moves{};  // where a recent recovery blocks that of an intermediate master
  std::function<std::optional<MasterLastSeen>(const InstanceKey&)> last_ping{};  // may be empty
  std::function<MasterPings(const InstanceKey&)> pings{};                        // likewise
  bool has_promotion_hook = false;  // PostMasterFailoverProcesses or PostFailoverProcesses
  std::string hostname{};           // of this node

  // Null if a recovery could log in to the server.
  [[nodiscard]] const RefusedLogin* refused_login(const InstanceKey& server) const;
};

// A server by itself that is downtimed or does not answer, such as a master that was replaced: nothing that anybody
// expects to fail over. Pure.
[[nodiscard]] bool is_left_behind(const Cluster& cluster, const FleetView& view);

// The servers of a cluster whose settings matter and that answer. Pure.
[[nodiscard]] std::vector<InstanceKey> servers_to_ask(const Topology& topology, const Cluster& cluster);

// Checks each link of a failover by the rules of a recovery, on the latest observations. What only the moment of a
// failure can tell (who has received the most, whose relay log is applied) is left out. Points about downtimed servers
// are, too. A cluster that passes must still fail over on the model; see supervisor/health/predictions.hpp. Pure.
[[nodiscard]] ClusterReadiness readiness_of(const Cluster& cluster, const ReadinessFacts& facts);

}  // namespace topology::supervisor
