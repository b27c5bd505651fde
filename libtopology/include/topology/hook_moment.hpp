// The moments of a recovery or planned operation at which operators' commands run.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"

namespace topology {

// Those of a recovery are in the order in which they come. A takeover has the second and third within its window.
enum class HookMoment {
  pre_graceful_takeover,
  on_failure_detection,
  pre_failover,
  pre_takeover_window,   // the master is about to become read-only
  post_takeover_window,  // the successor takes writes, or the old master does again
  post_master_failover,
  post_intermediate_master_failover,
  post_failover,
  post_unsuccessful_failover,
  post_graceful_takeover,
  post_take_master,
  rebuild,                     // replaces the data of HookValues::failed with that of the successor
  post_unsuccessful_takeover,  // a takeover has failed after its checks and before a promotion
  rescue,                      // serves the binary logs of a dead master from a donor, and prints its address
  rebuild_check,               // tests whether a rebuild would work, and changes nothing; also in a dry run
};

// The configuration key, by which histories name the commands of a moment.
[[nodiscard]] constexpr std::string_view to_string(HookMoment moment) {
  constexpr std::array names{"PreGracefulTakeoverProcesses",
                             "OnFailureDetectionProcesses",
                             "PreFailoverProcesses",
                             "PreTakeoverWindowProcesses",
                             "PostTakeoverWindowProcesses",
                             "PostMasterFailoverProcesses",
                             "PostIntermediateMasterFailoverProcesses",
                             "PostFailoverProcesses",
                             "PostUnsuccessfulFailoverProcesses",
                             "PostGracefulTakeoverProcesses",
                             "PostTakeMasterProcesses",
                             "RebuildProcesses",
                             "PostUnsuccessfulGracefulTakeoverProcesses",
                             "RescueProcesses",
                             "RebuildCheckProcesses"};
  return names.at(static_cast<std::size_t>(moment));
}

enum class FailedInstanceType { master, co_master, intermediate_master, group_member };

struct HookSuccessor {
  InstanceKey key;
  std::string alias{};
  std::string binlog_coordinates{};  // "mysql-bin.000042:4711", where its replicas start; "" when not known
};

struct HookRescue {
  std::string gtid_set{};     // of the successor
  std::string binlog_file{};  // of the dead master, in which the replicas have stopped; "" when it is not known
};

// A plain value; a recovery fills in what it knows. Texts may hold anything: they come from servers.
struct HookValues {
  std::string recovery_uid{};
  std::string failure_type{};         // the analysis code: "DeadMaster"
  std::string failure_description{};  // for people
  std::string command{};              // see supervisor::RecoveryOrder::command_hint()
  std::string orchestrator_host{};    // the node that runs the recovery
  FailedInstanceType instance_type = FailedInstanceType::master;
  InstanceKey failed{};
  std::string cluster_name{};
  std::string cluster_alias{};
  std::string cluster_domain{};
  std::vector<InstanceKey> replicas{};       // of the failed instance
  std::vector<InstanceKey> lost_replicas{};  // that could not follow the successor
  bool is_downtimed = false;
  bool auto_master_recovery = false;  // whether the cluster's masters are recovered automatically
  bool auto_intermediate_master_recovery = false;
  bool is_successful = false;
  std::optional<HookSuccessor> successor{};  // nothing before one is known
  std::string requested_command{};           // "graceful-master-takeover-auto"; "" for an automatic recovery
  std::optional<HookRescue> rescue{};
};

}  // namespace topology
