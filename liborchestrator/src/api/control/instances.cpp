// Commands that list instances.
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "api/addressing.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "topology/detail/search.hpp"
#include "topology/problems.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;
using topology::NodeIndex;

namespace {

// Each step of a failover waits for one such piece of every list that is being written.
constexpr std::size_t instances_at_a_time = 10;

// Encodes a long list and lets other work of the server run in between.
asio::awaitable<Reply> long_list(const ApiServices& services, std::vector<NodeIndex> indexes,
                                 std::shared_ptr<const topology::Topology> topology) {
  const Call call(services);
  JsonWriter out;
  out.begin_array();
  for (std::size_t at = 0; at < indexes.size(); ++at) {
    write_instance(out, *topology, indexes[at], call.view);
    if (at % instances_at_a_time == instances_at_a_time - 1) {
      co_await asio::post(asio::use_awaitable);
    }
  }
  out.end_array();
  co_return Reply::data(out.take());
}

asio::awaitable<Reply> matching_instances(const ApiServices& services, const std::string& text) {
  auto topology = services.fleet.topology();
  auto indexes = topology::search_instances(*topology, text);
  return long_list(services, std::move(indexes), std::move(topology));
}

}  // namespace

asio::awaitable<Reply> all_instances(const ApiServices& services, const RequestContext&) {
  return matching_instances(services, std::string());
}

asio::awaitable<Reply> search(const ApiServices& services, const RequestContext& context) {
  const auto& in_path = context.parameters["searchString"];
  return matching_instances(services, in_path.empty() ? query_value(context, "s") : in_path);
}

// Instances with a problem that are not downtimed, of one cluster or of all; null when there are none.
Wanted problems(const Call& call, const RequestContext& context) {
  std::optional<topology::ClusterIndex> only;
  if (context.parameters.has("clusterName")) {
    const auto found_cluster = cluster_index(context.parameters, call.services.fleet, *call.topology);
    if (!found_cluster) {
      return Reply::data("null");
    }
    only = *found_cluster;
  }
  std::vector<NodeIndex> indexes;
  const auto nodes = call.topology->nodes();
  for (NodeIndex index = 0; index < nodes.size(); ++index) {
    const auto& node = nodes[index];
    if ((!only || node.cluster == *only) && !downtime_of(*call.view.annotations, node.key(), call.view.now) &&
        !node.matches([&](const auto& name) { return call.settings->ignores_problems_of(name.hostname); }) &&
        !topology::problems(node, call.view.now, call.view.policy).empty()) {
      indexes.push_back(index);
    }
  }
  return Reply::data(indexes.empty() ? "null" : instances_json(*call.topology, indexes, call.view));
}

}  // namespace orchestrator::api::control
