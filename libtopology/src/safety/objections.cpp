// Turns objections into refusals.
#include <algorithm>
#include <array>

#include "core/format.hpp"
#include "safety/rules.hpp"
#include "topology/detail/shell_command.hpp"

namespace topology::safety {

namespace {

std::string with_subject(const std::string& reason) {
  constexpr std::array verbs{"is ", "has ", "would ", "replicates "};
  return std::ranges::any_of(verbs, [&](const char* verb) { return reason.starts_with(verb); }) ? "it " + reason
                                                                                                : reason;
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
  const auto options = options_against(refusal);
  auto error =
      make_error(Errc::unsupported, options.empty() ? reason : format("{}; {} overrides this", reason, options));
  error.refusal = info(refusal).name;
  return error;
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
