// Turns objections into refusals.
#include <algorithm>
#include <array>

#include "core/message_text.hpp"
#include "safety/rules.hpp"
#include "topology/detail/shell_command.hpp"

namespace topology::safety {

namespace {

std::string with_subject(const std::string& reason) {
  constexpr std::array verbs{"is ", "has ", "would ", "replicates "};
  return std::ranges::any_of(verbs, [&](const char* verb) { return reason.starts_with(verb); }) ? "it " + reason
                                                                                                : reason;
}

std::string override_hint(Refusal refusal) {
  const auto options = options_against(refusal);
  return options.empty() ? "" : format("; {} overrides this", options);
}

}  // namespace

std::string options_against(Refusal refusal) {
  const auto& row = info(refusal);
  switch (row.option) {
    case OverriddenBy::none:
      break;
    case OverriddenBy::force:
      return shell_command("--allow {} or --force", row.name);
    case OverriddenBy::accept_data_loss:
      return "--accept-data-loss";
    case OverriddenBy::either:
      return shell_command("--allow {} or --accept-data-loss", row.name);
  }
  return {};
}

Error refused(Refusal refusal, const std::string& reason) {
  return {Errc::unsupported, reason + override_hint(refusal), 0, info(refusal).name};
}

std::string reason_of(const Error& error) {
  const auto* const row = std::ranges::find(refusals, error.refusal, &RefusalRow::name);
  const auto hint = row == refusals.end() ? "" : override_hint(row->refusal);
  return error.context.substr(0, error.context.size() - (error.context.ends_with(hint) ? hint.size() : 0));
}

Result<void> enforce(const Objections& objections, const Overrides& overrides) {
  for (const auto& objection : objections) {
    if (!overrides.allows(objection.refusal)) {
      return refused(objection.refusal, with_subject(objection.reason));
    }
  }
  return {};
}

std::string first_veto(const Objections& objections) {
  const auto found = std::ranges::find(objections, Weight::veto, &Objection::weight);
  return found == objections.end() ? "" : found->reason;
}

}  // namespace topology::safety
