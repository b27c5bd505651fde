// The warnings of check-config about settings that are valid but prevent failovers or leave the server open.
#pragma once

#include <string_view>

#include "configuration/configuration.hpp"
#include "orchestrator/diagnostic.hpp"

namespace orchestrator {

// Blocks for the file system, where it looks for the programs of hooks.
[[nodiscard]] Diagnostics advice_on(const Configuration& configuration);

// For a node that other hosts can reach, and that does not say who may use it. Follows the key's name.
inline constexpr std::string_view note_on_other_hosts =
    "is not set, so other hosts and proxies get only health checks without a token. Give them tokens "
    "(orchestrator-client create-api-token), set a password (\"AuthenticationMethod\": \"basic\"), or admit everybody, "
    "as "
    "the Go program does (\"AuthenticationMethod\": \"none\")";
[[nodiscard]] bool needs_note_on_other_hosts(const Configuration& configuration);

}  // namespace orchestrator
