// Finds the call of Control for an action that health has named.
#include "client/calls.hpp"
#include "net/try.hpp"
#include "orchestrator/control.hpp"

namespace orchestrator {
namespace {

using ActionReport = topology::operations::Report;
constexpr auto action_done = topology::operations::End::done;

template <class Options>
Options options_for(const topology::Action& action, bool is_dry_run) {
  Options options;
  options.dry_run = is_dry_run;
  options.allow = action.allow;
  options.accept_data_loss = action.accept_data_loss;
  if constexpr (requires { options.candidate; }) options.candidate = action.destination;
  return options;
}

Control::Pending<ActionReport> as_report(Control::Pending<RecoverResult> call) {
  CO_TRY_ASSIGN(const auto result, co_await std::move(call));
  ActionReport report{.end = action_done,
                      .message = result.message,
                      .successor = result.successor,
                      .errors = result.errors,
                      .statements = result.statements,
                      .tree = result.tree};
  co_return report;
}

Control::Pending<ActionReport> as_report(Control::Pending<DrainReport> call) {
  CO_TRY_ASSIGN(const auto result, co_await std::move(call));
  ActionReport report{.end = action_done, .lines = result.steps};
  co_return report;
}

Control::Pending<ActionReport> as_report(Control::Pending<void> call, bool is_dry_run) {
  ActionReport report{.end = action_done, .message = is_dry_run ? "it changes no server; nothing was checked" : ""};
  if (!is_dry_run) {
    CO_TRY(co_await std::move(call));
  }
  co_return report;
}

}  // namespace

Control::Pending<topology::operations::Report> Control::act(const topology::Action& action, ActionMode mode) {
  const bool is_dry_run = mode == ActionMode::dry_run;
  const auto& name = action.operation;
  const auto& server = action.instance;
  const auto cluster = server.hostname.empty() ? action.cluster : server.to_string();
  if (action.is_conditional && !is_dry_run) {
    return client::calls::perform<ActionReport>(
        *this,
        client::calls::bad_argument(
            name +
            " is safe only under the condition that its remedy states; check that, and clear Action::is_conditional"));
  }
  if (name == "recover") return as_report(recover(server, options_for<RecoverOptions>(action, is_dry_run)));
  if (name == "force-master-failover")
    return as_report(force_failover(cluster, options_for<RecoverOptions>(action, is_dry_run)));
  if (name == "undrain") return as_report(undrain({server}, options_for<DrainOptions>(action, is_dry_run)));
  if (name == "resume") return as_report(resume(cluster), is_dry_run);
  if (name == "end-downtime") return as_report(end_downtime(server), is_dry_run);
  if (name == "end-maintenance") return as_report(end_maintenance(server), is_dry_run);
  if (name == "enable-global-recoveries") return as_report(enable_recoveries(), is_dry_run);
  if (name == "forget") return as_report(forget(server), is_dry_run);
  if (name.starts_with("ack-")) {
    return client::calls::perform<ActionReport>(
        *this, client::calls::bad_argument(name + " needs a comment; use the acknowledge calls"));
  }
  topology::operations::Request request(name, server, action.destination);
  request.allow = action.allow;
  request.accept_data_loss = action.accept_data_loss;
  return is_dry_run ? dry_run(request) : run(request);
}

}  // namespace orchestrator
