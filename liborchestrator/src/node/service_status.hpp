// What a server does at the moment, in one line for its operators.
#pragma once

#include <string>
#include <string_view>

#include "api/objects.hpp"

namespace orchestrator {

// Names the node's role, who leads if it does not, where it serves, and why it is not healthy; trouble is "" when it
// is. Pure.
[[nodiscard]] std::string service_status(const api::GroupStatus& group, std::string_view serves_on,
                                         std::string_view trouble);

}  // namespace orchestrator
