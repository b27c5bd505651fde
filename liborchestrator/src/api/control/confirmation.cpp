// Compares the shapes of clusters.
#include "api/control/confirmation.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <set>

#include "api/cluster_health.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::api {
namespace {

using Servers = std::vector<topology::InstanceKey>;

// With the cluster that a former master would rejoin.
std::set<topology::ClusterIndex> affected_clusters(const Call& call, const Servers& servers) {
  const auto former = former_masters(call);
  std::set<topology::ClusterIndex> clusters;
  for (const auto& key : servers) {
    if (const auto index = call.topology->find(key)) {
      const auto own = call.topology->node(*index).cluster;
      clusters.insert({own, home_cluster(call, former, own)});
    }
  }
  return clusters;
}

// The GTIDs that the server itself has issued. A rebuild would destroy those that its master lacks.
std::string own_gtids(const topology::Instance& server) {
  const bool is_mariadb = server.version.is_mariadb();
  const auto mark = is_mariadb ? "-" + std::to_string(server.server_id) + "-" : server.server_uuid;
  std::string own;
  for (const auto each : words_of(is_mariadb ? server.gtid_binlog_state : server.executed_gtid_set, ",\n")) {
    own += each.contains(mark) ? each : "";
  }
  return own;
}

// The leader keeps trying to rejoin an old master, also one that needs a rebuild. An attempt is short.
boost::asio::awaitable<void> await_rejoin(const Operations& operations, const Servers& servers) {
  const auto is_rejoin = [&](const topology::supervisor::RunningOperation& each) {
    return each.request.operation == "rejoin" && std::ranges::contains(servers, each.request.instance);
  };
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  for (int checks = 100; checks > 0 && std::ranges::any_of(operations.running(), is_rejoin); --checks) {
    timer.expires_after(std::chrono::milliseconds(50));
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

}  // namespace

std::string topology_version(const Call& call, const Servers& servers) {
  std::string shape;
  for (const auto cluster : affected_clusters(call, servers)) {
    for (const auto index : call.topology->cluster(cluster).members) {
      const auto& node = call.topology->node(index);
      shape += "\n" + node.key().to_string() + (node.observation->check.last_check_valid ? " up " : " down ");
      if (const auto* const instance = node.instance()) {
        shape += instance->server_uuid + (instance->read_only ? " ro" : " rw");
        const bool takes_writes = !instance->read_only && !(node.replicas.empty() && instance->dump_hosts.empty());
        shape += std::ranges::contains(servers, node.key()) && !takes_writes ? own_gtids(*instance) : "";
        for (const auto& channel : instance->channels) {
          shape += " " + channel.source.to_string() + (channel.is_replicating() ? "+" : "-");
        }
      }
    }
  }
  return std::to_string(std::hash<std::string>()(shape));
}

// A server that is known to be down is not waited for.
boost::asio::awaitable<void> refresh_servers(const ApiServices& services, Servers servers) {
  co_await await_rejoin(services.operations, servers);
  for (const auto& key : servers) {
    const auto known = services.fleet.topology();
    if (const auto index = known->find(key); index && known->node(*index).observation->check.last_check_valid) {
      [[maybe_unused]] const auto probed = co_await services.fleet.refresh(key);
    }
  }
}

std::string reason_for_new_dry_run(const Call& call, const Servers& servers, const std::string& expected) {
  if (topology_version(call, servers) != expected) {
    return "The topology has changed since the dry run; nothing was done";
  }
  // This operation would wait for the other one, and then run on a topology that the caller has not seen.
  const auto clusters = affected_clusters(call, servers);
  for (const auto& other : call.services.operations.running()) {
    const auto index = call.topology->find(other.request.instance);
    if (index && clusters.contains(call.topology->node(*index).cluster)) {
      return other.request.operation + " is running on " + other.request.instance.to_string() + "; nothing was done";
    }
  }
  return {};
}

}  // namespace orchestrator::api
