// Commands that protect or pause one cluster, and the reload of all nodes.
#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/control/operation_order.hpp"
#include "api/health_query.hpp"
#include "api/request_values.hpp"
#include "orchestrator/detail/text.hpp"
#include "shared/simple_duration.hpp"
#include "state/cluster_commands.hpp"
#include "topology/text.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

struct ClusterChange {
  std::vector<state::Command> commands;
  std::string outcome;  // follows the cluster's alias
};
using PlannedChange = std::variant<ClusterChange, Reply>;
// The row is the cluster's stored protection; its value is "" if there is none.
using PlanChange = PlannedChange (*)(const Call&, const RequestContext&, const topology::Cluster&,
                                     const state::KeyValue& row);

std::string requester_of(const RequestContext& context) {
  const auto& owner = query_value(context, "owner");
  return !context.user.empty() ? context.user : owner.empty() ? "an operator" : owner;
}

PlannedChange plan_protect(const Call& call, const RequestContext& context, const topology::Cluster& cluster,
                           const state::KeyValue& row) {
  using enum topology::Durability;
  state::Annotations stored;
  if (!row.value.empty()) state::add_cluster_command(stored, row);
  const bool is_protected = stored.protections.contains(cluster.id);
  auto protection = stored.protections[cluster.id];
  auto durability = query_value(context, "durability");
  // A pair would otherwise take no writes while its replica is down.
  if (durability.empty() && !is_protected && !call.settings->has_durability(cluster)) {
    durability = "wait";
    protection.write_alone_after = cluster.members.size() <= 2 ? std::optional(std::chrono::seconds(10)) : std::nullopt;
  }
  const auto& rebuild = query_value(context, "rebuild");
  if ((!durability.empty() && durability != "wait" && durability != "lose" && durability != "none") ||
      (!rebuild.empty() && rebuild != "auto" && rebuild != "rewind" && rebuild != "manual")) {
    return Reply::invalid("durability is wait, lose or none, and rebuild is auto, rewind or manual; nothing was done");
  }
  if (const auto& text = query_value(context, "writeAloneAfter"); !text.empty()) {
    const auto delay = std::chrono::seconds(parse_number<std::int64_t>(text).value_or(-1));
    if (!topology::is_write_alone_delay(delay) ||
        (delay.count() > 0 && durability != "wait" && (!durability.empty() || protection.durability != wait))) {
      return Reply::invalid(
          "write-alone-after takes 0 (never) to 86400 seconds, and needs durability wait; nothing was done");
    }
    protection.write_alone_after = delay;
  }
  if ((rebuild == "auto" || rebuild == "rewind") && !call.settings->saves_transactions) {
    return Reply::failure(ControlErrc::refused, "an automatic rebuild needs RebuildSaveDirectory; nothing was done");
  }
  if (const auto successor = call.services.recoveries.successor_of(call.topology->node(cluster.root).key())) {
    return Reply::failure(ControlErrc::refused,
                          cluster.name + " has been replaced; protect the cluster of " + successor->to_string());
  }
  protection.durability = durability.empty()     ? protection.durability
                          : durability == "wait" ? wait
                          : durability == "lose" ? lose
                                                 : undeclared;
  if (!rebuild.empty()) {
    protection.auto_rebuild = rebuild == "auto";
    protection.manual_rebuild = !protection.auto_rebuild;
    protection.auto_rewind = rebuild == "rewind";
  }
  protection.owner = requester_of(context);
  const auto alone =
      protection.durability == wait && protection.write_alone_after ? protection.write_alone_after->count() : 0;
  // The options that were not given come from the row.
  const auto changed = std::get<state::PutKeyValue>(state::protection_command(cluster.id, protection)).pair;
  return ClusterChange{
      {state::PutKeyValue{.pair = changed, .is_conditional = true, .expected = row.value}},
      "is recovered automatically" + (durability.empty() ? "" : ", with durability " + durability) +
          (protection.auto_rebuild ? "; old masters are rebuilt" : "") +
          (protection.auto_rewind ? "; old masters are rewound, but not copied" : "") +
          (alone > 0 ? "; a master without replicas commits alone after " + std::to_string(alone) + " s" : "")};
}

PlannedChange plan_unprotect(const Call& call, const RequestContext& context, const topology::Cluster& cluster,
                             const state::KeyValue& /*row*/) {
  if (call.settings->is_protected_by_entry(cluster)) {
    return ClusterChange{{state::unprotection_command(cluster.id, requester_of(context)),
                          record_protection(cluster.id, Protection::acknowledged)},
                         "is only watched"};
  }
  ClusterChange change{
      {state::protection_command(cluster.id, std::nullopt)},
      "is still recovered, because the configuration says so; to end that, remove it from RecoverMasterClusterFilters"};
  if (!call.settings->recovers_master(cluster)) {
    change.commands.push_back(record_protection(cluster.id, Protection::acknowledged));
    change.outcome = "is only watched";
  }
  return change;
}

PlannedChange plan_pause(const Call& /*call*/, const RequestContext& context, const topology::Cluster& cluster,
                         const state::KeyValue& /*row*/) {
  const std::string reason(without_blanks_around(query_value(context, "reason")));
  const auto& text = query_value(context, "duration");
  const auto duration = parse_simple_duration(text.empty() ? "1h" : text);
  if (!duration) return Reply::rejected(duration.error());
  if (reason.empty() || duration->count() <= 0 || *duration > std::chrono::days(366)) {
    return Reply::invalid("a pause needs a reason, and a duration from a second to a year");
  }
  const state::Annotations::Pause pause{requester_of(context), reason, topology::supervisor::stored_now() + *duration};
  return ClusterChange{{state::pause_command(cluster.id, pause)},
                       "is paused until " + topology::timestamp(pause.ends_at) + " UTC: " + reason};
}

PlannedChange plan_resume(const Call& /*call*/, const RequestContext& /*context*/, const topology::Cluster& cluster,
                          const state::KeyValue& /*row*/) {
  return ClusterChange{{state::pause_command(cluster.id, std::nullopt)}, "is not paused"};
}

asio::awaitable<Reply> change_cluster(const ApiServices& services, RequestContext context, const char* name,
                                      PlanChange plan) {
  const Call call(services, context.user);
  const auto index = exact_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!index) {
    co_return Reply::rejected(index.error());
  }
  const auto& cluster = call.topology->cluster(*index);
  // Each refusal means that another request has succeeded.
  constexpr int most_attempts = 32;
  for (int attempt = 0; attempt < most_attempts; ++attempt) {
    const auto key = state::protection_key(cluster.id);
    const auto stored = co_await services.operators.stored_value(key);
    if (!stored) {
      co_return Reply::unavailable(stored.error());
    }
    auto planned = plan(call, context, cluster, {key, stored->value_or("")});
    if (auto* const refused = std::get_if<Reply>(&planned)) {
      co_return std::move(*refused);
    }
    auto commands = std::move(std::get<ClusterChange>(planned).commands);
    const auto message = "Cluster " + cluster.alias + " " + std::get<ClusterChange>(planned).outcome;
    commands.push_back(cluster_audit_line(call, name, cluster, message));
    const auto recorded = co_await services.fleet.recorded();  // the next leader must know the cluster by this id
    if (!recorded) {
      co_return Reply::unconfirmed(recorded.error());
    }
    const auto applied = co_await apply_protection_change(services, std::move(commands));
    if (!applied) {
      co_return Reply::unconfirmed(applied.error());
    }
    if (applied->front().outcome != state::Outcome::refused) {
      co_return Reply::done(message, json_text(cluster.alias));
    }
  }
  co_return Reply::failure(ControlErrc::refused,
                           "other requests keep changing the protection of " + cluster.alias + "; nothing was done");
}

}  // namespace

asio::awaitable<Reply> protect_cluster(const ApiServices& services, RequestContext context) {
  return change_cluster(services, std::move(context), "protect", plan_protect);
}

asio::awaitable<Reply> unprotect_cluster(const ApiServices& services, RequestContext context) {
  return change_cluster(services, std::move(context), "unprotect", plan_unprotect);
}

asio::awaitable<Reply> pause_cluster(const ApiServices& services, RequestContext context) {
  return change_cluster(services, std::move(context), "pause", plan_pause);
}

asio::awaitable<Reply> resume_cluster(const ApiServices& services, RequestContext context) {
  return change_cluster(services, std::move(context), "resume", plan_resume);
}

asio::awaitable<Reply> reload_nodes(const ApiServices& services, RequestContext context) {
  if (!services.reload_nodes) {
    co_return Reply::failure(ControlErrc::refused, "this node cannot reload");
  }
  const auto reloaded = co_await services.reload_nodes(context.request);
  if (reloaded.has_begun) {
    auto line = audit_line(Call(services, context.user), "reload", {}, reloaded.message);
    co_await record_audit(services, std::move(line));
  }
  co_return reloaded.is_complete
      ? Reply::done(reloaded.message)
      : Reply::failure(reloaded.has_begun ? ControlErrc::failed : ControlErrc::refused, reloaded.message);
}

}  // namespace orchestrator::api::control
