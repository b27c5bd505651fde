// A line for each cluster, with its details indented below it.
#include "client/what_if.hpp"

#include "client/json_access.hpp"

namespace orchestrator::client {

std::string what_if_lines(const std::vector<topology::supervisor::WhatIf>& outcomes) {
  std::string lines;
  bool all_survive = true;
  for (const auto& outcome : outcomes) {
    lines += escaped(outcome.cluster.alias) + ": ";
    if (!outcome.survives()) {
      lines += "would have NO MASTER\n";
    } else if (!outcome.successor) {
      lines += "would keep its master " + key_text(outcome.master) + "\n";
    } else {
      lines += "would fail over to " + key_text(*outcome.successor) +
               (outcome.verdict ? ", at best " + std::string(to_string(*outcome.verdict)) : "") + "\n";
    }
    for (const auto& blocker : outcome.obstacles) lines += "  blocker: " + escaped(blocker) + "\n";
    for (const auto& key : outcome.lost_replicas) lines += "  lost: " + key_text(key) + "\n";
    for (const auto& warning : outcome.warnings) lines += "  warning: " + escaped(warning) + "\n";
    all_survive = all_survive && outcome.survives();
  }
  return lines_or_stop(lines, all_survive);
}

}  // namespace orchestrator::client
