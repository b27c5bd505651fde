// Turns the findings of the group and the errors of the hooks into readiness points.
#include "node/program_checks.hpp"

#include <algorithm>
#include <array>

#include "api/group_findings.hpp"
#include "configuration/hook_check.hpp"

namespace orchestrator {
namespace {

using topology::supervisor::ProgramReadiness;
using topology::supervisor::ReadinessPoint;

constexpr std::array examined_moments{HookMoment::on_failure_detection, HookMoment::pre_failover,
                                      HookMoment::post_master_failover, HookMoment::post_failover,
                                      HookMoment::pre_graceful_takeover};

void add_quorum(ProgramReadiness& program, const api::GroupStatus& group) {
  for (auto& finding : api::examine_group(group).findings) {
    if (finding.kind == api::GroupFinding::Kind::no_quorum) {
      program.points.push_back({ReadinessPoint::Severity::prevents,
                                ReadinessPoint::Kind::quorum,
                                {},
                                std::move(finding.message),
                                std::move(finding.remedy)});
      program.takeover_blockers.push_back(program.points.back());
    }
  }
}

// The lists are those of examined_moments.
void add_hook_errors(ProgramReadiness& program, const std::vector<HookList>& lists,
                     const std::optional<std::vector<std::string>>& reasons) {
  using Point = ReadinessPoint;
  if (!reasons) {
    program.points.push_back({Point::Severity::unknown,
                              Point::Kind::hook,
                              {},
                              "the hooks cannot be checked: the file system does not respond",
                              "check the mounts that hold the hooks and the directories in PATH"});
    return;
  }
  for (std::size_t at = 0; at < lists.size(); ++at) {
    if ((*reasons)[at].empty()) {
      continue;
    }
    const bool can_refuse = examined_moments.at(at) == HookMoment::pre_failover;
    const bool is_of_takeover = examined_moments.at(at) == HookMoment::pre_graceful_takeover;
    const Point point{can_refuse ? Point::Severity::prevents : Point::Severity::weakens,
                      Point::Kind::hook,
                      {},
                      lists[at].name + ": " + (*reasons)[at],
                      "orchestrator check-config"};
    if (!is_of_takeover) {
      program.points.push_back(point);
    }
    if (can_refuse || is_of_takeover) {
      program.takeover_blockers.push_back(point);
    }
  }
}

}  // namespace

ProgramChecks::ProgramChecks(const boost::asio::any_io_executor& executor, const HookSettings& hooks)
    : hooks_(hooks),
      examiner_(
          executor, [](const HookList& list) { return why_hooks_cannot_run(list.shell, list.commands); },
          std::chrono::seconds(1)) {}

boost::asio::awaitable<ProgramReadiness> ProgramChecks::check(api::GroupStatus group) {
  ProgramReadiness program;
  program.has_other_voters = std::ranges::count_if(group.members, &api::MemberStatus::is_voter) > 1;
  add_quorum(program, group);
  std::vector<HookList> lists;
  for (const auto moment : examined_moments) {
    lists.push_back(hook_list(hooks_, moment));
  }
  const auto reasons = co_await examiner_.examine(lists);
  add_hook_errors(program, lists, reasons);
  co_return program;
}

}  // namespace orchestrator
