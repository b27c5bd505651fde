// Commands that annotate an instance: downtime, maintenance, promotion rule, its other name.
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "shared/simple_duration.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;
using topology::InstanceKey;

namespace {

// The legacy program's for downtime and maintenance alike.
constexpr std::chrono::minutes usual_length{10};

// What a handler wants for the instance that the path means, or the error of a path that means none.
template <class Function>
Wanted with_instance(const Call& call, const RequestContext& context, Function wanted) {
  const auto key = present_key(context.parameters, call.services.fleet, *call.topology);
  return key ? wanted(*key) : Wanted(Reply::rejected(key.error()));
}

// The same for what can be ended, too, when its instance has been forgotten since.
template <class Annotated, class Function>
Wanted with_annotated(const Call& call, const RequestContext& context, const Annotated& annotated, Function wanted) {
  const auto key = instance_key(context.parameters, call.services.fleet, *call.topology);
  return key && annotated.contains(*key) ? wanted(*key) : with_instance(call, context, wanted);
}

// Answers with the key.
auto says(std::string message, const InstanceKey& key) {
  return [message = std::move(message), key](const state::Answers&) { return Reply::done(message, key_json(key)); };
}

state::Maintenance wanted_maintenance(const Call& call, const RequestContext& context, const InstanceKey& key) {
  const auto begin = request_time(call);
  return {.key = key,
          .owner = context.parameters["owner"],
          .reason = context.parameters["reason"],
          .begins_at = begin,
          .expires_at = begin + usual_length};
}

topology::Result<topology::PromotionRule> rule_of(const std::string& text) {
  const auto rule = topology::parse_promotion_rule(text);
  if (!rule) {
    return topology::make_error(topology::Errc::parse_error, "Invalid CandidatePromotionRule: " + text);
  }
  if (*rule == topology::PromotionRule::must) {
    return topology::make_error(topology::Errc::parse_error, "CandidatePromotionRule: must not supported yet");
  }
  return *rule;
}

}  // namespace

Wanted begin_downtime(const Call& call, const RequestContext& context) {
  return with_instance(call, context, [&](const InstanceKey& key) -> Wanted {
    std::chrono::seconds length{0};
    if (context.parameters.has("duration")) {
      const auto duration = parse_simple_duration(context.parameters["duration"]);
      if (!duration) {
        return Reply::rejected(duration.error());
      }
      length = *duration;
    }
    const auto begin = request_time(call);
    const state::Downtime downtime{.key = key,
                                   .owner = context.parameters["owner"],
                                   .reason = context.parameters["reason"],
                                   .begins_at = begin,
                                   .ends_at = begin + (length.count() == 0 ? usual_length : length)};
    return Change{
        {state::BeginDowntime{downtime},
         audit_line(call, "begin-downtime", key, "owner: " + downtime.owner + ", reason: " + downtime.reason)},
        says("Downtime begun: " + key.to_string(), key)};
  });
}

Wanted end_downtime(const Call& call, const RequestContext& context) {
  return with_annotated(call, context, call.view.annotations->downtimes, [&](const InstanceKey& key) -> Wanted {
    Change change{{state::EndDowntime{key}}, says("Downtime ended: " + key.to_string(), key)};
    if (call.view.annotations->downtimes.contains(key)) {
      change.commands.push_back(audit_line(call, "end-downtime", key, ""));
    }
    return change;
  });
}

// The audit line names the token, which is known only when maintenance has begun.
asio::awaitable<Reply> begin_maintenance(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto key = present_key(context.parameters, services.fleet, *call.topology);
  if (!key) {
    co_return Reply::rejected(key.error());
  }
  const auto maintenance = wanted_maintenance(call, context, *key);
  std::vector<state::Command> beginning;
  beginning.emplace_back(state::BeginMaintenance{maintenance});
  const auto begun = co_await services.operators.apply(std::move(beginning));
  if (!begun) {
    co_return Reply::unconfirmed(begun.error(), "0");
  }
  const auto& answer = begun->front();
  if (answer.outcome != state::Outcome::done) {
    co_return Reply::failure(
        ControlErrc::refused,
        "Cannot begin maintenance for instance: " + key->to_string() + "; maintenance reason: " + maintenance.reason,
        "0");
  }
  auto line = audit_line(call, "begin-maintenance", *key,
                         "maintenanceToken: " + std::to_string(answer.id) + ", owner: " + maintenance.owner +
                             ", reason: " + maintenance.reason);
  co_await record_audit(services, std::move(line));
  co_return Reply::done("Maintenance begun: " + key->to_string(), key_json(*key));
}

Wanted end_maintenance(const Call& call, const RequestContext& context) {
  const auto& text = context.parameters["maintenanceKey"];
  const auto id = id_of(text);
  if (!id) {
    return Reply::invalid("Invalid maintenance key: " + text);
  }
  const auto number = std::to_string(*id);
  Change change;
  change.commands.emplace_back(state::EndMaintenance{.id = *id, .at = request_time(call)});
  for (const auto& [key, maintenance] : call.view.annotations->maintenances) {
    if (maintenance.id == *id) {
      change.commands.push_back(audit_line(call, "end-maintenance", key, "maintenanceToken: " + number));
    }
  }
  change.answer = [number](const state::Answers&) { return Reply::done("Maintenance ended: " + number, number); };
  return change;
}

Wanted end_maintenance_of_instance(const Call& call, const RequestContext& context) {
  return with_annotated(call, context, call.view.annotations->maintenances, [&](const InstanceKey& key) -> Wanted {
    Change change{{state::EndMaintenance{.key = key, .at = request_time(call)}},
                  says("Maintenance ended: " + key.to_string(), key)};
    if (call.view.annotations->maintenances.contains(key)) {
      change.commands.push_back(audit_line(call, "end-maintenance", key, ""));
    }
    return change;
  });
}

Wanted register_candidate(const Call& call, const RequestContext& context) {
  return with_instance(call, context, [&](const InstanceKey& key) -> Wanted {
    const auto& text = context.parameters["promotionRule"];
    const auto rule = rule_of(text);
    if (!rule) {
      return Reply::rejected(rule.error());
    }
    const auto now = request_time(call);
    const state::Candidate candidate{
        .key = key, .rule = *rule, .registered_at = now, .expires_at = now + call.settings->candidate_lifetime};
    return Change{{state::RegisterCandidate{candidate}, audit_line(call, "register-candidate", key, text)},
                  says("Registered candidate", key)};
  });
}

Wanted register_hostname_unresolve(const Call& call, const RequestContext& context) {
  return with_instance(call, context, [&](const InstanceKey& key) -> Wanted {
    const state::HostnameUnresolve unresolve{key.hostname, context.parameters["virtualname"], request_time(call)};
    return Change{{state::RegisterHostnameUnresolve{unresolve}}, says("Hostname register-unresolve completed", key)};
  });
}

Wanted deregister_hostname_unresolve(const Call& call, const RequestContext& context) {
  return with_instance(call, context, [&](const InstanceKey& key) -> Wanted {
    return Change{{state::DeregisterHostnameUnresolve{key.hostname}},
                  says("Hostname deregister-unresolve completed", key)};
  });
}

}  // namespace orchestrator::api::control
