// The objects have their legacy forms; only their grouping differs from that of the legacy routes.
#include "api/v3/cluster_routes.hpp"

#include <algorithm>

#include "api/addressing.hpp"
#include "api/cluster_health.hpp"
#include "health/verdict.hpp"
#include "http/problem.hpp"
#include "views/analysis_json.hpp"

namespace orchestrator::web {
namespace {

using topology::ClusterIndex;
using topology::NodeIndex;

struct ClusterViews {
  explicit ClusterViews(const api::Call& of) : call(of), former(api::former_masters(of)) {}

  [[nodiscard]] ClusterIndex home(ClusterIndex cluster) const { return api::home_cluster(call, former, cluster); }

  [[nodiscard]] std::vector<NodeIndex> members(ClusterIndex cluster) const {
    auto all = call.topology->cluster(cluster).members;
    for (const auto& each : former) {
      const auto own = call.topology->node(each.node).cluster;
      const auto& left_behind = call.topology->cluster(own);
      if (own != cluster && left_behind.root == each.node && home(own) == cluster) {
        all.insert(all.end(), left_behind.members.begin(), left_behind.members.end());
      }
    }
    return all;
  }

  [[nodiscard]] topology::ClusterInfo info(ClusterIndex index) const {
    auto found = api::described_cluster(call, call.topology->cluster(index));
    found.count_instances = members(index).size();
    return found;
  }

  const api::Call& call;
  std::vector<api::FormerMaster> former;
};

template <class Write>
http::Response each_cluster(const api::Call& call, Write write) {
  const ClusterViews views(call);
  api::JsonWriter out;
  out.begin_array();
  for (ClusterIndex index = 0; index < call.topology->clusters().size(); ++index) {
    if (views.home(index) == index) {
      write(out, views, index);
    }
  }
  return api::json_response(out.end_array().take());
}

template <class Answer>
http::Response one_cluster(const api::Call& call, const http::RequestContext& context, Answer answer) {
  const auto index = api::cluster_index(context.parameters, call.services.fleet, *call.topology);
  if (!index) {
    return http::problem(404, index.error().context);
  }
  const ClusterViews views(call);
  return api::json_response(answer(views, views.home(*index)));
}

void write_overview(api::JsonWriter& out, const ClusterViews& views, ClusterIndex index) {
  const auto& topology = *views.call.topology;
  const auto& cluster = topology.cluster(index);
  std::optional<std::chrono::seconds> worst_lag;
  for (const auto member : cluster.members) {
    const auto& node = topology.node(member);
    if (node.master && node.observation->check.last_check_valid && node.instance() != nullptr) {
      worst_lag = std::max(worst_lag, node.instance()->lag);
    }
  }
  api::write_cluster_info(out.begin_object().key("cluster"), views.info(index));
  out.key("durability").text(api::name_of(api::durability_of(topology.node(cluster.root))));
  if (worst_lag) {
    out.key("worstLagSeconds").number(worst_lag->count());
  }
  out.end_object();
}

// A former master is meant to be read-only or down; former-masters reports it.
http::Response current_findings(const api::Call& call, const http::RequestContext&) {
  if (const auto reason = api::reason_for_no_analysis(call); !reason.empty()) {
    return http::problem(503, reason);
  }
  auto findings = *call.services.recoveries.analysis();
  for (const auto& former : api::former_masters(call)) {
    std::erase_if(findings, [&](const auto& each) { return each.key == call.topology->node(former.node).key(); });
  }
  const auto& node = call.services.node;
  return api::json_response(api::analyses_json(findings, {call.view.now, node.hostname, node.token}));
}

}  // namespace

void add_cluster_views(api::RouteTable& routes) {
  routes.read("clusters", [](const api::Call& call, const http::RequestContext&) {
    return each_cluster(call, [](api::JsonWriter& out, const ClusterViews& views, ClusterIndex index) {
      api::write_cluster_info(out, views.info(index));
    });
  });
  routes.read("clusters/:clusterHint", [](const api::Call& call, const http::RequestContext& context) {
    return one_cluster(call, context, [](const ClusterViews& views, ClusterIndex index) {
      api::JsonWriter out;
      api::write_cluster_info(out, views.info(index));
      return out.take();
    });
  });
  routes.read("clusters/:clusterHint/instances", [](const api::Call& call, const http::RequestContext& context) {
    return one_cluster(call, context, [&](const ClusterViews& views, ClusterIndex index) {
      return api::instances_json(*call.topology, views.members(index), call.view);
    });
  });
  routes.read("findings", current_findings);
  routes.read("former-masters", [](const api::Call& call, const http::RequestContext&) {
    return api::json_response(api::former_masters_json(call, api::former_masters(call)));
  });
  routes.read("overview",
              [](const api::Call& call, const http::RequestContext&) { return each_cluster(call, write_overview); });
}

}  // namespace orchestrator::web
