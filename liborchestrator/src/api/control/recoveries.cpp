// Commands that order recoveries or switch the automatic ones.
#include <algorithm>
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/control/operation_order.hpp"
#include "api/plan_json.hpp"
#include "api/recovery_json.hpp"
#include "api/request_values.hpp"
#include "net/try.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;
using topology::InstanceKey;
using topology::Result;

namespace {

// The master of the cluster that the path means. Of two co-masters the instance that the path names, if it is one.
Result<InstanceKey> master_of(const Call& call, const RequestContext& context) {
  TRY_ASSIGN(const auto index, exact_cluster_index(context.parameters, call.services.fleet, *call.topology));
  const auto& cluster = call.topology->cluster(index);
  std::vector<InstanceKey> masters;
  for (const auto node : call.topology->masters(cluster)) {
    masters.push_back(call.topology->node(node).key());
  }
  if (masters.size() == 1) {
    return masters.front();
  }
  if (context.parameters.has("host")) {
    const auto named = instance_key(context.parameters, call.services.fleet, *call.topology);
    if (named && std::ranges::contains(masters, *named)) {
      return *named;
    }
  }
  if (context.parameters.has("clusterHint")) {
    const auto hint = topology::parse_instance_key(context.parameters["clusterHint"]);
    auto named = hint ? call.services.fleet.resolved(*hint) : InstanceKey();
    if (std::ranges::contains(masters, named)) {
      return named;
    }
  }
  std::string names;
  for (const auto& master : masters) {
    names += (names.empty() ? "" : " and ") + master.to_string();
  }
  return topology::make_error(topology::Errc::parse_error, "Cannot deduce cluster master for " + cluster.alias + ": " +
                                                               names + " are co-masters; name one");
}

// Released scripts may send parameters that mean nothing here, so only those that suggest another effect are refused.
std::string ignored_option(const http::Query& query) {
  for (const auto& [name, value] : query) {
    const bool names_successor = name.starts_with("candidate") || name.starts_with("desti") ||
                                 name.starts_with("designated") || name.starts_with("successor");
    if (names_successor && !value.empty()) {
      return "unknown parameter '" + name + "'; name the successor in the path of recover or " +
             "force-master-takeover; nothing was done";
    }
  }
  return misspelled_flag(query, "skipProcesses");
}

Result<RecoveryRequest> request_of(const Call& call, const RequestContext& context, RecoveryCommand command) {
  RecoveryRequest request{.command = command};
  TRY_ASSIGN(const auto failed,
             is_forced(command) ? master_of(call, context) : known_instance(call, context, "host", "port"));
  request.failed = failed;
  for (const std::string prefix : {"candidate", "designated"}) {
    if (!context.parameters.has(prefix + "Host")) {
      continue;
    }
    TRY_ASSIGN(const auto candidate, known_instance(call, context, prefix + "Host", prefix + "Port"));
    request.candidate = candidate;
  }
  const auto& query = context.request.query;
  if (auto error = ignored_option(query); !error.empty()) {
    return topology::make_error(topology::Errc::parse_error, std::move(error));
  }
  const auto dry_run = is_set(query, "dry-run");
  const auto accept_data_loss = is_set(query, "accept-data-loss");
  const auto force = is_set(query, "force");
  const auto without_hooks = is_set(query, "skipProcesses");
  for (const auto* flag : {&dry_run, &accept_data_loss, &force, &without_hooks}) {
    if (!*flag) {
      return flag->error();
    }
  }
  request.dry_run = *dry_run;
  request.accept_data_loss = *accept_data_loss;
  request.force = *force;
  TRY_ASSIGN(auto allowed, allowed_refusals(context));
  request.allow = std::move(allowed);
  if (*without_hooks && command == RecoveryCommand::recover) {
    request.command = RecoveryCommand::recover_lite;
  }
  request.requested_by = context.user;
  return request;
}

ControlErrc kind_of_failure(const RecoveryOutcome& outcome) {
  if (outcome.is_unfinished) {
    return ControlErrc::outcome_unknown;
  }
  return outcome.end == RecoveryOutcome::End::not_attempted ? ControlErrc::refused : ControlErrc::failed;
}

Reply planned(const InstanceKey& failed, const RecoveryOutcome& outcome) {
  auto reply = Reply::done("Dry run, nothing was changed: " + outcome.message, outcome_json(failed, outcome));
  if (outcome.end != RecoveryOutcome::End::recovered) {
    reply.error = ControlErrc::refused;
  }
  return reply;
}

std::string with_reason(const std::string& message, const std::string& reason) {
  return reason.empty() ? message : message + ": " + reason;
}

std::string with_errors(std::string message, const RecoveryOutcome& outcome) {
  const char* separator = ", with errors: ";
  for (const auto& error : outcome.errors) {
    message += std::exchange(separator, "; ") + error;
  }
  return message;
}

// The legacy answer of recover: the promoted instance, or the failed one.
Reply recovered(const InstanceKey& failed, const RecoveryOutcome& outcome) {
  switch (outcome.end) {
    case RecoveryOutcome::End::not_attempted:
      return Reply::failure(kind_of_failure(outcome), with_reason("Recovery not attempted", outcome.message),
                            key_json(failed));
    case RecoveryOutcome::End::no_successor:
      return Reply::failure(kind_of_failure(outcome),
                            with_reason("Recovery attempted but no instance promoted", outcome.message),
                            key_json(failed));
    case RecoveryOutcome::End::recovered:
      break;
  }
  return Reply::done(with_errors("Recovery executed on " + failed.to_string(), outcome),
                     key_json(outcome.successor.value_or(failed)));
}

// What is known when the state has no record of the recovery.
state::Recovery record_of(const InstanceKey& failed, const RecoveryOutcome& outcome) {
  state::Recovery record;
  record.uid = outcome.uid;
  record.key = failed;
  record.successful = outcome.end == RecoveryOutcome::End::recovered;
  record.successor = outcome.successor.value_or(InstanceKey{});
  return record;
}

// The legacy answer of the commands that force a failover: the TopologyRecovery.
asio::awaitable<Reply> failed_over(const ApiServices& services, InstanceKey failed, RecoveryOutcome outcome) {
  auto record = record_of(failed, outcome);
  if (!outcome.uid.empty()) {
    state::RecoveryQuery query;
    query.uid = outcome.uid;
    auto found = co_await services.operators.recoveries(std::move(query));
    if (found && !found->empty()) {
      record = std::move(found->front());
    }
  }
  const Call call(services);
  const auto details = recovery_json(record, {call.view.now, call.settings->recovery_block});
  if (outcome.end == RecoveryOutcome::End::recovered) {
    co_return Reply::done(with_errors("Master failed over", outcome), details);
  }
  co_return Reply::failure(kind_of_failure(outcome), with_reason("Master not failed over", outcome.message), details);
}

std::string account_of(const RecoveryRequest& order, const RecoveryOutcome& outcome) {
  std::string text = order.requested_by.empty() ? "ordered" : "ordered by " + order.requested_by;
  if (order.accept_data_loss) {
    text += ", accepting data loss";
  }
  if (order.force) {
    text += ", overriding vetoes";
  }
  for (const auto& name : order.allow) {
    text += ", allowing " + name;
  }
  if (outcome.end != RecoveryOutcome::End::recovered) {
    return with_reason(text + ": not replaced", outcome.message);
  }
  const auto successor = outcome.successor.value_or(order.failed);
  const auto* const result = successor == order.failed ? " takes writes again" : " has taken its place";
  return with_errors(text + ": " + successor.to_string() + result, outcome);
}

Wanted switch_recoveries(const Call& call, state::SwitchRecoveries command, const std::string& verb) {
  return Change{{command, audit_line(call, verb + "-global-recoveries", {}, "")},
                [word = verb + "d"](const state::Answers&) {
                  return Reply::done("Globally " + word + " recoveries", json_text(word));
                }};
}

asio::awaitable<Reply> recover(const ApiServices& services, RequestContext context, RecoveryCommand command) {
  if (context.request.method == http::Method::head) {  // some clients look first whether a path is there
    co_return Reply::data("");
  }
  const Call before(services, context.user);  // afterwards the failed instance has left its cluster
  const auto request = request_of(before, context, command);
  if (!request) {
    co_return Reply::rejected(request.error());
  }
  const auto failed = request->failed;
  const bool dry_run = request->dry_run;
  auto order = *request;
  auto outcome = co_await services.recoveries.recover(std::move(order));
  if (outcome && !dry_run) {
    auto line = audit_line(before, std::string(to_string(command)), failed, account_of(*request, *outcome));
    co_await record_audit(services, std::move(line));
  }
  if (!outcome) {
    co_return Reply::unavailable(outcome.error(), key_json(failed));
  }
  Reply reply;
  if (dry_run) {
    reply = planned(failed, *outcome);
  } else if (is_forced(command)) {
    reply = co_await failed_over(services, failed, *outcome);
  } else {
    reply = recovered(failed, *outcome);
  }
  reply.has_errors = !dry_run && !reply.error && !outcome->errors.empty();
  reply.report = recovery_report_json(failed, *outcome);
  co_return reply;
}

}  // namespace

Command recovery(RecoveryCommand command) {
  return [command](const ApiServices& services, RequestContext context) {
    return recover(services, std::move(context), command);
  };
}

// A recovery of the instance's master, with the instance as the candidate.
asio::awaitable<Reply> make_master(const ApiServices& services, RequestContext context) {
  const Call call(services);
  const auto key = known_instance(call, context, "host", "port");
  const auto master = key ? call.topology->node(*call.topology->find(*key)).master : std::nullopt;
  if (!master) {
    co_return context.request.method == http::Method::head
        ? Reply::data("")
        : Reply::invalid(key ? key->to_string() + " is not a replica" : key.error().context);
  }
  const auto failed = call.topology->node(*master).key();
  context.parameters = {};
  context.parameters.add("host", failed.hostname);
  context.parameters.add("port", std::to_string(failed.port));
  context.parameters.add("candidateHost", key->hostname);
  context.parameters.add("candidatePort", std::to_string(key->port));
  const auto dry_run = is_set(context.request.query, "dry-run");
  const bool is_dry_run = !dry_run || *dry_run || context.request.method == http::Method::head;
  auto reply = co_await recover(services, std::move(context), RecoveryCommand::recover);
  const Call after(services);
  if (const auto index = after.topology->find(*key); index && !reply.error && !is_dry_run) {
    co_return Reply::done("Instance " + key->to_string() + " now made master",
                          instance_json(*after.topology, *index, after.view));
  }
  co_return reply;
}

asio::awaitable<Reply> check_recoveries(const ApiServices& services, RequestContext) {
  const auto disabled = co_await services.operators.recoveries_disabled();
  if (!disabled) {
    co_return Reply::unavailable(disabled.error());
  }
  const std::string word = *disabled ? "disabled" : "enabled";
  co_return Reply::done("Global recoveries " + word, json_text(word));
}

Wanted disable_recoveries(const Call& call, const RequestContext&) {
  return switch_recoveries(call, {true}, "disable");
}

Wanted enable_recoveries(const Call& call, const RequestContext&) {
  return switch_recoveries(call, {false}, "enable");
}

}  // namespace orchestrator::api::control
