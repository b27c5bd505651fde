// The steps of a request that decide whether its caller is let in.
#include <utility>

#include "http/application.hpp"
#include "http/forwarding.hpp"
#include "http/problem.hpp"
#include "http/request_origin.hpp"

namespace orchestrator::http {
namespace {

constexpr std::string_view how_to_identify =
    "act as root or as the node's user on its host, or use an API token, which root makes there with "
    "orchestrator -c create-api-token -name NAME -role ROLE (root of a rootless container needs one too). To admit "
    "everybody, as the Go program does, set \"AuthenticationMethod\": \"none\"";

// Looking a cookie up costs a query, which pages and health checks do without.
bool needs_identity(const Route& route) {
  return !route.is_public || route.access == Access::identified || route.effect == Effect::writes;
}

}  // namespace

boost::asio::awaitable<std::optional<Identity>> no_api_tokens(std::string) {
  co_return std::nullopt;
}

std::variant<Identity, Response> Application::authenticate(const Request& request, const Route* route) {
  if (route != nullptr && route->access == Access::unauthenticated) {
    return Identity{};
  }
  using HostCheck = AuthenticationPolicy::HostCheck;
  const auto& policy = authenticator_.policy();
  const bool checks_host =
      policy.host_check == HostCheck::all ||
      (policy.host_check == HostCheck::browsers && is_from_browser(request) && !authenticator_.has_node_key(request));
  if (checks_host && !is_allowed_host(request.host, policy.allowed_hosts)) {
    return text_response(403, "403 forbidden: the Host of the request is not in HTTPAllowedHosts");
  }
  auto identity = authenticator_.identify(request);
  const auto credentials = request.headers.find("Authorization");
  const auto address = without_port(request.peer.address);
  const auto now = std::chrono::steady_clock::now();
  // The right password is refused too, or the answer would tell it from a wrong one. API tokens cannot be guessed.
  const bool has_password = credentials && (!identity || identity->api_token.empty());
  if (has_password && failed_logins_.is_blocked(address, now)) {
    auto refusal = text_response(429, "429 too many failed logins from this address; try again in a minute");
    refusal.headers.add("Retry-After", std::to_string(FailedLogins::period.count()));
    return refusal;
  }
  if (identity) {
    return std::move(*identity);
  }
  if (credentials) {
    failed_logins_.record(address, *credentials, now);
    if (failed_logins_.is_blocked(address, now)) {
      hooks_.log_failure("too many failed logins from " + std::string(address) +
                         "; passwords from that address are refused for up to a minute");
    }
  }
  return authenticator_.refusal(request);
}

Response Application::invalid_token() const {
  auto refusal = text_response(401, "Not Authorized: the API token is unknown, expired or revoked");
  const auto method = authenticator_.policy().method;
  const bool has_dialog = method == AuthenticationMethod::basic || method == AuthenticationMethod::multi;
  refusal.headers.add("WWW-Authenticate", has_dialog ? R"(Basic realm="Authorization Required")" : "Bearer");
  return refusal;
}

std::optional<Response> Application::refusal_of_stranger(const Route& route, const Request& request,
                                                         const Identity& identity) const {
  if (identity.may_read || route.is_public) {
    return std::nullopt;
  }
  // After a restart, this node has a new key, which the others learn within a second.
  if (request.headers.find(node_key_field) && !authenticator_.has_node_key(request)) {
    const LeaderTrouble outdated{503,
                                 "the request is for another node, or for this one before its restart; ask again; if "
                                 "this persists, the leader's HTTPAdvertise leads to another node"};
    return wants_problems(request.path) ? problem(outdated.status, outdated.cause) : hooks_.unavailable(outdated);
  }
  auto refusal = text_response(401, "Not Authorized: this request has no identity; " + std::string(how_to_identify));
  refusal.headers.add("WWW-Authenticate", "Bearer");
  return refusal;
}

// A follower may not have a new token yet, and a server that waits for a shared database has none.
boost::asio::awaitable<std::optional<Response>> Application::refusal_of_unknown_token(const Request& request) {
  const auto leadership = forwarding_ && !was_forwarded(request) ? forwarding_->leadership() : ThisNodeLeads{};
  const auto* const known = std::get_if<LeaderAt>(&leadership);
  if (known == nullptr) {
    co_return invalid_token();
  }
  Request check = request;
  check.method = Method::get;
  check.path = check.target = forwarding_->url_prefix + forwarding_->token_check_path;
  const Route reading;
  auto leader = *known;
  auto answer = co_await forward(reading, std::move(check), std::move(leader), Standing::stranger);
  if (answer.status == 200) {
    co_return std::nullopt;
  }
  co_return answer;
}

boost::asio::awaitable<Admission> Application::admit(const Request& request) {
  const auto match = router_.find(request.path);
  auto caller = authenticate(request, match ? match->route : nullptr);
  Admission admission;
  if (auto* refusal = std::get_if<Response>(&caller)) {
    admission.refusal = std::move(*refusal);
  } else if (!match) {
    admission.refusal = refusal_without_route(request);
  } else {
    auto claimed = std::get<Identity>(std::move(caller));
    const Route& route = *match->route;
    const auto identity = co_await verified(route, std::move(claimed));
    admission.is_trusted = identity && identity->may_change;
    if (!identity) {
      admission.refusal = co_await refusal_of_unknown_token(request);
    } else if (!identity->claim || route.answers == Answers::here) {  // else the leader may know the cookie
      admission.refusal = refusal_of_stranger(route, request, *identity);
    }
  }
  if (admission.refusal && wants_problems(request.path)) {
    admission.refusal = as_problem(std::move(*admission.refusal));
  }
  co_return admission;
}

// Runs on the node that is asked, before it forwards. The routes that answer with problems take only a POST of JSON,
// which no foreign page can send.
std::optional<Response> Application::refusal_of_action(const Route& route, const Request& request) const {
  if (!route.acts()) {
    // The page cannot see the answer, but some of these routes search binary logs or wait for a server.
    if (route.access == Access::authorized && request.headers.find("Sec-Fetch-Site").value_or("").ends_with("-site")) {
      return text_response(403, "403 forbidden: this route refuses the pages of other sites");
    }
    return std::nullopt;
  }
  if (authenticator_.policy().mutations == Mutations::refused) {
    return unauthorized(request);
  }
  if (wants_problems(request.path)) {
    return std::nullopt;
  }
  if (request.method == Method::head && !route.handles_head) {
    auto refusal = text_response(405, "405 method not allowed");
    refusal.headers.add("Allow", "GET, POST");
    return refusal;
  }
  if (may_be_cross_site(request)) {
    return text_response(403,
                         "403 forbidden: this route changes something and refuses browsers; use the web "
                         "interface, orchestrator-client or curl");
  }
  return std::nullopt;
}

// Nothing for an API token that is not valid.
boost::asio::awaitable<std::optional<Identity>> Application::verified(const Route& route, Identity identity) {
  const bool has_token = !identity.api_token.empty();
  if (!has_token && !(identity.claim && needs_identity(route))) {
    co_return identity;
  }
  const bool allows_changes = authenticator_.policy().mutations == Mutations::allowed;
  if (has_token || identity.claim->public_token.empty()) {
    auto token = has_token ? identity.api_token : identity.claim->secret;
    auto holder = co_await hooks_.api_token_holder(std::move(token));
    if (holder) {
      holder->may_change = holder->role > UserRole::viewer && allows_changes;
    }
    if (holder || has_token) {  // an outdated cookie must not keep a browser from the login page
      co_return holder;
    }
    co_return identity;
  }
  auto claim = *identity.claim;
  const auto owner = co_await hooks_.token_owner(std::move(claim));
  if (owner) {
    identity.user = *owner;
    identity.may_read = true;
    identity.may_change = allows_changes;
    identity.session = identity.claim->public_token;
  }
  co_return identity;
}

std::optional<Response> Application::refusal_of_caller(const Route& route, const Request& request,
                                                       const Identity& identity) const {
  if (auto refusal = refusal_of_stranger(route, request, identity)) {
    return refusal;
  }
  if (identity.role && *identity.role < route.least_role()) {
    return unauthorized(request, "this needs the role " + std::string(role_name(route.least_role())) +
                                     ", and the caller has the role " + std::string(role_name(*identity.role)));
  }
  if (!identity.clusters.empty() && route.scope == Scope::fleet) {
    return unauthorized(request, "the API token is limited to the clusters " + identity.clusters +
                                     ", and this request is not; name a cluster, or use a token for all clusters");
  }
  const auto& policy = authenticator_.policy();
  const bool is_local = policy.method == AuthenticationMethod::local;
  if (identity.may_change || !(route.access == Access::authorized || (route.acts() && policy.is_strict))) {
    return std::nullopt;
  }
  const bool lacks_identity = is_local && policy.mutations == Mutations::allowed;
  return unauthorized(request,
                      lacks_identity ? "other local users may only read; " + std::string(how_to_identify) : "");
}

Response Application::unauthorized(const Request& request, const std::string& reason) const {
  const auto text = reason.empty() ? "Unauthorized" : "Unauthorized: " + reason;
  return wants_problems(request.path) ? problem(403, text) : hooks_.unauthorized(text);
}

}  // namespace orchestrator::http
