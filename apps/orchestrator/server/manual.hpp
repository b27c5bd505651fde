// Manual pages and completion of the server, made from its tables.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace orchestrator {

// The source of orchestrator(8) or orchestrator.conf.json(5), by name; nothing when there is no such page.
[[nodiscard]] std::optional<std::string> manual_page(std::string_view name, std::string_view version);

// For bash.
[[nodiscard]] std::string completion_script(std::string_view command_words = "access-token");

}  // namespace orchestrator
