// The statements that carry out a change.
#pragma once

#include "control/control_backend.hpp"

namespace topology::mysql {

// Reads what they depend on from the server. None when there is nothing to do. Errors: also a change that cannot
// succeed (Errc::invalid_argument).
[[nodiscard]] ControlBackend::Answer<ControlStatements> statements_for(ControlBackend& backend, const Change& change,
                                                                       Deadline deadline);

// Goes on after a refusal: MySQL lets nobody end the sessions of an account with SYSTEM_USER who does not have it.
[[nodiscard]] ControlStatements kill_statements(const std::vector<std::uint64_t>& sessions);

}  // namespace topology::mysql
