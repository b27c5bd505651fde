// What the pages show and no legacy route tells.
#include "api/v3/api_v3.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include "api/addressing.hpp"
#include "api/group_json.hpp"
#include "api/record_json.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"
#include "api/v3/cluster_routes.hpp"
#include "api/v3/command_routes.hpp"
#include "api/v3/login_routes.hpp"
#include "api/v3/operation_routes.hpp"
#include "http/problem.hpp"
#include "net/try.hpp"
#include "topology/text.hpp"
#include "web/embedded_assets.hpp"
#include "wire/write.hpp"

namespace orchestrator::web {
namespace {

namespace asio = boost::asio;
using api::json_response;
using api::JsonWriter;
using api::list_json;

std::string steps_json(const std::vector<state::RecoveryStep>& steps, topology::SystemTime now) {
  return list_json(steps, [&](JsonWriter& out, const auto& step) {
    out.begin_object().key("id").number(step.id).key("at").text(topology::rfc3339(step.at));
    out.key("name").text(step.name).key("phase").text(step.phase).key("message").text(step.message);
    if (step.phase == api::running_phase) {
      out.key("elapsedMilliseconds").number(std::max<std::int64_t>(0, (now - step.at) / std::chrono::milliseconds(1)));
    }
    out.end_object();
  });
}

// Outcomes are recorded when a recovery ends, and stay among its live steps while its last hooks run.
std::vector<state::RecoveryStep> merged_steps(std::vector<state::RecoveryStep> recorded,
                                              std::vector<state::RecoveryStep> live) {
  std::set<std::pair<std::string, std::string>> known;
  for (const auto& step : recorded) {
    known.emplace(step.phase, step.message);
  }
  for (auto& step : live) {
    if (!known.contains({step.phase, step.message})) {
      recorded.push_back(std::move(step));
    }
  }
  return recorded;
}

// Or the problem to answer with.
asio::awaitable<std::variant<http::Response, state::Recovery>> find_recovery(const api::ApiServices& services,
                                                                             std::string uid) {
  state::RecoveryQuery query;
  query.uid = uid;
  auto recoveries = co_await services.operators.recoveries(std::move(query));
  if (!recoveries) {
    co_return http::problem(500, recoveries.error().message());
  }
  if (recoveries->empty()) {
    co_return http::problem(404, "There is no recovery " + uid);
  }
  co_return std::move(recoveries->front());
}

asio::awaitable<http::Response> candidates_of(const api::ApiServices& services, http::RequestContext context) {
  const auto& uid = context.parameters["uid"];
  const auto found = co_await find_recovery(services, uid);
  if (const auto* failure = std::get_if<http::Response>(&found)) {
    co_return *failure;
  }
  const auto& verdicts = std::get<state::Recovery>(found).plan;
  co_return json_response(verdicts.starts_with('[') ? verdicts : "[]");
}

asio::awaitable<http::Response> steps_of(const api::ApiServices& services, http::RequestContext context) {
  auto uid = context.parameters["uid"];
  const auto found = co_await find_recovery(services, uid);
  if (const auto* failure = std::get_if<http::Response>(&found)) {
    co_return *failure;
  }
  // Read first: a step that leaves the memory meanwhile is in the state then.
  auto live = services.recoveries.live_steps();
  std::erase_if(live, [&](const auto& step) { return step.recovery_uid != uid; });
  auto steps = co_await services.operators.recovery_steps(std::move(uid));
  if (!steps) {
    co_return http::problem(500, steps.error().message());
  }
  co_return json_response(steps_json(merged_steps(std::move(*steps), std::move(live)), services.now()));
}

std::string events_json(const std::vector<state::TopologyEvent>& events, const std::string& cluster_id) {
  return list_json(events, [&](JsonWriter& out, const auto& event) {
    out.begin_object().key("at").text(topology::rfc3339(event.at)).key("key").raw(api::key_json(event.key));
    out.key("isMember").boolean(event.cluster_id == cluster_id).key("master").raw(api::key_json(event.master_key));
    out.key("isReachable").boolean(event.status.reachable).key("isReadOnly").boolean(event.status.read_only);
    out.key("isReplicating").boolean(event.status.replicating).end_object();
  });
}

asio::awaitable<http::Response> history(const api::ApiServices& services, http::RequestContext context) {
  const auto fleet = services.fleet.topology();
  const auto index = api::cluster_index(context.parameters, services.fleet, *fleet);
  if (!index) {
    co_return http::problem(404, index.error().context);
  }
  const auto& id = fleet->cluster(*index).id;
  const auto events = co_await services.operators.topology_events(id);
  if (!events) {
    co_return http::problem(500, events.error().message());
  }
  co_return json_response(events_json(*events, id));
}

// One that is gone is still found by the name it had.
state::ClusterRecord audited_cluster(const api::ApiServices& services, const std::string& hint) {
  http::PathParameters parameters;
  parameters.add("clusterHint", hint);
  const auto fleet = services.fleet.topology();
  const auto index = api::cluster_index(parameters, services.fleet, *fleet);
  if (!index) {
    return {.name = hint};
  }
  return {.id = fleet->cluster(*index).id, .name = fleet->cluster(*index).name};
}

topology::Result<state::AuditQuery> audit_query(const api::ApiServices& services, const http::RequestContext& context) {
  constexpr std::uint64_t most_lines = 10'000;
  constexpr std::uint64_t largest_number = 4'000'000'000;
  std::map<std::string, std::uint64_t> numbers{{"page", 0}, {"size", 20}, {"since", 0}, {"until", largest_number}};
  for (auto& [name, number] : numbers) {
    const auto& text = api::query_value(context, name);
    const auto given = text.empty() ? number : text == "0" ? 0 : api::id_of(text);
    const auto limit = name == "size" ? most_lines : largest_number;
    if (!given || *given > limit) {
      return topology::make_error(topology::Errc::parse_error,
                                  name + " must be a number from 0 to " + std::to_string(limit));
    }
    number = *given;
  }
  state::AuditQuery query;
  query.page = {numbers["page"] * numbers["size"], numbers["size"]};
  query.since = state::Time(std::chrono::seconds(numbers["since"]));
  query.until = state::Time(std::chrono::seconds(numbers["until"]));
  query.text = api::query_value(context, "text");
  if (const auto& actor = api::query_value(context, "actor"); !actor.empty()) {
    query.actor = actor;
  }
  if (const auto& hint = api::query_value(context, "cluster"); !hint.empty()) {
    query.cluster = audited_cluster(services, hint);
    // A cluster is named after its master, which may once have been the master of a cluster outside the token's scope.
    if (!context.clusters.empty()) query.cluster->name.clear();
  }
  if (const auto& name = api::query_value(context, "instance"); !name.empty()) {
    TRY_ASSIGN(const auto key, topology::parse_instance_key(name, services.settings()->default_port));
    query.instance = api::known_key(key, services.fleet, *services.fleet.topology());
  }
  return query;
}

asio::awaitable<http::Response> audit(const api::ApiServices& services, http::RequestContext context) {
  const auto query = audit_query(services, context);
  if (!query) {
    co_return http::problem(400, query.error().message());
  }
  const auto lines = co_await services.operators.audit(*query);
  if (!lines) {
    co_return http::problem(500, lines.error().message());
  }
  const auto fleet = services.fleet.topology();
  co_return json_response(api::complete_audits_json(*lines, *fleet));
}

http::Response annotations(const api::Call& call, const http::RequestContext&) {
  const auto& all = *call.view.annotations;
  std::map<topology::InstanceKey, std::vector<std::string>> pools;
  for (const auto& [pool, members] : all.pools) {
    for (const auto& [key, registered_at] : members) {
      if (registered_at + call.settings->pool_lifetime > call.view.now) {
        pools[key].push_back(pool);
      }
    }
  }
  JsonWriter out;
  out.begin_array();
  for (const auto& node : call.topology->nodes()) {
    const auto& key = node.key();
    const auto tags = state::displayed_tags(all, key);
    const auto* maintenance = state::maintenance_of(all, key, call.view.now);
    if (tags.empty() && maintenance == nullptr && !pools.contains(key)) {
      continue;
    }
    const auto lock = maintenance == nullptr ? "" : maintenance->reason + " (" + maintenance->owner + ")";
    wire::write(out, AnnotationSummary{key, tags, pools[key], lock});
  }
  return json_response(out.end_array().take());
}

http::Response group_members(const api::Call& call, const http::RequestContext&) {
  return json_response(api::members_json(call.services.group()));
}

http::Response group_report(const api::Call& call, const http::RequestContext&) {
  return json_response(api::group_report_json(call.services.group()));
}

http::Response this_node(const api::Call& call, const http::RequestContext&) {
  const auto& node = call.services.node;
  const auto group = call.services.group();
  JsonWriter out;
  out.begin_object().key("hostname").text(node.hostname).key("version").text(node.app_version);
  out.key("backend").text(node.db_backend).key("startedAt").text(topology::rfc3339(node.started_at));
  out.key("role").text(to_string(group.role)).key("leaderUri").text(group.leader_uri);
  out.key("error").text(call.services.trouble());
  return json_response(out.end_object().take());
}

http::Response display(const api::Call& call, const http::RequestContext&) {
  JsonWriter out;
  out.begin_object().key("message").text(call.settings->web_message);
  return json_response(out.key("hiddenHostText").text(call.settings->hidden_host_text).end_object().take());
}

http::Response hooks(const api::Call& call, const http::RequestContext&) {
  JsonWriter out;
  out.begin_array();
  for (const auto& [list, programs] : call.settings->recovery_hooks) {
    out.begin_object().key("list").text(list).key("programs").texts(programs).end_object();
  }
  return json_response(out.end_array().take());
}

http::Response description(const api::Call&, const http::RequestContext&) {
  const auto assets = embedded_assets();
  return json_response(std::string(std::ranges::find(assets, "openapi.json", &Asset::name)->plain));
}

}  // namespace

void add_api_v3(http::Router& router, const std::shared_ptr<const api::ApiServices>& services,
                const api::ApiPaths& paths) {
  const auto base = paths.url_prefix + "/api/v3/";
  api::RouteTable routes(router, services, base);
  routes.read("annotations", annotations);
  routes.add_async("audit", http::Access::anyone, http::Effect::reads, audit);
  routes.add_async("clusters/:clusterHint/history", http::Access::anyone, http::Effect::reads, history);
  routes.read("display", display, http::Answers::here);
  routes.read("group/members", group_members);
  routes.read("group/report", group_report, http::Answers::here);
  routes.read_authorized("hooks", hooks);
  routes.read("node", this_node, http::Answers::here);
  routes.read("openapi.json", description, http::Answers::here);
  routes.add_async("recoveries/:uid/candidates", http::Access::anyone, http::Effect::reads, candidates_of);
  routes.add_async("recoveries/:uid/steps", http::Access::anyone, http::Effect::reads, steps_of);
  add_cluster_views(routes);
  add_operation_actions(routes);
  add_login_routes(router, services, paths);
  add_command_routes(router, services, base);
}

}  // namespace orchestrator::web
