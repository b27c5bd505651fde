// The output and the exit status are the same as for an operation on a legacy route.
#include "client/operation_call.hpp"

#include <algorithm>

#include "client/answer.hpp"
#include "client/progress.hpp"
#include "client/report.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator::client {
namespace {

template <class Wanted>
Wanted with_options(Wanted wanted, const Options& options, const std::optional<Progress>& progress,
                    const std::string& id) {
  wanted.force = options.force;
  wanted.accept_data_loss = options.accept_data_loss;
  for (const auto name : words_of(options.allow, ", ")) wanted.allow.emplace_back(name);
  if constexpr (requires { wanted.channel; }) {
    if (!options.channel.empty()) wanted.channel = options.channel;
  }
  if (progress) wanted.tag = progress->tag();
  if (!options.dry_run) wanted.id = id;
  return wanted;
}

ControlResult<topology::operations::Report> await_operation(const Invocation& in, const std::string& id) {
  namespace operations = topology::operations;
  const Options& options = in.options;
  const auto& row = *in.command.operation;
  const auto server_if_given = [&](const std::string& name) {
    return name.empty() ? std::nullopt : std::optional(in.server(name));
  };
  const auto destination =
      row.destination == operations::Given::none ? std::nullopt : server_if_given(options.destination);
  std::optional<Progress> progress;
  const bool shows_steps = options.progress || (row.kind == operations::Kind::rebuild && !options.json);
  if (shows_steps && in.warn && !options.dry_run) progress.emplace(options, in.warn);
  if (row.kind == operations::Kind::takeover) {
    auto wanted = with_options(SwitchoverOptions(), options, progress, id);
    wanted.candidate = destination;
    wanted.expected_master = options.expected_master;
    wanted.dry_run = options.dry_run;
    return blocking(in.api->switchover(in.cluster(), wanted));
  }
  if (row.is_for_cluster()) {
    auto wanted = with_options(SourceOptions(), options, progress, id);
    wanted.standby = options.standby || row.variant == operations::Variant::on;
    wanted.dry_run = options.dry_run;
    return blocking(row.kind == operations::Kind::set_source ? in.api->set_source(in.cluster(), options.source, wanted)
                    : row.kind == operations::Kind::promote  ? in.api->promote(in.cluster(), wanted)
                                                             : in.api->remove_source(in.cluster(), wanted));
  }
  auto request =
      with_options(operations::Request(row.name, in.server(options.instance), destination), options, progress, id);
  if (row.value_kind == operations::Value::method) request.value = options.method;
  return blocking(options.dry_run ? in.api->dry_run(request) : in.api->run(request));
}

}  // namespace

std::string run_operation(const Invocation& in) {
  using topology::operations::End;
  const auto& row = *in.command.operation;
  const auto result = call_with_id([&](const std::string& id) { return await_operation(in, id); });
  if (!result && !result.error().report) throw Stop{in.api.failure_of(result.error())};
  const auto report = result ? *result : *result.error().report;
  if (in.warn) std::ranges::for_each(report_notes(row, in.options, report), in.warn);
  const bool is_success = result && (report.end == End::done || report.is_promoted);
  auto lines = is_success ? report_lines(in.command, in.options, report) : failed_report_lines(row, in.options, report);
  const bool fails_strictly = in.options.strict && report.has_errors();
  if (is_success && !fails_strictly) return lines;
  auto failure = server_error(is_success ? "" : report.message, std::move(lines));
  if (fails_strictly) failure.exit_status = status_with_errors;
  throw Stop{failure};
}

}  // namespace orchestrator::client
