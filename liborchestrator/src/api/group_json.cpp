// Writes and reads the group's status.
#include "api/group_json.hpp"

#include <boost/json.hpp>

#include "api/group_findings.hpp"
#include "net/json.hpp"
#include "wire/write.hpp"

namespace orchestrator::api {
namespace {

namespace json = boost::json;

template <class Number>
void write_optional(JsonWriter& out, const std::optional<Number>& number) {
  number ? out.number(*number) : out.null();
}

std::string_view role_of(const MemberStatus& member, const GroupStatus& group) {
  if (member.address == group.leader) return "leader";
  return member.is_voter ? "follower" : "learner";
}

void write_members(JsonWriter& out, const GroupStatus& group) {
  out.begin_array();
  for (const auto& member : group.members) {
    out.begin_object().key("Name").text(member.name).key("Address").text(member.address);
    out.key("Role").text(role_of(member, group)).key("IsHeard");
    group.has_leader_view ? out.boolean(member.is_heard) : out.null();
    write_optional(out.key("SilentSeconds"),
                   member.silent_for ? std::optional(member.silent_for->count()) : std::nullopt);
    write_optional(out.key("Lag"), member.lag);
    out.key("URI").text(member.uri).key("HTTPError").text(member.http_error);
    if (member.is_low_on_space) out.key("IsLowOnSpace").boolean(true);
    if (!member.other_settings.empty()) out.key("OtherSettings").text(member.other_settings);
    if (!member.expiring_certificates.empty()) out.key("ExpiringCertificates").text(member.expiring_certificates);
    if (!member.login_error.empty()) {
      out.key("LoginError").text(member.login_error).key("HasPreviousLogin").boolean(member.has_previous_login);
    }
    out.end_object();
  }
  out.end_array();
}

void write_report(JsonWriter& out, const GroupReport& report) {
  write_optional(out.key("FailureTolerance"), report.failure_tolerance);
  out.key("Summary").text(report.summary).key("Findings").begin_array();
  for (const auto& finding : report.findings) {
    wire::write(out,
                GroupSummary::Problem{std::string(to_string(finding.severity)), std::string(to_string(finding.kind)),
                                      finding.address, finding.message, finding.remedy});
  }
  out.end_array();
}

const json::value& field(const json::value& object, std::string_view name) {
  static const json::value none;
  const auto* found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return found != nullptr ? *found : none;
}

std::string text_field(const json::value& object, std::string_view name) {
  const auto* text = field(object, name).if_string();
  return text != nullptr ? std::string(*text) : std::string();
}

MemberStatus member_from(const json::value& entry) {
  MemberStatus member{text_field(entry, "Name"), text_field(entry, "Address"), text_field(entry, "Role") != "learner",
                      field(entry, "IsHeard") == true};
  if (const auto* lag = field(entry, "Lag").if_int64()) member.lag = static_cast<std::uint64_t>(*lag);
  if (const auto* seconds = field(entry, "SilentSeconds").if_int64())
    member.silent_for = std::chrono::seconds(*seconds);
  member.is_low_on_space = field(entry, "IsLowOnSpace") == true;
  member.other_settings = text_field(entry, "OtherSettings");
  member.login_error = text_field(entry, "LoginError");
  member.has_previous_login = field(entry, "HasPreviousLogin") == true;
  member.expiring_certificates = text_field(entry, "ExpiringCertificates");
  member.uri = text_field(entry, "URI");
  member.http_error = text_field(entry, "HTTPError");
  return member;
}

}  // namespace

std::string group_status_json(const GroupStatus& group) {
  JsonWriter out;
  const bool present = group.quorum == GroupStatus::Quorum::present;
  out.begin_object().key("RaftBind").text(group.bind).key("RaftAdvertise").text(group.advertise);
  out.key("State").text(to_string(group.role)).key("Healthy").boolean(present).key("IsPartOfQuorum").boolean(present);
  out.key("Leader").text(group.leader).key("LeaderURI").text(group.leader_uri);
  out.key("Peers").texts(group.peers);
  if (!group.name.empty()) {
    out.key("Name").text(group.name).key("GroupId").text(group.group_id);
    write_members(out.key("Members"), group);
    write_report(out, examine_group(group));
  }
  return out.end_object().take();
}

std::optional<GroupStatus> parse_group_status(std::string_view text) {
  const auto value = net::parse_json_or_null(text);
  GroupStatus group;
  group.advertise = text_field(value, "RaftAdvertise");
  if (group.advertise.empty()) return std::nullopt;
  group.leader = text_field(value, "Leader");
  if (const auto* members = field(value, "Members").if_array()) {
    for (const auto& entry : *members) group.members.push_back(member_from(entry));
  }
  return group;
}

std::string members_json(const GroupStatus& group) {
  return list_json(group.members, [&](JsonWriter& out, const auto& member) {
    out.begin_object().key("name").text(member.name).key("address").text(member.address);
    out.key("role").text(role_of(member, group)).key("isHeard").boolean(member.is_heard);
    write_optional(out.key("lag"), member.lag);
    out.end_object();
  });
}

std::string group_report_json(const GroupStatus& group) {
  JsonWriter out;
  write_report(out.begin_object(), examine_group(group));
  return out.end_object().take();
}

}  // namespace orchestrator::api
