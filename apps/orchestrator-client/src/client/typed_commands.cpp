// Each row makes a call of the options, and lines of its result.
#include "client/typed_commands.hpp"

#include <algorithm>
#include <array>

#include "client/drain.hpp"
#include "client/explanation.hpp"
#include "client/group.hpp"
#include "client/instance_argument.hpp"
#include "client/operation_call.hpp"
#include "client/operation_history.hpp"
#include "client/overview.hpp"
#include "client/readiness.hpp"
#include "client/recoveries.hpp"
#include "client/sites.hpp"
#include "client/stores.hpp"
#include "client/what_if.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

std::string protect_cluster(const Invocation& in) {
  using enum topology::Durability;
  const auto& durability = in.options.durability;
  const auto& rebuild = in.options.rebuild;
  ProtectOptions wanted{.durability = durability == "wait"   ? wait
                                      : durability == "lose" ? lose
                                                             : undeclared,
                        .owner = in.options.owner};
  wanted.rewinds_only = rebuild == "rewind";
  wanted.leaves_semi_sync = durability == "none";
  if (rebuild == "auto" || rebuild == "manual" || wanted.rewinds_only) wanted.auto_rebuild = rebuild != "manual";
  if ((!durability.empty() && wanted.durability == undeclared && !wanted.leaves_semi_sync) ||
      (!rebuild.empty() && !wanted.auto_rebuild)) {
    throw Stop{Failure{"durability is wait, lose or none, and rebuild is auto, rewind or manual; nothing was done"}};
  }
  if (const auto& text = in.options.write_alone_after; !text.empty()) {
    wanted.write_alone_after = std::chrono::seconds(parse_number<std::int64_t>(text).value_or(-1));
  }
  return in.api.message_of(in.api->protect(in.cluster(), wanted));
}

std::string pause_cluster(const Invocation& in) {
  return in.api.message_of(
      in.api->pause(in.cluster(), in.options.reason, in.duration_or(std::chrono::hours(1)), in.options.owner));
}

std::string create_token(const Invocation& in) {
  TokenRequest token{.name = in.options.name, .role = in.options.role};
  if (!in.options.clusters.empty()) token.clusters = in.options.clusters;
  token.lifetime = in.duration_or(token.lifetime);
  return escaped(in.api.wait(in.api->create_token(token)).secret) + "\n";
}

std::string revoke_token(const Invocation& in) {
  in.api.wait(in.api->revoke_token(in.options.name));
  return escaped(in.options.name) + "\n";
}

std::string write_backup(const Invocation& in) {
  const auto backup = in.api.wait(in.api->backup());
  if (const auto saved = save_backup(in.options.file, backup); !saved) throw Stop{Failure{saved.error().message}};
  return in.options.file + ": " + std::to_string(backup.size()) + " bytes\n";
}

std::string show_audit(const Invocation& in) {
  const auto server = in.options.instance.empty() ? "" : key_text(in.server(in.options.instance));
  const auto cluster = server.empty() ? in.options.alias : "";
  const auto entries = in.api.wait(in.api->audit({.cluster = cluster, .instance = server}));
  if (entries.empty() && in.warn)
    in.warn("no audit entry was found; a node keeps entries only if AuditToBackendDB is true");
  return audit_lines(entries);
}

std::string show_recoveries(const Invocation& in) {
  return recovery_lines(
      in.api.wait(in.options.alias.empty() ? in.api->recoveries() : in.api->recoveries_of(in.options.alias)),
      in.options.is_terminal ? CauseAs::words : CauseAs::code);
}

struct TypedRow {
  std::string_view name;
  TypedCommand run;
};

using In = const Invocation&;

std::string accept_data(In in) {
  return in.api.message_of(in.api->accept_data(in.server(in.options.instance), in.options.reason));
}

// clang-format off
constexpr auto typed_rows = std::to_array<TypedRow>({
  {"abort-operation", abort_operation},
  {"accept-data", accept_data},
  {"ack-errant-transactions", accept_data},
  {"ack-lost-protection", [](In in) { return in.api.message_of(in.api->acknowledge_lost_protection(in.cluster(), in.options.reason)); }},
  {"api-tokens", [](In in) { return token_lines(in.api.wait(in.api->tokens())); }},
  {"attach-replica", run_operation},
  {"audit", show_audit},
  {"audit-recovery", show_recoveries},
  {"audit-recovery-steps", [](In in) { return recovery_step_table(in.api.wait(in.api->recovery_steps(in.options.uid))); }},
  {"backup", write_backup},
  {"create-api-token", create_token},
  {"drain", drain_servers},
  {"explain", [](In in) { return explanation_lines(in.api.wait(in.api->explain(in.cluster()))); }},
  {"failover-readiness", [](In in) { return readiness_lines(in.api.wait(in.api->check_readiness(in.cluster()))); }},
  {"follow-operation", follow_operation},
  {"kv-status", [](In in) { return store_lines(in.api.wait(in.api->stores(in.cluster()))); }},
  {"operations", list_operations},
  {"pair-sites", pair_with_standby},
  {"pause", pause_cluster},
  {"promote", run_operation},
  {"protect", protect_cluster},
  {"proxysql-servers", [](In in) { return proxy_lines(in.api.wait(in.api->proxies()), true); }},
  {"proxysql-test", [](In in) { return proxy_lines(in.api.wait(in.api->proxies()), false); }},
  {"raft-status", [](In in) { return group_lines(in.api.wait(in.api->group())); }},
  {"rebuild", run_operation},
  {"rehearse-rescue", run_operation},
  {"rejoin", run_operation},
  {"reload", [](In in) { return in.api.message_of(in.api->reload()); }},
  {"remove-source", run_operation},
  {"repair", run_operation},
  {"resume", [](In in) { return in.api.message_of(in.api->resume(in.cluster())); }},
  {"retire", retire_servers},
  {"retire-kv-key", [](In in) { return in.api.message_of(in.api->retire_key(in.options.key)); }},
  {"retire-kv-store", [](In in) { return in.api.message_of(in.api->retire_store(in.options.store)); }},
  {"revoke-api-token", revoke_token},
  {"set-cluster-alias", [](In in) { return in.api.message_of(in.api->set_alias(in.cluster(), in.options.name)); }},
  {"set-source", run_operation},
  {"set-standby-source", run_operation},
  {"status", show_status},
  {"switch-site", change_site},
  {"switchover", run_operation},
  {"undrain", undrain_servers},
  {"unpair-sites", [](In in) { return in.api.message_of(in.api->unpair_site(in.cluster())); }},
  {"unprotect", [](In in) { return in.api.message_of(in.api->unprotect(in.cluster())); }},
  {"what-if", [](In in) { return what_if_lines(in.api.wait(in.api->what_if_outage({in.options.kill, in.options.kill_dc}))); }},
});
// clang-format on

}  // namespace

std::chrono::seconds Invocation::duration_or(std::chrono::seconds usual) const {
  if (!options.is_duration_given || options.duration.empty()) return usual;
  const auto given = parse_simple_duration(options.duration);
  if (!given) throw Stop{Failure{escaped(given.error().context)}};
  return *given;
}

topology::InstanceKey Invocation::server(std::string_view name) const {
  const auto parsed = value_or_stop(parse_instance(name, options.default_port));
  return {parsed.host, parsed.port};
}

TypedCommand find_typed_command(std::string_view name) {
  const auto* const row = std::ranges::find(typed_rows, name, &TypedRow::name);
  return row == typed_rows.end() ? nullptr : row->run;
}

}  // namespace orchestrator::client
