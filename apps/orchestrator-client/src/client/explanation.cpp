// The lines are for somebody who was just woken up: the problem first, then what happens, then why.
#include "client/explanation.hpp"

#include <algorithm>

#include "client/decoded.hpp"
#include "client/readiness.hpp"
#include "client/report.hpp"
#include "topology/remedy.hpp"

namespace orchestrator::client {
namespace {

// "db1:3306 DeadMaster: Master cannot be reached …", then its evidence.
std::string finding_lines(const FindingSummary& finding) {
  const std::string subject = "  " + key_text(finding.key) + " ";
  std::string lines;
  if (finding.code != "NoProblem") {
    lines +=
        subject + escaped(finding.code + ": " + finding.description) + (finding.is_downtimed ? " (downtimed)\n" : "\n");
  }
  for (const auto& warning : finding.structure_warnings) lines += subject + escaped(warning) + "\n";
  for (const auto& evidence : finding.evidence) lines += "    " + escaped(evidence) + "\n";
  return lines;
}

std::string old_master_lines(const ClusterExplanation::OldMaster& old) {
  const std::string detail = old.state == "fenced"     ? "it is kept read-only"
                             : old.state == "writable" ? "it is WRITABLE: clients may be writing to two masters"
                                                       : "it is unreachable, and is fenced when it returns";
  return "  " + key_text(old.key) + " is an old master, replaced by " + key_text(old.successor) + "; " + detail +
         "\n    To make it a replica: " + topology::client_command("rejoin", key_text(old.key)) + "\n";
}

std::string candidate_lines(const std::vector<CandidateSummary>& candidates) {
  std::size_t width = 0;
  for (const auto& each : candidates) width = std::max(width, key_text(each.key).size());
  std::string lines = candidates.empty() ? "" : "Candidates:\n";
  for (const std::string_view wanted : {"successor", "eligible", "excluded"}) {
    for (const auto& each : candidates) {
      if (each.verdict != wanted) continue;
      std::string key = key_text(each.key);
      key.resize(width, ' ');
      lines += "  " + key + "  " + each.verdict + (each.reason.empty() ? "" : ": " + escaped(each.reason)) + "\n";
    }
  }
  return lines;
}

std::string blocker_lines(const std::vector<ClusterExplanation::Blocker>& blockers) {
  std::string lines;
  for (const auto& each : blockers)
    lines += "  " + escaped(each.problem + (each.remedy.empty() ? "" : " -> " + each.remedy)) + "\n";
  return lines;
}

// "db2:3306 would take the place of db1:3306", or why no server would.
std::string result_line(const ClusterExplanation& plan) {
  const std::string place = plan.failed ? " would take the place of " + key_text(*plan.failed) : "";
  if (plan.successor) return key_text(*plan.successor) + place + "\n";
  return (plan.message.empty() ? "nobody" + place : escaped(plan.message)) + "\n";
}

bool has_outdated_probe(const topology::InstanceKey& server, const ClusterHealth& health) {
  return std::ranges::any_of(health.members, [&](const auto& each) {
    return each.key == server && each.state == topology::supervisor::MemberStatus::State::unknown;
  });
}

// The rest of the explanation covers replication, failover and suspended protection.
std::string verdict_problem_lines(const ClusterHealth& health) {
  std::string lines;
  for (const auto& each : health.problems) {
    const auto& aspect = each.aspect;
    if (aspect == "writes" || aspect == "endpoints" || aspect == "durability" || aspect == "settings" ||
        (aspect != "replication" && each.level == ClusterHealth::Level::critical)) {
      lines += problem_line(each);
    }
  }
  return lines;
}

}  // namespace

std::string explanation_lines(const ClusterExplanation& explanation) {
  const auto& cluster = explanation.cluster;
  std::string problems;
  for (auto old : explanation.old_masters) {
    if (explanation.health && has_outdated_probe(old.key, *explanation.health)) old.state = "unreachable";
    // Advice on recovering this cluster would lead to a second master.
    if (key_text(old.key) == escaped(cluster.name))
      return "Cluster " + escaped(old.cluster_name) + ":\n" + old_master_lines(old);
    problems += old_master_lines(old);
  }
  for (const auto& finding : explanation.findings) problems += finding_lines(finding);
  for (const auto& problem : explanation.member_problems) problems += "  " + escaped(problem) + "\n";
  if (problems.empty() && explanation.failed && !explanation.successor) problems = "  no replica can be promoted\n";
  if (explanation.health) problems += verdict_problem_lines(*explanation.health);
  std::string lines = escaped("Cluster " + cluster.alias + " (" + cluster.name + ")") +
                      (problems.empty() ? ": no problem\n" : ":\n" + problems);
  if (explanation.health) lines += "Health: " + escaped(explanation.health->summary) + "\n";

  if (!explanation.failed) return lines + "Recovery: " + result_line(explanation);
  if (std::ranges::count(explanation.blockers, "running-recovery", &ClusterExplanation::Blocker::kind) > 0) {
    return lines + "A recovery is running: orchestrator-client audit-recovery\n";
  }
  const std::string subject = key_text(*explanation.failed);
  const std::string blockers = blocker_lines(explanation.blockers);
  lines += blockers.empty() ? "Automatic recovery: on\n" : "Automatic recovery: BLOCKED\n" + blockers;
  lines +=
      (explanation.is_hypothetical ? "If " + subject + " failed now: " : "Recovery now: ") + result_line(explanation);
  lines += candidate_lines(explanation.candidates);
  if (!explanation.is_hypothetical && !blockers.empty() && explanation.successor) {
    lines += "To recover by hand: " + topology::client_command("recover", subject) + "\n";
  }
  return lines;
}

std::string plan_lines(const boost::json::value& plan) {
  std::string lines = "Dry run, nothing was changed: ";
  lines += result_line({.failed = key_if_any(plan, "FailedKey"),
                        .successor = key_if_any(plan, "SuccessorKey"),
                        .message = text_if_any(plan, "Message")});
  lines += candidate_lines(decoded_list<CandidateSummary>(member(plan, "Verdicts")));
  const auto steps = decoded_list<topology::recovery::StepReport>(member(plan, "Steps"));
  lines += steps.empty() ? "" : "Steps:\n";
  for (const auto& step : steps) lines += "  " + step_line(step) + "\n";
  const std::string blockers = blocker_lines(decoded_list<ClusterExplanation::Blocker>(member(plan, "Blockers")));
  const auto statements = decoded_list<topology::operations::Statement>(member_or_null(plan, "Statements"));
  return lines + effect_lines(statements, text_if_any(plan, "Tree")) +
         (blockers.empty() ? "" : "Automatic recovery is blocked:\n" + blockers);
}

}  // namespace orchestrator::client
