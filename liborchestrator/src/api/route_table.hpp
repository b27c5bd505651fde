// How the parts of the interface add their routes to the one table.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "api/addressing.hpp"
#include "api/envelope.hpp"
#include "api/instance_json.hpp"
#include "api/services.hpp"
#include "http/router.hpp"
#include "state/state.hpp"

namespace orchestrator::api {

using http::Access;
using http::Effect;
using http::RequestContext;
using http::Response;

// What a handler works with: one consistent view of the fleet and the settings for the whole request.
struct Call {
  explicit Call(const ApiServices& from, std::string user = {})
      : services(from),
        settings(from.settings()),
        topology(from.fleet.topology()),
        envelope(settings->message_prefix),
        actor(std::move(user)) {
    view = {services.now(), settings->view, services.operators.annotations()};
  }

  const ApiServices& services;
  std::shared_ptr<const ApiSettings> settings;
  std::shared_ptr<const topology::Topology> topology;
  Envelope envelope;
  InstanceView view;
  std::string actor;  // for audit lines
};

// What a handler wants changed in the state, and what it answers then.
struct Change {
  std::vector<state::Command> commands{};
  std::function<Reply(const state::Answers&)> answer{};
};

// A reply is the answer, and nothing is changed.
using Wanted = std::variant<Reply, Change>;

// What either API can ask of the leader; see control/commands.hpp.
using ImmediateCommand = Wanted(const Call&, const RequestContext&);
using AsyncCommand = boost::asio::awaitable<Reply>(const ApiServices&, RequestContext);
using Command = std::variant<ImmediateCommand*, std::function<AsyncCommand>>;

// Runs the command and applies the change that it wants.
[[nodiscard]] boost::asio::awaitable<Reply> execute(const Command& command, const ApiServices& services,
                                                    RequestContext context);

// The handler that calls answer(call, context, key) for the instance that the path means, or says why it means none.
template <class Function>
auto for_instance(Function answer) {
  return [answer](const Call& call, const RequestContext& context) -> Response {
    const auto key = instance_key(context.parameters, call.services.fleet, *call.topology);
    return key ? answer(call, context, *key) : call.envelope.error(key.error().context);
  };
}

// The same with answer(call, context, cluster_index).
template <class Function>
auto for_cluster(Function answer) {
  return [answer](const Call& call, const RequestContext& context) -> Response {
    const auto index = cluster_index(context.parameters, call.services.fleet, *call.topology);
    return index ? answer(call, context, *index) : call.envelope.error(index.error().context);
  };
}

// A route is answered by the group's leader unless it says http::Answers::here.
class RouteTable {
 public:
  RouteTable(http::Router& router, std::shared_ptr<const ApiServices> services, std::string base)
      : router_(router), services_(std::move(services)), base_(std::move(base)) {}

  // A route that reads and answers at once: http::Response handler(const Call&, const http::RequestContext&).
  template <class Function>
  void read(std::string_view pattern, Function handler, http::Answers answers = http::Answers::leader) {
    add(pattern, http::Access::anyone, http::Effect::reads, sync(std::move(handler)), answers);
  }
  // The same for what load balancers ask, which other hosts may do without a token.
  template <class Function>
  void health_check(std::string_view pattern, Function handler, http::Answers answers = http::Answers::leader) {
    auto route = checked(
        pattern, {base_ + std::string(pattern), Access::anyone, Effect::reads, sync(std::move(handler)), answers});
    route.is_public = true;
    router_.add(std::move(route));
  }
  // The same for what not everybody may see.
  template <class Function>
  void read_authorized(std::string_view pattern, Function handler) {
    add(pattern, http::Access::authorized, http::Effect::reads, sync(std::move(handler)), http::Answers::leader);
  }
  // A route that changes something: the same, and the caller needs the right to.
  template <class Function>
  void change(std::string_view pattern, Function handler, http::Answers answers = http::Answers::leader) {
    add(pattern, http::Access::authorized, http::Effect::writes, sync(std::move(handler)), answers);
  }
  // Routes of the legacy API that run a command: one that changes something, and one that only reads.
  void alter(std::string_view pattern, const Command& command, http::Access access = http::Access::authorized,
             http::Answers answers = http::Answers::leader);
  void query(std::string_view pattern, const Command& command);
  // Routes whose handler is a coroutine; it gets the services, which outlive it, and makes its own Call.
  // awaitable<http::Response> handler(const ApiServices&, http::RequestContext)
  template <class Function>
  void add_async(std::string_view pattern, http::Access access, http::Effect effect, Function handler,
                 http::Answers answers = http::Answers::leader) {
    auto services = services_;
    // NOLINTNEXTLINE(performance-unnecessary-value-param): a handler that is a coroutine takes it over
    auto call = [services, handler = std::move(handler)](http::RequestContext context) {
      return handler(*services, std::move(context));
    };
    add(pattern, access, effect, http::AsyncHandler(std::move(call)), answers);
  }

  // A route with its role, scope and audit entry, and the checks that go with them; see route_rules.cpp. The signature
  // is the command's name with the variables that name instances, clusters or recoveries: "forget/:host/:port".
  [[nodiscard]] http::Route checked(std::string_view signature, http::Route route) const;

 private:
  template <class Function>
  http::SyncHandler sync(Function handler) const {
    return [services = services_, handler = std::move(handler)](const http::RequestContext& context) {
      const Call call(*services);
      return handler(call, context);
    };
  }
  void add(std::string_view pattern, http::Access access, http::Effect effect, http::Handler handler,
           http::Answers answers);
  // The handler, which begins when the fleet has looked up the instances that the request names, if it must. Only for
  // patterns with variables that name instances; see named_instances.cpp.
  http::Handler after_look_up(std::string_view pattern, http::Handler handler) const;

  http::Router& router_;
  std::shared_ptr<const ApiServices> services_;
  std::string base_;
};

// One for each routes_*.cpp.
// The second table's base is that of the web pages.
void add_access_routes(RouteTable& routes, RouteTable& pages, const ApiPaths& paths);
// For a listener that lets in only those who may have access tokens.
void add_local_routes(RouteTable& routes);
void add_discovery_routes(RouteTable& routes);
void add_instance_routes(RouteTable& routes);
void add_acknowledgement_routes(RouteTable& routes);
void add_analysis_routes(RouteTable& routes);
void add_annotation_routes(RouteTable& routes);
void add_api_token_routes(RouteTable& routes);
void add_cluster_routes(RouteTable& routes, const ApiPaths& paths);
void add_group_routes(RouteTable& routes);
void add_health_routes(RouteTable& routes);
void add_status_route(RouteTable& routes, std::string_view pattern);
void add_metrics_routes(RouteTable& routes);
void add_pool_routes(RouteTable& routes);
void add_readiness_routes(RouteTable& routes);
void add_recovery_routes(RouteTable& routes);
void add_recovery_record_routes(RouteTable& routes);
void add_record_routes(RouteTable& routes, const ApiPaths& paths);
void add_operation_routes(RouteTable& routes);
void add_schema_change_routes(RouteTable& routes);
void add_store_routes(RouteTable& routes);
void add_tag_routes(RouteTable& routes, const ApiPaths& paths);

}  // namespace orchestrator::api
