// Looks for recoveries by the cluster's id, then by its former names.
#include "api/recorded_cluster.hpp"

#include <utility>
#include <vector>

#include "api/addressing.hpp"
#include "net/try.hpp"

namespace orchestrator::api {
namespace {

struct PresentCluster {
  std::string id{};  // "" when the present topology has no such cluster
  // How the text names it: as it is called, by an instance, or only by a part of an instance's name.
  enum class Match { exact, part } match = Match::part;
};

PresentCluster present_cluster(const Call& call, const http::PathParameters& parameters) {
  const auto index = cluster_index(parameters, call.services.fleet, *call.topology);
  if (!index) {
    return {};
  }
  const auto& cluster = call.topology->cluster(*index);
  const auto text = cluster_text(parameters);
  const auto key = topology::parse_instance_key(text);
  const bool exact = text == cluster.name || text == cluster.alias || (key && call.topology->find(*key));
  return {cluster.id, exact ? PresentCluster::Match::exact : PresentCluster::Match::part};
}

}  // namespace

std::string cluster_text(const http::PathParameters& parameters) {
  for (const auto* name : {"clusterHint", "clusterName", "clusterAlias"}) {
    if (parameters.has(name)) {
      return parameters[name];
    }
  }
  return {};
}

boost::asio::awaitable<state::Result<std::string>> recorded_cluster(const ApiServices& services,
                                                                    http::PathParameters parameters) {
  auto present = present_cluster(Call(services), parameters);
  const auto text = cluster_text(parameters);
  std::vector<state::RecoveryQuery> questions;
  if (present.match == PresentCluster::Match::exact) {
    questions.emplace_back().cluster_id = present.id;
  }
  questions.emplace_back().cluster_name = text;
  questions.emplace_back().cluster_alias = text;
  for (auto& question : questions) {
    question.page.size = 1;
    CO_TRY_ASSIGN(const auto found, co_await services.operators.recoveries(std::move(question)));
    if (!found.empty()) {
      co_return found.front().cluster_id;
    }
  }
  co_return std::move(present.id);
}

}  // namespace orchestrator::api
