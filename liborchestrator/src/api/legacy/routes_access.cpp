// Routes by which access tokens come into being and into a browser (AuthenticationMethod token).
#include <utility>

#include "api/access_token.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;

Response not_kept(Response response) {
  response.headers.add("Cache-Control", "no-store");
  return response;
}

// As the legacy program has it, an error with status 200.
Response not_acquired(const Call& call, const std::string& reason) {
  auto response = call.envelope.error("Cannot acquire access token: " + reason);
  response.status = 200;
  return not_kept(std::move(response));
}

asio::awaitable<Response> acquire(const ApiServices& services, RequestContext context, ApiPaths paths) {
  const Call call(services);
  const auto public_token = query_value(context, "publicToken");
  if (public_token.empty() || context.request.method == http::Method::head) {
    co_return not_acquired(call, "publicToken must be given, with GET or POST");
  }
  const auto token = co_await acquire_token(services, public_token);
  if (!token.error.empty()) {
    co_return not_acquired(call, token.error);
  }
  Response response = http::text_response(302, "Access token acquired");
  response.headers.add("Set-Cookie", token_cookie(token.cookie_value, paths.transport));
  response.headers.add("Location", paths.url_prefix + "/");
  co_return not_kept(std::move(response));
}

}  // namespace

void add_access_routes(RouteTable& routes, RouteTable& pages, const ApiPaths& paths) {
  routes.alter("access-token", control::generate_access_token);
  const auto run = [paths](const ApiServices& services, RequestContext context) {
    return acquire(services, std::move(context), paths);
  };
  pages.add_async("access-token", Access::anyone, Effect::writes, run);
}

void add_local_routes(RouteTable& routes) {
  routes.alter("access-token", control::generate_access_token, Access::anyone);
}

}  // namespace orchestrator::api
