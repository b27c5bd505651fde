// The route by which an old master becomes a replica of the new one.
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/objects.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;
using http::RequestContext;
using http::Response;
using topology::Result;

Result<RejoinOrder> order_of(const Call& call, const RequestContext& context) {
  const auto key = instance_key(context.parameters, call.services.fleet, *call.topology);
  if (!key) {
    return key.error();
  }
  const auto dry_run = is_set(context.request.query, "dry-run");
  const auto accept_data_loss = is_set(context.request.query, "accept-data-loss");
  const auto force = is_set(context.request.query, "force");
  for (const auto* flag : {&dry_run, &accept_data_loss, &force}) {
    if (!*flag) {
      return flag->error();
    }
  }
  if (*accept_data_loss) {
    return topology::make_error(topology::Errc::invalid_argument,
                                "a server cannot rejoin with transactions that its master lacks; nothing was done");
  }
  return RejoinOrder{.instance = *key, .dry_run = *dry_run, .force = *force};
}

asio::awaitable<Response> rejoin(const ApiServices& services, RequestContext context) {
  if (context.request.method == http::Method::head) {  // some clients look first whether a path is there
    co_return json_response("");
  }
  const auto order = order_of(Call(services), context);
  if (!order) {
    co_return Call(services).envelope.error(order.error().context);
  }
  auto wanted = *order;
  const auto outcome = co_await services.rejoining.rejoin(std::move(wanted));
  const Call call(services, context.user);
  if (!outcome) {
    co_return call.envelope.error(outcome.error().message());
  }
  if (!outcome->extra_transactions.empty()) {
    co_return call.envelope.error(outcome->message, texts_json(outcome->extra_transactions));
  }
  if (order->dry_run) {
    co_return call.envelope.ok("Dry run, nothing was changed: " + outcome->message, key_json(outcome->master));
  }
  auto line = audit_line(call, "rejoin", order->instance, outcome->message);
  co_await record_audit(services, std::move(line));
  co_return call.envelope.ok(outcome->message, key_json(outcome->master));
}

}  // namespace

void add_rejoin_routes(RouteTable& routes) {
  routes.add_async("rejoin/:host/:port", http::Access::authorized, http::Effect::writes, rejoin);
}

}  // namespace orchestrator::api
