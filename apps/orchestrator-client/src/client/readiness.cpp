// What prevents a failover comes first: the server has sorted the points so.
#include "client/readiness.hpp"

#include <algorithm>

#include "client/json_access.hpp"

namespace orchestrator::client {
namespace {

bool takes_no_writes(const ReadinessSummary& entry) {
  return entry.health && entry.health->takes_writes == ClusterHealth::Answer::no;
}

// "shop (db1:3306): ready, db2:3306 would take its master's place"
std::string cluster_line(const ReadinessSummary& entry) {
  const auto& cluster = entry.cluster;
  std::string line = escaped(cluster.alias == cluster.name ? cluster.name : cluster.alias + " (" + cluster.name + ")");
  line += entry.is_ready ? ": ready" : ": not ready";
  if (entry.is_ready && entry.successor) line += ", " + key_text(*entry.successor) + " would take its master's place";
  return line + (takes_no_writes(entry) ? "; it takes no writes now\n" : "\n");
}

std::string point_line(const ReadinessSummary::Point& point) {
  return "  " + escaped(point.severity) + ": " + (point.instance ? key_text(*point.instance) + ": " : "") +
         escaped(point.problem + (point.remedy.empty() ? "" : " -> " + point.remedy)) + "\n";
}

std::string health_lines(const ReadinessSummary& entry) {
  if (!entry.health) return {};
  std::string lines = "  health: " + escaped(entry.health->summary) + "\n";
  for (const auto& each : entry.health->problems) {
    if (std::ranges::count(entry.points, each.problem, &ReadinessSummary::Point::problem) == 0)
      lines += problem_line(each);
  }
  return lines;
}

}  // namespace

std::string problem_line(const ClusterHealth::Problem& problem) {
  return point_line({std::string(name_of(problem.level)), problem.code, problem.instance,
                     problem.problem + (problem.work ? "; " + problem.work->description : ""), problem.remedy});
}

std::string readiness_lines(const std::vector<ReadinessSummary>& clusters) {
  std::string lines;
  bool all_ready = true;
  for (const auto& entry : clusters) {
    lines += cluster_line(entry) + health_lines(entry);
    for (const auto& point : entry.points) lines += point_line(point);
    const bool has_outage = takes_no_writes(entry) && entry.health->level == ClusterHealth::Level::critical;
    all_ready = all_ready && entry.is_ready && !has_outage;
  }
  if (std::ranges::any_of(clusters, &ReadinessSummary::is_ready)) {
    lines += "The check ends at the publication. Whether proxies and clients reach a successor is not tested.\n";
  }
  return lines_or_stop(lines, all_ready);
}

}  // namespace orchestrator::client
