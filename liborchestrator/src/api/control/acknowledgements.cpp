// Commands that acknowledge recoveries or lost protection.
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/control/operation_order.hpp"
#include "api/health_query.hpp"
#include "api/recorded_cluster.hpp"
#include "api/request_values.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

struct Acknowledged {
  std::string message{};  // the legacy one
  std::string details{};  // JSON
  topology::InstanceKey key{};
  std::string what{};  // for the audit: "all", "cluster shop" …
};

// Its id, by which the audit is filtered; "" unless one cluster or one recovery is meant.
asio::awaitable<std::string> acknowledged_cluster(const ApiServices& services,
                                                  const state::AcknowledgeRecoveries& command) {
  state::RecoveryQuery query;
  if (command.scope == state::AckScope::uid) {
    query.uid = command.uid;
  } else if (command.scope == state::AckScope::id) {
    query.id = command.id;
  } else {
    co_return command.cluster_id;
  }
  const auto found = co_await services.operators.recoveries(std::move(query));
  co_return found && !found->empty() ? found->front().cluster_id : std::string();
}

asio::awaitable<Reply> acknowledge(const ApiServices& services, RequestContext context,
                                   state::AcknowledgeRecoveries command, Acknowledged answer) {
  command.comment = without_blanks_around(query_value(context, "comment"));
  const Call before(services, context.user);
  if (command.comment.empty()) {
    co_return Reply::invalid("No acknowledge comment given: say why with ?comment=");
  }
  command.at = request_time(before);
  command.by = context.user.empty() ? "orchestrator" : context.user;
  auto line = audit_line(before, "ack-recovery", answer.key,
                         answer.what + ", by: " + command.by + ", comment: " + command.comment);
  const auto cluster_id = co_await acknowledged_cluster(services, command);
  if (!cluster_id.empty()) {
    std::get<state::RecordAudit>(line).audit.cluster_id = cluster_id;
  }
  std::vector<state::Command> commands;
  commands.push_back(std::move(line));
  commands.emplace_back(std::move(command));
  const auto applied = co_await services.operators.apply(std::move(commands));
  if (!applied) {
    co_return Reply::unconfirmed(applied.error());
  }
  const bool any = applied->back().count != 0;
  co_return Reply::done(any ? answer.message : "Nothing to acknowledge", answer.details);
}

}  // namespace

asio::awaitable<Reply> ack_cluster(const ApiServices& services, RequestContext context) {
  auto parameters = context.parameters;
  auto id = co_await recorded_cluster(services, std::move(parameters));
  const Call call(services);
  if (!id) {
    co_return Reply::unavailable(id.error());
  }
  const auto text = cluster_text(context.parameters);
  if (id->empty()) {
    co_return Reply::failure(ControlErrc::not_found,
                             "Unable to determine cluster name. No cluster and no recovery of that name: " + text);
  }
  const auto index = cluster_index(context.parameters, services.fleet, *call.topology);
  const auto name = index ? call.topology->cluster(*index).name : text;
  state::AcknowledgeRecoveries command{.scope = state::AckScope::cluster, .cluster_id = std::move(*id)};
  Acknowledged answer{.message = "Acknowledged cluster recoveries", .details = json_text(name)};
  answer.what = "cluster " + name;
  co_return co_await acknowledge(services, std::move(context), std::move(command), std::move(answer));
}

asio::awaitable<Reply> ack_instance(const ApiServices& services, RequestContext context) {
  const Call call(services);
  const auto key = instance_key(context.parameters, services.fleet, *call.topology);
  if (!key) {
    co_return Reply::rejected(key.error());
  }
  state::AcknowledgeRecoveries command{.scope = state::AckScope::instance, .key = *key};
  Acknowledged answer{.message = "Acknowledged instance recoveries", .details = key_json(*key), .key = *key};
  answer.what = "instance " + key->to_string();
  co_return co_await acknowledge(services, std::move(context), std::move(command), std::move(answer));
}

asio::awaitable<Reply> ack_one(const ApiServices& services, RequestContext context) {
  state::AcknowledgeRecoveries command;
  const bool by_uid = context.parameters.has("uid");
  const auto text = context.parameters[by_uid ? "uid" : "recoveryId"];
  if (by_uid) {
    command.scope = state::AckScope::uid;
    command.uid = text;
  } else {
    const auto id = id_of(text);
    if (!id) {
      co_return Reply::invalid("Invalid recovery id: " + text);
    }
    command.id = *id;
  }
  Acknowledged answer{.message = "Acknowledged recovery", .details = json_text(text)};
  answer.what = "recovery " + text;
  co_return co_await acknowledge(services, std::move(context), std::move(command), std::move(answer));
}

asio::awaitable<Reply> ack_all(const ApiServices& services, RequestContext context) {
  state::AcknowledgeRecoveries command{.scope = state::AckScope::all};
  Acknowledged answer{.message = "Acknowledged all recoveries"};
  answer.details = json_text(without_blanks_around(query_value(context, "comment")));
  answer.what = "all";
  co_return co_await acknowledge(services, std::move(context), std::move(command), std::move(answer));
}

asio::awaitable<Reply> ack_lost_protection(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto index = exact_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!index) {
    co_return Reply::rejected(index.error());
  }
  const std::string comment(without_blanks_around(query_value(context, "comment")));
  if (comment.empty()) {
    co_return Reply::invalid("No acknowledge comment given: say why with ?comment=");
  }
  const auto& cluster = call.topology->cluster(*index);
  HealthQuery query{.cluster = cluster.id};
  const auto health = co_await read_health(services, std::move(query));
  if (!health) {
    co_return Reply::unavailable(health.error());
  }
  const bool is_lost = !health->verdicts.empty() && health->verdicts.front().protection == Protection::lost;
  std::vector<state::Command> commands;
  if (is_lost) {
    commands.push_back(record_protection(cluster.id, Protection::acknowledged));
  }
  commands.push_back(cluster_audit_line(call, "ack-lost-protection", cluster, comment));
  const auto applied = co_await apply_protection_change(services, std::move(commands));
  if (!applied) {
    co_return Reply::unconfirmed(applied.error());
  }
  co_return Reply::done(
      is_lost ? "Acknowledged that cluster " + cluster.alias + " has no automatic failover" : "Nothing to acknowledge",
      json_text(cluster.alias));
}

asio::awaitable<Reply> accept_data(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto key = known_instance(call, context, "host", "port");
  const std::string comment(without_blanks_around(query_value(context, "comment")));
  if (!key || comment.empty()) {
    co_return key ? Reply::invalid("No acknowledge comment given: say why with ?comment=")
                  : Reply::rejected(key.error());
  }
  const auto errant = co_await services.operations.acknowledge_errant(*key);
  if (!errant) {
    co_return errant.error().code == topology::Errc::unsafe
        ? Reply::failure(ControlErrc::refused, errant.error().context)
        : Reply::unconfirmed(errant.error());
  }
  const auto message =
      errant->empty() ? "Nothing to acknowledge" : "Acknowledged " + *errant + " on " + key->to_string();
  auto line = audit_line(call, "accept-data", *key, message + ": " + comment);
  co_await record_audit(services, std::move(line));
  co_return Reply::done(message, json_text(*errant));
}

}  // namespace orchestrator::api::control
