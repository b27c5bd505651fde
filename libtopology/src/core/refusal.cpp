// Checks the names that an operator has given.
#include "topology/refusal.hpp"

#include <vector>

#include "core/message_text.hpp"

namespace topology {

Result<void> check_refusal_names(std::span<const std::string> names) {
  for (const auto& name : names) {
    const auto* const row = std::ranges::find(refusals, name, &RefusalRow::name);
    if (row == refusals.end()) {
      std::vector<std::string_view> valid;
      for (const auto& each : refusals) {
        if (each.can_be_allowed()) {
          valid.push_back(each.name);
        }
      }
      return make_error(Errc::invalid_argument,
                        format("there is no refusal '{}'; these can be allowed: {}", name, join(valid, ", ")));
    }
    if (!row->can_be_allowed()) {
      return make_error(Errc::invalid_argument,
                        format("{} overrides the refusal {}",
                               row->option == OverriddenBy::none ? "no option" : "only --accept-data-loss", name));
    }
  }
  return {};
}

}  // namespace topology
