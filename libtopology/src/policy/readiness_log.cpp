// See the header.
#include "policy/readiness_log.hpp"

#include <utility>

#include "core/message_text.hpp"
#include "topology/detail/problem_table.hpp"

namespace topology::supervisor {
namespace {

using Severity = ReadinessPoint::Severity;

std::string line_about(const ClusterReadiness& cluster, const ReadinessPoint& point) {
  const auto effect = point.severity == Severity::prevents
                          ? format("cluster {} could not fail over", cluster.cluster.alias)
                          : format("a failover of cluster {} would be at risk", cluster.cluster.alias);
  const auto server = point.instance == InstanceKey{} ? "" : point.instance.to_string() + ": ";
  const auto remedy = point.remedy.empty() ? std::string() : format(" ({})", point.remedy);
  return format("{}: {}{}{}", effect, server, point.problem, remedy);
}

}  // namespace

std::vector<std::string> ReadinessLog::lines_about(const std::vector<ClusterReadiness>& clusters) {
  std::vector<std::string> lines;
  std::set<Known> now;
  for (const auto& cluster : clusters) {
    for (const auto& point : cluster.points) {
      if (point.severity == Severity::unknown || point.severity == Severity::note ||
          problem_row(point.kind).is_intended()) {
        continue;
      }
      Known key{cluster.cluster.id, point.instance, point.kind};
      if (!known_.contains(key)) {
        lines.push_back(line_about(cluster, point));
      }
      now.insert(std::move(key));
    }
  }
  known_ = std::move(now);
  return lines;
}

}  // namespace topology::supervisor
