// A name that only a later release knows leaves the member's default, which never means that all is well.

#include <algorithm>
#include <span>

#include "client/fields.hpp"
#include "client/results.hpp"

namespace orchestrator::client {
namespace {

template <class Enum>
void read_name(const boost::json::value& text, std::span<const std::string_view> names, Enum& value) {
  const auto found = text.is_string() ? std::ranges::find(names, std::string_view(text.get_string())) : names.end();
  if (found != names.end()) value = static_cast<Enum>(found - names.begin());
}

std::optional<std::chrono::seconds> seconds_at(const boost::json::value& from, std::string_view name) {
  const auto* const number = field(from, name).if_int64();
  return number == nullptr ? std::nullopt : std::optional(std::chrono::seconds(*number));
}

topology::Action action_from(const boost::json::value& from) {
  return {.operation = text_at(from, "Operation"),
          .instance = key_at(from, "Key").value_or(topology::InstanceKey()),
          .destination = key_at(from, "DestinationKey"),
          .cluster = text_at(from, "Cluster"),
          .allow = texts_at(from, "Allow"),
          .accept_data_loss = flag_at(from, "AcceptDataLoss"),
          .is_conditional = flag_at(from, "IsConditional")};
}

template <class Convert>
auto object_at(const boost::json::value& from, std::string_view name, Convert convert) {
  return field(from, name).is_object() ? std::optional(convert(from.at(name))) : std::nullopt;
}

ClusterHealth::Hold hold_from(const boost::json::value& from) {
  return {text_at(from, "Kind"), text_at(from, "Reason"), action_from(from.at("Release"))};
}

ClusterHealth::Work work_from(const boost::json::value& from) {
  return {action_from(from.at("Action")), text_at(from, "Stage"), object_at(from, "Hold", hold_from),
          text_at(from, "Description")};
}

ClusterHealth::Problem problem_from(const boost::json::value& from) {
  ClusterHealth::Problem problem{.aspect = text_at(from, "Aspect"),
                                 .code = text_at(from, "Code"),
                                 .instance = key_at(from, "Key"),
                                 .problem = text_at(from, "Problem"),
                                 .remedy = text_at(from, "Remedy"),
                                 .actions = list_at(from, "Actions", action_from),
                                 .hold = object_at(from, "Hold", hold_from),
                                 .work = object_at(from, "Work", work_from),
                                 .cause = number_at<std::size_t>(from, "Cause")};
  if (field(from, "MemberState").is_string()) {
    read_name(from.at("MemberState"), topology::supervisor::member_state_names, problem.member_state.emplace());
  }
  read_name(field(from, "Severity"), health_level_names, problem.level);
  return problem;
}

topology::supervisor::MemberStatus member_from(const boost::json::value& from) {
  namespace supervisor = topology::supervisor;
  supervisor::MemberStatus member{.key = key_from(from.at("Key")),
                                  .source = key_at(from, "MasterKey"),
                                  .lag = seconds_at(from, "LagSeconds"),
                                  .problem = text_at(from, "Problem"),
                                  .remedy = text_at(from, "Remedy"),
                                  .actions = list_at(from, "Actions", action_from)};
  read_name(field(from, "Role"), supervisor::member_role_names, member.role);
  read_name(field(from, "State"), supervisor::member_state_names, member.state);
  read_name(field(from, "SemiSync"), supervisor::member_semi_sync_names, member.semi_sync);
  return member;
}

}  // namespace

void decode(const boost::json::value& from, ReadinessSummary::Point& point) {
  point = {.severity = text_at(from, "Severity"),
           .kind = text_at(from, "Kind"),
           .instance = key_at(from, "Key"),
           .problem = text_at(from, "Problem"),
           .remedy = text_at(from, "Remedy"),
           .is_intended = flag_at(from, "IsIntended"),
           .action = object_at(from, "Action", action_from),
           .hold = object_at(from, "Hold", hold_from)};
}

void decode(const boost::json::value& from, ClusterHealth& health) {
  const auto& verdict = from.at("Health");
  health = {.cluster = cluster_from(from.at("Cluster")),
            .master = key_at(from, "MasterKey"),
            .successor = key_at(from, "SuccessorKey"),
            .durability = text_at(verdict, "Durability"),
            .max_lag = seconds_at(verdict, "MaxLagSeconds"),
            .problems = list_at(verdict, "Problems", problem_from),
            .members = list_at(verdict, "Members", member_from),
            .origins = list_at(
                verdict, "Origins", +[](const boost::json::value& each) { return std::string(each.as_string()); })};
  for (auto& each : health.problems) {
    if (each.cause && (*each.cause >= health.problems.size() || health.problems[*each.cause].cause)) each.cause.reset();
  }
  health.plan = list_at(verdict, "Plan", work_from);
  health.summary = text_at(verdict, "Summary");
  health.protection = text_at(verdict, "Protection");
  read_name(field(verdict, "Level"), health_level_names, health.level);
  read_name(field(verdict, "TakesWrites"), health_answer_names, health.takes_writes);
  read_name(field(verdict, "CanFailOver"), health_answer_names, health.can_fail_over);
  read_name(field(verdict, "CanSwitchOver"), health_answer_names, health.can_switch_over);
  read_name(field(verdict, "EndpointsLeadToMaster"), health_answer_names, health.endpoints_lead_to_master);
}

}  // namespace orchestrator::client
