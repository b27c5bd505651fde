// The leaders do the work; these calls carry the invitations between two groups.
#include "orchestrator/switch_site.hpp"

#include "client/calls.hpp"
#include "net/try.hpp"

namespace orchestrator {

namespace {

using client::calls::cluster_action;
using client::calls::perform;

ControlError site_refusal(std::string message) {
  return {ControlErrc::refused, std::move(message), "precondition"};
}

Control::Pending<ClusterHealth> read_health(Control& group, std::string cluster) {
  CO_TRY_ASSIGN(auto found, co_await group.health(cluster));
  if (cluster.empty() || found.size() != 1 || !found.front().master) {
    co_return site_refusal("cluster '" + cluster + "' has no master");
  }
  co_return std::move(found.front());
}

struct Site {
  Control& group;
  const std::string& cluster;

  Control::Pending<void> accept(Site other, std::string source) const {
    CO_TRY_ASSIGN(const auto invitation,
                  co_await perform<client::Invitation>(other.group, cluster_action(other.cluster, "invite-site")));
    co_return co_await perform<void>(
        group, cluster_action(cluster, "pair-site", {{"invitation", invitation.text}, {"source", source}}));
  }
};

}  // namespace

Control::Pending<void> pair_sites(Control& primary_group, std::string primary, Control& standby_group,
                                  std::string standby, std::string source) {
  CO_TRY_ASSIGN(const auto before, co_await read_health(standby_group, standby));
  const Site first{primary_group, primary};
  const Site second{standby_group, standby};
  auto done = co_await second.accept(first, "");
  if (done) done = co_await first.accept(second, std::move(source));
  if (!done && !before.other_site) std::ignore = co_await standby_group.unpair_site(standby);
  co_return done;
}

Control::Pending<SwitchSiteReport> switch_site(Control& primary_group, std::string primary, Control& standby_group,
                                               std::string standby, SwitchSiteOptions options) {
  CO_TRY_ASSIGN(const auto from, co_await read_health(primary_group, primary));
  if (!from.other_site || from.other_site->alias != standby) {
    CO_TRY_ASSIGN(const auto to, co_await read_health(standby_group, standby));
    if (from.master == to.master) co_return site_refusal(primary + " and " + standby + " are the same cluster");
    if (!from.other_site || from.other_site->master != to.master) {
      if (options.dry_run) co_return site_refusal(primary + " is not paired with " + standby + "; use pair-sites");
      CO_TRY(co_await pair_sites(primary_group, primary, standby_group, standby));
    }
  }
  SourceOptions change;
  change.dry_run = options.dry_run;
  change.allow = std::move(options.allow);
  change.id = std::move(options.id);
  CO_TRY_ASSIGN(auto report,
                co_await primary_group.switch_site(primary, options.source, change, std::move(options.on_step)));
  SwitchSiteReport result{.master = report.successor.value_or(topology::InstanceKey()),
                          .warnings = std::move(report.warnings)};
  for (const auto& step : options.dry_run ? std::vector<topology::recovery::StepReport>() : report.steps) {
    if (!step.failed) result.steps.push_back(step.message);
  }
  if (options.dry_run || !result.steps.empty()) result.steps.push_back(report.message);
  // SQL may have made the standby's master writable, and there is no proof then.
  if (report.loses_data) {
    result.warnings.append_range(report.lines);
  } else if (!report.lines.empty()) {
    result.verdict = report.lines.front();
  }
  co_return result;
}

}  // namespace orchestrator
