// There is no legacy form; the keys are written like the legacy ones.
#include "api/readiness_json.hpp"

#include "api/objects.hpp"
#include "shared/json_writer.hpp"

namespace orchestrator::api {
namespace {

void write_action(JsonWriter& out, const topology::Action& action) {
  write_optional_key(out.begin_object().key("Operation").text(action.operation).key("Key"), action.instance);
  write_optional_key(out.key("DestinationKey"), action.destination.value_or(topology::InstanceKey()));
  out.key("Cluster").text(action.cluster).key("Allow").texts(action.allow);
  out.key("AcceptDataLoss").boolean(action.accept_data_loss).key("IsConditional").boolean(action.is_conditional);
  out.key("Command").text(client_command(action)).end_object();
}

void write_actions(JsonWriter& out, const std::vector<topology::Action>& actions) {
  out.key("Actions").begin_array();
  for (const auto& each : actions) write_action(out, each);
  out.end_array();
}

void write_hold(JsonWriter& out, const std::optional<topology::supervisor::Hold>& hold) {
  if (!hold) return;
  out.key("Hold").begin_object().key("Kind").text(to_string(hold->kind)).key("Reason").text(hold->reason);
  write_action(out.key("Release"), hold->release);
  out.end_object();
}

void write_work(JsonWriter& out, const topology::supervisor::PlannedAction& work) {
  write_action(out.begin_object().key("Action"), work.action);
  out.key("Stage").text(to_string(work.stage)).key("Description").text(describe_work(work));
  write_hold(out, work.hold);
  out.end_object();
}

void write_problem(JsonWriter& out, const HealthProblem& problem) {
  out.begin_object().key("Aspect").text(name_of(problem.aspect)).key("Severity").text(level_name(problem.severity));
  write_optional_key(out.key("Code").text(problem.code).key("Key"), problem.instance);
  out.key("Problem").text(problem.problem).key("Remedy").text(problem.remedy.text);
  write_actions(out, problem.remedy.actions);
  write_hold(out, problem.hold);
  if (problem.work) write_work(out.key("Work"), *problem.work);
  if (problem.member_state) out.key("MemberState").text(to_string(*problem.member_state));
  if (problem.cause) out.key("Cause").number(*problem.cause);
  out.end_object();
}

void write_point(JsonWriter& out, const ReadinessPoint& point) {
  out.begin_object().key("Severity").text(to_string(point.severity)).key("Kind").text(to_string(point.kind));
  write_optional_key(out.key("Key"), point.instance);
  out.key("Problem").text(point.problem).key("Remedy").text(point.remedy);
  out.key("IsIntended").boolean(is_intended(point.kind));
  if (point.action) write_action(out.key("Action"), *point.action);
  write_hold(out, point.hold);
  out.end_object();
}

}  // namespace

std::string verdict_json(const HealthVerdict& verdict) {
  JsonWriter out;
  out.begin_object().key("Level").text(level_name(verdict.level())).key("Summary").text(summary_of(verdict));
  out.key("TakesWrites").text(name_of(verdict.takes_writes)).key("CanFailOver").text(name_of(verdict.can_fail_over));
  out.key("CanSwitchOver").text(name_of(verdict.can_switch_over));
  out.key("Durability").text(name_of(verdict.durability)).key("CouldLose").text(possible_loss(verdict.durability));
  out.key("EndpointsLeadToMaster").text(name_of(verdict.endpoints_lead_to_master));
  verdict.max_lag ? out.key("MaxLagSeconds").number(verdict.max_lag->count()) : out.key("MaxLagSeconds").null();
  out.key("Protection").text(name_of(verdict.protection)).key("Problems").begin_array();
  for (const auto& each : verdict.problems) write_problem(out, each);
  out.end_array().key("Plan").begin_array();
  for (const auto& each : verdict.readiness.plan) write_work(out, each);
  out.end_array().key("Origins").texts(verdict.readiness.origins).key("Members").begin_array();
  for (const auto& each : verdict.readiness.members) {
    write_key(out.begin_object().key("Key"), each.key);
    out.key("Role").text(to_string(each.role)).key("State").text(to_string(each.state));
    write_optional_key(out.key("SemiSync").text(to_string(each.semi_sync)).key("MasterKey"),
                       each.source.value_or(topology::InstanceKey()));
    each.lag ? out.key("LagSeconds").number(each.lag->count()) : out.key("LagSeconds").null();
    out.key("Problem").text(each.problem).key("Remedy").text(each.remedy);
    write_actions(out, each.actions);
    out.end_object();
  }
  return out.end_array().end_object().take();
}

std::string readiness_json(const std::vector<HealthVerdict>& verdicts) {
  return list_json(verdicts, [&](JsonWriter& out, const HealthVerdict& verdict) {
    const auto& each = verdict.readiness;
    write_cluster_info(out.begin_object().key("Cluster"), each.cluster);
    out.key("Health").raw(verdict_json(verdict));
    out.key("IsReady").boolean(each.is_ready());
    write_optional_key(out.key("MasterKey"), each.master);
    write_optional_key(out.key("SuccessorKey"), each.successor.value_or(topology::InstanceKey{}));
    out.key("Points").begin_array();
    for (const auto& point : each.points) {
      write_point(out, point);
    }
    out.end_array().end_object();
  });
}

std::string what_if_json(const std::vector<topology::supervisor::WhatIf>& clusters) {
  JsonWriter out;
  out.begin_array();
  for (const auto& each : clusters) {
    write_cluster_info(out.begin_object().key("Cluster"), each.cluster);
    out.key("Survives").boolean(each.survives());
    write_optional_key(out.key("MasterKey"), each.master);
    write_optional_key(out.key("SuccessorKey"), each.successor.value_or(topology::InstanceKey{}));
    out.key("Verdict").text(each.verdict ? to_string(*each.verdict) : "");
    write_keys(out.key("Dead"), each.dead);
    write_keys(out.key("LostReplicas"), each.lost_replicas);
    out.key("Obstacles").texts(each.obstacles).key("Warnings").texts(each.warnings).end_object();
  }
  return out.end_array().take();
}

}  // namespace orchestrator::api
