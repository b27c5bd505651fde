// Connects planned operations with the hooks and the records.
#include "engine/operation.hpp"
#include "supervisor/planned_job.hpp"
#include "supervisor/planned_operations.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using operations::refusal;

namespace {

// Of a rebuild the server and its donor; of take-master the former master and the replica that took its place.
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
  co_return outcome.failure.empty() ? Result<bool>(true) : Result<bool>(refusal("{}", outcome.failure));
}

}  // namespace

// A rebuild keeps its server locked: its hook replaces the data.
void PlannedOperations::admit_during_hooks(Job& job, operations::Ports& ports) {
  ports.has_hooks = tools_.parts.hooks.has_commands;
  ports.run_hooks = [this, &job, run = std::move(ports.run_hooks)](HookMoment moment,
                                                                   const operations::Report& report) {
    if (moment == HookMoment::pre_graceful_takeover && job.is_outdated) {
      return run_operation_hooks({}, moment, {});  // they have run
    }
    if (job.is_rebuild() || !tools_.parts.hooks.has_commands(moment)) {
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
  options.rebuilds_by_hook = tools_.parts.hooks.has_commands(HookMoment::rebuild);
  options.check_rebuild = [port = tools_.parts.hooks](const operations::Request& request) {
    return run_operation_hooks(port, HookMoment::rebuild_check, operation_hook_values(request, Topology()));
  };
}

void PlannedOperations::connect(Job& job, operations::Ports& ports) {
  ports.run_hooks = [port = tools_.parts.hooks, topology = tools_.parts.discovery.topology(), &job](
                        HookMoment moment, const operations::Report&) {
    const auto show = [handle = job.handle, server = job.request.instance](const std::vector<RecoveryStep>& steps) {
      if (!steps.empty() && steps.back().phase == output_phase) {
        handle->steps.push_back({.step = recovery::Step::apply, .instance = server, .message = steps.back().message});
      }
    };
    return run_operation_hooks(port, moment, operation_hook_values(job.request, *topology), show);
  };
  if (job.is_rebuild()) {
    ports.record = [this, &job](const operations::Report& report) {
      return record_copy(job.request.instance, report.saved_to);
    };
  }
}

asio::awaitable<Result<void>> PlannedOperations::record_copy(InstanceKey server, std::string saved_to) {
  if (const auto* const master = active_->deposed().find(server); master != nullptr && !saved_to.empty()) {
    std::vector<Command> commands;
    commands.emplace_back(RecordRecoveryStep{divergence_remark(
        *master, format("{} is being rebuilt; the transactions that only it has are saved in {} on {}", server,
                        saved_to, tools_.parts.hostname))});
    const auto recorded = co_await tools_.parts.store.apply(std::move(commands));
    if (!recorded) {
      co_return recorded.error();
    }
  }
  const std::function<void(MemberNote&)> count = [](MemberNote& note) { ++note.copies; };
  const auto stored = co_await tools_.parts.amend(server, count);
  co_return stored;
}

}  // namespace topology::supervisor
