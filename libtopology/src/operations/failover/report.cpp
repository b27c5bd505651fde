// The names of steps and ends.
#include "topology/recovery/report.hpp"

#include <algorithm>
#include <array>

namespace topology::recovery {
namespace {

// In the order of the enumeration.
constexpr std::array<std::string_view, 17> step_names{
    "claim", "save-evidence", "detection-hooks", "pre-hooks", "fence",   "freeze",  "choose",
    "apply", "catch-up",      "look-again",      "promote",   "publish", "repoint", "forget-source",
    "thaw",  "finish",        "post-hooks"};
constexpr std::array<std::string_view, 7> end_names{"recovered",    "refused",    "outdated", "master-is-alive",
                                                    "no-successor", "unfinished", "failed"};

}  // namespace

std::string_view to_string(Step step) noexcept {
  return step_names.at(static_cast<std::size_t>(step));
}

std::optional<Step> parse_step(std::string_view text) noexcept {
  const auto* const found = std::find(step_names.begin(), step_names.end(), text);
  return found == step_names.end() ? std::nullopt : std::optional(static_cast<Step>(found - step_names.begin()));
}

std::string_view to_string(RecoveryEnd end) noexcept {
  return end_names.at(static_cast<std::size_t>(end));
}

}  // namespace topology::recovery
