// The fence list: the masters that have been replaced.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/operations/request.hpp"
#include "topology/recovery/journal.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/server_identity.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/records.hpp"
#include "topology/supervisor/store.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

// How many of the latest recoveries are searched for old masters.
inline constexpr std::uint64_t most_recoveries = 1000;

// For this long, whatever takes writes at an old master's address counts as that master: a rebuilt, empty server must
// not be published either.
inline constexpr std::chrono::hours address_reserved_for{24};

using KnownIdentities = std::map<InstanceKey, ServerIdentity>;

// How it ended that a server is kept from writing.
enum class Settlement {
  rejoined,  // it replicates from a member of its cluster
  released,  // a person has opened it, or made it the master again
};

// A server that must not take writes: a master that was replaced, or a candidate that was lost during its promotion.
struct DeposedMaster {
  InstanceKey key{};
  std::string recovery_uid{};  // of the one that replaced it
  std::string cluster_id{};
  // Of the latest recovery of the cluster: who is master now unless people have changed that, and who followed it then.
  InstanceKey successor{};
  std::vector<InstanceKey> followers{};
  // From the journals, since discovery forgets a server when another one takes its address. Earlier versions have none.
  std::optional<ServerIdentity> identity{};
  std::optional<ServerIdentity> successor_identity{};
  std::optional<ReplicationTls> successor_tls{};  // as a replica
  mysql::ChannelOptions successor_options{};

  bool was_master = true;   // else a candidate
  bool is_replaced = true;  // else the recovery failed, and `successor` is the master that it was to replace
  bool is_settled = false;
  bool had_source = true;      // when it failed, as a co-master has; also when the journal does not tell
  bool is_demoted = false;     // by a takeover
  bool stays_stopped = false;  // which was asked not to start its replication
  // When it was replaced; empty once it cannot be mistaken for the master. An old master that comes back takes writes
  // until it is fenced, and a replica that the recovery could not reach follows it: the two look like a healthy
  // cluster.
  std::optional<SystemTime> second_writer_since{};
  std::optional<SystemTime> serves_alone_since{};
  std::optional<operations::Handover> handover{};  // to `successor`, without GTIDs

  // Of this server and the successor.
  [[nodiscard]] KnownIdentities identities() const;
  // False when another server, such as a rebuilt one, answers at the successor's address.
  [[nodiscard]] bool has_same_successor(const Topology& topology) const;
  // Takes what concerns the cluster from a later recovery.
  void follow(const DeposedMaster& latest);
  // It is no rival once it is seen read-only or as a replica, or has been made the master again: others replicate from
  // it, and its successor does so too, or has not served for ten seconds.
  void update_second_writer(const Topology& topology);

  friend bool operator==(const DeposedMaster&, const DeposedMaster&) = default;

 private:
  [[nodiscard]] bool is_still_second_writer(const Topology& topology);
};

// Whom one recovery of a master leaves to be fenced: the failed master if it was replaced, and the candidates that may
// be writable. Pure.
[[nodiscard]] std::vector<DeposedMaster> replaced_by(const Recovery& recovery,
                                                     const std::vector<InstanceKey>& may_be_writable,
                                                     std::span<const recovery::JournalEntry> entries,
                                                     const RecoveryOrder& order = {});

using StepsOf = std::function<std::vector<RecoveryStep>(const std::string& uid)>;

// replaced_by() of all recoveries of masters, without servers that a later recovery made a master. The recoveries are
// as the state gives them, the newest first, and so is the result. Without steps it has only replaced masters, and none
// of them is settled. `noted` are those of the cluster records, which outlast the recoveries. Pure.
[[nodiscard]] std::vector<DeposedMaster> old_masters_of(const std::vector<Recovery>& recoveries,
                                                        const StepsOf& steps_of = {},
                                                        std::vector<DeposedMaster> noted = {});

// A remark in the history of a recovery, by which every later leader knows that a candidate must be fenced.
[[nodiscard]] RecoveryStep may_be_writable_remark(const Recovery& recovery, const InstanceKey& candidate);

// A remark in the same history that it came back with transactions which its successor lacks.
[[nodiscard]] RecoveryStep divergence_remark(const DeposedMaster& master, std::string message);

// "rejoined" or "released".
[[nodiscard]] std::string_view to_string(Settlement settlement) noexcept;

// A remark in the history of the recovery, by which every later leader knows that the matter is settled.
[[nodiscard]] RecoveryStep settlement_remark(const DeposedMaster& master, Settlement settlement, std::string message);
[[nodiscard]] bool is_settled(const std::vector<RecoveryStep>& steps, const DeposedMaster& master);

// Whom the old master should follow, and whose settings it gets: the successor or, when people have put another master
// in its place since, that one. Pure.
[[nodiscard]] operations::Request rejoin_request(const Topology& topology, const DeposedMaster& master);

}  // namespace topology::supervisor
