// Lets routes find an instance also by a name that nobody has used yet.
#include <algorithm>
#include <array>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "api/addressing.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;
using topology::InstanceKey;

struct HostAndPort {
  std::string_view host;
  std::string_view port;
};
constexpr std::array instances{HostAndPort{"host", "port"}, HostAndPort{"candidateHost", "candidatePort"},
                               HostAndPort{"designatedHost", "designatedPort"}};
constexpr std::array<std::string_view, 2> cluster_variables{"clusterHint", "clusterName"};

// Discovery looks at the name itself, whatever is known.
bool names_instances(std::string_view pattern) {
  const auto has = [pattern](std::string_view name) {
    return pattern.find(":" + std::string(name)) != std::string::npos;
  };
  const bool is_discovery = pattern.contains("discover/");
  return !is_discovery && (has("host/:port") || has("candidateHost") || has("designatedHost") || has("pool") ||
                           std::ranges::any_of(cluster_variables, has));
}

// What neither the topology nor the names that the fleet has learned tell.
std::vector<InstanceKey> unknown_names(const http::RequestContext& context, const Fleet& fleet,
                                       const topology::Topology& topology) {
  const auto& parameters = context.parameters;
  std::vector<InstanceKey> unknown;
  if (topology.nodes().empty()) {
    return unknown;
  }
  for (const auto& [host, port] : instances) {
    http::PathParameters instance;
    instance.add("host", parameters[host]);
    instance.add("port", parameters[port]);
    const auto key = parameters.has(host) ? raw_key(instance) : topology::Result<InstanceKey>(InstanceKey{});
    if (key && key->is_valid() && !named_key(*key, fleet, topology)) {
      unknown.push_back(*key);
    }
  }
  for (const auto name : cluster_variables) {
    const auto key = topology::parse_instance_key(parameters[name]);
    if (key && !cluster_index(parameters, fleet, topology)) {
      unknown.push_back(*key);
    }
  }
  for (const auto text : split(query_value(context, "instances"), ',')) {
    const auto key = topology::parse_instance_key(text);
    if (key && !named_key(*key, fleet, topology)) {
      unknown.push_back(*key);
    }
  }
  return unknown;
}

asio::awaitable<http::Response> look_up_and_answer(std::shared_ptr<const ApiServices> services,
                                                   std::shared_ptr<const http::Handler> handler,
                                                   http::RequestContext context) {
  const auto topology = services->fleet.topology();
  auto names = unknown_names(context, services->fleet, *topology);
  for (auto& name : names) {
    // What is found is remembered by the fleet; for the rest the handler says what is wrong.
    [[maybe_unused]] const auto found = co_await services->fleet.resolve(std::move(name));
  }
  co_return co_await http::call_handler(*handler, std::move(context));
}

}  // namespace

http::Handler RouteTable::after_look_up(std::string_view pattern, http::Handler handler) const {
  if (!names_instances(pattern)) {
    return handler;
  }
  const auto shared = std::make_shared<const http::Handler>(std::move(handler));
  return http::AsyncHandler([services = services_, shared](http::RequestContext context) {
    return look_up_and_answer(services, shared, std::move(context));
  });
}

}  // namespace orchestrator::api
