// Two tables say which command each route runs; openapi.json describes the result.
#include "api/v3/command_routes.hpp"

#include <algorithm>
#include <boost/algorithm/string/join.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <string_view>
#include <utility>
#include <vector>

#include "api/control/commands.hpp"
#include "api/control/operation_order.hpp"
#include "api/reply_json.hpp"
#include "api/v3/action.hpp"
#include "http/problem.hpp"
#include "net/json.hpp"

namespace orchestrator::web {
namespace {

namespace asio = boost::asio;
namespace control = api::control;
namespace json = boost::json;
using http::problem;
using http::RequestContext;
using http::Response;

// Arguments that are not in the path come from the body of an action, where all but the flags are required, or from the
// query of a route that reads, where none is.
struct CommandRoute {
  std::string_view pattern;
  std::string_view rule;  // its name in route_rules.cpp
  api::Command command;
  std::vector<std::string> parameters{};
  std::vector<std::string> options{};
  std::vector<std::string> flags{};  // booleans, and the texts of optional_texts
};

constexpr auto optional_texts = std::to_array<std::string_view>(
    {"allow", "clusters", "durability", "rebuild", "writeAloneAfter", "instances", "dc", "owner", "duration", "timeout",
     "tag", "id", "expectedTopology", "password", "position", "source"});

std::vector<CommandRoute> reading_routes() {
  return {
      {"automation", "check-global-recoveries", control::check_recoveries},
      {"blocked-recoveries", "blocked-recoveries", control::blocked_recoveries},
      {"clusters/:clusterHint/explanation", "explain", control::explain},
      {"clusters/:clusterHint/readiness", "failover-readiness", control::readiness},
      {"clusters/:clusterHint/site", "site", control::describe_site},
      {"clusters/:clusterHint/stores", "kv-status", control::kv_status},
      {"detections", "audit-failure-detection", control::audit_failure_detection, {"id", "clusterAlias", "page"}},
      {"event-log", "event-log", control::await_events},
      {"instances", "search", control::search},
      {"operation-history", "operation-history", control::list_operations, {"page"}},
      {"problems", "problems", control::problems},
      {"readiness", "failover-readiness", control::readiness},
      {"recoveries", "audit-recovery", control::audit_recovery, {"uid", "id", "clusterName", "clusterAlias", "page"}},
      {"stores", "kv-status", control::kv_status},
      {"what-if", "what-if", control::what_if},
  };
}

api::Command retirement(api::Retirement::Kind kind) {
  return [kind](const api::ApiServices& services, RequestContext context) {
    return control::retire(services, std::move(context), kind);
  };
}

std::vector<CommandRoute> action_routes() {
  using enum api::RecoveryCommand;
  const std::vector<std::string> recovery_flags{"dryRun", "acceptDataLoss", "force", "allow"};
  const std::vector<std::string> drain_flags{"dryRun", "acceptDataLoss",  "force",    "allow",   "instances",
                                             "dc",     "owner",           "duration", "timeout", "tag",
                                             "id",     "expectedTopology"};
  return {
      {"automation/disable", "disable-global-recoveries", control::disable_recoveries},
      {"automation/enable", "enable-global-recoveries", control::enable_recoveries},
      {"clusters/:clusterHint/acknowledge-lost-protection",
       "ack-lost-protection",
       control::ack_lost_protection,
       {},
       {"comment"}},
      {"clusters/:clusterHint/begin-joining", "begin-joining", control::begin_joining, {}, {"server"}},
      {"clusters/:clusterHint/fail-over",
       "force-master-failover",
       control::recovery(force_master_failover),
       {},
       {},
       recovery_flags},
      {"clusters/:clusterHint/take-over",
       "force-master-takeover",
       control::recovery(force_master_takeover),
       {"designatedHost", "designatedPort"},
       {},
       recovery_flags},
      {"clusters/:clusterHint/invite-site", "invite-site", control::invite_site},
      {"clusters/:clusterHint/pair-site", "pair-site", control::pair_site, {}, {"invitation"}, {"source"}},
      {"clusters/:clusterHint/pause", "pause", control::pause_cluster, {}, {"reason"}, {"duration", "owner"}},
      {"clusters/:clusterHint/prepare-replica",
       "prepare-replica",
       control::prepare_replica,
       {},
       {"stage", "server", "user"},
       {"password", "position", "acceptDifferences"}},
      {"clusters/:clusterHint/protect",
       "protect",
       control::protect_cluster,
       {},
       {},
       {"durability", "rebuild", "writeAloneAfter", "owner"}},
      {"clusters/:clusterHint/publish", "submit-masters-to-kv-stores", control::submit_masters},
      {"clusters/:clusterHint/resume", "resume", control::resume_cluster},
      {"clusters/:clusterHint/unpair-site", "unpair-site", control::unpair_site},
      {"clusters/:clusterHint/unprotect", "unprotect", control::unprotect_cluster},
      {"clusters/:clusterName/set-alias", "set-cluster-alias", control::set_cluster_alias, {}, {"alias"}},
      {"discover", "discover", control::discover, {"host", "port"}},
      {"drain", "drain", control::drain, {}, {}, drain_flags},
      {"group/members/:addr/add", "raft-add-peer", control::raft_add_peer},
      {"group/members/:addr/remove", "raft-remove-peer", control::raft_remove_peer},
      {"group/members/:node/lead", "raft-yield", control::raft_yield},
      {"group/reload", "reload-nodes", control::reload_nodes},
      {"instances/:host/:port/acknowledge-errant", "accept-data", control::accept_data, {}, {"comment"}},
      {"instances/:host/:port/begin-downtime",
       "begin-downtime",
       control::begin_downtime,
       {"owner", "reason", "duration"}},
      {"instances/:host/:port/begin-maintenance", "begin-maintenance", control::begin_maintenance, {"owner", "reason"}},
      {"instances/:host/:port/end-downtime", "end-downtime", control::end_downtime},
      {"instances/:host/:port/end-maintenance", "end-maintenance", control::end_maintenance_of_instance},
      {"instances/:host/:port/forget", "forget", control::forget},
      {"instances/:host/:port/recover", "recover", control::recovery(recover), {}, {}, recovery_flags},
      {"instances/:host/:port/recover/:candidateHost/:candidatePort",
       "recover",
       control::recovery(recover),
       {},
       {},
       recovery_flags},
      {"instances/:host/:port/rejoin", "rejoin", api::rejoin_command, {}, {}, {"dryRun", "force", "allow"}},
      {"instances/:host/:port/set-promotion-rule",
       "register-candidate",
       control::register_candidate,
       {"promotionRule"}},
      {"instances/:host/:port/tag", "tag", control::put_tag, {}, {"tag"}},
      {"instances/:host/:port/untag", "untag", control::untag, {"tagName"}},
      {"operation/:operationId/abort", "abort-operation", control::abort_operation},
      {"recoveries/:uid/acknowledge", "ack-recovery", control::ack_one, {}, {"comment"}},
      {"retire", "retire", control::retire_servers, {}, {}, drain_flags},
      {"stores/publish", "submit-masters-to-kv-stores", control::submit_masters},
      {"stores/retire-key", "retire-kv-key", retirement(api::Retirement::Kind::key), {}, {"key"}},
      {"stores/retire-store", "retire-kv-store", retirement(api::Retirement::Kind::store), {}, {"store"}},
      {"tokens/create", "create-api-token", control::create_api_token, {}, {"name", "role"}, {"clusters", "duration"}},
      {"tokens/revoke", "revoke-api-token", control::revoke_api_token, {}, {"name"}},
      {"undrain", "undrain", control::undrain, {}, {}, drain_flags},
  };
}

std::vector<std::string> required_fields(const CommandRoute& action) {
  auto names = action.parameters;
  names.insert(names.end(), action.options.begin(), action.options.end());
  return names;
}

std::string missing(const CommandRoute& action) {
  const auto names = boost::algorithm::join(required_fields(action), ", ");
  return "The body must be a JSON object" + (names.empty() ? "" : " in which these strings are not empty: " + names);
}

// An ignored field, such as a misspelled dryRun, would make the action do what the caller did not ask for.
std::string unknown_field(const CommandRoute& action, const json::object& body) {
  auto known = required_fields(action);
  known.insert(known.end(), action.flags.begin(), action.flags.end());
  const auto names = boost::algorithm::join(known, ", ");
  for (const auto& field : body) {
    const std::string name(field.key());
    if (!std::ranges::contains(known, name)) {
      return "Unknown field " + name + "; this action takes " + (names.empty() ? "none" : names) + "; nothing was done";
    }
  }
  return {};
}

asio::awaitable<Response> with_body_fields(const CommandRoute& action, const http::Handler& handler,
                                           RequestContext context) {
  if (auto refused = refusal_of_action(context.request)) {
    co_return std::move(*refused);
  }
  const auto parsed = net::parse_json(context.request.body);
  if (parsed.error() == net::json_too_dense()) {
    co_return problem(413, parsed.error().message());
  }
  const auto parameters = texts_of(context.request.body, action.parameters);
  const auto options = texts_of(context.request.body, action.options);
  if (!parameters || !options) {
    co_return problem(400, missing(action));
  }
  for (std::size_t at = 0; at < parameters->size(); ++at) {
    context.parameters.add(action.parameters[at], (*parameters)[at]);
  }
  for (std::size_t at = 0; at < options->size(); ++at) {
    context.request.query[action.options[at]] = (*options)[at];
  }
  const auto& body = parsed.value();
  if (const auto error = unknown_field(action, body.as_object()); !error.empty()) {
    co_return problem(400, error);
  }
  for (const auto& name : action.flags) {
    if (const auto* const flag = body.as_object().if_contains(name)) {
      const bool is_text = std::ranges::count(optional_texts, name) > 0;
      if (is_text ? !flag->is_string() : !flag->is_bool()) {
        co_return problem(400, name + (is_text ? " must be a text" : " must be true or false"));
      }
      context.request.query[name] = is_text ? std::string(flag->get_string()) : json::serialize(*flag);
    }
  }
  co_return co_await http::call_handler(handler, std::move(context));
}

asio::awaitable<Response> with_query_fields(const CommandRoute& route, const http::Handler& handler,
                                            RequestContext context) {
  for (const auto& name : route.parameters) {
    if (const auto given = context.request.query.find(name); given != context.request.query.end()) {
      context.parameters.add(name, given->second);
    }
  }
  return http::call_handler(handler, std::move(context));
}

asio::awaitable<Response> run_command(const api::Command& command,
                                      const std::shared_ptr<const api::ApiServices>& services, RequestContext context) {
  const bool is_action = context.request.method == http::Method::post;
  auto reply = co_await api::execute(command, *services, std::move(context));
  if (reply.message) {
    reply.message->insert(0, services->settings()->message_prefix);
  }
  if (reply.error) {
    co_return api::problem_of(is_action ? 422 : reply.error == ControlErrc::not_found ? 404 : 500, reply);
  }
  if (is_action) {
    co_return api::success_of(reply);
  }
  co_return api::json_response(reply.details == "null" ? "[]" : std::move(reply.details));
}

// Only required arguments count: a token for some clusters cannot use a route whose filter it may leave out.
std::string signature_of(const CommandRoute& route, http::Effect effect) {
  auto signature = std::string(route.rule) + "/" + std::string(route.pattern);
  if (effect == http::Effect::writes) {
    for (const auto& name : route.parameters) signature += "/:" + name;
  }
  return signature;
}

}  // namespace

void add_command_routes(http::Router& router, const std::shared_ptr<const api::ApiServices>& services,
                        const std::string& base) {
  const api::RouteTable rules(router, services, base);
  const auto add = [&](const CommandRoute& row, http::Access access, http::Effect effect, auto read_fields,
                       http::Answers answers = http::Answers::leader) {
    const http::AsyncHandler run = std::bind_front(run_command, row.command, services);
    auto route =
        rules.checked(signature_of(row, effect), {base + std::string(row.pattern), access, effect, run, answers});
    // The fields are read first, so that the checks see the instances that the body names.
    route.handler = http::AsyncHandler(std::bind_front(read_fields, row, route.handler));
    router.add(std::move(route));
  };
  for (const auto& row : reading_routes()) add(row, http::Access::anyone, http::Effect::reads, with_query_fields);
  // A report has statements, which may contain rows.
  add({"operation/:operationId", "operation", control::show_operation}, http::Access::authorized, http::Effect::reads,
      with_query_fields);
  // Each node has its own SSH key.
  add({"instances/:host/:port/copy-check", "copy-check", control::check_copy}, http::Access::authorized,
      http::Effect::reads, with_query_fields, http::Answers::here);
  for (const auto& row : action_routes()) add(row, http::Access::authorized, http::Effect::writes, with_body_fields);
}

}  // namespace orchestrator::web
