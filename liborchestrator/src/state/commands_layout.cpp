// The binary forms of commands and answers: their numbers, names, fields, and the versions that brought them.
#include <tuple>

#include "state/answer.hpp"
#include "state/command.hpp"
#include "state/layout.hpp"

namespace orchestrator::state {

template <>
inline constexpr std::optional<TagMatch> last_of<TagMatch> = TagMatch::name_and_value;
template <>
inline constexpr std::optional<AckScope> last_of<AckScope> = AckScope::all;
template <>
inline constexpr std::optional<Outcome> last_of<Outcome> = Outcome::too_new;

namespace {

// The numbers of an instance's key must be there; those of a filter need not.
template <class C>
Field<C> host(std::uint32_t id) {
  return field<&C::key, &InstanceKey::hostname>(id, "hostname");
}
template <class C>
Field<C> port(std::uint32_t id) {
  return field<&C::key, &InstanceKey::port>(id, "port");
}

template <class C>
struct Description {
  Layout<C> layout;
  Repetition repetition;
};

template <class C>
Description<C> command(std::uint32_t number, std::string_view name, int since, Repetition repetition,
                       std::vector<Field<C>> fields) {
  return {{number, name, since, std::move(fields)}, repetition};
}

const auto& descriptions() {
  using enum Repetition;
  static const std::tuple all{
      command<RecordInstance>(
          1, "RecordInstance", 2, harmless,
          {field<&RecordInstance::instance>(1, "instance"), field<&RecordInstance::at>(2, "at").since(3),
           field<&RecordInstance::status, &InstanceStatus::reachable>(3, "reachable").since(3),
           field<&RecordInstance::status, &InstanceStatus::read_only>(4, "read_only").since(3),
           field<&RecordInstance::status, &InstanceStatus::replicating>(5, "replicating").since(3)}),
      command<ForgetInstance>(2, "ForgetInstance", 2, harmless,
                              {host<ForgetInstance>(1).as(Role::required), port<ForgetInstance>(2).as(Role::required),
                               field<&ForgetInstance::at>(3, "at").since(3)}),
      command<RecordCluster>(3, "RecordCluster", 2, harmless, {field<&RecordCluster::cluster>(1, "cluster")}),
      command<ForgetCluster>(4, "ForgetCluster", 2, harmless, {field<&ForgetCluster::id>(1, "id").as(Role::required)}),
      command<RecordHostnameResolve>(5, "RecordHostnameResolve", 2, harmless,
                                     {field<&RecordHostnameResolve::resolve>(1, "resolve")}),
      command<ForgetHostnameResolve>(6, "ForgetHostnameResolve", 2, harmless,
                                     {field<&ForgetHostnameResolve::hostname>(1, "hostname").as(Role::required)}),
      command<PutKeyValue>(
          7, "PutKeyValue", 2, harmless,
          {field<&PutKeyValue::pair>(1, "pair"), field<&PutKeyValue::is_conditional>(2, "is_conditional").since(5),
           field<&PutKeyValue::expected>(3, "expected").since(5)}),
      command<DeleteKeyValue>(8, "DeleteKeyValue", 2, harmless,
                              {field<&DeleteKeyValue::key>(1, "key").as(Role::required)}),
      command<SetClusterAlias>(
          9, "SetClusterAlias", 2, harmless,
          {field<&SetClusterAlias::alias>(1, "alias"), field<&SetClusterAlias::taken>(2, "taken").since(5)}),
      command<RegisterHostnameUnresolve>(10, "RegisterHostnameUnresolve", 2, harmless,
                                         {field<&RegisterHostnameUnresolve::unresolve>(1, "unresolve")}),
      command<DeregisterHostnameUnresolve>(
          11, "DeregisterHostnameUnresolve", 2, harmless,
          {field<&DeregisterHostnameUnresolve::hostname>(1, "hostname").as(Role::required)}),
      command<TakeTopologyPicture>(12, "TakeTopologyPicture", 2, harmless,
                                   {field<&TakeTopologyPicture::at>(1, "at").as(Role::required),
                                    field<&TakeTopologyPicture::forget_before>(2, "forget_before")}),
      command<RegisterCandidate>(13, "RegisterCandidate", 2, harmless,
                                 {field<&RegisterCandidate::candidate>(1, "candidate")}),
      command<BeginDowntime>(14, "BeginDowntime", 2, harmless, {field<&BeginDowntime::downtime>(1, "downtime")}),
      command<EndDowntime>(15, "EndDowntime", 2, forbidden,
                           {host<EndDowntime>(1).as(Role::required), port<EndDowntime>(2).as(Role::required)}),
      command<BeginMaintenance>(16, "BeginMaintenance", 2, forbidden,
                                {field<&BeginMaintenance::maintenance>(1, "maintenance")}),
      command<EndMaintenance>(17, "EndMaintenance", 2, forbidden,
                              {field<&EndMaintenance::id>(1, "id"), host<EndMaintenance>(2), port<EndMaintenance>(3),
                               field<&EndMaintenance::at>(4, "at")}),
      command<PutTag>(18, "PutTag", 2, harmless, {field<&PutTag::tag>(1, "tag")}),
      command<DeleteTag>(19, "DeleteTag", 2, forbidden,
                         {host<DeleteTag>(1), port<DeleteTag>(2), field<&DeleteTag::name>(3, "name").as(Role::required),
                          field<&DeleteTag::value>(4, "value"), field<&DeleteTag::match>(5, "match")}),
      command<SubmitPool>(20, "SubmitPool", 2, harmless,
                          {field<&SubmitPool::pool>(1, "pool").as(Role::required),
                           field<&SubmitPool::instances>(2, "instances"), field<&SubmitPool::at>(3, "at")}),
      command<SwitchRecoveries>(21, "SwitchRecoveries", 2, harmless,
                                {field<&SwitchRecoveries::disabled>(1, "disabled")}),
      command<RegisterDetection>(22, "RegisterDetection", 2, harmless,
                                 {field<&RegisterDetection::detection>(1, "detection")}),
      command<ClaimRecovery>(
          23, "ClaimRecovery", 2, harmless,
          {field<&ClaimRecovery::recovery>(1, "recovery"), field<&ClaimRecovery::blocks_since>(2, "blocks_since"),
           field<&ClaimRecovery::forced>(3, "forced")}),
      command<UpdateRecovery>(24, "UpdateRecovery", 2, harmless, {field<&UpdateRecovery::recovery>(1, "recovery")}),
      command<RecordRecoveryStep>(25, "RecordRecoveryStep", 2, harmless, {field<&RecordRecoveryStep::step>(1, "step")}),
      command<AcknowledgeRecoveries>(
          26, "AcknowledgeRecoveries", 2, harmless,
          {field<&AcknowledgeRecoveries::scope>(1, "scope"), field<&AcknowledgeRecoveries::id>(2, "id"),
           field<&AcknowledgeRecoveries::uid>(3, "uid"), host<AcknowledgeRecoveries>(4), port<AcknowledgeRecoveries>(5),
           field<&AcknowledgeRecoveries::cluster_id>(6, "cluster_id"), field<&AcknowledgeRecoveries::at>(7, "at"),
           field<&AcknowledgeRecoveries::by>(8, "by"), field<&AcknowledgeRecoveries::comment>(9, "comment")}),
      command<RecordAudit>(27, "RecordAudit", 2, forbidden, {field<&RecordAudit::audit>(1, "audit")}),
      command<AddAccessToken>(28, "AddAccessToken", 2, forbidden, {field<&AddAccessToken::token>(1, "token")}),
      command<AcquireAccessToken>(
          29, "AcquireAccessToken", 2, forbidden,
          {field<&AcquireAccessToken::public_token>(1, "public_token").as(Role::required),
           field<&AcquireAccessToken::secret_digest>(2, "secret_digest").as(Role::required),
           field<&AcquireAccessToken::at>(3, "at"), field<&AcquireAccessToken::generated_since>(4, "generated_since")}),
      command<Expire>(
          30, "Expire", 2, harmless,
          {field<&Expire::now>(1, "now"), field<&Expire::resolves_before>(2, "resolves_before"),
           field<&Expire::unresolves_before>(3, "unresolves_before"), field<&Expire::pools_before>(4, "pools_before"),
           field<&Expire::tokens_before>(5, "tokens_before"), field<&Expire::detections_before>(6, "detections_before"),
           field<&Expire::blocked_before>(7, "blocked_before"), field<&Expire::audit_before>(8, "audit_before"),
           field<&Expire::history_before>(9, "history_before")}),
      command<RaiseVersion>(31, "RaiseVersion", 2, harmless,
                            {field<&RaiseVersion::version>(1, "version").as(Role::required)}),
      command<RecordNode>(32, "RecordNode", 2, harmless, {field<&RecordNode::node>(1, "node")}),
      command<ForgetNode>(33, "ForgetNode", 2, harmless, {field<&ForgetNode::name>(1, "name").as(Role::required)}),
      command<RecordOperation>(34, "RecordOperation", 4, harmless,
                               {field<&RecordOperation::operation>(1, "operation")}),
      command<RecordMaster>(35, "RecordMaster", 4, harmless,
                            {field<&RecordMaster::master>(1, "master"), field<&RecordMaster::at>(2, "at")}),
      command<RecordMember>(36, "RecordMember", 5, harmless,
                            {field<&RecordMember::member>(1, "member"), field<&RecordMember::at>(2, "at")}),
      // Not a command, but encoded like one.
      command<Answer>(1, "Answer", 2, harmless,
                      {field<&Answer::outcome>(1, "outcome"), field<&Answer::id>(2, "id"),
                       field<&Answer::count>(3, "count"), field<&Answer::existed>(4, "existed"),
                       field<&Answer::keys>(5, "keys"), field<&Answer::problem>(6, "problem")}),
  };
  return all;
}

}  // namespace

// Nested in commands, described in records_layout.cpp.
extern template const Layout<InstanceRecord>& layout_of();
extern template const Layout<ClusterRecord>& layout_of();
extern template const Layout<HostnameResolve>& layout_of();
extern template const Layout<KeyValue>& layout_of();
extern template const Layout<ClusterAlias>& layout_of();
extern template const Layout<HostnameUnresolve>& layout_of();
extern template const Layout<Candidate>& layout_of();
extern template const Layout<Downtime>& layout_of();
extern template const Layout<Maintenance>& layout_of();
extern template const Layout<Tag>& layout_of();
extern template const Layout<Detection>& layout_of();
extern template const Layout<Recovery>& layout_of();
extern template const Layout<RecoveryStep>& layout_of();
extern template const Layout<Audit>& layout_of();
extern template const Layout<AccessToken>& layout_of();
extern template const Layout<GroupNode>& layout_of();
extern template const Layout<Operation>& layout_of();
extern template const Layout<ClusterMaster>& layout_of();
extern template const Layout<Member>& layout_of();

Repetition repetition_of(const Command& command) {
  return std::visit([]<class C>(const C&) { return std::get<Description<C>>(descriptions()).repetition; }, command);
}

template <class Row>
const Layout<Row>& layout_of() {
  return std::get<Description<Row>>(descriptions()).layout;
}

template const Layout<RecordInstance>& layout_of();
template const Layout<ForgetInstance>& layout_of();
template const Layout<RecordCluster>& layout_of();
template const Layout<ForgetCluster>& layout_of();
template const Layout<RecordHostnameResolve>& layout_of();
template const Layout<ForgetHostnameResolve>& layout_of();
template const Layout<PutKeyValue>& layout_of();
template const Layout<DeleteKeyValue>& layout_of();
template const Layout<SetClusterAlias>& layout_of();
template const Layout<RegisterHostnameUnresolve>& layout_of();
template const Layout<DeregisterHostnameUnresolve>& layout_of();
template const Layout<TakeTopologyPicture>& layout_of();
template const Layout<RegisterCandidate>& layout_of();
template const Layout<BeginDowntime>& layout_of();
template const Layout<EndDowntime>& layout_of();
template const Layout<BeginMaintenance>& layout_of();
template const Layout<EndMaintenance>& layout_of();
template const Layout<PutTag>& layout_of();
template const Layout<DeleteTag>& layout_of();
template const Layout<SubmitPool>& layout_of();
template const Layout<SwitchRecoveries>& layout_of();
template const Layout<RegisterDetection>& layout_of();
template const Layout<ClaimRecovery>& layout_of();
template const Layout<UpdateRecovery>& layout_of();
template const Layout<RecordRecoveryStep>& layout_of();
template const Layout<AcknowledgeRecoveries>& layout_of();
template const Layout<RecordAudit>& layout_of();
template const Layout<AddAccessToken>& layout_of();
template const Layout<AcquireAccessToken>& layout_of();
template const Layout<Expire>& layout_of();
template const Layout<RaiseVersion>& layout_of();
template const Layout<RecordNode>& layout_of();
template const Layout<ForgetNode>& layout_of();
template const Layout<RecordOperation>& layout_of();
template const Layout<RecordMaster>& layout_of();
template const Layout<RecordMember>& layout_of();
template const Layout<Answer>& layout_of();

}  // namespace orchestrator::state
