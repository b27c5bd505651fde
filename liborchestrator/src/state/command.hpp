// The changes of the state: every change is one of these, applied in order.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "state/records.hpp"
#include "topology/supervisor/commands.hpp"

namespace orchestrator::state {

using topology::supervisor::AcknowledgeRecoveries;
using topology::supervisor::AckScope;
using topology::supervisor::BeginDowntime;
using topology::supervisor::ClaimRecovery;
using topology::supervisor::EndDowntime;
using topology::supervisor::RecordRecoveryStep;
using topology::supervisor::RegisterDetection;
using topology::supervisor::SwitchRecoveries;
using topology::supervisor::UpdateRecovery;

// Commands are plain values and hold all that their effect depends on, times included, so that applying the same
// commands in the same order gives the same state on every node. "Record" puts a row in or replaces it; forgetting what
// is not known changes nothing. What a command answers is said where it is more than "done" (state/answer.hpp).

// A cluster that loses its last instance by these is forgotten too. With a time they add a TopologyEvent, unless the
// instance's latest says the same.
struct RecordInstance {
  InstanceRecord instance{};
  Time at{};
  InstanceStatus status{};
};
struct ForgetInstance {
  InstanceKey key{};
  Time at{};
};
struct RecordCluster {
  ClusterRecord cluster{};
};
// The cluster with all its instances.
struct ForgetCluster {
  std::string id{};
};
// "" takes the alias away. With `taken`, every cluster that has that alias loses it first, and "" does nothing more.
struct SetClusterAlias {
  ClusterAlias alias{};
  std::string taken{};
};
struct RecordHostnameResolve {
  HostnameResolve resolve{};
};
struct ForgetHostnameResolve {
  std::string hostname{};
};
struct RegisterHostnameUnresolve {
  HostnameUnresolve unresolve{};
};
struct DeregisterHostnameUnresolve {
  std::string hostname{};
};
// If it is conditional, and the key has neither the expected value nor the new one, every command of the proposal is
// refused. A group before version 5 ignores the condition.
struct PutKeyValue {
  KeyValue pair{};
  bool is_conditional = false;
  std::string expected{};  // "" if the key must not exist
};
struct DeleteKeyValue {
  std::string key{};
};
// The legacy program kept them by the minute.
inline constexpr std::chrono::hours picture_lifetime{24 * 7};
// Keeps where every known instance is now; pictures taken before a time are forgotten.
struct TakeTopologyPicture {
  Time at{};
  Time forget_before{};
};

// Answers existed: whether it had been registered already.
struct RegisterCandidate {
  Candidate candidate{};
};
// Answers the id (the maintenance key); refused, with the id of the active one, while the instance is in maintenance.
struct BeginMaintenance {
  Maintenance maintenance{};  // without id; becomes active
};
// By its id or, when that is 0, by the instance.
struct EndMaintenance {
  std::uint64_t id = 0;
  InstanceKey key{};
  Time at{};
};
// Answers existed: whether the instance had a tag of that name.
struct PutTag {
  Tag tag{};
};
enum class TagMatch { name, name_and_value };
// Of one instance or, when the key is default-made, of all. Answers the keys of the instances that had it.
struct DeleteTag {
  InstanceKey key{};
  std::string name{};
  std::string value{};
  TagMatch match = TagMatch::name;
};
// Takes the place of what the pool had.
struct SubmitPool {
  std::string pool{};
  std::vector<InstanceKey> instances{};
  Time at{};
};

// Answers the id.
struct RecordAudit {
  Audit audit{};  // without id
};
struct AddAccessToken {
  AccessToken token{};
};
// Only once, and only a token generated at or after the time: refused otherwise.
struct AcquireAccessToken {
  std::string public_token{};
  std::string secret_digest{};
  Time at{};
  Time generated_since{};
};
// Forgets what has had its time; a default-made time forgets nothing of the kind. Answers how many rows.
struct Expire {
  Time now{};  // downtimes, candidates; maintenance that has expired ends
  Time resolves_before{};
  Time unresolves_before{};
  Time pools_before{};
  Time tokens_before{};
  Time detections_before{};  // end to be active
  Time blocked_before{};
  Time audit_before{};
  Time history_before{};  // detections, recoveries with their steps, ended maintenance and operations, topology events
};
// Lets the group use what came with a version of the state. Refused for a version that is lower than the present one.
struct RaiseVersion {
  std::uint64_t version = 0;
};
// Answers unchanged when it was known already.
struct RecordNode {
  GroupNode node;
};
struct ForgetNode {
  std::string name;
};
// Begins an operation or, with ended_at, ends it. A beginning is unchanged if the id is in use, unless that operation
// was refused. An end keeps the first members of the row, and adds an Event; it replaces no end except an unknown one.
struct RecordOperation {
  Operation operation{};
};
// Adds an Event, unless the cluster's latest has named that master.
struct RecordMaster {
  ClusterMaster master{};
  Time at{};
};
// Adds an Event, unless the member is recorded like this already.
struct RecordMember {
  Member member{};
  Time at{};
};

using Command = std::variant<RecordInstance, ForgetInstance, RecordCluster, ForgetCluster, RecordHostnameResolve,
                             ForgetHostnameResolve, PutKeyValue, DeleteKeyValue, SetClusterAlias,
                             RegisterHostnameUnresolve, DeregisterHostnameUnresolve, TakeTopologyPicture,
                             RegisterCandidate, BeginDowntime, EndDowntime, BeginMaintenance, EndMaintenance, PutTag,
                             DeleteTag, SubmitPool, SwitchRecoveries, RegisterDetection, ClaimRecovery, UpdateRecovery,
                             RecordRecoveryStep, AcknowledgeRecoveries, RecordAudit, AddAccessToken, AcquireAccessToken,
                             Expire, RaiseVersion, RecordNode, ForgetNode, RecordOperation, RecordMaster, RecordMember>;

// Whether a command may be applied twice when it is not known what became of it. Every command's layout says it.
enum class Repetition {
  harmless,
  forbidden,  // it would do something else, or more, the second time
};
[[nodiscard]] Repetition repetition_of(const Command& command);

}  // namespace orchestrator::state
