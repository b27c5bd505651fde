// Writes a Reply in the format of /api/v3/.
#pragma once

#include "api/reply.hpp"
#include "http/message.hpp"

namespace orchestrator::api {

// Problem details with "kind", and with "hasErrors", "refusal" and "report" where they apply.
[[nodiscard]] http::Response problem_of(unsigned status, const Reply& reply);
// {"message":…}, with the same optional members.
[[nodiscard]] http::Response success_of(const Reply& reply);

}  // namespace orchestrator::api
