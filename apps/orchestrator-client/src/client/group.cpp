// A summary, a line for each member, and the findings.
#include "client/group.hpp"

#include <boost/json/object.hpp>
#include <utility>

#include "client/json_access.hpp"

namespace orchestrator::client {
namespace {

// "  orc2 (10.0.0.2:10008): follower, in contact"
std::string member_line(const boost::json::value& entry) {
  const std::string name = text_member(entry, "Name");
  const std::string address = text_member(entry, "Address");
  std::string line =
      "  " + (name == address ? address : name + " (" + address + ")") + ": " + text_member(entry, "Role");
  const auto& heard = member(entry, "IsHeard");
  if (!heard.is_null()) line += heard == true ? ", in contact" : ", silent";
  return line + "\n";
}

}  // namespace

std::string group_lines(const boost::json::value& status) {
  if (status.is_object() && !status.get_object().contains("Members")) {
    throw Stop{Failure{.message = "the server reports no members: RaftEnabled is off, or it runs an older release",
                       .output = {},
                       .speaker = Speaker::server}};
  }
  std::string lines = text_member(status, "Summary") + "\n";
  for (const auto& entry : list_of(member(status, "Members"))) lines += member_line(entry);
  bool has_error = false;
  for (const auto& finding : list_of(member(status, "Findings"))) {
    const std::string severity = text_member(finding, "Severity");
    lines += severity + ": " + text_member(finding, "Message") + "\n  -> " + text_member(finding, "Remedy") + "\n";
    has_error = has_error || severity == "error";
  }
  if (has_error) throw Stop{Failure{.message = {}, .output = std::move(lines), .speaker = Speaker::server}};
  return lines;
}

}  // namespace orchestrator::client
