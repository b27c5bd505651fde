// Each call is a request of /api/v3/.
#include "orchestrator/control.hpp"

#include <boost/algorithm/string/join.hpp>
#include <boost/json/serialize.hpp>

#include "client/calls.hpp"
#include "client/step_callback.hpp"
#include "net/try.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator {
namespace {

namespace json = boost::json;
namespace operations = topology::operations;
using namespace client::calls;
using client::ControlRequest;
using topology::InstanceKey;

Control::Pending<void> one_then_other(Control::Pending<void> first, Control::Pending<void> second) {
  auto result = co_await std::move(first);
  if (result) result = co_await std::move(second);
  co_return result;
}

// The summary is read first, so that one of an ended recovery comes with all its steps.
Control::Pending<RecoveryDetails> read_recovery(Control& control, std::string encoded_uid) {
  const auto path = "recoveries/" + encoded_uid;
  auto reading_summary = perform<std::vector<RecoveryDetails>>(control, reading("recoveries?uid=" + encoded_uid));
  auto reading_steps = perform<std::vector<RecoveryDetails::Step>>(control, reading(path + "/steps"));
  auto reading_candidates = perform<std::vector<CandidateSummary>>(control, reading(path + "/candidates"));
  auto found = co_await std::move(reading_summary);
  if (found && found->empty()) found = ControlError{ControlErrc::not_found, "There is no recovery " + encoded_uid};
  if (!found) co_return found.error();
  CO_TRY_ASSIGN(auto steps, co_await std::move(reading_steps));
  CO_TRY_ASSIGN(auto candidates, co_await std::move(reading_candidates));
  found->front().steps = std::move(steps);
  found->front().candidates = std::move(candidates);
  co_return std::move(found->front());
}

std::string segments_of(const InstanceKey& key) {
  return "/" + percent_encode(key.hostname) + "/" + std::to_string(key.port);
}

ControlRequest action_on(const InstanceKey& instance, const char* name, const json::object& body = {}) {
  return action("instances" + segments_of(instance) + "/" + name, body);
}

// Defaults are left out, since a node refuses a field that its release does not know.
template <class Options>
ControlRequest long_action(std::string path, json::object body, const Options& options, bool is_dry_run) {
  if (is_dry_run) body["dryRun"] = true;
  if (options.force) body["force"] = true;
  if (options.accept_data_loss) body["acceptDataLoss"] = true;
  if (!options.allow.empty()) body["allow"] = boost::algorithm::join(options.allow, ",");
  if constexpr (requires { options.id; }) {
    if (!options.tag.empty()) body["tag"] = options.tag;
    if (!options.id.empty()) body["id"] = options.id;
    if (!options.expected_topology.empty()) body["expectedTopology"] = options.expected_topology;
  }
  return {.path = std::move(path),
          .body = json::serialize(body),
          .changes = !is_dry_run,
          .takes_long = true,
          .has_id = body.contains("id")};
}

std::string key_list(const std::vector<InstanceKey>& servers) {
  std::string names;
  for (const auto& key : servers) names += (names.empty() ? "" : ",") + key.to_string();
  return names;
}

Prepared drain_request(std::string path, const char* selector, std::string_view selected, const DrainOptions& options) {
  json::object body{{selector, selected},
                    {"owner", options.owner},
                    {"duration", std::to_string(options.duration.count()) + "s"},
                    {"timeout", std::to_string(options.timeout.count()) + "s"}};
  return long_action(std::move(path), std::move(body), options, options.dry_run);
}

Prepared cluster_operation(const std::string& name, std::string_view cluster, json::object body,
                           const SourceOptions& options) {
  if (cluster.empty()) return bad_argument(name + " needs a cluster");
  return long_action("cluster-operations/" + name + "/" + percent_encode(cluster), std::move(body), options,
                     options.dry_run);
}

Prepared operation_request(const operations::Request& request, bool is_dry_run) {
  const auto* const row = operations::find_operation(request.operation);
  if (row == nullptr) return bad_argument("there is no operation '" + request.operation + "'");
  // Without its filter, the operation would move more replicas than the caller wants.
  if (request.selects || request.is_wanted)
    return bad_argument("Request::selects and Request::is_wanted cannot be sent to the leader");
  if (request.donor || request.unacknowledged)
    return bad_argument("Request::donor and Request::unacknowledged cannot be sent; the leader determines both");
  json::object body;
  if (row->kind == operations::Kind::takeover) body["expectedMaster"] = request.instance.to_string();
  if (!request.value.empty()) body["value"] = request.value;
  if (request.channel) body["channel"] = *request.channel;
  auto path = "operations/" + std::string(row->name) + segments_of(request.instance);
  if (request.destination) path += segments_of(*request.destination);
  auto prepared = long_action(std::move(path), std::move(body), request, is_dry_run);
  prepared.changes = prepared.changes && row->changes_servers();
  prepared.is_rebuild = row->name == "rebuild";
  return prepared;
}

Prepared switchover_request(std::string_view cluster, const SwitchoverOptions& options) {
  if (cluster.empty()) return bad_argument("a switchover needs a cluster");
  json::object body;
  if (!options.expected_master.empty()) body["expectedMaster"] = options.expected_master;
  if (options.channel) body["channel"] = *options.channel;
  const auto path =
      "switchover/" + percent_encode(cluster) + (options.candidate ? segments_of(*options.candidate) : "");
  return long_action(path, std::move(body), options, options.dry_run);
}

// `prepare` makes the request of the options.
template <class T, class Options>
Control::Pending<T> perform_with_steps(Control& control, Options options, Control::OnStep on_step, auto prepare) {
  options.tag = client::tag_for(options.tag, on_step);
  return client::with_progress(control, perform<T>(control, prepare(options)), options.tag, std::move(on_step));
}

}  // namespace

Control::Pending<std::vector<InstanceSummary>> Control::topology(std::string_view cluster) {
  return perform<std::vector<InstanceSummary>>(*this, reading("instances", cluster));
}

Control::Pending<std::vector<AnnotationSummary>> Control::annotations() {
  return perform<std::vector<AnnotationSummary>>(*this, reading("annotations"));
}

Control::Pending<std::vector<FindingSummary>> Control::findings() {
  return perform<std::vector<FindingSummary>>(*this, reading("findings"));
}

Control::Pending<std::vector<ReadinessSummary>> Control::readiness(std::string_view cluster) {
  return perform<std::vector<ReadinessSummary>>(*this, reading("readiness", cluster));
}

Control::Pending<std::vector<topology::supervisor::WhatIf>> Control::what_if(const std::vector<InstanceKey>& dead) {
  const auto names = key_list(dead);
  return what_if_outage({.servers = names});
}

Control::Pending<std::vector<topology::supervisor::WhatIf>> Control::what_if_outage(Outage outage) {
  std::string query;
  if (!outage.servers.empty()) query += "&kill=" + percent_encode(outage.servers);
  if (!outage.data_centers.empty()) query += "&kill-dc=" + percent_encode(outage.data_centers);
  return perform<std::vector<topology::supervisor::WhatIf>>(
      *this, query.empty() ? Prepared(bad_argument("what_if needs a server")) : reading("what-if?" + query.substr(1)));
}

Control::Pending<std::vector<ReadinessSummary>> Control::check_readiness(std::string_view cluster) {
  return perform<std::vector<ReadinessSummary>>(*this, reading("readiness?fresh=true", cluster));
}

Control::Pending<std::vector<topology::ClusterInfo>> Control::clusters() {
  auto request = legacy_reading("clusters-info");
  request.needs_leader = false;
  return perform<std::vector<topology::ClusterInfo>>(*this, request);
}

// A token for some clusters may use only a route that has the cluster in its path.
Control::Pending<std::vector<RecoverySummary>> Control::recoveries_of(std::string_view cluster, unsigned page) {
  return perform<std::vector<RecoverySummary>>(
      *this, legacy_reading("audit-recovery/alias/" + percent_encode(cluster) + "/" + std::to_string(page)));
}

Control::Pending<std::vector<RecoveryDetails::Step>> Control::recovery_steps(std::string_view uid) {
  return perform<std::vector<RecoveryDetails::Step>>(*this, reading("recoveries/" + percent_encode(uid) + "/steps"));
}

Control::Pending<std::vector<RecoverySummary>> Control::recoveries(unsigned page) {
  return perform<std::vector<RecoverySummary>>(*this, reading("recoveries?page=" + std::to_string(page)));
}

Control::Pending<RecoveryDetails> Control::recovery(std::string_view uid) {
  return read_recovery(*this, percent_encode(uid));
}

Control::Pending<ClusterExplanation> Control::explain(std::string_view cluster) {
  return perform<ClusterExplanation>(*this,
                                     ControlRequest{.path = "clusters/" + percent_encode(cluster) + "/explanation",
                                                    .form = ControlRequest::Form::object});
}

Control::Pending<void> Control::acknowledge_lost_protection(std::string_view cluster, std::string_view comment) {
  return perform<void>(*this, cluster_action(cluster, "acknowledge-lost-protection", {{"comment", comment}}));
}

Control::Pending<operations::Report> Control::run(const operations::Request& request) {
  return perform<operations::Report>(*this, operation_request(request, false));
}

Control::Pending<operations::Report> Control::dry_run(const operations::Request& request) {
  return perform<operations::Report>(*this, operation_request(request, true));
}

Control::Pending<operations::Report> Control::run(const operations::Request& request, OnStep on_step) {
  return perform_with_steps<operations::Report>(*this, request, std::move(on_step),
                                                [](const auto& tagged) { return operation_request(tagged, false); });
}

Control::Pending<operations::Report> Control::switchover(std::string_view cluster, const SwitchoverOptions& options,
                                                         OnStep on_step) {
  return perform_with_steps<operations::Report>(*this, options, std::move(on_step),
                                                std::bind_front(switchover_request, cluster));
}

Control::Pending<operations::Report> Control::set_source(std::string_view cluster, std::string_view source,
                                                         const SourceOptions& options, OnStep on_step) {
  const auto* const name = options.standby ? "set-standby-source" : "set-source";
  return perform_with_steps<operations::Report>(
      *this, options, std::move(on_step),
      std::bind_front(cluster_operation, name, cluster, json::object{{"value", source}}));
}

Control::Pending<operations::Report> Control::remove_source(std::string_view cluster, const SourceOptions& options) {
  return perform<operations::Report>(*this, cluster_operation("remove-source", cluster, {}, options));
}

Control::Pending<operations::Report> Control::promote(std::string_view cluster, const SourceOptions& options,
                                                      OnStep on_step) {
  return perform_with_steps<operations::Report>(*this, options, std::move(on_step),
                                                std::bind_front(cluster_operation, "promote", cluster, json::object()));
}

Control::Pending<operations::Report> Control::switch_site(std::string_view cluster, std::string_view source,
                                                          const SourceOptions& options, OnStep on_step) {
  return perform_with_steps<operations::Report>(
      *this, options, std::move(on_step),
      std::bind_front(cluster_operation, "switch-site", cluster, json::object{{"value", source}}));
}

Control::Pending<void> Control::unpair_site(std::string_view cluster) {
  return perform<void>(*this, cluster_action(cluster, "unpair-site"));
}

// This route also accepts a token for some clusters.
Control::Pending<std::vector<topology::supervisor::RunningOperation>> Control::running() {
  return perform<std::vector<topology::supervisor::RunningOperation>>(*this, legacy_reading("running-operations"));
}

Control::Pending<RecoverResult> Control::recover(const Key& failed, const RecoverOptions& options) {
  const auto path =
      "instances" + segments_of(failed) + "/recover" + (options.candidate ? segments_of(*options.candidate) : "");
  return perform<RecoverResult>(*this, long_action(path, {}, options, options.dry_run));
}

Control::Pending<RecoverResult> Control::force_failover(std::string_view cluster, const RecoverOptions& options) {
  json::object body;
  if (options.candidate) {
    body["designatedHost"] = options.candidate->hostname;
    body["designatedPort"] = std::to_string(options.candidate->port);
  }
  const auto path = "clusters/" + percent_encode(cluster) + (options.candidate ? "/take-over" : "/fail-over");
  return perform<RecoverResult>(*this, long_action(path, std::move(body), options, options.dry_run));
}

// The action alone also succeeds for a recovery that does not exist.
Control::Pending<void> Control::acknowledge(std::string_view recovery_uid, std::string_view comment) {
  const auto path = "recoveries/" + percent_encode(recovery_uid);
  return one_then_other(perform<void>(*this, reading(path + "/candidates")),
                        perform<void>(*this, action(path + "/acknowledge", {{"comment", comment}})));
}

Control::Pending<std::vector<ClusterHealth>> Control::health(std::string_view cluster) {
  return perform<std::vector<ClusterHealth>>(*this, reading("readiness", cluster));
}

Control::Pending<DrainReport> Control::drain(const std::vector<InstanceKey>& servers, const DrainOptions& options,
                                             OnStep on_step) {
  return perform_with_steps<DrainReport>(*this, options, std::move(on_step),
                                         std::bind_front(drain_request, "drain", "instances", key_list(servers)));
}

Control::Pending<DrainReport> Control::undrain(const std::vector<InstanceKey>& servers, const DrainOptions& options,
                                               OnStep on_step) {
  return perform_with_steps<DrainReport>(*this, options, std::move(on_step),
                                         std::bind_front(drain_request, "undrain", "instances", key_list(servers)));
}

Control::Pending<DrainReport> Control::drain_data_center(std::string_view name, const DrainOptions& options) {
  return perform<DrainReport>(*this, drain_request("drain", "dc", name, options));
}

Control::Pending<DrainReport> Control::undrain_data_center(std::string_view name, const DrainOptions& options) {
  return perform<DrainReport>(*this, drain_request("undrain", "dc", name, options));
}

Control::Pending<DrainReport> Control::retire_servers(const std::vector<InstanceKey>& servers,
                                                      const DrainOptions& options) {
  return perform<DrainReport>(*this, drain_request("retire", "instances", key_list(servers), options));
}

Control::Pending<void> Control::accept_data(const Key& replica, std::string_view comment) {
  return perform<void>(*this, action_on(replica, "acknowledge-errant", {{"comment", comment}}));
}

Control::Pending<void> Control::protect(std::string_view cluster, ProtectOptions options) {
  json::object body;
  if (options.durability != topology::Durability::undeclared) {
    body["durability"] = options.durability == topology::Durability::wait ? "wait" : "lose";
  } else if (options.leaves_semi_sync) {
    body["durability"] = "none";
  }
  if (!options.owner.empty()) body["owner"] = options.owner;
  if (options.write_alone_after) body["writeAloneAfter"] = std::to_string(options.write_alone_after->count());
  if (options.auto_rebuild) body["rebuild"] = *options.auto_rebuild ? "auto" : "manual";
  if (options.auto_rebuild == true && options.rewinds_only) body["rebuild"] = "rewind";
  return perform<void>(*this, cluster_action(cluster, "protect", body));
}

Control::Pending<void> Control::unprotect(std::string_view cluster) {
  return perform<void>(*this, cluster_action(cluster, "unprotect"));
}

Control::Pending<void> Control::pause(std::string_view cluster, std::string_view reason, std::chrono::seconds duration,
                                      std::string_view owner) {
  json::object body{{"reason", reason}, {"duration", std::to_string(duration.count()) + "s"}};
  if (!owner.empty()) body["owner"] = owner;
  return perform<void>(*this, cluster_action(cluster, "pause", body));
}

Control::Pending<void> Control::resume(std::string_view cluster) {
  return perform<void>(*this, cluster_action(cluster, "resume"));
}

Control::Pending<void> Control::set_alias(std::string_view cluster, std::string_view alias) {
  return perform<void>(*this, cluster_action(cluster, "set-alias", {{"alias", alias}}));
}

Control::Pending<void> Control::reload() {
  return perform<void>(*this, action("group/reload"));
}

Control::Pending<void> Control::disable_recoveries() {
  return perform<void>(*this, action("automation/disable"));
}

Control::Pending<void> Control::enable_recoveries() {
  return perform<void>(*this, action("automation/enable"));
}

Control::Pending<void> Control::discover(const Key& instance) {
  return perform<void>(*this,
                       action("discover", {{"host", instance.hostname}, {"port", std::to_string(instance.port)}}));
}

Control::Pending<void> Control::begin_joining(std::string_view cluster, const Key& server) {
  return perform<void>(*this, cluster_action(cluster, "begin-joining", {{"server", server.to_string()}}));
}

Control::Pending<CopyCheck> Control::check_copy(const Key& donor, const Key& server) {
  return perform<CopyCheck>(*this, ControlRequest{.path = "instances" + segments_of(donor) +
                                                          "/copy-check?server=" + percent_encode(server.to_string()),
                                                  .takes_long = true,
                                                  .form = ControlRequest::Form::object});
}

Control::Pending<void> Control::forget(const Key& instance) {
  return perform<void>(*this, action_on(instance, "forget"));
}

Control::Pending<void> Control::begin_downtime(const Key& instance, std::string_view owner, std::string_view reason,
                                               std::chrono::seconds duration) {
  if (duration.count() <= 0) return perform<void>(*this, bad_argument("a downtime needs a positive duration"));
  const json::object body{{"owner", owner}, {"reason", reason}, {"duration", std::to_string(duration.count()) + "s"}};
  return perform<void>(*this, action_on(instance, "begin-downtime", body));
}

Control::Pending<void> Control::end_downtime(const Key& instance) {
  return perform<void>(*this, action_on(instance, "end-downtime"));
}

Control::Pending<void> Control::begin_maintenance(const Key& instance, std::string_view owner,
                                                  std::string_view reason) {
  return perform<void>(*this, action_on(instance, "begin-maintenance", {{"owner", owner}, {"reason", reason}}));
}

Control::Pending<void> Control::end_maintenance(const Key& instance) {
  return perform<void>(*this, action_on(instance, "end-maintenance"));
}

Control::Pending<void> Control::set_promotion_rule(const Key& instance, topology::PromotionRule rule) {
  return perform<void>(*this,
                       action_on(instance, "set-promotion-rule", {{"promotionRule", topology::to_string(rule)}}));
}

Control::Pending<void> Control::tag(const Key& instance, std::string_view text) {
  return perform<void>(*this, action_on(instance, "tag", {{"tag", text}}));
}

Control::Pending<void> Control::untag(const Key& instance, std::string_view name) {
  return perform<void>(*this, action_on(instance, "untag", {{"tagName", name}}));
}

}  // namespace orchestrator
