// Which servers have lost their place as master, as the record of recoveries tells it.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "state/records.hpp"
#include "state/state.hpp"
#include "topology/recovery/journal.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/server_identity.hpp"
#include "topology/topology.hpp"

namespace orchestrator {

// How many of the latest recoveries are searched for old masters.
inline constexpr std::uint64_t most_recoveries = 1000;

using KnownIdentities = std::map<topology::InstanceKey, topology::ServerIdentity>;

// How it ended that a server is kept from writing.
enum class Settlement {
  rejoined,  // it replicates from a member of its cluster
  released,  // a person has opened it, or made it the master again
};

// A server that must not take writes: a master that was replaced, or a candidate that was lost during its promotion.
struct DeposedMaster {
  topology::InstanceKey key{};
  std::string recovery_uid{};  // of the one that replaced it
  std::string cluster_id{};
  // Of the latest recovery of the cluster: who is master now unless people have changed that, and who followed it then.
  topology::InstanceKey successor{};
  std::vector<topology::InstanceKey> followers{};
  // From the journals, since discovery forgets a server when another one takes its address. Earlier versions have none.
  std::optional<topology::ServerIdentity> identity{};
  std::optional<topology::ServerIdentity> successor_identity{};
  std::optional<topology::ReplicationTls> successor_tls{};  // as a replica
  bool was_master = true;                                   // else a candidate
  bool is_replaced = true;  // else the recovery failed, and `successor` is the master that it was to replace
  bool is_settled = false;

  // Of this server and the successor.
  [[nodiscard]] KnownIdentities identities() const;
  // Takes what concerns the cluster from a later recovery.
  void follow(const DeposedMaster& latest);

  friend bool operator==(const DeposedMaster&, const DeposedMaster&) = default;
};

// Whom one recovery of a master leaves to be fenced: the failed master if it was replaced, and the candidates that may
// be writable. Pure.
[[nodiscard]] std::vector<DeposedMaster> deposed_by(const state::Recovery& recovery,
                                                    const std::vector<topology::InstanceKey>& may_be_writable,
                                                    const topology::recovery::InterruptedRecovery& journal);

using StepsOf = std::function<std::vector<state::RecoveryStep>(const std::string& uid)>;

// deposed_by() of all recoveries of masters, without servers that a later recovery made a master. The recoveries are as
// the state gives them, the newest first, and so is the result. Without steps it has only replaced masters, and none of
// them is settled. Pure.
[[nodiscard]] std::vector<DeposedMaster> deposed_masters(const std::vector<state::Recovery>& recoveries,
                                                         const StepsOf& steps_of = {});
// The same of the latest recoveries in the state. For StateClient::ask().
[[nodiscard]] state::Result<std::vector<DeposedMaster>> read_deposed_masters(state::State& state);

// A remark in the history of a recovery, by which every later leader knows that a candidate must be fenced.
[[nodiscard]] state::RecoveryStep may_be_writable_remark(const state::Recovery& recovery,
                                                         const topology::InstanceKey& candidate);

// "rejoined" or "released".
[[nodiscard]] std::string_view to_string(Settlement settlement) noexcept;

// A remark in the history of the recovery, by which every later leader knows that the matter is settled.
[[nodiscard]] state::RecoveryStep settlement_remark(const DeposedMaster& master, Settlement settlement,
                                                    std::string message);
[[nodiscard]] bool is_settled(const std::vector<state::RecoveryStep>& steps, const DeposedMaster& master);

// Whom the old master should follow, and whose settings it gets: the successor or, when people have put another master
// in its place since, that one. Pure.
[[nodiscard]] topology::recovery::RejoinRequest rejoin_request(const topology::Topology& topology,
                                                               const DeposedMaster& master);

// The old master that `source` is, if a recovery has lost the replica and that recovery or a later one has replaced
// `source`. Any other source of a lost replica is an operator's choice. Recoveries as for deposed_masters(). Pure.
[[nodiscard]] std::optional<DeposedMaster> deposed_source(std::vector<state::Recovery> recoveries,
                                                          const topology::InstanceKey& replica,
                                                          const topology::InstanceKey& source,
                                                          const StepsOf& steps_of = {});

// The same from the state, with the identities that the replica and the successor had. For StateClient::ask().
struct DeposedSource {
  DeposedMaster master{};
  KnownIdentities identities{};
};
[[nodiscard]] state::Result<std::optional<DeposedSource>> read_deposed_source(state::State& state,
                                                                              const topology::InstanceKey& replica,
                                                                              const topology::InstanceKey& source);

}  // namespace orchestrator
