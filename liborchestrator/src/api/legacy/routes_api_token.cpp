// Routes that create, list and revoke API tokens.
#include <utility>

#include "api/api_token.hpp"
#include "api/control/commands.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;

asio::awaitable<Response> list_api_tokens(const ApiServices& services, RequestContext) {
  std::string prefix(api_token_rows);
  const auto rows = co_await services.operators.stored_values(std::move(prefix));
  const Call call(services);
  if (!rows) {
    co_return call.envelope.error(rows.error().message());
  }
  JsonWriter out;
  out.begin_array();
  for (const auto& row : *rows) {
    if (const auto token = parse_api_token_row(row)) {
      out.begin_object().key("Name").text(token->name).key("Role").text(http::role_name(token->role));
      out.key("Clusters").text(token->clusters).key("CreatedBy").text(token->created_by);
      out.key("CreatedAt")
          .text(topology::rfc3339(token->created_at))
          .key("ExpiresAt")
          .text(topology::rfc3339(token->expires_at));
      out.key("Invalid").text(why_invalid(*token, services)).end_object();
    }
  }
  co_return call.envelope.ok("API tokens", out.end_array().take());
}

}  // namespace

void add_api_token_routes(RouteTable& routes) {
  routes.alter("create-api-token", control::create_api_token);
  routes.add_async("api-tokens", http::Access::authorized, http::Effect::reads, list_api_tokens);
  routes.alter("revoke-api-token", control::revoke_api_token);
}

}  // namespace orchestrator::api
