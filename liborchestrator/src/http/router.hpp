// The one table of routes: which handler answers which path, and who may ask.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "http/message.hpp"
#include "http/user_role.hpp"

namespace orchestrator::http {

// Values of a path's variable segments. Few, so looked up by walking.
class PathParameters {
 public:
  void add(std::string name, std::string value) { values_.emplace_back(std::move(name), std::move(value)); }
  // Empty when the route has no such variable.
  [[nodiscard]] const std::string& operator[](std::string_view name) const noexcept;
  [[nodiscard]] bool has(std::string_view name) const noexcept;
  [[nodiscard]] const std::vector<std::pair<std::string, std::string>>& all() const noexcept { return values_; }

 private:
  std::vector<std::pair<std::string, std::string>> values_;
};

struct RequestContext {
  Request request;
  PathParameters parameters;
  std::string user;           // empty when the authentication method knows no users
  bool may_change = false;    // known to routes of Access::identified and Access::authorized
  std::string clusters{};     // the pattern of an API token; empty for all clusters
  std::string session{};      // the public token of a valid access-token cookie
  bool is_anonymous = false;  // see Identity
  bool may_read = true;       // likewise
  bool may_administer = false;
};

using AsyncHandler = std::function<boost::asio::awaitable<Response>(RequestContext)>;
using SyncHandler = std::function<Response(const RequestContext&)>;
using Handler = std::variant<SyncHandler, AsyncHandler>;

// The handler outlives the coroutine.
[[nodiscard]] boost::asio::awaitable<Response> call_handler(const Handler& handler, RequestContext context);

// Who may ask: those who need not even say who they are, those whom the authentication method lets in, or of these only
// those who may change things. `identified` is `anyone`, with a handler that is told whether they may.
enum class Access { unauthenticated, anyone, identified, authorized };
// What a route does to the world; POST is taken only by routes that write.
enum class Effect { reads, writes };
// Which node of a group answers: the one that was asked, or the leader, whichever was asked.
enum class Answers { leader, here };

// What a route is for, where Access and Effect do not tell. Logging in and out is open to every role and to browsers.
enum class Purpose { usual, administration, session };

// What a route concerns. A token that is limited to clusters cannot use Scope::fleet; with Scope::cluster the handler
// checks RequestContext::clusters.
enum class Scope { fleet, cluster, node };

struct Route {
  std::string pattern;  // "/api/discover/:host/:port"
  Access access = Access::anyone;
  Effect effect = Effect::reads;
  Handler handler;
  Answers answers = Answers::leader;
  Purpose purpose = Purpose::usual;
  Scope scope = Scope::fleet;
  std::string audit{};        // the type of its audit entry; empty when it writes none
  bool handles_head = false;  // it writes, but its handler changes nothing for HEAD
  bool is_public = false;     // a health check or a part of the login, for which other hosts need no token

  [[nodiscard]] bool acts() const noexcept { return effect == Effect::writes && purpose != Purpose::session; }
  // For callers that have a role.
  [[nodiscard]] UserRole least_role() const noexcept {
    if (purpose == Purpose::administration) return UserRole::admin;
    return acts() || access == Access::authorized ? UserRole::operator_ : UserRole::viewer;
  }
};

// ":name" stands for one segment, not empty. Segments are decoded after the path was split, so that a value may hold
// any character, a slash as %2F. A slash at the end of a path is ignored. Of several fitting routes the one added first
// wins. Finding one costs the length of the path.
class Router {
 public:
  struct Match {
    const Route* route = nullptr;
    PathParameters parameters;
  };

  Router();
  ~Router();
  Router(Router&&) noexcept;
  Router& operator=(Router&&) noexcept;

  // Precondition: the pattern begins with '/'.
  void add(Route route);
  // The path has its percent codes; nothing is found for one whose codes are incomplete. Matches point into the router
  // and stay valid until the next add().
  [[nodiscard]] std::optional<Match> find(std::string_view path) const;
  [[nodiscard]] std::span<const Route> routes() const noexcept { return routes_; }

 private:
  struct Branch;
  std::vector<Route> routes_;
  std::unique_ptr<Branch> root_;
};

}  // namespace orchestrator::http
