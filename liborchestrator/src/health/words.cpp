// The words for the parts of a health verdict.
#include "health/verdict.hpp"

namespace orchestrator::api {

std::string_view name_of(Protection protection) {
  switch (protection) {
    case Protection::none:
      return "none";
    case Protection::active:
      return "active";
    case Protection::suspended:
      return "suspended";
    case Protection::lost:
      return "lost";
    case Protection::acknowledged:
      return "acknowledged";
  }
  return "";
}

std::string_view name_of(HealthProblem::Aspect aspect) {
  switch (aspect) {
    case HealthProblem::Aspect::writes:
      return "writes";
    case HealthProblem::Aspect::fencing:
      return "fencing";
    case HealthProblem::Aspect::endpoints:
      return "endpoints";
    case HealthProblem::Aspect::protection:
      return "protection";
    case HealthProblem::Aspect::failover:
      return "failover";
    case HealthProblem::Aspect::replication:
      return "replication";
    case HealthProblem::Aspect::durability:
      return "durability";
    case HealthProblem::Aspect::settings:
      return "settings";
    case HealthProblem::Aspect::switchover:
      return "switchover";
  }
  return "";
}

std::string_view name_of(HealthVerdict::Answer answer) {
  switch (answer) {
    case HealthVerdict::Answer::yes:
      return "yes";
    case HealthVerdict::Answer::no:
      return "no";
    case HealthVerdict::Answer::unknown:
      return "unknown";
    case HealthVerdict::Answer::not_applicable:
      return "not-applicable";
  }
  return "";
}

std::string_view name_of(HealthVerdict::Durability durability) {
  switch (durability) {
    case HealthVerdict::Durability::semi_sync:
      return "semi-sync";
    case HealthVerdict::Durability::degraded:
      return "degraded";
    case HealthVerdict::Durability::asynchronous:
      return "asynchronous";
    case HealthVerdict::Durability::unknown:
      return "unknown";
  }
  return "";
}

std::string_view possible_loss(HealthVerdict::Durability durability) {
  switch (durability) {
    case HealthVerdict::Durability::semi_sync:
      return "no commit while semi-sync holds";
    case HealthVerdict::Durability::degraded:
      return "recent commits (semi-sync is degraded)";
    case HealthVerdict::Durability::asynchronous:
      return "recent commits (asynchronous)";
    case HealthVerdict::Durability::unknown:
      return "unknown";
  }
  return "";
}

std::string_view level_name(topology::Severity level) {
  return level == topology::Severity::none ? "ok" : topology::to_string(level);
}

std::string summary_of(const HealthVerdict& verdict) {
  std::string text(level_name(verdict.level()));
  text.append("; takes writes: ").append(name_of(verdict.takes_writes));
  text.append("; can fail over: ").append(name_of(verdict.can_fail_over));
  text.append("; can switch over: ").append(name_of(verdict.can_switch_over));
  text.append("; could lose: ").append(possible_loss(verdict.durability));
  if (verdict.endpoints_lead_to_master != HealthVerdict::Answer::not_applicable) {
    text.append("; endpoints correct: ").append(name_of(verdict.endpoints_lead_to_master));
  }
  return text;
}

}  // namespace orchestrator::api
