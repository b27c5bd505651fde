// Texts made from the tables of options and commands.
#pragma once

#include <string>
#include <string_view>

#include "client/commands.hpp"
#include "client/failure.hpp"

namespace orchestrator::client {

// What --help prints.
std::string help_text();

// What --help prints with -c.
std::string help_text(const Command& command);

// The list of commands by section.
std::string command_list();

// The reference page docs/reference/client-commands.md.
std::string reference_page();

// The source of orchestrator-client(1).
std::string manual_page(std::string_view version);

// A completion script for that shell; bash only.
Result<std::string> completion_script(std::string_view shell);

}  // namespace orchestrator::client
