// The legacy forms of Maintenance, Audit and CandidateDatabaseInstance.
#include "api/record_json.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include "api/objects.hpp"
#include "shared/json_writer.hpp"
#include "state/audit_actor.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {
namespace {

JsonWriter& begin_audit(JsonWriter& out, const state::Audit& audit) {
  out.begin_object().key("AuditId").number(audit.id).key("AuditTimestamp").text(topology::timestamp(audit.at));
  write_key(out.key("AuditType").text(audit.type).key("AuditInstanceKey"), audit.key);
  return out.key("Message").text(audit.message);
}

}  // namespace

std::string maintenances_json(const std::vector<state::Maintenance>& maintenances, topology::SystemTime now) {
  return list_json(maintenances, [&](JsonWriter& out, const auto& each) {
    const auto elapsed = std::chrono::floor<std::chrono::seconds>(now - each.begins_at);
    out.begin_object().key("MaintenanceId").number(each.id).key("Key");
    write_key(out, each.key);
    out.key("BeginTimestamp").text(topology::timestamp(each.begins_at));
    out.key("SecondsElapsed").number(std::max<std::int64_t>(elapsed.count(), 0));
    out.key("IsActive").boolean(each.active).key("Owner").text(each.owner).key("Reason").text(each.reason);
    out.end_object();
  });
}

std::string audits_json(const std::vector<state::Audit>& audits) {
  return list_json(audits, [](JsonWriter& out, const auto& each) { begin_audit(out, each).end_object(); });
}

std::string complete_audits_json(const std::vector<state::Audit>& audits, const topology::Topology& fleet) {
  std::map<std::string_view, std::string_view> aliases;
  for (const auto& cluster : fleet.clusters()) aliases.emplace(cluster.id, cluster.alias);
  return list_json(audits, [&](JsonWriter& out, const auto& each) {
    begin_audit(out, each).key("Actor").text(state::actor_of(each)).key("ClusterName").text(each.cluster_name);
    out.key("ClusterAlias").text(aliases[each.cluster_id]).end_object();
  });
}

std::string candidates_json(const std::vector<state::Candidate>& candidates) {
  if (candidates.empty()) {
    return "null";
  }
  return list_json(candidates, [&](JsonWriter& out, const auto& each) {
    out.begin_object().key("Hostname").text(each.key.hostname).key("Port").number(each.key.port);
    out.key("PromotionRule").text(to_string(each.rule));
    out.key("LastSuggestedString").text(topology::timestamp(each.registered_at));
    out.key("PromotionRuleExpiry").text(topology::timestamp(each.expires_at)).end_object();
  });
}

std::string keys_json(const std::vector<topology::InstanceKey>& keys) {
  JsonWriter out;
  write_keys(out, keys);
  return out.take();
}

}  // namespace orchestrator::api
