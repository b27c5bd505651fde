// The commands drain, undrain and retire. The supervisor changes the servers; the publishing targets are checked here.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/control/confirmation.hpp"
#include "api/control/operation_order.hpp"
#include "api/request_values.hpp"
#include "api/token_scope.hpp"
#include "orchestrator/detail/text.hpp"
#include "shared/simple_duration.hpp"
#include "state/retired_servers.hpp"
#include "topology/text.hpp"
#include "wire/write.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;
using topology::Errc;
using topology::supervisor::DrainRequest;

namespace {

// Of a data center, a token for some clusters gets only their servers.
std::optional<Reply> read_drained_servers(const Call& call, const RequestContext& context, DrainRequest& request) {
  const auto& fleet = *call.topology;
  const auto& data_center = query_value(context, "dc");
  const auto names = words_of(query_value(context, "instances"), ", ");
  const auto is_covered = [&](const topology::Node& node) {
    return context.clusters.empty() || covers_cluster(call, node.cluster, context.clusters);
  };
  const auto out_of_scope = [&] {
    return Reply::failure(
        ControlErrc::access_denied,
        "Unauthorized: the API token is limited to known instances of the clusters " + context.clusters);
  };
  if (names.empty() && data_center.empty() && !context.clusters.empty()) {
    return out_of_scope();
  }
  if (request.kind == DrainRequest::Kind::retire && (names.empty() || !data_center.empty())) {
    return Reply::invalid("name each server to retire (instances); nothing was done");
  }
  if (names.empty() == data_center.empty()) {
    return Reply::invalid("name either servers (instances) or a data center (dc); nothing was done");
  }
  for (const auto name : names) {
    const auto key = topology::parse_instance_key(name, call.settings->default_port);
    const auto index = key ? fleet.find(known_key(*key, call.services.fleet, fleet)) : std::nullopt;
    if (!context.clusters.empty() && !(index && is_covered(fleet.node(*index)))) {
      return out_of_scope();
    }
    if (!index) {
      return Reply::failure(ControlErrc::not_found, "Cannot read instance: " + std::string(name));
    }
    request.servers.push_back(fleet.node(*index).key());
  }
  for (const auto& node : fleet.nodes()) {
    if (names.empty() && node.instance() != nullptr && node.instance()->attributes.data_center == data_center &&
        is_covered(node)) {
      request.servers.push_back(node.key());
    }
  }
  if (request.servers.empty()) {
    return Reply::failure(ControlErrc::not_found, "No server is in data center " + data_center +
                                                      "; see DataCenterPattern and DetectDataCenterQuery");
  }
  return std::nullopt;
}

std::optional<Reply> read_drain_options(const RequestContext& context, topology::supervisor::DrainOptions& options) {
  for (const auto& [name, flag] : {std::pair("dry-run", &options.dry_run), std::pair("force", &options.force),
                                   std::pair("accept-data-loss", &options.accept_data_loss)}) {
    const auto given = is_set(context.request.query, name);
    if (!given) {
      return Reply::rejected(given.error());
    }
    *flag = *given;
  }
  for (const auto& [name, length] :
       {std::pair("duration", &options.duration), std::pair("timeout", &options.timeout)}) {
    const auto& text = query_value(context, name);
    const auto given = text.empty() ? *length : parse_simple_duration(text);
    if (!given) {
      return Reply::rejected(given.error());
    }
    *length = given->count() > 0 ? *given : *length;
  }
  const auto allowed = allowed_refusals(context);
  if (!allowed) {
    return Reply::rejected(allowed.error());
  }
  const auto& owner = query_value(context, "owner");
  options.allow = *allowed;
  options.owner = !owner.empty() ? owner : !context.user.empty() ? context.user : "drain";
  options.tag = query_value(context, "tag").substr(0, 100);
  return std::nullopt;
}

// Which store or proxy may still send clients to the server; "" if none does.
asio::awaitable<std::string> find_stale_route(const ApiServices& services, topology::InstanceKey server) {
  const auto fleet = services.fleet.topology();
  const auto index = fleet->find(server);
  if (!index) {
    co_return std::string();
  }
  const std::optional cluster = fleet->node(*index).cluster;
  const auto stores = co_await services.masters.status(fleet, cluster);
  if (!stores) {
    co_return stores.error().message();
  }
  const auto lists_it = [name = server.to_string()](const StoredReplicas& each) {
    return !each.is_in_step || std::ranges::count(words_of(each.healthy, ","), name) > 0;
  };
  for (const auto& store : *stores) {
    if (!store.error.empty() || !std::ranges::all_of(store.clusters, &StoredMaster::is_in_step) ||
        std::ranges::any_of(store.replicas, lists_it)) {
      co_return store.store + " is not up to date";
    }
  }
  co_return std::string();
}

asio::awaitable<std::string> await_routes(const ApiServices& services, std::vector<topology::InstanceKey> servers) {
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (!servers.empty()) {
    const auto stale = co_await find_stale_route(services, servers.back());
    if (stale.empty()) {
      servers.pop_back();
    } else if (std::chrono::steady_clock::now() >= deadline) {
      co_return "Clients may still reach the drained servers: " + stale +
          "; see orchestrator-client kv-status, then repeat the command";
    } else {
      asio::steady_timer timer(executor, std::chrono::milliseconds(200));
      co_await timer.async_wait(asio::use_awaitable);
    }
  }
  co_return std::string();
}

// A detached server has stale data, so its clients must have gone.
asio::awaitable<topology::Result<void>> prepare_detachment(const ApiServices& services, const DrainRequest& request) {
  std::string failure;
  if (!request.options.force) {
    failure = co_await await_routes(services, request.servers);
  }
  if (failure.empty()) {
    std::vector<state::Command> commands;
    for (const auto& server : request.servers) {
      commands.emplace_back(state::PutKeyValue{{state::retired_server_key(server), "retired"}});
    }
    const auto stored = co_await services.operators.apply(std::move(commands));
    failure = stored ? "" : stored.error().message();
  }
  co_return failure.empty() ? topology::Result<void>() : topology::make_error(Errc::busy, failure);
}

std::vector<state::Command> drain_audit(const Call& call, const DrainRequest& request,
                                        const topology::supervisor::DrainReport& report, const std::string& failure) {
  std::vector<state::Command> entries;
  for (const auto& server : report.servers) {
    auto steps = report.steps;
    std::erase_if(steps, [&](const std::string& step) {
      return report.servers.size() > 1 && !step.contains(server.to_string());
    });
    const auto text = fmt::format("{}{}{}{}", fmt::join(steps, "; "), request.options.force ? " (forced)" : "",
                                  failure.empty() ? "" : ". ", failure);
    entries.push_back(audit_line(call, std::string(command_name(request.kind)), server, topology::log_text(text)));
  }
  return entries;
}

asio::awaitable<Reply> carry_out_drain(const Call& call, DrainRequest request, OperationRecord& record) {
  const auto& services = call.services;
  const auto kind = request.kind;
  const bool drains = kind == DrainRequest::Kind::drain;
  const bool retires = kind == DrainRequest::Kind::retire;
  const std::string name(command_name(kind));
  request.before_detach = [&] { return prepare_detachment(services, request); };
  const auto result = co_await services.operations.drain(request);
  if (!result) {
    co_await record.end(Reply::unavailable(result.error()), {});
    co_return Reply::unavailable(result.error());
  }
  const auto& report = result->report;
  const auto& options = request.options;
  auto failure = result->error.code ? fmt::format("Cannot {}: {}", name, result->error.context) : "";
  if (failure.empty() && drains && !options.dry_run && !options.force) {
    failure = co_await await_routes(services, report.servers);
  } else if (failure.empty() && retires && !options.dry_run) {
    const auto recorded = co_await services.fleet.recorded();
    failure = recorded ? "" : recorded.error().message();
  }
  const bool has_acted = !options.dry_run && !report.steps.empty();
  auto reply = Reply::done(options.dry_run ? "Dry run, nothing was changed"
                           : drains        ? "The servers can be stopped"
                           : retires       ? "The servers are retired"
                                           : "The servers are in service");
  if (!failure.empty()) {
    // A node that no longer leads cannot know the outcome.
    // An abort may have come during a wait, after steps of an earlier request.
    reply = Reply::failure(!options.dry_run && !services.operations.leads()    ? ControlErrc::outcome_unknown
                           : has_acted || result->error.code == Errc::canceled ? ControlErrc::failed
                                                                               : ControlErrc::refused,
                           failure);
    reply.refusal = result->error.refusal;
  }
  reply.details = reply.report = wire::json_of(report);
  co_await record.end(reply, has_acted ? drain_audit(call, request, report, failure) : std::vector<state::Command>());
  co_return reply;
}

asio::awaitable<Reply> run_drain(const ApiServices& services, RequestContext context, DrainRequest::Kind kind) {
  OperationRecord record(services, context, OperationRecord::Kind::drain);
  if (auto earlier = co_await record.join()) {
    co_return std::move(*earlier);
  }
  DrainRequest request;
  request.kind = kind;
  request.requested_by = context.user;
  request.is_wanted = record.is_wanted();
  for (const auto& rejected :
       {read_drained_servers(Call(services), context, request), read_drain_options(context, request.options)}) {
    if (rejected) {
      co_return *rejected;
    }
  }
  const auto expected = record.continues() ? "" : query_value(context, "expectedTopology");
  if (request.options.dry_run || !expected.empty()) {
    co_await refresh_servers(services, request.servers);
  }
  const Call call(services, context.user);
  if (auto outdated = expected.empty() ? "" : reason_for_new_dry_run(call, request.servers, expected);
      !outdated.empty()) {
    co_return Reply::failure(ControlErrc::refused, std::move(outdated));
  }
  if (!request.options.dry_run) {
    if (const auto begun = co_await record.begin(call, std::string(command_name(kind)), request.servers.front());
        !begun) {
      co_return Reply::unavailable(begun.error());
    }
    request.options.id = record.id();
  }
  auto reply = co_await carry_out_drain(call, request, record);
  reply.topology_version = request.options.dry_run ? topology_version(call, request.servers) : "";
  co_return reply;
}

}  // namespace

asio::awaitable<Reply> drain(const ApiServices& services, RequestContext context) {
  return run_drain(services, std::move(context), DrainRequest::Kind::drain);
}

asio::awaitable<Reply> undrain(const ApiServices& services, RequestContext context) {
  return run_drain(services, std::move(context), DrainRequest::Kind::undrain);
}

asio::awaitable<Reply> retire_servers(const ApiServices& services, RequestContext context) {
  return run_drain(services, std::move(context), DrainRequest::Kind::retire);
}

}  // namespace orchestrator::api::control
