// Commands that say what a failure would lead to.
#include <algorithm>
#include <ranges>
#include <utility>

#include "api/addressing.hpp"
#include "api/cluster_health.hpp"
#include "api/control/commands.hpp"
#include "api/health_query.hpp"
#include "api/plan_json.hpp"
#include "api/readiness_json.hpp"
#include "api/request_values.hpp"
#include "wire/write.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

using Settings = FailoverReadiness::Settings;

// A mistyped name must not pass a nightly check. A host without a port stands for all of its instances.
topology::Result<std::set<topology::InstanceKey>> servers_to_kill(const Call& call, const RequestContext& context) {
  const auto unknown = [](const std::string& text) {
    return topology::make_error(topology::Errc::invalid_argument, text);
  };
  std::set<topology::InstanceKey> dead;
  for (const auto& [parameter, list] : context.request.query) {
    if (parameter != "kill" && parameter != "kill-dc") {
      return unknown("what-if has no parameter '" + parameter + "'; use kill or kill-dc");
    }
    for (const auto part : std::views::split(std::string_view(list), ',')) {
      const std::string name(part.begin(), part.end());
      const auto means = [&](const topology::Node& node) {
        if (parameter == "kill-dc") {
          return node.instance() != nullptr && !name.empty() && node.instance()->attributes.data_center == name;
        }
        return node.key().hostname == name;
      };
      std::vector<topology::InstanceKey> found;
      std::ranges::transform(call.topology->nodes() | std::views::filter(means), std::back_inserter(found),
                             &topology::Node::key);
      if (const auto key = topology::parse_instance_key(name, 3306); found.empty() && key && parameter == "kill") {
        const auto known = named_key(*key, call.services.fleet, *call.topology);
        found.assign(known ? 1 : 0, known.value_or(*key));
      }
      if (found.empty()) {
        return unknown(parameter == "kill" ? "no known instance is named '" + name + "'"
                                           : "no known instance is in data center '" + name + "'");
      }
      dead.insert(found.begin(), found.end());
    }
  }
  if (dead.empty()) {
    return unknown("what-if needs servers (kill) or a data center (kill-dc)");
  }
  return dead;
}

}  // namespace

// A cluster that is not ready is no error of the request.
asio::awaitable<Reply> readiness(const ApiServices& services, RequestContext context) {
  const Call call(services);
  HealthQuery query;
  if (context.parameters.has("clusterHint")) {
    const auto index = cluster_index(context.parameters, services.fleet, *call.topology);
    if (!index) {
      co_return Reply::rejected(index.error());
    }
    query.cluster = call.topology->cluster(*index).id;
  }
  query.settings = query_value(context, "fresh") == "true" ? Settings::fresh : Settings::recent;
  const auto health = co_await read_health(services, std::move(query));
  if (!health) {
    co_return Reply::unavailable(health.error());
  }
  const auto& verdicts = health->verdicts;
  const auto ready = std::ranges::count_if(verdicts, &ClusterReadiness::is_ready, &HealthVerdict::readiness);
  co_return Reply::done(std::to_string(ready) + " of " + std::to_string(verdicts.size()) + " clusters could fail over",
                        readiness_json(verdicts));
}

asio::awaitable<Reply> what_if(const ApiServices& services, RequestContext context) {
  const Call call(services);
  auto dead = servers_to_kill(call, context);
  if (!dead) {
    co_return Reply::rejected(dead.error());
  }
  const auto clusters = co_await services.operations.what_if(std::move(*dead));
  if (!clusters) {
    co_return Reply::unavailable(clusters.error());
  }
  const auto safe = std::ranges::count_if(*clusters, &topology::supervisor::WhatIf::survives);
  co_return Reply::done(
      std::to_string(safe) + " of " + std::to_string(clusters->size()) + " affected clusters would keep a master",
      wire::json_of(*clusters));
}

asio::awaitable<Reply> explain(const ApiServices& services, RequestContext context) {
  const Call call(services);
  const auto index = cluster_index(context.parameters, services.fleet, *call.topology);
  if (!index) {
    co_return Reply::rejected(index.error());
  }
  auto id = call.topology->cluster(*index).id;
  auto explanation = co_await services.recoveries.explain(std::move(id));
  if (!explanation) {
    co_return Reply::unavailable(explanation.error());
  }
  if (explanation->cluster.name.empty()) {  // there is nothing to find in it
    explanation->cluster = cluster_info(*call.topology, call.topology->cluster(*index));
  }
  explanation->problems = member_problems(call, call.topology->cluster(*index));
  auto former = former_masters(call);
  std::erase_if(former, [&](const FormerMaster& each) {
    return each.cluster != *index && call.topology->node(each.node).cluster != *index;
  });
  auto cluster = call.topology->cluster(*index).id;
  const auto health = co_await read_health_json(services, std::move(cluster));
  co_return Reply::done("Explanation of cluster " + explanation->cluster.alias,
                        explanation_json(*explanation, former_masters_json(call, former), health,
                                         {call.view.now, services.node.hostname, services.node.token}));
}

}  // namespace orchestrator::api::control
