// Examines the health of the clusters, by asking the server of this configuration.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "doctor/examination.hpp"
#include "doctor/server_question.hpp"

namespace orchestrator::doctor {
namespace {

// It asks every database server anew, and some of them may not answer.
constexpr std::chrono::seconds readiness_timeout{15};

std::string key_of(const std::optional<topology::InstanceKey>& key) {
  return key ? key->to_string() : std::string();
}

Grade grade_of(const ReadinessSummary::Point& point) {
  if (point.severity == "note") return Grade::good;
  return point.severity == "prevents" && !point.is_intended ? Grade::bad : Grade::doubtful;
}

struct Fault {
  Grade grade = Grade::doubtful;
  std::string problem;
  std::string remedy;
  std::string servers;  // "" when it is the cluster's
};

// The same fault of several servers is one: a GRANT is mostly missing everywhere.
std::vector<Fault> faults_of(const ReadinessSummary& cluster) {
  std::vector<Fault> faults;
  for (const auto& point : cluster.points) {
    Fault fault{grade_of(point), point.problem, point.remedy, key_of(point.instance)};
    if (cluster.health && cluster.health->protection == "acknowledged") {
      fault.grade = std::min(fault.grade, Grade::doubtful);
    }
    const auto same = std::find_if(faults.begin(), faults.end(), [&](const Fault& known) {
      return known.grade == fault.grade && known.problem == fault.problem && known.remedy == fault.remedy;
    });
    if (same == faults.end()) {
      faults.push_back(std::move(fault));
    } else {
      same->servers += ", " + fault.servers;
    }
  }
  return faults;
}

Grade grade_of_level(ClusterHealth::Level level) {
  using enum ClusterHealth::Level;
  return level == critical ? Grade::bad : level == warning ? Grade::doubtful : Grade::good;
}

// A server of an earlier release sends no verdict. Readiness points and stores have findings of their own.
void add_verdict(const ReadinessSummary& cluster, const std::string& subject, Findings& findings) {
  if (!cluster.health) return;
  findings.push_back({grade_of_level(cluster.health->level), subject, "health: " + cluster.health->summary, ""});
  for (const auto& each : cluster.health->problems) {
    const bool is_point = std::ranges::count(cluster.points, each.problem, &ReadinessSummary::Point::problem) > 0;
    if (is_point || each.code.starts_with("endpoint-")) continue;
    findings.push_back({std::max(Grade::doubtful, grade_of_level(each.level)), subject,
                        fmt::format("{}{}{}", key_of(each.instance), each.instance ? ": " : "", each.problem),
                        each.remedy});
  }
}

void judge(const ReadinessSummary& cluster, Findings& findings) {
  const auto subject = "cluster " + cluster.cluster.alias;
  add_verdict(cluster, subject, findings);
  if (cluster.is_ready) {
    const auto successor = key_of(cluster.successor);
    findings.push_back({Grade::good, subject, "could fail over" + (successor.empty() ? "" : " to " + successor), ""});
  }
  for (const auto& fault : faults_of(cluster)) {
    findings.push_back(
        {fault.grade, subject, fault.servers + (fault.servers.empty() ? "" : ": ") + fault.problem, fault.remedy});
  }
}

}  // namespace

void examine_clusters(const Configuration& configuration, Findings& findings) {
  OwnServer server(configuration, readiness_timeout);
  const auto readiness = blocking(server.check_readiness());
  if (!readiness) {
    findings.push_back(not_checked("clusters", readiness.error().message));
    return;
  }
  for (const auto& cluster : *readiness) judge(cluster, findings);
}

}  // namespace orchestrator::doctor
