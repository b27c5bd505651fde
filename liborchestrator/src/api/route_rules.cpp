// Declares the permission and the audit entry of each route, and enforces what does not depend on its handler.
#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "api/operation_names.hpp"
#include "api/reply_json.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"
#include "api/token_scope.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::api {
namespace {

enum class RuleKind {
  usual,           // the role operator, in the clusters that the path names
  fleet_wide,      // the role operator, without a cluster pattern: it affects other clusters than the path names
  recovery,        // as usual; the handler implements dry-run and HEAD
  server_list,     // as usual; the handler implements dry-run, and checks the clusters of the servers in its arguments
  by_id,           // as usual; the handler checks the cluster of the operation that the path names
  administration,  // the role admin
  session,         // logs in or out
};

struct RouteRule {
  std::string_view name;  // the first segment of the pattern
  RuleKind kind;
  std::string_view audit;
  // All that its query may have besides the flags of its kind, separated by blanks. The routes of the Go program have
  // no list, because its clients may send anything. Recoveries and planned operations check theirs by their own tables.
  std::optional<std::string_view> parameters{};
};

constexpr std::string_view drain_parameters = "allow instances dc owner duration timeout tag id expectedTopology";

// For what scripts send every few minutes, and for what changes neither a server nor how it is recovered.
constexpr std::string_view not_audited;

// A route that acts and is not listed needs the role operator, implements dry-run, and audits under its own name.
constexpr auto route_rules = std::to_array<RouteRule>({
    {"abort-operation", RuleKind::by_id, "abort-operation", ""},
    {"accept-data", RuleKind::usual, "accept-data", "comment"},
    {"access-token", RuleKind::administration, "access-token"},
    {"ack-all-recoveries", RuleKind::usual, "ack-recovery"},
    {"ack-errant-transactions", RuleKind::usual, "accept-data", "comment"},
    {"ack-lost-protection", RuleKind::usual, "ack-lost-protection", "comment"},
    {"ack-recovery", RuleKind::usual, "ack-recovery"},
    {"api-tokens", RuleKind::administration, not_audited},
    {"async-discover", RuleKind::usual, not_audited},
    {"begin-downtime", RuleKind::usual, "begin-downtime"},
    {"begin-joining", RuleKind::usual, "begin-joining", "server"},
    {"begin-maintenance", RuleKind::usual, "begin-maintenance"},
    {"create-api-token", RuleKind::administration, "create-api-token", "name role clusters duration"},
    {"deregister-hostname-unresolve", RuleKind::fleet_wide, not_audited},
    {"disable-global-recoveries", RuleKind::usual, "disable-global-recoveries"},
    {"discover", RuleKind::usual, not_audited},
    {"drain", RuleKind::server_list, "drain", drain_parameters},
    {"enable-global-recoveries", RuleKind::usual, "enable-global-recoveries"},
    {"end-downtime", RuleKind::usual, "end-downtime"},
    {"end-maintenance", RuleKind::usual, "end-maintenance"},
    {"force-master-failover", RuleKind::recovery, "force-master-failover"},
    {"force-master-takeover", RuleKind::recovery, "force-master-takeover"},
    {"forget", RuleKind::usual, "forget"},
    {"forget-cluster", RuleKind::usual, "forget"},
    {"grab-election", RuleKind::administration, "raft-yield"},
    {"invite-site", RuleKind::administration, "invite-site", ""},
    {"login", RuleKind::session, "access-token"},
    {"logout", RuleKind::session, "access-token"},
    {"make-master", RuleKind::recovery, "recover"},
    {"node-reload", RuleKind::administration, not_audited, ""},
    {"operation", RuleKind::by_id, not_audited},
    {"pair-site", RuleKind::administration, "pair-site", "invitation source"},
    {"pause", RuleKind::usual, "pause", "reason duration owner"},
    // The server learns the passwords of the nodes' accounts.
    {"prepare-replica", RuleKind::administration, "prepare-replica",
     "stage server user password position acceptDifferences"},
    {"protect", RuleKind::usual, "protect", "durability rebuild writeAloneAfter owner"},
    {"raft-add-peer", RuleKind::administration, not_audited},
    {"raft-backup", RuleKind::administration, "raft-backup", ""},
    {"raft-remove-peer", RuleKind::administration, "raft-remove-peer"},
    {"raft-snapshot", RuleKind::administration, not_audited},
    {"raft-yield", RuleKind::administration, "raft-yield"},
    {"raft-yield-hint", RuleKind::administration, "raft-yield"},
    {"recover", RuleKind::recovery, "recover"},
    {"recover-lite", RuleKind::recovery, "recover-lite"},
    {"reelect", RuleKind::administration, "raft-yield"},
    {"refresh", RuleKind::usual, not_audited},
    {"register-candidate", RuleKind::usual, "register-candidate"},
    {"register-hostname-unresolve", RuleKind::fleet_wide, not_audited},
    {"rejoin", RuleKind::recovery, "rejoin"},
    {"reload", RuleKind::administration, not_audited},
    {"reload-configuration", RuleKind::administration, "reload-configuration"},
    {"reload-nodes", RuleKind::administration, "reload", ""},
    {"resume", RuleKind::usual, "resume", "owner"},
    {"reset-hostname-resolve-cache", RuleKind::usual, not_audited},
    {"retire", RuleKind::server_list, "retire", drain_parameters},
    {"retire-kv-key", RuleKind::usual, "retire-kv-key", "key"},
    {"retire-kv-store", RuleKind::usual, "retire-kv-store", "store"},
    {"revoke-api-token", RuleKind::administration, "revoke-api-token", "name"},
    {"set-cluster-alias", RuleKind::fleet_wide, "set-cluster-alias"},
    {"snapshot-topologies", RuleKind::usual, not_audited},
    {"submit-masters-to-kv-stores", RuleKind::usual, not_audited},
    {"submit-pool-instances", RuleKind::usual, not_audited},
    {"tag", RuleKind::usual, "put-instance-tag"},
    {"undrain", RuleKind::server_list, "undrain", drain_parameters},
    {"unpair-site", RuleKind::administration, "unpair-site", ""},
    {"unprotect", RuleKind::usual, "unprotect", "owner"},
    {"untag", RuleKind::usual, "delete-instance-tag"},
    {"untag-all", RuleKind::usual, "delete-instance-tag"},
});

// What is checked of a request before its handler runs.
struct RequestChecks {
  bool acts = false;
  bool refuses_dry_run = false;
  bool limits_texts = false;
  bool is_v3 = false;
  const RouteRule* declared = nullptr;  // if it lists its parameters
};

std::string text_too_long(const http::RequestContext& context) {
  constexpr std::array<std::pair<std::string_view, std::size_t>, 8> limits{{{"tag", 1024},
                                                                            {"pool", 255},
                                                                            {"tagName", 255},
                                                                            {"tagValue", 1024},
                                                                            {"owner", 1024},
                                                                            {"alias", 1024},
                                                                            {"reason", 4096},
                                                                            {"comment", 4096}}};
  for (const auto& [name, most] : limits) {
    if (context.parameters[name].size() > most || query_value(context, name).size() > most) {
      return std::string(name) + " is longer than " + std::to_string(most) + " bytes; nothing was done";
    }
  }
  return {};
}

std::string undeclared_parameter(const RouteRule& rule, const http::Query& query) {
  constexpr auto flags = std::to_array<std::string_view>({"dry-run", "force", "accept-data-loss"});
  if (rule.kind == RuleKind::server_list) {
    return unknown_parameter(query, flags, words_of(*rule.parameters, " "));
  }
  auto others = query;  // dry-run=false has always been accepted
  std::erase_if(others, [](const auto& each) { return is_same_flag(each.first, "dry-run"); });
  return unknown_parameter(others, {}, words_of(*rule.parameters, " "));
}

// Empty when the handler may run.
std::string failed_check(RequestChecks checks, const http::RequestContext& context) {
  if (checks.acts) {
    if (auto error = misspelled_flag(context.request.query, "dry-run"); !error.empty()) {
      return error;
    }
    if (const auto noop = is_set(context.request.query, "noop"); !noop || *noop) {
      return "unknown parameter 'noop'; did you mean dry-run? Nothing was done";
    }
  }
  if (checks.refuses_dry_run) {
    const auto dry_run = is_set(context.request.query, "dry-run");
    if (!dry_run || *dry_run) {
      return "this route has no dry run; nothing was done";
    }
  }
  if (checks.declared != nullptr) {
    if (auto error = undeclared_parameter(*checks.declared, context.request.query); !error.empty()) {
      return error;
    }
  }
  return checks.limits_texts ? text_too_long(context) : std::string();
}

http::Response check_failure(const ApiServices& services, RequestChecks checks, const std::string& error) {
  const auto prefix = services.settings()->message_prefix;
  return checks.is_v3 ? problem_of(422, Reply::invalid(prefix + error)) : Envelope(prefix).error(error);
}

boost::asio::awaitable<http::Response> ready_response(http::Response response) {
  co_return response;
}

http::Handler with_checks(const std::shared_ptr<const ApiServices>& services, RequestChecks checks,
                          http::Handler handler) {
  if (auto* immediate = std::get_if<http::SyncHandler>(&handler)) {
    return http::SyncHandler([services, checks, next = std::move(*immediate)](const http::RequestContext& context) {
      const auto error = failed_check(checks, context);
      return error.empty() ? next(context) : check_failure(*services, checks, error);
    });
  }
  return http::AsyncHandler(
      [services, checks, next = std::get<http::AsyncHandler>(std::move(handler))](http::RequestContext context) {
        const auto error = failed_check(checks, context);
        return error.empty() ? next(std::move(context)) : ready_response(check_failure(*services, checks, error));
      });
}

http::Scope scope_of(std::string_view pattern, const http::Route& route) {
  if (names_cluster(pattern) || takes_cluster_in_query(route.pattern)) {
    return http::Scope::cluster;
  }
  // What clients ask to find the leader and to follow an operation.
  const bool is_status =
      route.answers == http::Answers::here || pattern == "routed-leader-check" || pattern == "running-operations";
  return is_status && route.effect == http::Effect::reads ? http::Scope::node : http::Scope::fleet;
}

}  // namespace

void RouteTable::add(std::string_view pattern, http::Access access, http::Effect effect, http::Handler handler,
                     http::Answers answers) {
  router_.add(checked(pattern, {base_ + std::string(pattern), access, effect, std::move(handler), answers}));
}

http::Route RouteTable::checked(std::string_view signature, http::Route route) const {
  const auto name = signature.substr(0, signature.find('/'));
  const auto listed = std::ranges::find(route_rules, name, &RouteRule::name);
  const bool is_listed = listed != route_rules.end();
  const auto* const operation = operation_of_route(signature);
  auto rule = is_listed ? *listed : RouteRule{name, RuleKind::usual, operation == nullptr ? name : operation->name};
  if (base_.ends_with("/web/")) {
    rule.kind = RuleKind::session;  // the link that acquires an access token
  }
  route.purpose = rule.kind == RuleKind::administration ? http::Purpose::administration
                  : rule.kind == RuleKind::session      ? http::Purpose::session
                                                        : http::Purpose::usual;
  route.scope = rule.kind == RuleKind::fleet_wide ? http::Scope::fleet : scope_of(signature, route);
  route.audit = route.effect == http::Effect::writes ? rule.audit : not_audited;
  route.handles_head = rule.kind == RuleKind::recovery;
  route.is_public = rule.kind == RuleKind::session;
  // A tag that is too long can still be removed.
  const RequestChecks checks{.acts = route.acts(),
                             .refuses_dry_run = route.acts() && is_listed && rule.kind != RuleKind::recovery &&
                                                rule.kind != RuleKind::server_list,
                             .limits_texts = route.acts() && !name.starts_with("untag"),
                             .is_v3 = base_.ends_with("/api/v3/"),
                             .declared = rule.parameters ? &*listed : nullptr};
  auto handler = with_checks(services_, checks, std::move(route.handler));
  if (route.scope == http::Scope::cluster) {
    handler = within_token_scope(services_, std::move(handler));
  } else if (rule.kind == RuleKind::server_list || rule.kind == RuleKind::by_id) {
    route.scope = http::Scope::cluster;
  }
  route.handler = after_look_up(signature, std::move(handler));
  return route;
}

}  // namespace orchestrator::api
