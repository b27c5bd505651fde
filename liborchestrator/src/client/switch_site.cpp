// Each step is an operation that proves its own conditions, so no state is kept here.
#include "orchestrator/switch_site.hpp"

#include "topology/refusal.hpp"
#include "topology/remedy.hpp"

namespace orchestrator {

namespace {

using topology::Refusal;
using topology::operations::Report;

bool is_standby(const ClusterHealth& cluster) {
  return cluster.source && cluster.source->is_standby;
}

ControlError refused(std::string message, Refusal refusal = Refusal::precondition) {
  return {ControlErrc::refused, std::move(message), std::string(info(refusal).name)};
}

ControlError explained(ControlError error, const std::string& context) {
  error.message = context + ": " + error.message;
  error.report = nullptr;
  return error;
}

Control::Pending<ClusterHealth> read_health(Control& group, std::string cluster) {
  auto found = co_await group.health(cluster);
  if (!found) co_return found.error();
  if (cluster.empty() || found->size() != 1 || !found->front().master) {
    co_return refused("cluster '" + cluster + "' has no master");
  }
  co_return std::move(found->front());
}

class SiteSwitch {
 public:
  SiteSwitch(Control& primary_group, std::string primary, Control& standby_group, std::string standby,
             SwitchSiteOptions options)
      : primary_group_(primary_group),
        standby_group_(standby_group),
        primary_(std::move(primary)),
        standby_(std::move(standby)),
        options_(std::move(options)) {}

  Control::Pending<SwitchSiteReport> run() {
    const auto from = co_await read_health(primary_group_, primary_);
    if (!from) co_return from.error();
    const auto to = co_await read_health(standby_group_, standby_);
    if (!to) co_return to.error();
    report_.master = *to->master;
    if (from->master == to->master) co_return refused(primary_ + " and " + standby_ + " are the same cluster");
    if (!is_standby(*to) && is_standby(*from) && to->takes_writes == ClusterHealth::Answer::yes) co_return report_;
    if (!is_standby(*to))
      co_return refused(standby_ + " is no standby; see " + topology::client_command("status", standby_));
    if (options_.source.empty()) options_.source = to->master->to_string();

    auto done = ControlResult<void>();
    if (!is_standby(*from)) done = co_await close_primary();
    if (done && (!options_.dry_run || is_standby(*from))) done = co_await promote_standby();
    if (!done) co_return done.error();
    if (options_.dry_run && !is_standby(*from))
      report_.steps.push_back(report_.master.to_string() + " would take writes");
    co_return report_;
  }

 private:
  void add(const Report& report) {
    report_.steps.push_back(report.message);
    report_.warnings.insert(report_.warnings.end(), report.warnings.begin(), report.warnings.end());
  }

  // Only the writable primary may be in the way. Any other refusal would remain after the primary is closed.
  Control::Pending<void> check_standby() {
    SourceOptions trial;
    trial.dry_run = true;
    auto checked = co_await standby_group_.promote(standby_, trial);
    if (!checked && checked.error().refusal == info(Refusal::second_writer).name) {
      trial.accept_data_loss = true;
      trial.allow.emplace_back(info(Refusal::second_writer).name);
      checked = co_await standby_group_.promote(standby_, trial);
    }
    co_return checked ? ControlResult<void>() : explained(checked.error(), standby_ + " could not be promoted");
  }

  Control::Pending<void> close_primary() {
    const auto checked = co_await check_standby();
    if (!checked) co_return checked;
    SourceOptions closing;
    closing.standby = true;
    closing.dry_run = options_.dry_run;
    closing.allow = options_.allow;
    const auto closed = co_await primary_group_.set_source(primary_, options_.source, closing);
    if (closed) {
      add(*closed);
      co_return ControlResult<void>();
    }
    auto error = explained(closed.error(), primary_ + " cannot become a standby");
    const auto now = co_await read_health(primary_group_, primary_);
    if (now && is_standby(*now)) error = co_await reopen_primary(std::move(error));
    co_return error;
  }

  Control::Pending<void> promote_standby() {
    SourceOptions promotion;
    promotion.dry_run = options_.dry_run;
    const auto promoted = co_await standby_group_.promote(standby_, promotion);
    if (promoted) {
      add(*promoted);
      if (promoted->loses_data) {  // SQL had made its master writable, so there is no proof
        report_.warnings.insert(report_.warnings.end(), promoted->lines.begin(), promoted->lines.end());
      } else if (!promoted->lines.empty() && !options_.dry_run) {
        report_.verdict = promoted->lines.front();
      }
      co_return ControlResult<void>();
    }
    auto error = explained(promoted.error(), standby_ + " cannot be promoted");
    if (!options_.dry_run) error = co_await reopen_primary(std::move(error));
    co_return error;
  }

  // This promotion is refused if the other one has succeeded after all, or is still running.
  boost::asio::awaitable<ControlError> reopen_primary(ControlError error) {
    const SourceOptions plain;
    const auto reopened = co_await primary_group_.promote(primary_, plain);
    error.code = reopened ? ControlErrc::failed : ControlErrc::outcome_unknown;
    error.refusal.clear();
    error.steps = report_.steps;
    error.message += reopened ? ". " + primary_ + " takes writes again"
                              : ". " + primary_ + " stays read-only: " + reopened.error().message +
                                    ". See the status of both clusters, and repeat the command";
    co_return error;
  }

  Control& primary_group_;
  Control& standby_group_;
  const std::string primary_;
  const std::string standby_;
  SwitchSiteOptions options_;
  SwitchSiteReport report_;
};

}  // namespace

Control::Pending<SwitchSiteReport> switch_site(Control& primary_group, std::string primary, Control& standby_group,
                                               std::string standby, SwitchSiteOptions options) {
  SiteSwitch work(primary_group, std::move(primary), standby_group, std::move(standby), std::move(options));
  auto report = co_await work.run();
  co_return report;
}

}  // namespace orchestrator
