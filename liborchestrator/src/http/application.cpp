// What happens to every request once.
#include "http/application.hpp"

#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <optional>
#include <utility>

#include "http/compression.hpp"
#include "http/forwarding.hpp"
#include "http/node_address.hpp"
#include "http/problem.hpp"
#include "http/url_prefix.hpp"

namespace orchestrator::http {
namespace {

namespace asio = boost::asio;

// Below this the gzip frame and the time cost more than the bytes they save.
constexpr std::size_t smallest_worth_compressing = 1024;
// For the counters only: nobody gets to see it.
constexpr unsigned client_has_gone = 499;

constexpr std::string_view page_not_found = "404 page not found";

using Clock = std::chrono::steady_clock;

std::string_view to_string(Method method) {
  switch (method) {
    case Method::get:
      return "GET";
    case Method::head:
      return "HEAD";
    case Method::post:
      return "POST";
    case Method::other:
      return "request";
  }
  return "request";
}

Response not_allowed(const Route* route) {
  auto response = text_response(405, "405 method not allowed");
  const bool takes_post = route != nullptr && route->effect == Effect::writes;
  response.headers.add("Allow", takes_post ? "GET, POST" : "GET, HEAD");
  return response;
}

bool allows(const Route& route, Method method) {
  switch (method) {
    case Method::get:
    case Method::head:
      return true;
    case Method::post:
      return route.effect == Effect::writes;
    case Method::other:
      return false;
  }
  return false;
}

bool is_cancellation(const std::exception& error) {
  const auto* system = dynamic_cast<const boost::system::system_error*>(&error);
  return system != nullptr && system->code() == asio::error::operation_aborted;
}

asio::awaitable<void> compress(Response& response) {
  auto text = response.body;
  auto packed = co_await gzipped(std::move(text));
  if (packed && packed->size() < response.body.size()) {
    response.body = std::move(*packed);
    response.headers.add("Content-Encoding", "gzip");
  }
}

// True as long as that leader leads, and for the patience after that.
std::function<bool()> while_it_leads(const Forwarding& forwarding, const std::string& uri) {
  return [&forwarding, uri, last_led = Clock::now()]() mutable {
    const auto leadership = forwarding.leadership();
    const auto* leader = std::get_if<LeaderAt>(&leadership);
    const auto now = Clock::now();
    if (leader != nullptr && leader->uri == uri) {
      last_led = now;
    }
    return now - last_led < forwarding.patience_with_former_leader;
  };
}

// Whether the answer of that leader is still of use to that client.
std::function<bool()> while_it_is_wanted(std::function<bool()> leads, std::function<bool()> client_is_there) {
  return
      [leads = std::move(leads), client_is_there = std::move(client_is_there)] { return client_is_there() && leads(); };
}

LeaderTrouble trouble_with(const LeaderAt& leader, const NoAnswer& no_answer) {
  switch (no_answer.outcome) {
    case NoAnswer::Outcome::not_done:
      return {503, "the leader " + leader.uri + " cannot be asked: " + no_answer.cause +
                       "; if this persists, check its HTTPAdvertise"};
    case NoAnswer::Outcome::unknown:
      return {502, "the leader " + leader.uri + " was asked and did not answer: " + no_answer.cause +
                       "; whether it was done is not known"};
  }
  return {};
}

}  // namespace

asio::awaitable<std::optional<std::string>> nobodys_claim(AccessClaim) {
  co_return std::nullopt;
}

asio::awaitable<Response> Application::handle(Request request) {
  struct InProgress {
    InProgress(std::shared_ptr<std::list<RunningRequest>> of, const Request& request) : all(std::move(of)) {
      RunningRequest started{std::string(to_string(request.method)) + " " + request.path, request.peer.address,
                             Clock::now(), nullptr};
      place = all->insert(all->end(), std::move(started));
    }
    ~InProgress() { all->erase(place); }
    std::shared_ptr<std::list<RunningRequest>> all;
    std::list<RunningRequest>::iterator place;
  };
  const InProgress in_progress(running_, request);
  const bool gzip = accepts_gzip(request.headers);
  const bool gets_problems = wants_problems(request.path);
  Response response;
  auto& running = *in_progress.place;
  try {
    response = co_await answer(std::move(request), running);
  } catch (const boost::system::system_error&) {  // cancelled: the server stops
    tell_cut_off(running);
    throw;
  }
  if (gets_problems) {
    response = as_problem(std::move(response));
  }
  response.is_repeatable = running.route == nullptr || running.route->effect == Effect::reads;
  hooks_.answered(running, response.status);
  if (response.body.size() >= smallest_worth_compressing && !response.headers.find("Content-Encoding")) {
    if (!response.headers.find("Vary")) {  // the leader has seen to it
      response.headers.add("Vary", "Accept-Encoding");
    }
    if (gzip) {
      co_await compress(response);
    }
  }
  co_return response;
}

asio::awaitable<Response> Application::answer(Request request, RunningRequest& running) {
  auto match = router_.find(request.path);
  running.route = match ? match->route : nullptr;
  auto caller = authenticate(request, running.route);
  if (auto* refusal = std::get_if<Response>(&caller)) {
    co_return std::move(*refusal);
  }
  if (!match) {
    co_return refusal_without_route(request);
  }
  const Route& route = *match->route;
  if (!allows(route, request.method)) {
    co_return not_allowed(&route);
  }
  if (auto refusal = refusal_of_action(route, request)) {
    co_return std::move(*refusal);
  }
  if (forwarding_ && route.answers == Answers::leader) {
    const auto leadership = forwarding_->leadership();
    if (const auto refusal = refusal_by_follower(route, request, leadership)) {
      co_return unavailable(request.path, *refusal);
    }
    if (const auto* known = std::get_if<LeaderAt>(&leadership)) {
      const auto& identity = std::get<Identity>(caller);
      // The leader may admit anybody, as during an upgrade.
      const bool is_judged_here = authenticator_.policy().method == AuthenticationMethod::local &&
                                  identity.api_token.empty() && !identity.claim;
      if (auto refusal = is_judged_here ? refusal_of_caller(route, request, identity) : std::nullopt) {
        co_return std::move(*refusal);
      }
      auto leader = *known;
      const auto standing = identity.standing;
      co_return co_await forward(route, std::move(request), std::move(leader), standing);
    }
  }
  auto claimed = std::get<Identity>(std::move(caller));
  const auto identity = co_await verified(route, std::move(claimed));
  if (!identity) {
    co_return invalid_token();
  }
  if (auto refusal = refusal_of_caller(route, request, *identity)) {
    co_return std::move(*refusal);
  }
  if (!hooks_.has_time_for(route)) {
    const LeaderTrouble busy{503, "orchestrator is overloaded; ask again, or ask about one cluster"};
    auto refusal = wants_problems(request.path) ? problem(busy.status, busy.cause) : hooks_.unavailable(busy);
    refusal.headers.add("Retry-After", "1");
    co_return refusal;
  }
  RequestContext context{
      std::move(request), std::move(match->parameters), identity->user,    identity->may_change, identity->clusters,
      identity->session,  identity->is_anonymous,       identity->may_read};
  context.may_administer = identity->may_change && identity->role.value_or(UserRole::admin) == UserRole::admin;
  auto response = co_await call(route, std::move(context));
  if (!identity->may_change) {
    hooks_.for_reader(response);
  }
  co_return response;
}

asio::awaitable<Response> Application::call(const Route& route, RequestContext context) {
  const auto path = context.request.path;
  try {
    co_return co_await call_handler(route.handler, std::move(context));
  } catch (const std::exception& error) {
    if (is_cancellation(error)) {
      throw;
    }
    co_return failure(path, error.what());
  } catch (...) {
    co_return failure(path, "an exception that is no std::exception");
  }
}

// Nothing when the request is to be answered here or forwarded.
std::optional<LeaderTrouble> Application::refusal_by_follower(const Route& route, const Request& request,
                                                              const Leadership& leadership) const {
  if (std::holds_alternative<ThisNodeLeads>(leadership)) {
    return std::nullopt;
  }
  if (was_forwarded(request)) {
    return LeaderTrouble{503, forwarding_->node_name +
                                  " was taken for the leader and is not; ask again; if this persists, "
                                  "the leader's HTTPAdvertise leads to another node"};
  }
  if (std::holds_alternative<NobodyLeads>(leadership) && route.effect == Effect::writes) {
    return LeaderTrouble{503, "no leader is known to " + forwarding_->node_name + " now; ask again"};
  }
  return std::nullopt;
}

asio::awaitable<Response> Application::forward(const Route& route, Request request, LeaderAt leader,
                                               Standing standing) {
  const auto path = request.path;
  const auto node = parse_node_address(leader.uri);
  if (!node) {
    co_return unavailable(path, {503, "the leader's HTTP address '" + leader.uri +
                                          "' (HTTPAdvertise) is not of the form http://host:port"});
  }
  Question question;
  question.method = request.method;
  question.target = std::move(request.target);
  question.headers = headers_for_leader(request, forwarding_->node_name);
  vouch(question.headers, leader.key, standing);
  question.body = std::move(request.body);
  question.effect = route.effect;
  const auto client_is_there = request.peer.is_there;
  question.still_wanted = while_it_is_wanted(while_it_leads(*forwarding_, leader.uri), client_is_there);
  auto address = *node;
  auto prefix = forwarding_->url_prefix;
  auto& client = *forwarding_->client;
  auto asked = co_await ask_below_prefix(client, std::move(address), std::move(question), std::move(prefix));
  auto& answer = asked.answer;
  if (auto* response = std::get_if<Response>(&answer)) {
    if (response->status == 404 && response->body.starts_with(page_not_found) &&
        !response->headers.find(url_prefix_field)) {
      co_return unavailable(path, {404, "the leader " + leader.uri + " has no " + path +
                                            ": it runs an older release, which may have another URLPrefix, or its "
                                            "HTTPAdvertise leads to another program"});
    }
    response->headers = headers_for_client(response->headers);
    co_return std::move(*response);
  }
  if (!client_is_there()) {
    co_return text_response(client_has_gone, "");
  }
  co_return unavailable(path, trouble_with(leader, std::get<NoAnswer>(answer)));
}

// A follower of an older release passes the text on to its client.
Response Application::refusal_without_route(const Request& request) const {
  if (request.method == Method::other) {
    return not_allowed(nullptr);
  }
  std::string text(page_not_found);
  if (!forwarding_) {
    return text_response(404, text);
  }
  const auto& prefix = forwarding_->url_prefix;
  if (was_forwarded(request)) {
    text += "; the leader's URLPrefix is \"" + prefix + "\"";
  }
  auto response = text_response(404, text);
  response.headers.add(std::string(url_prefix_field), prefix + "/");
  return response;
}

bool Application::wants_problems(std::string_view path) const {
  return hooks_.problems_below && path.starts_with(*hooks_.problems_below);
}

void Application::tell_cut_off(const RunningRequest& request) {
  const auto lasted = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - request.since);
  hooks_.log_failure(request.what + " of " + request.client + " was cut off after " + std::to_string(lasted.count()) +
                     " ms; what it has begun may be done or not");
}

Response Application::unavailable(const std::string& path, const LeaderTrouble& trouble) {
  hooks_.log_failure("HTTP request for " + path + " has no answer from the leader: " + trouble.cause);
  return wants_problems(path) ? problem(trouble.status, trouble.cause) : hooks_.unavailable(trouble);
}

Response Application::failure(const std::string& path, const std::string& cause) {
  hooks_.log_failure("HTTP request for " + path + " failed: " + cause);
  return wants_problems(path) ? problem(500, cause) : hooks_.failed(cause);
}

}  // namespace orchestrator::http
