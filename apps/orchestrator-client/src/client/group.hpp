// Prints what the group says about itself.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/group_types.hpp"

namespace orchestrator::client {

// Throws Stop, with the same lines as its output, when a problem is an error.
[[nodiscard]] std::string group_lines(const GroupSummary& summary);

// These have tabs between their fields.
[[nodiscard]] std::string token_lines(const std::vector<TokenSummary>& tokens);
[[nodiscard]] std::string audit_lines(const std::vector<AuditSummary>& entries);

}  // namespace orchestrator::client
