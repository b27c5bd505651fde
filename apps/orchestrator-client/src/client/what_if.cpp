// A line for each cluster, with its details indented below it.
#include "client/what_if.hpp"

#include "client/json_access.hpp"

namespace orchestrator::client {

std::string what_if_lines(const boost::json::value& outcomes) {
  std::string lines;
  bool all_survive = true;
  for (const auto& outcome : list_of(outcomes)) {
    const bool survives = member(outcome, "Survives") == true;
    const auto& successor = member(outcome, "SuccessorKey");
    const std::string verdict = text_member(outcome, "Verdict");
    lines += text_member(member(outcome, "Cluster"), "ClusterAlias") + ": ";
    if (!survives) {
      lines += "would have NO MASTER\n";
    } else if (successor.is_null()) {
      lines += "would keep its master " + key_text(member(outcome, "MasterKey")) + "\n";
    } else {
      lines += "would fail over to " + key_text(successor) + (verdict.empty() ? "" : ", at best " + verdict) + "\n";
    }
    for (const auto& blocker : list_of(member(outcome, "Obstacles"))) lines += "  blocker: " + text_of(blocker) + "\n";
    for (const auto& key : list_of(member(outcome, "LostReplicas"))) lines += "  lost: " + key_text(key) + "\n";
    for (const auto& warning : list_of(member(outcome, "Warnings"))) lines += "  warning: " + text_of(warning) + "\n";
    all_survive = all_survive && survives;
  }
  if (!all_survive) throw Stop{Failure{.message = {}, .output = std::move(lines), .speaker = Speaker::server}};
  return lines;
}

}  // namespace orchestrator::client
