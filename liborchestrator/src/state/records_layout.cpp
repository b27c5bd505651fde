// The tables: names, columns, keys, and the versions that brought them.
#include <concepts>

#include "state/layout.hpp"
#include "state/tables.hpp"

namespace orchestrator::state {
namespace {

template <class Row>
Field<Row> host(std::uint32_t id) {
  return field<&Row::key, &InstanceKey::hostname>(id, "hostname");
}
template <class Row>
Field<Row> port(std::uint32_t id) {
  return field<&Row::key, &InstanceKey::port>(id, "port");
}

template <std::same_as<InstanceRecord> R>
Layout<R> describe() {
  return {1,
          "instance",
          1,
          {host<R>(1).key(), port<R>(2).key(), field<&R::cluster_id>(3, "cluster_id"),
           field<&R::master_key, &InstanceKey::hostname>(4, "master_hostname"),
           field<&R::master_key, &InstanceKey::port>(5, "master_port"), field<&R::server_uuid>(6, "server_uuid"),
           field<&R::last_seen>(7, "last_seen"), field<&R::record>(8, "record")}};
}

template <std::same_as<ClusterRecord> R>
Layout<R> describe() {
  return {2,
          "cluster",
          1,
          {field<&R::id>(1, "id").key(), field<&R::name>(2, "name"), field<&R::alias>(3, "alias"),
           field<&R::domain>(4, "domain")}};
}

template <std::same_as<HostnameResolve> R>
Layout<R> describe() {
  return {3,
          "hostname_resolve",
          1,
          {field<&R::hostname>(1, "hostname").key(), field<&R::resolved>(2, "resolved"),
           field<&R::resolved_at>(3, "resolved_at")}};
}

template <std::same_as<KeyValue> R>
Layout<R> describe() {
  return {4, "key_value", 1, {field<&R::key>(1, "key").key(), field<&R::value>(2, "value")}};
}

template <std::same_as<Number> R>
Layout<R> describe() {
  return {5, "number", 2, {field<&R::name>(1, "name").key(), field<&R::value>(2, "value")}};
}

template <std::same_as<ClusterAlias> R>
Layout<R> describe() {
  return {6, "cluster_alias", 2, {field<&R::cluster_id>(1, "cluster_id").key(), field<&R::alias>(2, "alias")}};
}

template <std::same_as<HostnameUnresolve> R>
Layout<R> describe() {
  return {7,
          "hostname_unresolve",
          2,
          {field<&R::hostname>(1, "hostname").key(), field<&R::unresolved>(2, "unresolved"),
           field<&R::registered_at>(3, "registered_at")}};
}

template <std::same_as<PastInstance> R>
Layout<R> describe() {
  return {8,
          "past_instance",
          2,
          {field<&R::taken_at>(1, "taken_at").key(), host<R>(2).key(), port<R>(3).key(),
           field<&R::master_key, &InstanceKey::hostname>(4, "master_hostname"),
           field<&R::master_key, &InstanceKey::port>(5, "master_port"), field<&R::cluster_id>(6, "cluster_id"),
           field<&R::cluster_name>(7, "cluster_name")}};
}

template <std::same_as<TopologyEvent> R>
Layout<R> describe() {
  return {22,
          "topology_event",
          3,
          {host<R>(1).key(), port<R>(2).key(), field<&R::at>(3, "at").key(), field<&R::cluster_id>(4, "cluster_id"),
           field<&R::master_key, &InstanceKey::hostname>(5, "master_hostname"),
           field<&R::master_key, &InstanceKey::port>(6, "master_port"),
           field<&R::status, &InstanceStatus::reachable>(7, "reachable"),
           field<&R::status, &InstanceStatus::read_only>(8, "read_only"),
           field<&R::status, &InstanceStatus::replicating>(9, "replicating")}};
}

template <std::same_as<Candidate> R>
Layout<R> describe() {
  return {9,
          "candidate",
          2,
          {host<R>(1).key(), port<R>(2).key(), field<&R::rule>(3, "promotion_rule"),
           field<&R::registered_at>(4, "registered_at"), field<&R::expires_at>(5, "expires_at")}};
}

template <std::same_as<Downtime> R>
Layout<R> describe() {
  return {10,
          "downtime",
          2,
          {host<R>(1).key(), port<R>(2).key(), field<&R::owner>(3, "owner"), field<&R::reason>(4, "reason"),
           field<&R::begins_at>(5, "begins_at"), field<&R::ends_at>(6, "ends_at")}};
}

template <std::same_as<Maintenance> R>
Layout<R> describe() {
  return {11,
          "maintenance",
          2,
          {field<&R::id>(1, "id").as(Role::assigned_key), host<R>(2).as(Role::required), port<R>(3).as(Role::required),
           field<&R::owner>(4, "owner"), field<&R::reason>(5, "reason"), field<&R::begins_at>(6, "begins_at"),
           field<&R::expires_at>(7, "expires_at"), field<&R::ended_at>(8, "ended_at"), field<&R::active>(9, "active")}};
}

#ifdef ORCHESTRATOR_TAG_LAYOUT  // tests only: what a program of the next version has instead
#include ORCHESTRATOR_TAG_LAYOUT
#else
template <std::same_as<Tag> R>
Layout<R> describe() {
  return {12,
          "tag",
          2,
          {host<R>(1).key(), port<R>(2).key(), field<&R::name>(3, "name").key(), field<&R::value>(4, "value")}};
}
#endif

template <std::same_as<PoolInstance> R>
Layout<R> describe() {
  return {13,
          "pool_instance",
          2,
          {field<&R::pool>(1, "pool").key(), host<R>(2).key(), port<R>(3).key(),
           field<&R::registered_at>(4, "registered_at")}};
}

template <std::same_as<Detection> R>
Layout<R> describe() {
  return {
      14,
      "detection",
      2,
      {field<&R::id>(1, "id").as(Role::assigned_key), host<R>(2).as(Role::required), port<R>(3).as(Role::required),
       field<&R::cluster_id>(4, "cluster_id"), field<&R::cluster_name>(5, "cluster_name"),
       field<&R::cluster_alias>(6, "cluster_alias"), field<&R::analysis>(7, "analysis"),
       field<&R::analysis_entry>(8, "analysis_entry"), field<&R::actionable>(9, "actionable"),
       field<&R::active>(10, "active"), field<&R::detected_at>(11, "detected_at"), field<&R::ended_at>(12, "ended_at"),
       field<&R::node_hostname>(13, "node_hostname"), field<&R::node_token>(14, "node_token")}};
}

template <std::same_as<Recovery> R>
Layout<R> describe() {
  return {15,
          "recovery",
          2,
          {field<&R::id>(1, "id").as(Role::assigned_key),
           field<&R::uid>(2, "uid").as(Role::required),
           field<&R::epoch>(3, "epoch"),
           host<R>(4).as(Role::required),
           port<R>(5).as(Role::required),
           field<&R::cluster_id>(6, "cluster_id").as(Role::required),
           field<&R::cluster_name>(7, "cluster_name"),
           field<&R::cluster_alias>(8, "cluster_alias"),
           field<&R::analysis>(9, "analysis"),
           field<&R::analysis_entry>(10, "analysis_entry"),
           field<&R::type>(11, "type"),
           field<&R::recovery_type>(12, "recovery_type"),
           field<&R::plan>(13, "plan"),
           field<&R::certificate>(14, "certificate"),
           field<&R::started_at>(15, "started_at"),
           field<&R::ended_at>(16, "ended_at"),
           field<&R::successful>(17, "successful"),
           field<&R::successor, &InstanceKey::hostname>(18, "successor_hostname"),
           field<&R::successor, &InstanceKey::port>(19, "successor_port"),
           field<&R::successor_alias>(20, "successor_alias"),
           field<&R::successor_coordinates>(21, "successor_coordinates"),
           field<&R::lost_replicas>(22, "lost_replicas"),
           field<&R::participants>(23, "participants"),
           field<&R::errors>(24, "errors"),
           field<&R::node_hostname>(25, "node_hostname"),
           field<&R::node_token>(26, "node_token"),
           field<&R::detection_id>(27, "detection_id"),
           field<&R::related_recovery_id>(28, "related_recovery_id"),
           field<&R::acknowledgement, &Acknowledgement::given>(29, "acknowledged"),
           field<&R::acknowledgement, &Acknowledgement::at>(30, "acknowledged_at"),
           field<&R::acknowledgement, &Acknowledgement::by>(31, "acknowledged_by"),
           field<&R::acknowledgement, &Acknowledgement::comment>(32, "acknowledgement_comment")}};
}

template <std::same_as<RecoveryStep> R>
Layout<R> describe() {
  return {16,
          "recovery_step",
          2,
          {field<&R::recovery_uid>(1, "recovery_uid").key(), field<&R::id>(2, "id").as(Role::assigned_key),
           field<&R::epoch>(3, "epoch"), field<&R::at>(4, "at"), field<&R::name>(5, "name"),
           field<&R::phase>(6, "phase"), field<&R::message>(7, "message"), field<&R::record>(8, "record")}};
}

template <std::same_as<BlockedRecovery> R>
Layout<R> describe() {
  return {17,
          "blocked_recovery",
          2,
          {host<R>(1).key(), port<R>(2).key(), field<&R::cluster_id>(3, "cluster_id"),
           field<&R::cluster_name>(4, "cluster_name"), field<&R::analysis>(5, "analysis"),
           field<&R::blocked_at>(6, "blocked_at"), field<&R::blocking_recovery_id>(7, "blocking_recovery_id")}};
}

template <std::same_as<Audit> R>
Layout<R> describe() {
  return {18,
          "audit",
          2,
          {field<&R::id>(1, "id").as(Role::assigned_key), field<&R::at>(2, "at"),
           field<&R::type>(3, "type").as(Role::required), host<R>(4), port<R>(5),
           field<&R::cluster_name>(6, "cluster_name"), field<&R::message>(7, "message"),
           field<&R::actor>(8, "actor").since(3), field<&R::cluster_id>(9, "cluster_id").since(3)}};
}

template <std::same_as<AccessToken> R>
Layout<R> describe() {
  return {19,
          "access_token",
          2,
          {field<&R::public_token>(1, "public_token").key(), field<&R::secret_digest>(2, "secret_digest"),
           field<&R::owner>(3, "owner"), field<&R::generated_at>(4, "generated_at"),
           field<&R::acquired_at>(5, "acquired_at")}};
}

template <std::same_as<GroupNode> R>
Layout<R> describe() {
  return {21,
          "group_node",
          2,
          {field<&R::name>(1, "name").key(), field<&R::uri>(2, "uri"), field<&R::hostname>(3, "hostname"),
           field<&R::program_version>(4, "program_version"), field<&R::state_version>(5, "state_version")}};
}

template <std::same_as<Operation> R>
Layout<R> describe() {
  return {
      23,
      "operation",
      4,
      {field<&R::id>(1, "id").key(), field<&R::name>(2, "name"), host<R>(3), port<R>(4),
       field<&R::cluster_id>(5, "cluster_id"), field<&R::requested_by>(6, "requested_by"),
       field<&R::request>(7, "request"), field<&R::begun_at>(8, "begun_at"), field<&R::ended_at>(9, "ended_at"),
       field<&R::outcome>(10, "outcome_name"), field<&R::error>(11, "error"), field<&R::message>(12, "message"),
       field<&R::refusal>(13, "refusal"), field<&R::has_errors>(14, "has_errors"), field<&R::report>(15, "report")}};
}

template <std::same_as<ClusterMaster> R>
Layout<R> describe() {
  return {24, "cluster_master", 4, {field<&R::cluster_id>(1, "cluster_id").key(), host<R>(2), port<R>(3)}};
}

template <std::same_as<Event> R>
Layout<R> describe() {
  return {25,
          "event",
          4,
          {field<&R::id>(1, "id").as(Role::assigned_key), field<&R::at>(2, "at"), field<&R::kind>(3, "kind"),
           field<&R::cluster_id>(4, "cluster_id"), host<R>(5), port<R>(6),
           field<&R::other, &InstanceKey::hostname>(7, "other_hostname"),
           field<&R::other, &InstanceKey::port>(8, "other_port"),
           field<&R::status, &InstanceStatus::reachable>(9, "reachable"),
           field<&R::status, &InstanceStatus::read_only>(10, "read_only"),
           field<&R::status, &InstanceStatus::replicating>(11, "replicating"), field<&R::is_member>(12, "is_member"),
           field<&R::subject>(13, "subject"), field<&R::outcome>(14, "outcome_name")}};
}

template <std::same_as<Member> R>
Layout<R> describe() {
  return {26,
          "cluster_member",
          5,
          {field<&R::cluster_id>(1, "cluster_id").key(), host<R>(2).key(), port<R>(3).key(), field<&R::role>(4, "role"),
           field<&R::state>(5, "state"), field<&R::source, &InstanceKey::hostname>(6, "source_hostname"),
           field<&R::source, &InstanceKey::port>(7, "source_port"),
           field<&R::status, &InstanceStatus::reachable>(8, "reachable"),
           field<&R::status, &InstanceStatus::read_only>(9, "read_only"),
           field<&R::status, &InstanceStatus::replicating>(10, "replicating")}};
}

template <std::same_as<AppliedIndex> R>
Layout<R> describe() {
  return {20, "applied_index", 2, {field<&R::id>(1, "id").key(), field<&R::index>(2, "log_index")}};
}

}  // namespace

template <class Row>
const Layout<Row>& layout_of() {
  static const Layout<Row> layout = describe<Row>();
  return layout;
}

template const Layout<InstanceRecord>& layout_of();
template const Layout<ClusterRecord>& layout_of();
template const Layout<HostnameResolve>& layout_of();
template const Layout<KeyValue>& layout_of();
template const Layout<Number>& layout_of();
template const Layout<ClusterAlias>& layout_of();
template const Layout<HostnameUnresolve>& layout_of();
template const Layout<PastInstance>& layout_of();
template const Layout<TopologyEvent>& layout_of();
template const Layout<Candidate>& layout_of();
template const Layout<Downtime>& layout_of();
template const Layout<Maintenance>& layout_of();
template const Layout<Tag>& layout_of();
template const Layout<PoolInstance>& layout_of();
template const Layout<Detection>& layout_of();
template const Layout<Recovery>& layout_of();
template const Layout<RecoveryStep>& layout_of();
template const Layout<BlockedRecovery>& layout_of();
template const Layout<Audit>& layout_of();
template const Layout<AccessToken>& layout_of();
template const Layout<GroupNode>& layout_of();
template const Layout<Operation>& layout_of();
template const Layout<ClusterMaster>& layout_of();
template const Layout<Event>& layout_of();
template const Layout<Member>& layout_of();
template const Layout<AppliedIndex>& layout_of();

}  // namespace orchestrator::state
