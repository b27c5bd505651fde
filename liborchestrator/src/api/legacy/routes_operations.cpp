// The routes of planned operations, made from their table, with the legacy answers.
#include "api/api_token.hpp"
#include "api/cluster_health.hpp"
#include "api/control/commands.hpp"
#include "api/control/operation_order.hpp"
#include "api/objects.hpp"
#include "api/operation_names.hpp"
#include "api/plan_json.hpp"
#include "api/recovery_json.hpp"
#include "api/request_values.hpp"

namespace orchestrator::api {

namespace {

namespace asio = boost::asio;
namespace operations = topology::operations;
using http::RequestContext;
using http::Response;
using operations::Given;
using operations::OperationRow;
using operations::Report;

std::string moved_replicas_json(const Call& call, const Report& report) {
  std::vector<topology::NodeIndex> moved;
  for (const auto& replica : report.replicas) {
    if (const auto index = call.topology->find(replica.key); index && replica.error.empty()) {
      moved.push_back(*index);
    }
  }
  return instances_json(*call.topology, moved, call.view);
}

std::string equivalents_json(const Report& report) {
  JsonWriter out;
  out.begin_array();
  for (std::size_t at = 0; at < std::min(report.replicas.size(), report.lines.size()); ++at) {
    const auto coordinates = topology::parse_binlog_coordinates(report.lines[at]);
    if (coordinates) {
      write_key(out.begin_object().key("Key"), report.replicas[at].key);
      write_coordinates(out.key("Coordinates"), *coordinates);
      out.end_object();
    }
  }
  return out.end_array().take();
}

std::string legacy_details(const Call& call, const OperationOrder& order, const Report& report) {
  using operations::Answer;
  const auto& request = order.request;
  const auto index = call.topology->find(request.instance);
  switch (order.row->answer) {
    case Answer::instance:
    case Answer::moved:
      return index ? instance_json(*call.topology, *index, call.view) : "null";
    case Answer::instances:
      return moved_replicas_json(call, report);
    case Answer::yes_or_no:
      return key_json(request.destination.value_or(request.instance));
    case Answer::destination_key:
    case Answer::source_key:
    case Answer::promoted:
      return key_json(report.successor.value_or(request.destination.value_or(request.instance)));
    case Answer::value:
      return std::to_string(id_of(request.value).value_or(0));
    case Answer::lines:
      return texts_json(report.lines);
    case Answer::marker:
      return JsonWriter().text(report.lines.empty() ? "" : report.lines.front()).take();
    case Answer::equivalents:
      return equivalents_json(report);
    case Answer::recovery:
      break;
  }
  return "null";
}

asio::awaitable<std::string> takeover_json(const ApiServices& services, std::string uid) {
  state::RecoveryQuery query;
  query.uid = std::move(uid);
  const auto found = co_await services.operators.recoveries(std::move(query));
  const Call call(services);
  co_return found && !found->empty() ? recovery_json(found->front(), {call.view.now, call.settings->recovery_block})
                                     : "null";
}

asio::awaitable<Response> operate(const ApiServices& services, RequestContext context, const OperationRow& row) {
  if (context.request.method == http::Method::head) {  // some clients look first whether a path is there
    co_return json_response("");
  }
  OperationRecord record(services, context);
  if (auto earlier = co_await record.join()) {
    // An error without details means that the request may be sent without an id.
    const bool is_refusal = earlier->refusal == incomplete_upgrade;
    earlier->details = !earlier->report.empty() ? earlier->report : is_refusal ? "null" : R"({"End":"partial"})";
    co_return Call(services).envelope.answer(std::move(*earlier));
  }
  const auto order = read_order(Call(services), row, context);
  const auto wants_report = is_set(context.request.query, "report");
  if (!order || !wants_report) {
    co_return Call(services).envelope.error(order ? wants_report.error().context : order.error().context);
  }
  const auto answer = co_await perform(services, *order, record);
  const Call call(services);
  if (!answer) {
    co_return call.envelope.error(answer.error().message());
  }
  const auto& report = answer->result.report;
  const bool is_rejoin = row.name == "rejoin";  // its dry run is older than the reports
  std::string details = "null";
  if (*wants_report || (order->mode == RunMode::dry_run && !is_rejoin)) {
    details = answer->report;
  } else if (!answer->result.recovery_uid.empty()) {
    details = co_await takeover_json(services, answer->result.recovery_uid);
  } else if (answer->is_ok || report.end == operations::End::partial) {
    details = legacy_details(call, *order, report);
  } else if (!report.lines.empty()) {
    details = texts_json(report.lines);
  }
  auto reply = answer->reply();
  reply.details = std::move(details);
  co_return call.envelope.answer(std::move(reply));
}

Response running_operations(const Call& call, const RequestContext& context) {
  auto running = call.services.operations.running();
  std::erase_if(running, [&](const topology::supervisor::RunningOperation& each) {
    const auto& known = *call.topology;
    const auto node = known.find(each.request.instance);
    const auto is_visible = [&](topology::ClusterIndex cluster) {
      return is_among_clusters(known.cluster(cluster), context.clusters) ||
             is_among_clusters(known.cluster(home_cluster(call, former_masters(call), cluster)), context.clusters);
    };
    return !context.clusters.empty() && !(node && is_visible(known.node(*node).cluster));
  });
  return call.envelope.ok("", running_json(running));
}

// What follows the operation's name.
std::vector<std::string> paths_of(const OperationRow& row) {
  using operations::Value;
  std::vector<std::string> subjects{"/:host/:port"};
  if (row.is_for_cluster()) {
    subjects.emplace_back("/:clusterHint");
  }
  const auto* const value = row.value != Given::required || row.value_kind == Value::statement ? ""
                            : row.value_kind == Value::coordinates                             ? "/:logFile/:logPos"
                                                                                               : "/:value";
  std::vector<std::string> paths;
  for (const auto& subject : subjects) {
    if (row.destination != Given::required) {
      paths.push_back(subject + value);
    }
    if (row.destination != Given::none) {
      paths.push_back(subject + "/:designatedHost/:designatedPort" + value);
    }
  }
  return paths;
}

}  // namespace

void add_operation_routes(RouteTable& routes) {
  for (const auto& row : operations::table) {
    const auto handler = [&row](const ApiServices& services, RequestContext context) {
      return operate(services, std::move(context), row);
    };
    // The others show the content of logs, or hold a connection to the server.
    const bool is_public = row.kind == operations::Kind::can_replicate || row.kind == operations::Kind::errant_locate;
    const auto access = is_public ? http::Access::anyone : http::Access::authorized;
    const auto effect = row.changes_servers() ? http::Effect::writes : http::Effect::reads;
    for (const auto& name :
         {std::string(row.name), std::string(row.synonym), with_slave(row.name), with_slave(row.synonym)}) {
      for (const auto& path : name.empty() ? std::vector<std::string>() : paths_of(row)) {
        routes.add_async(name + path, access, effect, handler);
      }
    }
  }
  routes.alter("drain", control::drain);
  routes.alter("undrain", control::undrain);
  routes.alter("retire", control::retire_servers);
  routes.read("running-operations", running_operations);
  add_schema_change_routes(routes);
}

}  // namespace orchestrator::api
