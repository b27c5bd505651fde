// Reads the answers about the group itself.
#include "client/fields.hpp"
#include "client/results.hpp"

namespace orchestrator::client {

namespace json = boost::json;

void decode(const json::value& from, std::vector<GroupSummary::Problem>& problems) {
  if (const auto& findings = field(from, "Findings"); !findings.is_null()) wire::read(findings, problems);
}

void decode(const json::value& from, GroupSummary& summary) {
  const auto member_from = [](const json::value& each) {
    const auto& heard = field(each, "IsHeard");
    return GroupSummary::Member{text_at(each, "Name"), text_at(each, "Address"), text_at(each, "URI"),
                                text_at(each, "Role"),
                                heard.is_bool() ? std::optional(heard.get_bool()) : std::nullopt};
  };
  summary = {.leader = std::string(from.at("Leader").as_string()),
             .summary = text_at(from, "Summary"),
             .failure_tolerance = number_at<unsigned>(from, "FailureTolerance"),
             .members = list_at(from, "Members", member_from),
             .has_member_list = !field(from, "Members").is_null(),
             .voters = texts_at(from, "Peers"),
             .leader_url = text_at(from, "LeaderURI"),
             .own_state = text_at(from, "State")};
  decode(from, summary.problems);
}

void decode(const json::value& from, StoreSummary& store) {
  const auto entries = [&](const char* list, const char* expected) {
    return list_at(from, list, [&](const json::value& each) {
      return StoreSummary::Entry{.cluster_alias = text_at(each, "ClusterAlias"),
                                 .key = text_at(each, "Key"),
                                 .value = text_at(each, "Value"),
                                 .expected = text_at(each, expected),
                                 .epoch = number_at(each, "Epoch").value_or(0),
                                 .is_in_sync = flag_at(each, "IsInStep"),
                                 .problem = text_at(each, "Problem"),
                                 .is_former = flag_at(each, "IsFormer")};
    });
  };
  store = {text_at(from, "Store"),         text_at(from, "Error"),
           text_at(from, "LastError"),     entries("Clusters", "Master"),
           entries("Replicas", "Healthy"), time_at(from, "LastErrorTimestamp").value_or(std::chrono::sys_seconds())};
}

void decode(const json::value& from, ProxySummary& proxy) {
  const auto server_from = [](const json::value& each) {
    return ProxySummary::Server{key_from(each), number_at(each, "HostgroupID").value(), text_at(each, "Status"),
                                number_at(each, "Weight").value()};
  };
  proxy = {text_at(from, "Address"), text_at(from, "Error"), list_at(from, "Servers", server_from)};
}

void decode(const json::value& from, AuditSummary& entry) {
  entry = {.at = time_at(from, "AuditTimestamp").value(),
           .type = text_at(from, "AuditType"),
           .actor = text_at(from, "Actor"),
           .cluster_name = text_at(from, "ClusterName"),
           .instance = key_at(from, "AuditInstanceKey"),
           .message = text_at(from, "Message")};
}

void decode(const json::value& from, TokenSummary& token) {
  token = {text_at(from, "Name"),
           text_at(from, "Role"),
           text_at(from, "Clusters"),
           text_at(from, "CreatedBy"),
           time_at(from, "ExpiresAt").value(),
           time_at(from, "CreatedAt").value()};
}

void decode(const json::value& from, CreatedToken& token) {
  decode(from.at("report").at("Token"), token.secret);
}

void decode(const json::value& from, Invitation& invitation) {
  decode(from.at("report").at("Invitation"), invitation.text);
}

void decode(const json::value& from, Caller& caller) {
  caller = {text_at(from, "user"), from.at("mayChange").as_bool()};
}

void decode(const json::value& from, SettingChecksums& checksums) {
  for (const auto& each : from.at("Settings").as_object()) {
    checksums.by_key.emplace(std::string(each.key()), std::string(each.value().as_string()));
  }
}

void decode(const json::value& from, Changes& changes) {
  changes = {std::string(from.at("cursor").as_string()), texts_at(from, "topics")};
}

void decode(const json::value& from, std::string& bytes) {
  bytes = from.as_string();
}

}  // namespace orchestrator::client
