// Has this node run its RebuildCheckProcesses for the servers of each cluster.
#include <fmt/format.h>

#include "doctor/examination.hpp"
#include "doctor/server_question.hpp"

namespace orchestrator::doctor {
namespace {

using std::chrono::steady_clock;

// Each check logs in to two hosts, so a large fleet is not checked whole.
constexpr std::chrono::seconds time_for_all{60};

// Stops at the first failure, since the other servers usually lack the same.
void examine_cluster(Control& node, const ClusterHealth& cluster, steady_clock::time_point deadline,
                     Findings& findings) {
  using topology::supervisor::MemberStatus;
  const auto subject = "cluster " + cluster.cluster.alias;
  std::size_t passed = 0;
  for (const auto& member : cluster.members) {
    if (member.key == cluster.master || member.state == MemberStatus::State::unreachable) continue;
    if (steady_clock::now() > deadline)
      return findings.push_back(not_checked("copies in " + subject, "the time is up"));
    const auto check = blocking(node.check_copy(*cluster.master, member.key));
    if (!check) return findings.push_back(not_checked("copies in " + subject, check.error().message));
    if (!check->has_run) return;
    if (!check->failure.empty()) {
      return findings.push_back({Grade::doubtful, subject,
                                 fmt::format("this node could not copy {} to {}: {}", cluster.master->to_string(),
                                             member.key.to_string(), check->failure),
                                 "orchestrator setup --apply prints the commands that prepare SSH for copies"});
    }
    ++passed;
  }
  if (passed > 0)
    findings.push_back({Grade::good, subject, "this node could copy the master to each other server", ""});
}

}  // namespace

void examine_copies(const Configuration& configuration, Findings& findings) {
  if (configuration.hooks.rebuild_check.empty()) return;
  OwnServer node(configuration, time_for_all);
  const auto clusters = blocking(node.health());
  if (!clusters) return;  // examine_clusters() says why
  const auto deadline = steady_clock::now() + time_for_all;
  for (const auto& cluster : *clusters) {
    if (cluster.master) examine_cluster(node, cluster, deadline, findings);
    if (steady_clock::now() > deadline) return;
  }
}

}  // namespace orchestrator::doctor
