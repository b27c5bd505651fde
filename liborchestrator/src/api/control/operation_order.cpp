// The operation's row says which arguments there are.
#include "api/control/operation_order.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <sstream>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/plan_json.hpp"
#include "api/request_values.hpp"
#include "configuration/pattern.hpp"
#include "net/try.hpp"
#include "state/operation_end.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {

namespace operations = topology::operations;
using topology::InstanceKey;
using topology::Result;

namespace {

topology::Error bad_order(std::string reason) {
  return topology::make_error(topology::Errc::parse_error, std::move(reason));
}

Result<InstanceKey> master_to_replace(const Call& call, const http::RequestContext& context) {
  TRY_ASSIGN(const auto index, exact_cluster_index(context.parameters, call.services.fleet, *call.topology));
  const auto& cluster = call.topology->cluster(index);
  const auto& master = call.topology->node(call.topology->writable_master(cluster).value_or(cluster.root)).key();
  if (!context.request.query.contains("expected-master")) {
    return master;
  }
  const auto expected = topology::parse_instance_key(query_value(context, "expected-master"));
  if (!expected) {
    return bad_order("expected-master: " + expected.error().context);
  }
  if (known_key(*expected, call.services.fleet, *call.topology) != master) {
    return topology::make_error(topology::Errc::wrong_server, "the master is " + master.to_string() + ", not " +
                                                                  expected->to_string() + "; nothing was done");
  }
  return master;
}

// While the topology shows the source as part of the cluster, the caller names the server below it that is to be the
// master. The operation reports a value that is no address.
void read_source(const Call& call, const http::RequestContext& context, operations::Request& request) {
  const auto source = topology::parse_instance_key(request.value, call.settings->default_port);
  if (!source) {
    return;
  }
  request.value = source->to_string();
  const auto& path = context.parameters;
  const auto hint = topology::parse_instance_key(
      path.has("host") ? path["host"] + ":" + path["port"] : path["clusterHint"], call.settings->default_port);
  const auto& fleet = *call.topology;
  const auto named = hint ? fleet.find(known_key(*hint, call.services.fleet, fleet)) : std::nullopt;
  if (named && fleet.node(*named).master &&
      fleet.node(*named).master == fleet.find(known_key(*source, call.services.fleet, fleet))) {
    request.instance = fleet.node(*named).key();
  }
}

Result<void> read_options(const http::RequestContext& context, OperationOrder& order) {
  const auto& query = context.request.query;
  constexpr auto flags = std::to_array<std::string_view>({"dry-run", "force", "accept-data-loss", "report"});
  constexpr auto texts =
      std::to_array<std::string_view>({"channel", "pattern", "tag", "value", "q", "expected-master", "allow", "id"});
  if (auto error = unknown_parameter(query, flags, texts); !error.empty()) {
    return bad_order(std::move(error));
  }
  if (order.row->value_kind != operations::Value::statement && !query_value(context, "q").empty()) {
    return bad_order(std::string(order.row->name) + " takes no q");
  }
  if (order.row->kind != operations::Kind::takeover && query.contains("expected-master")) {
    return bad_order(std::string(order.row->name) + " takes no expected-master");
  }
  bool is_dry_run = false;
  for (const auto& [name, flag] : {std::pair("dry-run", &is_dry_run), std::pair("force", &order.request.force),
                                   std::pair("accept-data-loss", &order.request.accept_data_loss)}) {
    TRY_ASSIGN(const auto given, is_set(query, name));
    *flag = given;
  }
  TRY_ASSIGN(auto allowed, allowed_refusals(context));
  order.request.allow = std::move(allowed);
  order.mode = is_dry_run ? RunMode::dry_run : RunMode::carry_out;
  if (order.request.accept_data_loss && order.row->kind == operations::Kind::rejoin) {
    return bad_order("a server cannot rejoin with transactions that its master lacks; nothing was done");
  }
  order.request.tag = query_value(context, "tag").substr(0, 100);
  if (const auto channel = query.find("channel"); channel != query.end()) {
    order.request.channel = channel->second;
  }
  const auto& text = query_value(context, "pattern");
  if (text.empty()) {
    return {};
  }
  if (order.row->scope != operations::Scope::replicas) {
    return bad_order(std::string(order.row->name) + " takes no pattern");
  }
  auto compiled = Pattern::compile(text);
  if (!compiled.pattern) {
    return bad_order("pattern: " + compiled.error);
  }
  order.request.selects = [pattern = std::move(*compiled.pattern)](const InstanceKey& key) {
    return pattern.matches(key.to_string());
  };
  return {};
}

std::string answer_json(const Call& call, const OperationOrder& order, const operations::Report& report) {
  const auto moved = std::ranges::find(report.replicas, order.request.instance, &operations::ReplicaResult::key);
  const auto index = call.topology->find(order.request.instance);
  const auto master = index ? call.topology->node(*index).master : std::nullopt;
  const auto source = moved != report.replicas.end() ? moved->source
                      : master                       ? call.topology->node(*master).key()
                                                     : InstanceKey();
  return report_json(order.request, source, report);
}

state::Command audit_entry(const Call& before, const OperationOrder& order, const operations::Report& report) {
  const auto outcome = report.end == operations::End::done ? std::string() : std::string(to_string(report.end)) + ": ";
  const auto successor =
      report.is_promoted && report.successor ? " to " + report.successor->to_string() : std::string();
  std::string overrides = order.request.force ? " (forced)" : "";
  overrides += order.request.accept_data_loss ? " (data loss accepted)" : "";
  for (const auto& name : order.request.allow) {
    overrides += " (allowed: " + name + ")";
  }
  // The answer to a switchover keeps the words of the Go program, which suggest a failure.
  auto message = report.message;
  if (order.row->kind == operations::Kind::takeover && message.starts_with(order.row->done)) {
    message.replace(0, order.row->done.size(), "Master switched over");
  }
  return audit_line(before, order.request.operation, order.request.instance,
                    topology::log_text(outcome + message + successor + overrides));
}

}  // namespace

Reply OperationAnswer::reply() const {
  return {.error = state::failure_of(result.report),
          .message = message,
          .has_errors = result.report.has_errors(),
          .refusal = std::string(result.report.error.refusal)};
}

Reply OperationAnswer::full_reply() const {
  auto full = reply();
  full.report = report;
  full.message = full.error ? state::with_details(message, result.report) : message;
  return full;
}

Result<std::vector<std::string>> allowed_refusals(const http::RequestContext& context) {
  auto text = query_value(context, "allow");
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(text);
  std::vector<std::string> names(std::istream_iterator<std::string>{words}, {});
  if (const auto checked = topology::check_refusal_names(names); !checked) {
    return bad_order(checked.error().context + "; nothing was done");
  }
  return names;
}

Result<InstanceKey> known_instance(const Call& call, const http::RequestContext& context, std::string_view host,
                                   std::string_view port) {
  http::PathParameters parameters;
  parameters.add("host", context.parameters[host]);
  parameters.add("port", context.parameters[port]);
  auto key = instance_key(parameters, call.services.fleet, *call.topology);
  if (key && !call.topology->find(*key)) {
    return topology::make_error(topology::Errc::invalid_argument, "Cannot read instance: " + key->to_string());
  }
  return key;
}

Result<OperationOrder> read_order(const Call& call, const operations::OperationRow& row,
                                  const http::RequestContext& context) {
  const auto& path = context.parameters;
  TRY_ASSIGN(const auto instance,
             row.is_for_cluster() ? master_to_replace(call, context) : known_instance(call, context, "host", "port"));
  OperationOrder order{&row, {row.name, instance}};
  order.request.requested_by = context.user;
  if (path.has("designatedHost")) {
    const auto destination = known_instance(call, context, "designatedHost", "designatedPort");
    if (!destination && row.kind == operations::Kind::takeover) {
      return topology::make_error(
          topology::Errc::invalid_argument,
          destination.error().context + " must be directly replicating from the master " + instance.to_string());
    }
    if (!destination) {
      return destination.error();
    }
    order.request.destination = *destination;
  }
  const bool has_q = row.value_kind == operations::Value::statement && !query_value(context, "q").empty();
  order.request.value = path.has("value")     ? path["value"]
                        : path.has("logFile") ? path["logFile"] + ":" + path["logPos"]
                                              : query_value(context, has_q ? "q" : "value");
  if (const auto& value = query_value(context, "value"); !value.empty() && value != order.request.value) {
    return bad_order("two different values were given; nothing was done");
  }
  if (row.value_kind == operations::Value::source) {
    read_source(call, context, order.request);
  }
  TRY(read_options(context, order));
  return order;
}

boost::asio::awaitable<Result<OperationAnswer>> perform(const ApiServices& services, OperationOrder order,
                                                        OperationRecord& record) {
  const Call before(services, order.request.requested_by);
  order.request.is_wanted = record.is_wanted();
  const bool changes = order.mode == RunMode::carry_out && order.row->changes_servers();
  if (changes) {
    CO_TRY(co_await record.begin(before, order.request.operation, order.request.instance));
    order.request.id = record.id();
  }
  auto result = co_await services.operations.run(order.request, order.mode);
  if (!result) {
    co_await record.end(Reply::unavailable(result.error()), {});
    co_return result.error();
  }
  OperationAnswer answer{std::move(*result), false, {}};
  const auto& report = answer.result.report;
  answer.is_ok = !state::failure_of(report);
  answer.message = report.message;
  answer.report = answer_json(Call(services), order, report);
  if (order.mode == RunMode::dry_run) {
    if (report.is_promoted && report.successor && answer.message.starts_with(order.row->done)) {
      answer.message.replace(
          0, order.row->done.size(),
          report.successor->to_string() + " would take the place of " + order.request.instance.to_string());
    }
    answer.message.insert(0, "Dry run, nothing was changed: ");
  }
  std::vector<state::Command> audit;
  if (changes && report.end != operations::End::refused) {
    audit.push_back(audit_entry(before, order, report));
  }
  co_await record.end(answer.full_reply(), std::move(audit));
  co_return answer;
}

boost::asio::awaitable<Reply> rejoin_command(const ApiServices& services, RequestContext context) {
  const auto order = read_order(Call(services), *operations::find_operation("rejoin"), context);
  if (!order) {
    co_return Reply::rejected(order.error());
  }
  OperationRecord record(services, context);
  const auto answer = co_await perform(services, *order, record);
  co_return answer ? answer->reply() : Reply::unavailable(answer.error());
}

}  // namespace orchestrator::api
