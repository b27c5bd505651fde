// A line for each member, problem, token or audit entry.
#include "client/group.hpp"

#include "client/json_access.hpp"
#include "topology/text.hpp"

namespace orchestrator::client {

std::string group_lines(const GroupSummary& summary) {
  if (!summary.has_member_list) {
    throw Stop{Failure{.message = "the server reports no members: RaftEnabled is off", .speaker = Speaker::server}};
  }
  std::string lines = escaped(summary.summary) + "\n";
  for (const auto& each : summary.members) {
    lines += "  " + escaped(each.name == each.address ? each.address : each.name + " (" + each.address + ")") + ": " +
             escaped(each.role);
    lines += !each.is_in_contact ? "\n" : *each.is_in_contact ? ", in contact\n" : ", silent\n";
  }
  for (const auto& each : summary.problems) {
    lines += escaped(each.severity + ": " + each.problem) + "\n  -> " + escaped(each.remedy) + "\n";
  }
  return lines_or_stop(lines, std::ranges::count(summary.problems, "error", &GroupSummary::Problem::severity) == 0);
}

std::string token_lines(const std::vector<TokenSummary>& tokens) {
  std::string lines;
  for (const auto& each : tokens) {
    for (const auto& text : {each.name, each.role, each.clusters, each.created_by}) lines += escaped(text) + "\t";
    lines += topology::rfc3339(each.created_at) + "\t" + topology::rfc3339(each.expires_at) + "\n";
  }
  return lines;
}

std::string audit_lines(const std::vector<AuditSummary>& entries) {
  std::string lines;
  for (const auto& each : entries) {
    lines += topology::timestamp(each.at) + "\t" + escaped(each.type) + "\t" +
             (each.instance ? key_text(*each.instance) : "-") + "\t" + escaped(each.message);
    lines += each.actor.empty() ? "\n" : " (by " + escaped(each.actor) + ")\n";
  }
  return lines;
}

}  // namespace orchestrator::client
