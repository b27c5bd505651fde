// Connects planned operations with the hooks and the records.
#include "engine/operation.hpp"
#include "net/try.hpp"
#include "operations/rebuild/copy.hpp"
#include "policy/absent_members.hpp"
#include "policy/destroyed_gtids.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/operations/planned_operations.hpp"
#include "supervisor/operations/promotion_record.hpp"
#include "supervisor/recovery/history.hpp"
#include "supervisor/recovery/recovery_hooks.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using operations::refusal;

namespace {

// The hooks of a rebuild get the server and its donor. Those of take-master get the former master and the replica that
// has taken its place.
HookValues operation_hook_values(const operations::Request& request, const Topology& topology) {
  if (request.operation == "rebuild") {
    return {.command = request.operation,
            .failed = request.instance,
            .successor = HookSuccessor{request.donor.value_or(request.destination.value_or(InstanceKey()))},
            .requested_command = request.operation};
  }
  const auto index = topology.find(request.instance);
  const auto master = index ? topology.node(*index).master : std::nullopt;
  return {.failed = master ? topology.node(*master).key() : InstanceKey(),
          .successor = HookSuccessor{request.instance},
          .requested_command = request.operation};
}

asio::awaitable<Result<bool>> run_operation_hooks(HookPort port, HookMoment moment, HookValues values,
                                                  HookPort::Show show = {}) {
  if (!port.has_commands(moment)) {
    co_return false;
  }
  if (!show) {
    show = [](const std::vector<RecoveryStep>&) {};
  }
  const auto outcome = co_await port.run(moment, std::move(values), std::move(show));
  if (moment == HookMoment::rebuild && !outcome.failure.empty()) {
    co_return operations::copy_hook_failure(outcome.failure, outcome.output);
  }
  co_return outcome.failure.empty() ? Result<bool>(true) : Result<bool>(refusal("{}", outcome.failure));
}

asio::awaitable<Result<std::optional<InstanceKey>>> start_rehearsal_donor(Context& context, InstanceKey server,
                                                                          recovery::DonorRequest request) {
  Finding finding;
  finding.key = std::move(server);
  const auto topology = context.discovery.topology();
  if (const auto index = topology->find(finding.key)) {
    finding.cluster = cluster_info(*topology, topology->cluster_of(topology->node(*index)));
  }
  HookOptions options{.port = context.hooks, .values = hook_values(finding, {}, "", context.hostname)};
  options.values.command = options.values.requested_command = "rehearse-rescue";
  LiveRecovery unlisted({}, {});
  RecoveryHooks hooks(unlisted, std::move(options));
  co_return co_await hooks.start_donor(std::move(request));
}

// A new note is filed with the master's cluster: a lost member is in a part of the topology that has no record.
asio::awaitable<Result<void>> record_possible_holders(Context& context, DestroyedGtids destroyed, InstanceKey master) {
  const auto view = context.view();
  const auto add = [&destroyed](MemberNote& note) {
    const auto is_same = [&](const auto& each) {
      return each.origin == destroyed.origin && each.gtids == destroyed.gtids;
    };
    if (std::ranges::none_of(note.may_hold, is_same)) {
      note.may_hold.push_back(destroyed);
    }
  };
  auto stored = Result<void>();
  const auto holders = possible_holders(destroyed, master, view);
  for (auto holder = holders.begin(); stored && holder != holders.end(); ++holder) {
    if (!context.keeper->notes().contains(*holder)) {
      file_note(context.keeper->notes(), *holder, view.topology->cluster_of(*view.find(master)).id);
    }
    stored = co_await context.keeper->amend(*holder, add);
  }
  co_return stored;
}

// A rewind and the first copy after it count as one rebuild.
void mark_incomplete(MemberNote& note, const std::optional<RewindProgress>& rewind) {
  if (!note.rewind || note.rewind->stage == RewindProgress::Stage::replaced) {
    ++note.copies;
  }
  if (rewind) {
    note.rewind = rewind;
  } else if (note.rewind) {
    note.rewind->stage = RewindProgress::Stage::replaced;
  }
}

}  // namespace

// A rebuild keeps its server locked: its hook replaces the data.
void PlannedOperations::admit_during_hooks(Job& job, operations::Ports& ports) {
  ports.has_hooks = context_.hooks.has_commands;
  ports.run_hooks = [this, &job, run = std::move(ports.run_hooks)](HookMoment moment,
                                                                   const operations::Report& report) {
    if (moment == HookMoment::pre_graceful_takeover && job.is_outdated) {
      return run_operation_hooks({}, moment, {});  // they have run
    }
    if (job.is_rebuild() || !context_.hooks.has_commands(moment)) {
      return run(moment, report);
    }
    RunningHook hook{.moment = moment, .replaces_master = job.is_takeover()};
    hook.writer = moment == HookMoment::pre_graceful_takeover ? std::optional(job.request.instance)
                  : report.is_promoted                        ? report.successor
                                                              : std::nullopt;
    return admit_during(job, std::move(hook), run(moment, report));
  };
}

void PlannedOperations::add_hook_options(operations::Options& options) const {
  options.rebuilds_by_hook = context_.hooks.has_commands(HookMoment::rebuild);
  if (context_.hooks.has_commands(HookMoment::rescue)) {
    options.start_donor = std::bind_front(start_rehearsal_donor, std::ref(context_));
  }
  options.check_rebuild = [port = context_.hooks](const operations::Request& request) {
    return run_operation_hooks(port, HookMoment::rebuild_check, operation_hook_values(request, Topology()));
  };
}

void PlannedOperations::connect(Job& job, operations::Ports& ports) {
  ports.run_hooks = [port = context_.hooks, topology = context_.discovery.topology(), &job](HookMoment moment,
                                                                                            const operations::Report&) {
    const auto show = [handle = job.handle, server = job.request.instance](const std::vector<RecoveryStep>& steps) {
      if (!steps.empty() && steps.back().phase == output_phase) {
        handle->steps.push_back({.step = recovery::Step::apply, .instance = server, .message = steps.back().message});
      }
    };
    return run_operation_hooks(port, moment, operation_hook_values(job.request, *topology), show);
  };
  if (job.row.kind == operations::Kind::promote) {
    const auto source = context_.keeper->outside_source(job.request.instance).value_or(OutsideSource()).server;
    ports.record = [this, &job, source](const operations::Report& report) {
      return record_promotion(context_, job.request, report, source);
    };
  }
  if (job.is_rebuild()) {
    ports.record = [this, &job](const operations::Report& report) {
      return record_rebuild(job.request, report.saved_to, report.destroyed, std::nullopt);
    };
    ports.record_rewind = [this, &job](const RewindProgress& progress) {
      return record_rebuild(job.request, progress.saved_to, progress.destroyed, progress);
    };
  }
}

// A note that cannot be stored now is stored later.
PlannedOperations::Task PlannedOperations::record_outcome(const Job& job) {
  const auto& report = job.result.report;
  const bool is_done = report.end == operations::End::done;
  std::function<void(MemberNote&)> change;
  if (job.is_rebuild() && is_done) {
    change = [](MemberNote& note) {
      note = {.key = note.key,
              .cluster = note.cluster,
              .drain = note.drain,
              .lost = note.lost,
              .deposed = note.deposed,
              .is_joining = note.is_joining,
              .accepted_skips = note.accepted_skips};
    };
  } else if (job.row.kind == operations::Kind::rehearse_rescue && context_.hooks.has_commands(HookMoment::rescue)) {
    change = [&](MemberNote& note) {
      note.rescue_worked = is_done ? std::chrono::floor<std::chrono::seconds>(stored_now()) : note.rescue_worked;
      note.rescue_error = is_done ? "" : report.message;
    };
  } else {
    co_return;
  }
  [[maybe_unused]] const auto stored = co_await context_.keeper->amend(job.request.instance, change);
}

asio::awaitable<Result<void>> PlannedOperations::record_rebuild(const operations::Request& request,
                                                                std::string saved_to, TransactionSet gtids,
                                                                std::optional<RewindProgress> rewind) {
  const auto& server = request.instance;
  const DestroyedGtids destroyed{server, std::move(gtids)};
  // The master of a standby is rebuilt from another cluster.
  const auto term = context_.keeper->find(server);
  const auto master_key =
      context_.keeper->outside_source(server) && term->writer == server ? server : *request.destination;
  CO_TRY(co_await record_possible_holders(context_, destroyed, master_key));
  const auto earlier = context_.view().note_on(server).rewind;
  const bool is_new_file = !saved_to.empty() && (!earlier || earlier->saved_to != saved_to);
  if (const auto* const master = context_.fence_list->find(server); master != nullptr && is_new_file) {
    std::vector<Command> commands;
    commands.emplace_back(RecordRecoveryStep{divergence_remark(
        *master, format("{} is being rebuilt; the transactions that only it has are saved in {} on {}", server,
                        saved_to, context_.hostname))});
    CO_TRY(co_await context_.store.apply(std::move(commands)));
  }
  if (const auto* const home = context_.keeper->record_of(master_key)) {
    auto& starts = context_.keeper->records()[home->first].log_starts;
    std::erase_if(starts, [&](const LogStart& each) { return each.server == server; });
    starts.push_back({server, std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now())});
  }
  const std::function<void(MemberNote&)> count = [rewind](MemberNote& note) { mark_incomplete(note, rewind); };
  co_return co_await context_.keeper->amend(server, count);
}

}  // namespace topology::supervisor
