// Closes the primary, has its standby promoted, and opens the primary again if that fails.
#include "supervisor/sites/site_changes.hpp"

#include <ranges>

#include "core/pause.hpp"
#include "operations/refusal_kind.hpp"
#include "policy/holds.hpp"
#include "safety/rules.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/detail/shell_command.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;
using operations::End;
using operations::refusal;
using operations::Report;
using operations::Request;
using std::chrono::steady_clock;

namespace {

// The promotion is repeated for this long after both sites were last disturbed, before the primary is opened again.
constexpr auto promotion_retry_time = 3s;
// A failover, or a group that does not answer, postpones that for at most this long.
constexpr auto longest_disturbance = 30s;

Result<Report> as_result(Report report) {
  return report.has_succeeded() ? Result<Report>(std::move(report))
                                : Error{report.error.code, report.message, 0, report.error.refusal};
}

// The overrides of a promotion are not those of a change of site.
Error explained_by(Error error, const std::string& subject) {
  error.context = format("{}: {}", subject, safety::reason_of(error));
  return error;
}

// A change of site takes only --allow.
Error with_own_override(Error error) {
  const auto* const row = std::ranges::find(refusals, error.refusal, &RefusalRow::name);
  if (row != refusals.end() && row->can_be_allowed()) {
    error.context = safety::reason_of(error) + shell_command("; --allow {} overrides this", row->name);
  }
  return error;
}

Report with_own_override(Report closing) {
  if (closing.end == End::refused) {
    closing.error.context = closing.message;
    closing.error = with_own_override(std::move(closing.error));
    closing.message = closing.error.context;
  }
  return closing;
}

}  // namespace

struct SiteChanges::Change {
  ClusterId cluster{};
  SitePair pair{};
  std::optional<Request> closing{};  // nothing if the site is a standby already
  bool is_complete = false;          // before the request
  Report report{};
  steady_clock::time_point begun = steady_clock::now();
};

SiteChanges::Pending<Result<SiteChanges::Change>> SiteChanges::plan(Request request) {
  if (request.force || request.accept_data_loss) {
    co_return refusal("switch-site loses no transaction; use --allow, or promote if the primary is lost");
  }
  const auto* const found = co_await context_.keeper->load() ? context_.keeper->record_of(request.instance) : nullptr;
  if (found == nullptr || !found->second.pair) {
    co_return refusal("the cluster of {} is not paired with a standby; use pair-sites", request.instance);
  }
  Change change{.cluster = found->first, .pair = *found->second.pair};
  const auto other = co_await watch_->ask(change.cluster, SiteReading::recent);
  const auto own = watch_->own_state(change.cluster);
  if (!other || !own) {
    co_return own ? refusal("the group of {} does not answer: {}", change.pair.alias, other.error().context)
                  : own.error();
  }
  change.report.successor = other->master;
  if (!other->is_standby) {
    change.is_complete = own->is_standby && other->takes_writes;
    co_return change.is_complete ? Result<Change>(std::move(change))
                                 : refusal("{} is no standby; see its status", other->alias);
  }
  if (!other->reaches_partner) {
    co_return refusal("the group of {} cannot reach this one; see its status", other->alias);
  }
  if (own->is_standby) {
    co_return change;
  }
  if (other->is_in_doubt) {
    co_return refusal("the data of {} is in doubt; see the status of {}", other->master, other->alias);
  }
  // Only the writable primary may be in the way. Any other refusal would remain after the primary is closed.
  Request trial("promote", other->master);
  trial.accept_data_loss = true;
  trial.allow.emplace_back(info(Refusal::second_writer).name);
  const auto promotable = change.pair.link.empty() ? as_result((co_await operations_->dry_run(trial)).report)
                                                   : co_await context_.other_sites.predict(change.pair.link, trial);
  if (!promotable) {
    co_return explained_by(promotable.error(), other->alias + " could not be promoted");
  }
  auto& closing = change.closing.emplace("set-standby-source", own->master);
  closing.value = !request.value.empty()           ? request.value
                  : change.pair.address.is_valid() ? change.pair.address.to_string()
                                                   : other->master.to_string();
  // A proxy accepts connections even while it has no server.
  if (const auto address = parse_instance_key(closing.value);
      address && !request.allows(Refusal::replication_account)) {
    const auto site = context_.site_readings(own->master);
    if (const auto read = co_await site.leads_to(*address, other->members); !read && read.error().is_port_closed) {
      co_return with_own_override(refusal(
          Refusal::replication_account, "nothing listens at {}, from which {} would replicate", *address, own->alias));
    }
  }
  closing.allow = request.allow;
  closing.requested_by = request.requested_by;
  co_return change;
}

SiteChanges::Pending<OperationResult> SiteChanges::dry_run(Request request) {
  const net::Tasks::Guest guest(context_.tasks);
  auto change = co_await plan(std::move(request));
  if (!change) {
    co_return OperationResult{operations::refused_report(change.error()), {}};
  }
  auto report = change->closing ? with_own_override((co_await operations_->dry_run(*change->closing)).report)
                                : Report{.end = End::done};
  if (report.has_succeeded()) {
    report.message = format("{}{} {}", change->closing ? report.message + "; " : "", change->pair.alias,
                            change->is_complete ? "takes writes already" : "would take writes");
    report.successor = change->report.successor;
  }
  co_return OperationResult{std::move(report), {}};
}

SiteChanges::Pending<OperationResult> SiteChanges::run(Request request) {
  const net::Tasks::Guest guest(context_.tasks);
  const auto refused = [](const Error& error) { return OperationResult{operations::refused_report(error), {}}; };
  // An operator who repeats an interrupted command gets the outcome of the change that is running.
  const auto is_running = [&] {
    const auto* const found = context_.keeper->record_of(request.instance);
    return found != nullptr && (running_.contains(found->first) || (found->second.pair && found->second.pair->change));
  };
  for (const auto deadline = steady_clock::now() + 2 * longest_disturbance;
       is_running() && !context_.is_stopped && steady_clock::now() < deadline;) {
    co_await pause_for(100ms);
  }
  auto change = co_await plan(request);
  if (!change || context_.policy.observes_only || is_running()) {
    co_return refused(!change                         ? change.error()
                      : context_.policy.observes_only ? refusal("{}", observe_only_reason)
                                                      : refusal(Refusal::busy, "another change of site is running"));
  }
  if (change->is_complete) {
    change->report.end = End::done;
    change->report.message = change->pair.alias + " takes writes already";
    co_return OperationResult{std::move(change->report), {}};
  }
  auto& pair = context_.keeper->records()[change->cluster].pair;
  if (!pair) {
    co_return refused(refusal("the cluster is no longer paired"));
  }
  pair->change = {request.id, request.requested_by, pair->promotions};
  change->pair = *pair;
  running_[change->cluster].request = request;
  const auto release = net::on_release([&] { running_.erase(change->cluster); });
  auto report = Report();
  if (const auto saved = co_await context_.keeper->save(change->cluster); !saved) {
    report = operations::refused_report(saved.error());
  } else if (change->closing) {
    report = with_own_override((co_await controller_->run(*change->closing)).report);
    change->report.warnings = report.warnings;
    change->report.statements = report.statements;
    add_step(*change, report.message);
  }
  // A closing that has failed may have stored the declaration.
  if (context_.view().record_of(change->cluster).is_standby()) {
    report = co_await open_one_site(*change);
  }
  co_return OperationResult{co_await end(*change, std::move(report)), {}};
}

// A wait adds its step once.
void SiteChanges::add_step(const Change& change, const Result<std::string>& outcome) {
  auto message = outcome ? *outcome : outcome.error().context;
  auto& steps = running_[change.cluster].steps;
  if (!std::ranges::contains(steps, message, &recovery::StepReport::message)) {
    context_.log.info({}, "change of site to {}: {}", change.pair.alias, message);
    steps.push_back({.step = recovery::Step::apply,
                     .begun_after = std::chrono::floor<std::chrono::microseconds>(steady_clock::now() - change.begun),
                     .message = std::move(message),
                     .failed = !outcome});
  }
}

// Each attempt has an id of its own, so that it outlives this call, and a failure does not answer the next one.
SiteChanges::Pending<Result<Report>> SiteChanges::promote_other(const Change& change, const SiteState& other) {
  Request request("promote", other.master);
  request.requested_by = change.pair.change->requested_by;
  if (change.pair.link.empty()) {
    co_return as_result((co_await controller_->run(std::move(request))).report);
  }
  request.id = format("{}-{}", change.pair.change->id.substr(0, 60), new_uid());
  co_return co_await context_.other_sites.promote(change.pair.link, std::move(request));
}

SiteChanges::Pending<Report> SiteChanges::open_one_site(Change& change) {
  auto report = change.report;
  const auto& name = change.pair.alias;
  const auto latest = steady_clock::now() + longest_disturbance;
  auto reopen_at = steady_clock::now() + promotion_retry_time;
  auto failure = refusal("the leader has changed");
  for (auto pause = 20ms; !context_.is_stopped; pause = std::min(2 * pause, 1000ms)) {
    const auto other = co_await watch_->ask(change.cluster, SiteReading::recent);
    const auto own = watch_->own_state(change.cluster);
    const bool is_late = steady_clock::now() >= latest;
    if (other && !other->is_standby && (other->takes_writes || is_late)) {
      report.end = other->takes_writes ? End::done : End::partial;
      report.successor = other->master;
      report.message = other->takes_writes
                           ? format("{} takes writes on {}", name, other->master)
                           : format("{} has been promoted, and has no writable master; see its status", name);
      co_return report;
    }
    if (own && !context_.view().record_of(change.cluster).is_standby() && (own->takes_writes || is_late)) {
      report.end = own->promotions == change.pair.change->promotions ? End::refused : End::undone;
      report.error = failure;
      report.message = format("{} has not been promoted: {}. {} {}", name, failure.context, own->alias,
                              own->takes_writes ? "takes writes" : "is the primary, and has no writable master");
      co_return report;
    }
    const bool is_deciding =
        !own || !own->is_standby || own->is_promoting || (other && (other->is_promoting || !other->is_standby));
    if (!other || !other->is_available || !own || !own->is_available) {
      reopen_at = std::min(steady_clock::now() + promotion_retry_time, latest);
      failure = !other ? explained_by(other.error(), "its group does not answer")
                       : refusal("the master of {} is not available", other->is_available ? "this site" : name);
      add_step(change, explained_by(failure, "waiting"));
    } else if (!is_deciding) {
      auto promoted = co_await promote_other(change, *other);
      add_step(change, promoted ? Result<std::string>(promoted->message)
                                : explained_by(promoted.error(), name + " cannot be promoted"));
      if (promoted) {
        report.warnings.append_range(promoted->warnings);
        report.statements.append_range(promoted->statements);
        report.lines = std::move(promoted->lines);
        report.loses_data = promoted->loses_data;
        continue;
      }
      failure = promoted.error();
    }
    // This promotion is refused if the other one has succeeded after all, or is still running.
    if (!is_deciding && steady_clock::now() >= reopen_at && !context_.is_stopped) {
      Request reopening("promote", context_.view().record_of(change.cluster).last_writer());
      reopening.requested_by = change.pair.change->requested_by;
      add_step(change, (co_await controller_->run(std::move(reopening))).report.message);
    }
    co_await pause_for(pause);
  }
  co_return report;
}

SiteChanges::Pending<Report> SiteChanges::end(Change& change, Report report) {
  report.steps = running_[change.cluster].steps;
  auto stored = Result<void>(make_error(Errc::canceled, "this node no longer leads"));
  if (auto& pair = context_.keeper->records()[change.cluster].pair; pair && !context_.is_stopped) {
    pair->change.reset();
    std::vector<Command> commands{context_.keeper->save_command(change.cluster)};
    if (const auto& id = change.pair.change->id; !id.empty()) {
      commands.emplace_back(outcome_of(id, report));
    }
    const auto applied = co_await context_.store.apply(std::move(commands));
    stored = applied ? Result<void>() : applied.error();
  }
  if (!stored && !report.has_succeeded()) {
    report.end = End::unfinished;
    report.error = stored.error();
    report.message = format("{}; the next leader continues the change of site", stored.error().context);
  }
  co_return report;
}

void SiteChanges::resume_interrupted() {
  for (const auto& [cluster, record] : *context_.records) {
    if (record.pair && record.pair->change && !running_.contains(cluster)) {
      auto& request = running_[cluster].request = {"switch-site", record.last_writer()};
      request.id = record.pair->change->id;
      request.requested_by = record.pair->change->requested_by;
      context_.tasks.spawn_critical("change of site", resume(shared_from_this(), cluster));
    }
  }
}

SiteChanges::Pending<void> SiteChanges::resume(std::shared_ptr<SiteChanges> self, ClusterId cluster) {
  const auto release = net::on_release([&] { self->running_.erase(cluster); });
  Change change{.cluster = cluster, .pair = *self->context_.view().record_of(cluster).pair};
  const auto report = co_await self->end(change, co_await self->open_one_site(change));
  if (report.end != End::unfinished) {
    self->context_.log.warning({}, "resumed the change of site to {}: {}", change.pair.alias, report.message);
    self->context_.events.on_interruption_ended(self->running_[cluster].request, report);
  }
}

std::vector<RunningOperation> SiteChanges::running() const {
  return running_ | std::views::values | std::ranges::to<std::vector>();
}

}  // namespace topology::supervisor
