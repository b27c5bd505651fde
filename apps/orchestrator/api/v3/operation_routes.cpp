// The servers are named in the path, where the limits of a token apply; the options are in the body.
#include "api/v3/operation_routes.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "api/operation_order.hpp"
#include "api/plan_json.hpp"
#include "api/v3/action.hpp"
#include "http/problem.hpp"

namespace orchestrator::web {

namespace {

// The options as read_order() takes them.
topology::Result<http::Query> operation_options(const std::string& body) {
  constexpr std::array<std::string_view, 3> flags{"dryRun", "force", "acceptDataLoss"};
  constexpr std::array<std::string_view, 4> texts{"value", "channel", "pattern", "tag"};
  boost::system::error_code error;
  const auto value = boost::json::parse(body, error);
  if (error || !value.is_object()) {
    return topology::make_error(topology::Errc::parse_error, "The body must be a JSON object");
  }
  http::Query options;
  for (const auto& field : value.get_object()) {
    const std::string name(field.key());
    if (field.value().is_bool() && std::ranges::count(flags, name) > 0) {
      options[name] = boost::json::serialize(field.value());
    } else if (field.value().is_string() && std::ranges::count(texts, name) > 0) {
      options[name] = field.value().get_string();
    } else {
      return topology::make_error(topology::Errc::parse_error,
                                  "Unknown field or wrong type: " + name + "; nothing was done");
    }
  }
  return options;
}

boost::asio::awaitable<http::Response> run_operation(const api::ApiServices& services, http::RequestContext context) {
  if (auto refused = refusal_of_action(context.request)) {
    co_return std::move(*refused);
  }
  const auto* const row = topology::operations::find_operation(context.parameters["operation"]);
  if (row == nullptr) {
    co_return http::problem(404, "There is no operation " + context.parameters["operation"]);
  }
  auto options = operation_options(context.request.body);
  if (!options) {
    co_return http::problem(400, options.error().context);
  }
  for (auto& [name, text] : *options) {
    context.request.query[name] = std::move(text);
  }
  const auto order = read_order(api::Call(services), *row, context);
  if (!order) {
    co_return http::problem(422, order.error().context);
  }
  const auto answer = co_await perform(services, *order, context.user);
  if (!answer || !answer->is_ok) {
    co_return answer ? http::problem(422, answer->message) : http::problem(503, answer.error().message());
  }
  api::JsonWriter out;
  out.begin_object()
      .key("message")
      .text(answer->message)
      .key("report")
      .raw(answer_json(api::Call(services), *order, *answer));
  co_return api::json_response(out.end_object().take());
}

}  // namespace

void add_operation_actions(api::RouteTable& routes) {
  for (const std::string destination : {"", "/:designatedHost/:designatedPort"}) {
    routes.add_async("operations/:operation/:host/:port" + destination, http::Access::authorized, http::Effect::writes,
                     run_operation);
  }
  routes.read("operations", [](const api::Call& call, const http::RequestContext&) {
    return api::json_response(api::running_json(call.services.operations.running()));
  });
}

}  // namespace orchestrator::web
