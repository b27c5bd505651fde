// The routes behind the login page.
#include "api/v3/login_routes.hpp"

#include <functional>
#include <utility>

#include "api/access_token.hpp"
#include "api/api_token.hpp"
#include "api/route_table.hpp"
#include "api/v3/action.hpp"
#include "http/problem.hpp"

namespace orchestrator::web {
namespace {

using http::AuthenticationMethod;
using Transport = http::Peer::Transport;
using Services = std::shared_ptr<const api::ApiServices>;

std::string_view name_of(AuthenticationMethod method) {
  switch (method) {
    case AuthenticationMethod::local:
      return "local";
    case AuthenticationMethod::none:
      return "none";
    case AuthenticationMethod::basic:
      return "basic";
    case AuthenticationMethod::multi:
      return "multi";
    case AuthenticationMethod::proxy:
      return "proxy";
    case AuthenticationMethod::token:
      return "token";
    case AuthenticationMethod::oauth:
      return "oauth";
  }
  return "";
}

http::Response caller(const Services& services, const http::RequestContext& context) {
  const auto settings = services->settings();
  api::JsonWriter out;
  out.begin_object().key("user").text(context.user).key("mayChange").boolean(context.may_change);
  out.key("mayRead").boolean(context.may_read).key("mayAdminister").boolean(context.may_administer);
  out.key("method").text(name_of(settings->authentication));
  out.key("isServerReadOnly").boolean(settings->mutations == http::Mutations::refused);
  return api::json_response(out.end_object().take());
}

http::Response with_cookie(http::Response response, std::string cookie) {
  response.headers.add("Set-Cookie", std::move(cookie));
  response.headers.add("Cache-Control", "no-store");
  return response;
}

boost::asio::awaitable<http::Response> log_in(Transport transport, const api::ApiServices& services,
                                              http::RequestContext context) {
  if (auto refused = refusal_of_action(context.request)) {
    co_return std::move(*refused);
  }
  const auto texts = texts_of(context.request.body, {"publicToken"});
  if (!texts) {
    co_return http::problem(400, "The body must be a JSON object with the text publicToken");
  }
  const auto& public_token = texts->front();
  if (public_token.starts_with(http::api_token_prefix)) {
    const auto holder = co_await api::api_token_holder(services, public_token);
    if (!holder || !holder->clusters.empty()) {
      co_return http::problem(422, "The API token is unknown, expired, revoked or limited to some clusters");
    }
    co_return with_cookie(action_done("Logged in"), api::token_cookie(public_token, transport));
  }
  const auto token = co_await api::acquire_token(services, public_token);
  if (!token.error.empty()) {
    co_return http::problem(422, "Cannot acquire access token: " + token.error);
  }
  co_return with_cookie(action_done("Logged in"), api::token_cookie(token.cookie_value, transport));
}

boost::asio::awaitable<http::Response> log_out(Transport transport, const api::ApiServices& services,
                                               http::RequestContext context) {
  if (auto refused = refusal_of_action(context.request)) {
    co_return std::move(*refused);
  }
  if (!context.session.empty()) {
    const auto error = co_await api::revoke_session(services, context.session, context.user);
    if (!error.empty()) {
      co_return http::problem(503, "Cannot log out: " + error);
    }
  }
  co_return with_cookie(action_done("Logged out"), api::token_cookie("", transport));
}

// A browser sends the same user and password until they are refused (seen in Chromium), so refusing `readonly` is the
// only way to have it ask again.
http::Response switch_user(const Services& services, const http::RequestContext& context) {
  const auto settings = services->settings();
  const bool could_do_more = settings->authentication == AuthenticationMethod::multi &&
                             settings->mutations == http::Mutations::allowed && !context.may_change;
  if (could_do_more) {
    return http::basic_challenge();
  }
  auto response = http::text_response(302, "Back to the login page");
  response.headers.add("Location", "login");
  return response;
}

}  // namespace

void add_login_routes(http::Router& router, const std::shared_ptr<const api::ApiServices>& services,
                      const api::ApiPaths& paths) {
  using http::Access;
  using http::Effect;
  const auto base = paths.url_prefix + "/api/v3/";
  // The leader decides who may act.
  http::Route who{base + "caller", Access::identified, Effect::reads,
                  http::SyncHandler(std::bind_front(caller, services))};
  who.scope = http::Scope::node;
  who.is_public = true;
  router.add(std::move(who));
  api::RouteTable routes(router, services, base);
  routes.add_async("login", Access::anyone, Effect::writes, std::bind_front(log_in, paths.transport));
  routes.add_async("logout", Access::anyone, Effect::writes, std::bind_front(log_out, paths.transport));
  router.add({paths.url_prefix + "/web/switch-user", Access::identified, Effect::reads,
              http::SyncHandler(std::bind_front(switch_user, services)), http::Answers::here});
}

}  // namespace orchestrator::web
