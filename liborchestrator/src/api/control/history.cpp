// Commands that list recoveries and failure detections.
#include <algorithm>
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/recorded_cluster.hpp"
#include "api/recovery_json.hpp"
#include "api/request_values.hpp"
#include "topology/recovery/report.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

// "recently-active" in the legacy paths.
constexpr std::chrono::minutes recently{5};

// Post-failover hooks run after the record of a recovery is closed, so their failures are only among its steps.
void add_failed_hooks(state::Recovery& recovery, const std::vector<state::RecoveryStep>& steps) {
  for (const auto& step : steps) {
    const auto hook = step.message.substr(0, step.message.find(':'));  // "PostFailoverProcesses 2"
    const auto names_it = [&](const std::string& error) { return error.contains(hook); };
    if (step.name == "hook" && step.phase == "failed" && std::ranges::none_of(recovery.errors, names_it)) {
      recovery.errors.push_back(step.message);
    }
  }
}

bool has_unfinished_hooks(const std::vector<state::RecoveryStep>& steps) {
  const auto last =
      std::ranges::find_last(steps, to_string(topology::recovery::Step::post_hooks), &state::RecoveryStep::name);
  return !last.empty() && last.front().phase == "begins";
}

// A recovery counts as running until its hooks have ended, for at most a day after its own end.
asio::awaitable<Reply> list_recoveries(const ApiServices& services, state::RecoveryQuery query) {
  const auto oldest = topology::supervisor::stored_now() - std::chrono::days(1);
  const bool is_active_only = query.stage == state::RecoveryStage::running;
  auto found = co_await services.operators.recoveries(query);
  if (found && is_active_only && query.page.skipped == 0) {
    query.stage = state::RecoveryStage::ended;
    query.ended_since = oldest;
    query.page.size = 100;
    const auto ended = co_await services.operators.recoveries(std::move(query));
    if (!ended) {
      co_return Reply::unavailable(ended.error());
    }
    // One that has ended between the two readings is in both.
    std::erase_if(*found,
                  [&](const auto& each) { return std::ranges::contains(*ended, each.id, &state::Recovery::id); });
    found->append_range(*ended);
  }
  if (!found) {
    co_return Reply::unavailable(found.error());
  }
  const Call call(services);
  RecoveryView view{
      call.view.now, call.settings->recovery_block,
      call.settings->serves_kubernetes_operator ? RecoveryView::Times::rfc3339 : RecoveryView::Times::sql};
  for (auto& recovery : *found) {
    const auto steps = co_await services.operators.recovery_steps(recovery.uid);
    if (!steps) {
      co_return Reply::unavailable(steps.error());
    }
    add_failed_hooks(recovery, *steps);
    if (recovery.ended_at >= oldest &&
        (has_unfinished_hooks(*steps) || services.operations.has_background_hook(recovery.uid))) {
      view.with_hooks.insert(recovery.uid);
    }
  }
  std::erase_if(*found, [&](const state::Recovery& each) {
    return is_active_only && !each.is_running() && !view.with_hooks.contains(each.uid);
  });
  co_return Reply::data(recoveries_json(*found, view));
}

// Of the cluster that the path means.
asio::awaitable<Reply> list_of_cluster(const ApiServices& services, RequestContext context,
                                       state::RecoveryQuery query) {
  auto parameters = std::move(context.parameters);
  auto id = co_await recorded_cluster(services, std::move(parameters));
  if (!id) {
    co_return Reply::unavailable(id.error());
  }
  if (id->empty()) {
    co_return Reply::data("[]");
  }
  query.cluster_id = std::move(*id);
  co_return co_await list_recoveries(services, std::move(query));
}

state::RecoveryQuery ended_recently(const Call& call) {
  state::RecoveryQuery query;
  query.stage = state::RecoveryStage::ended;
  query.ended_since = request_time(call) - recently;
  return query;
}

}  // namespace

asio::awaitable<Reply> audit_recovery(const ApiServices& services, RequestContext context) {
  state::RecoveryQuery query;
  query.page = page_of(context);
  if (query_value(context, "unacknowledged") == "true") {
    query.notice = state::RecoveryNotice::unacknowledged;
  }
  if (query_value(context, "activeOnly") == "true") {
    query.stage = state::RecoveryStage::running;
  }
  const auto& parameters = context.parameters;
  if (parameters.has("uid")) {
    query.uid = parameters["uid"];
  } else if (parameters.has("id")) {
    query.id = id_of(parameters["id"]);
    if (!query.id) {
      co_return Reply::invalid("Invalid id: " + parameters["id"]);
    }
  } else if (parameters.has("clusterName") || parameters.has("clusterAlias")) {
    co_return co_await list_of_cluster(services, std::move(context), std::move(query));
  }
  co_return co_await list_recoveries(services, std::move(query));
}

asio::awaitable<Reply> active_cluster_recovery(const ApiServices& services, RequestContext context) {
  state::RecoveryQuery query;
  query.stage = state::RecoveryStage::running;
  co_return co_await list_of_cluster(services, std::move(context), std::move(query));
}

asio::awaitable<Reply> all_active_recoveries(const ApiServices& services, const RequestContext&) {
  return list_recoveries(services, {.stage = state::RecoveryStage::running});
}

asio::awaitable<Reply> recently_active_cluster_recovery(const ApiServices& services, RequestContext context) {
  auto query = ended_recently(Call(services));
  co_return co_await list_of_cluster(services, std::move(context), std::move(query));
}

// Of the instance as a successor, as in the legacy interface.
asio::awaitable<Reply> recently_active_instance_recovery(const ApiServices& services, RequestContext context) {
  const Call call(services);
  const auto key = instance_key(context.parameters, services.fleet, *call.topology);
  if (!key) {
    co_return Reply::rejected(key.error());
  }
  auto query = ended_recently(call);
  query.successor = *key;
  co_return co_await list_recoveries(services, std::move(query));
}

asio::awaitable<Reply> audit_recovery_steps(const ApiServices& services, RequestContext context) {
  auto uid = context.parameters["uid"];
  const auto steps = co_await services.operators.recovery_steps(std::move(uid));
  if (!steps) {
    co_return Reply::unavailable(steps.error());
  }
  co_return Reply::data(recovery_steps_json(*steps));
}

asio::awaitable<Reply> audit_failure_detection(const ApiServices& services, RequestContext context) {
  state::DetectionQuery query;
  query.page = page_of(context);
  const auto& parameters = context.parameters;
  if (parameters.has("clusterAlias")) {
    query.cluster_alias = parameters["clusterAlias"];
  }
  if (parameters.has("id")) {
    query.id = id_of(parameters["id"]);
    if (!query.id) {
      co_return Reply::invalid("Invalid id: " + parameters["id"]);
    }
  }
  const auto detections = co_await services.operators.detections(std::move(query));
  if (!detections) {
    co_return Reply::unavailable(detections.error());
  }
  if (detections->empty()) {
    co_return Reply::data("[]");
  }
  state::RecoveryQuery later;
  later.ended_since = std::ranges::min_element(*detections, std::less(), &state::Detection::detected_at)->detected_at;
  const auto recoveries = co_await services.operators.recoveries(std::move(later));
  co_return recoveries ? Reply::data(detections_json(*detections, *recoveries))
                       : Reply::unavailable(recoveries.error());
}

// The state keeps detections, and no other history of analyses.
asio::awaitable<Reply> analysis_changelog(const ApiServices& services, RequestContext) {
  state::DetectionQuery latest;
  latest.page.size = 1000;
  auto detections = co_await services.operators.detections(std::move(latest));
  co_return detections ? Reply::data(analysis_changelog_json(std::move(*detections)))
                       : Reply::unavailable(detections.error());
}

asio::awaitable<Reply> blocked_recoveries(const ApiServices& services, RequestContext context) {
  auto blocked = co_await services.operators.blocked_recoveries();
  if (!blocked) {
    co_return Reply::unavailable(blocked.error());
  }
  if (context.parameters.has("clusterName")) {
    auto parameters = std::move(context.parameters);
    const auto id = co_await recorded_cluster(services, std::move(parameters));
    if (!id) {
      co_return Reply::unavailable(id.error());
    }
    std::erase_if(*blocked, [&](const auto& each) { return each.cluster_id != *id; });
  }
  co_return Reply::data(blocked_recoveries_json(*blocked));
}

}  // namespace orchestrator::api::control
