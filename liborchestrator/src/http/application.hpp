// What happens to every request once: authentication, routing, the way to the leader, authorization, the barrier for
// exceptions, compression.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "http/authentication.hpp"
#include "http/failed_logins.hpp"
#include "http/leader_client.hpp"
#include "http/leadership.hpp"
#include "http/message.hpp"
#include "http/router.hpp"
#include "http/server.hpp"

namespace orchestrator::http {

// Why a request that is the leader's has no answer from it.
struct LeaderTrouble {
  // 503: nothing was changed, the client may ask again. 502: whether it was done is not known.
  // 404: the leader has no such route.
  unsigned status = 503;
  std::string cause;  // for people; names the leader
};

[[nodiscard]] boost::asio::awaitable<std::optional<std::string>> nobodys_claim(AccessClaim claim);

[[nodiscard]] boost::asio::awaitable<std::optional<Identity>> no_api_tokens(std::string token);

// A request whose answer is being made.
struct RunningRequest {
  std::string what;    // method and path, without the query
  std::string client;  // his address; "" on a unix socket
  std::chrono::steady_clock::time_point since;
  const Route* route = nullptr;  // of the application's router; null until it is found, and when there is none
};

// The answers and sinks that differ between applications.
struct ApplicationHooks {
  // The answer to a caller who may not use the route.
  std::function<Response(const std::string& text)> unauthorized = [](const std::string& text) {
    return text_response(403, text);
  };
  // The answer when a handler threw; the text is meant for people.
  std::function<Response(const std::string& cause)> failed = [](const std::string&) {
    return text_response(500, "Internal server error");
  };
  // The answer when the leader was to answer and could not.
  std::function<Response(const LeaderTrouble&)> unavailable = [](const LeaderTrouble& trouble) {
    return text_response(trouble.status, trouble.cause);
  };
  // Paths that begin so get problem details (RFC 9457) instead of the three answers above, and of errors in plain text.
  std::optional<std::string> problems_below{};
  // The owner of the token; nothing when the claim is false. Must not throw, but when cancelled.
  std::function<boost::asio::awaitable<std::optional<std::string>>(AccessClaim)> token_owner = nobodys_claim;
  // User, role and clusters of an API token; nothing when it is not valid. Throws only when cancelled.
  std::function<boost::asio::awaitable<std::optional<Identity>>(std::string)> api_token_holder = no_api_tokens;
  // Changes an answer for a caller who may only read.
  std::function<void(Response&)> for_reader = [](Response&) {};
  // False answers 503 with Retry-After instead of calling the route. Must not block or throw.
  std::function<bool(const Route&)> has_time_for = [](const Route&) { return true; };
  // Told of each request that was answered. Must not block or throw.
  std::function<void(const RunningRequest&, unsigned status)> answered = [](const RunningRequest&, unsigned) {};
  // One line for the log: a handler threw or was cut off, or the leader gave no answer.
  std::function<void(const std::string& line)> log_failure = [](const std::string&) {};
};

// How the requests of routes with Answers::leader get to the leader.
struct Forwarding {
  // Asked at each such request, and now and then while an answer is waited for. Must not block or throw.
  std::function<Leadership()> leadership;
  std::shared_ptr<LeaderClient> client;
  std::string node_name;   // of this node: the leader gets to know who forwards
  std::string url_prefix;  // of this node; the leader may have another
  // A route of the leader that does nothing, below the prefix. It tells whether the leader knows a token.
  std::string token_check_path = "/api/routed-leader-check";
  // How long the answer of a node that does not lead any more is waited for: it may still finish what it began, or be
  // stopped or cut off for good.
  std::chrono::milliseconds patience_with_former_leader{5'000};
};

// Without Forwarding every route is answered here. With it, routes of the leader are answered here as well if this node
// leads, or if nobody does and the route only reads; otherwise the request goes to the leader as it came (method,
// target, fields, body) and its answer comes back, after this node's authentication and before any authorization: the
// leader decides with the same credentials, and with what this node knows of a caller who has none (see vouch()).
// ReadOnly, and the rights of such callers, are enforced by both. A request that has been forwarded once
// is not forwarded again. When the client goes away, the connection to the leader is closed; what the leader has begun
// it finishes.
//
// Confined to one executor; must outlive the requests it handles.
class Application {
 public:
  Application(Router router, AuthenticationPolicy authentication, ApplicationHooks hooks,
              std::optional<Forwarding> forwarding = std::nullopt)
      : router_(std::move(router)),
        authenticator_(std::move(authentication)),
        hooks_(std::move(hooks)),
        forwarding_(std::move(forwarding)) {}
  Application(const Application&) = delete;
  Application& operator=(const Application&) = delete;

  // Never throws, except when the coroutine is cancelled. Its duration is the handler's, here or at the leader.
  [[nodiscard]] boost::asio::awaitable<Response> handle(Request request);

  // For ServerOptions::admit: authenticates a request whose body has not been read. The request outlives the call.
  [[nodiscard]] boost::asio::awaitable<Admission> admit(const Request& request);

  // For the requests that come from now on.
  void set_authentication(AuthenticationPolicy policy) { authenticator_ = Authenticator(std::move(policy)); }

  // In the order in which they came.
  [[nodiscard]] const std::list<RunningRequest>& running() const noexcept { return *running_; }

 private:
  [[nodiscard]] boost::asio::awaitable<Response> answer(Request request, RunningRequest& running);
  [[nodiscard]] std::variant<Identity, Response> authenticate(const Request& request, const Route* route);
  [[nodiscard]] std::optional<Response> refusal_of_action(const Route& route, const Request& request) const;
  [[nodiscard]] boost::asio::awaitable<std::optional<Identity>> verified(const Route& route, Identity identity);
  [[nodiscard]] boost::asio::awaitable<std::optional<Response>> refusal_of_unknown_token(const Request& request);
  [[nodiscard]] Response invalid_token() const;
  [[nodiscard]] std::optional<Response> refusal_of_stranger(const Route& route, const Request& request,
                                                            const Identity& identity) const;
  [[nodiscard]] std::optional<Response> refusal_of_caller(const Route& route, const Request& request,
                                                          const Identity& identity) const;
  [[nodiscard]] Response unauthorized(const Request& request, const std::string& reason = {}) const;
  [[nodiscard]] boost::asio::awaitable<Response> call(const Route& route, RequestContext context);
  [[nodiscard]] std::optional<LeaderTrouble> refusal_by_follower(const Route& route, const Request& request,
                                                                 const Leadership& leadership) const;
  [[nodiscard]] boost::asio::awaitable<Response> forward(const Route& route, Request request, LeaderAt leader,
                                                         Standing standing);
  [[nodiscard]] Response refusal_without_route(const Request& request) const;
  [[nodiscard]] bool wants_problems(std::string_view path) const;
  void tell_cut_off(const RunningRequest& request);
  [[nodiscard]] Response unavailable(const std::string& path, const LeaderTrouble& trouble);
  [[nodiscard]] Response failure(const std::string& path, const std::string& cause);

  Router router_;
  Authenticator authenticator_;
  FailedLogins failed_logins_;
  ApplicationHooks hooks_;
  std::optional<Forwarding> forwarding_;
  // Shared with requests that are cut off and end later than this.
  std::shared_ptr<std::list<RunningRequest>> running_ = std::make_shared<std::list<RunningRequest>>();
};

}  // namespace orchestrator::http
