// Scripts read the remedy after "->", so the other details have labels of their own.
#include "client/problem_report.hpp"

#include <algorithm>

#include "client/json_access.hpp"

namespace orchestrator::client {
namespace {

std::string detail_line(const std::string& label, const std::string& text) {
  return text.empty() ? "" : "  " + label + " " + escaped(text) + "\n";
}

std::string sentence_of(const ClusterHealth::Problem& problem) {
  return (problem.instance ? key_text(*problem.instance) + ": " : "") + escaped(problem.problem) + "\n";
}

std::string work_text(const ClusterHealth::Work& work) {
  const bool has_release = work.hold && !work.hold->release.operation.empty();
  return work.description + (has_release ? "; to end the hold, run: " + client_command(work.hold->release) : "");
}

std::string work_line(const ClusterHealth::Problem& problem) {
  return problem.work ? detail_line("plan:", work_text(*problem.work)) : "";
}

// For a problem that reports a hold.
std::string delayed_work(const ClusterHealth::Problem& problem, const ClusterHealth& cluster) {
  if (!problem.hold || problem.work) return {};
  std::string text = problem.member_state ? "" : "automatic failover";
  for (const auto& work : cluster.plan) {
    if (work.hold && work.hold->release == problem.hold->release && work.action.operation != "recover") {
      text += (text.empty() ? "" : ", ") + work.action.operation + " " + work.action.instance.to_string();
    }
  }
  return text;
}

// As in "automatic failover is lost: …".
bool is_quoted(const ClusterHealth::Problem& problem, const ClusterHealth& cluster) {
  return std::ranges::any_of(cluster.problems, [&](const auto& other) {
    return other.instance == problem.instance && other.problem.ends_with(": " + problem.problem);
  });
}

std::string cause_lines(std::size_t index, ClusterHealth::Level level, const ClusterHealth& cluster) {
  const auto& cause = cluster.problems[index];
  auto lines = std::string(name_of(level)) + ": " + escaped(cluster.cluster.alias) + ": " + sentence_of(cause) +
               detail_line("->", cause.remedy) + work_line(cause) +
               detail_line("delays:", delayed_work(cause, cluster));
  for (const auto& each : cluster.problems) {
    if (each.cause != index) continue;
    if (!is_quoted(each, cluster)) lines += "  also: " + sentence_of(each);
    // Such a consequence can be ended by itself, in case the cause cannot.
    if (!each.actions.empty() && each.remedy != cause.remedy &&
        (each.level > cause.level || each.aspect == "durability"))
      lines += detail_line("->", each.remedy);
    lines += work_line(each);
  }
  return lines;
}

}  // namespace

// The problems are sorted, so the first of a cause and its consequences has their worst level.
std::string problem_report(const ClusterHealth& cluster) {
  std::string lines;
  std::vector<bool> is_shown(cluster.problems.size());
  for (std::size_t at = 0; at < cluster.problems.size(); ++at) {
    const auto cause = cluster.problems[at].cause.value_or(at);
    if (!is_shown.at(cause)) lines += cause_lines(cause, cluster.problems[at].level, cluster);
    is_shown[cause] = true;
  }
  for (const auto& work : cluster.plan) {
    if (std::ranges::count(cluster.problems, work, &ClusterHealth::Problem::work) == 0) {
      lines += "plan: " + escaped(cluster.cluster.alias + ": " + work_text(work)) + "\n";
    }
  }
  return lines;
}

}  // namespace orchestrator::client
