// Adds a replica as a sequence of calls, so that the copy has the progress and the time limit of a rebuild.
#include "client/calls.hpp"
#include "net/try.hpp"

namespace orchestrator {
namespace {

class ReplicaAddition {
 public:
  ReplicaAddition(Control& control, std::string_view cluster, topology::InstanceKey server, ReplicaOptions options)
      : control_(control), cluster_(cluster), server_(std::move(server)), options_(std::move(options)) {}

  Control::Pending<ReplicaPlan> run(Control::OnStep on_step) {
    auto plan = co_await ask_leader("check");
    if (plan && plan->method == ReplicaPlan::Method::copy) {
      CO_TRY_ASSIGN(const auto check, co_await control_.check_copy(plan->master, plan->server));
      if (!check.failure.empty()) co_return cannot_copy(*plan, check.failure);
    }
    if (!plan || options_.dry_run) co_return plan;
    plan = co_await ask_leader("prepare");
    if (!plan) co_return plan;
    if (plan->method != ReplicaPlan::Method::none) {
      const auto joined = co_await join(*plan, std::move(on_step));
      if (!joined) co_return after_changes(joined.error());
    }
    // The leader may have read the server's settings before they were set, and would keep them for minutes.
    [[maybe_unused]] const auto readiness = co_await control_.check_readiness(cluster_);
    co_return plan;
  }

 private:
  Control::Pending<ReplicaPlan> join(const ReplicaPlan& plan, Control::OnStep on_step) {
    CO_TRY(co_await control_.begin_joining(cluster_, plan.server));
    const auto request = request_for(plan);
    CO_TRY_ASSIGN(const auto report, co_await control_.run(request, std::move(on_step)));
    if (report.has_errors()) co_return partly_failed(report);
    co_return co_await ask_leader("finish");
  }

  Control::Pending<ReplicaPlan> ask_leader(std::string_view stage) {
    auto request = client::calls::cluster_action(cluster_, "prepare-replica",
                                                 {{"stage", stage},
                                                  {"server", server_.to_string()},
                                                  {"user", options_.user},
                                                  {"password", options_.password},
                                                  {"position", options_.position},
                                                  {"acceptDifferences", options_.accepts_differences}});
    request.changes = stage != "check";
    request.takes_long = true;
    return client::calls::perform<ReplicaPlan>(control_, request);
  }

  static topology::operations::Request request_for(const ReplicaPlan& plan) {
    namespace operations = topology::operations;
    auto request = plan.method == ReplicaPlan::Method::copy
                       ? operations::rebuild(plan.server, operations::RebuildMethod::copy)
                       : operations::attach_replica(plan.server, plan.master);
    request.destination = plan.master;
    return request;
  }

  static ControlError cannot_copy(const ReplicaPlan& plan, const std::string& cause) {
    return {ControlErrc::refused, plan.master.to_string() + " cannot be copied: " + cause + ". Nothing was changed"};
  }

  static ControlError partly_failed(const topology::operations::Report& report) {
    return {.message = report.errors.empty() ? report.message : report.errors.front(),
            .report = std::make_shared<const topology::operations::Report>(report)};
  }

  // The server has its accounts and settings by now, so no code may say that nothing was changed.
  static ControlError after_changes(ControlError error) {
    if (!error.is_outcome_unknown()) error.code = ControlErrc::failed;
    return error;
  }

  Control& control_;
  std::string cluster_;
  topology::InstanceKey server_;
  ReplicaOptions options_;
};

// Owns the addition while it runs.
Control::Pending<ReplicaPlan> run_addition(ReplicaAddition addition, Control::OnStep on_step) {
  co_return co_await addition.run(std::move(on_step));
}

}  // namespace

Control::Pending<ReplicaPlan> Control::add_replica(std::string_view cluster, const Key& server,
                                                   const ReplicaOptions& options, OnStep on_step) {
  return run_addition(ReplicaAddition(*this, cluster, server, options), std::move(on_step));
}

}  // namespace orchestrator
