// See the header.
#include "recovery/readiness_log.hpp"

#include <fmt/format.h>

#include <utility>

namespace orchestrator {
namespace {

using Severity = api::ReadinessPoint::Severity;

std::string line_about(const api::ClusterReadiness& cluster, const api::ReadinessPoint& point) {
  const auto effect = point.severity == Severity::prevents
                          ? fmt::format("cluster {} could not fail over", cluster.cluster.alias)
                          : fmt::format("a failover of cluster {} would be at risk", cluster.cluster.alias);
  const auto server = point.instance == topology::InstanceKey{} ? "" : point.instance.to_string() + ": ";
  const auto remedy = point.remedy.empty() ? std::string() : fmt::format(" ({})", point.remedy);
  return fmt::format("{}: {}{}{}", effect, server, point.problem, remedy);
}

}  // namespace

std::vector<std::string> ReadinessLog::lines_about(const std::vector<api::ClusterReadiness>& clusters) {
  std::vector<std::string> lines;
  std::set<Known> now;
  for (const auto& cluster : clusters) {
    for (const auto& point : cluster.points) {
      if (point.severity == Severity::unknown || point.severity == Severity::note || is_intended(point.kind)) {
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

}  // namespace orchestrator
