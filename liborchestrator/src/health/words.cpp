// The words for the parts of a health verdict.
#include <algorithm>
#include <array>

#include "health/verdict.hpp"

namespace orchestrator::api {
namespace {

std::string title_of_work(const topology::supervisor::PlannedAction& work) {
  using Noun = std::pair<std::string_view, std::string_view>;
  constexpr auto nouns = std::to_array<Noun>({{"recover", "recovery"},
                                              {"relocate", "move"},
                                              {"set-read-only", "fencing"},
                                              {"graceful-master-takeover", "switchover"},
                                              {"graceful-master-takeover-auto", "switchover"}});
  const auto& action = work.action;
  const auto* const found = std::ranges::find(nouns, action.operation, &Noun::first);
  const auto noun = found != nouns.end()                          ? std::string(found->second)
                    : action.operation == "repair" && !work.cause ? "reconnection"
                                                                  : action.operation;
  return "the " + noun + " of " + action.instance.to_string() +
         (action.destination ? " to " + action.destination->to_string() : "") +
         (work.cause ? " (" + std::string(to_string(*work.cause)) + ")" : "");
}

}  // namespace

std::string describe_work(const topology::supervisor::PlannedAction& work) {
  using Stage = topology::supervisor::PlannedAction::Stage;
  const auto sentence = [&](const char* verb, const std::string& detail) {
    return title_of_work(work) + verb + (detail.empty() ? "" : ": " + detail);
  };
  switch (work.stage) {
    case Stage::running:
      return sentence(" is running", work.progress);
    case Stage::due:
      return sentence(" will start automatically", "");
    case Stage::held:
      return sentence(" is held", work.hold ? work.hold->reason : "");
    case Stage::failed:
      return sentence(" has failed", work.error);
  }
  return "";
}

std::string_view name_of(Protection protection) {
  return topology::enum_name(protection);
}

std::string_view name_of(HealthProblem::Aspect aspect) {
  return topology::enum_name(aspect);
}

std::string_view name_of(HealthVerdict::Answer answer) {
  return topology::enum_name(answer);
}

std::string_view name_of(HealthVerdict::Durability durability) {
  return topology::enum_name(durability);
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
