// The command backup: keeps the server's answer in a file.
#pragma once

#include <string>
#include <string_view>

#include "client/failure.hpp"

namespace orchestrator::client {

// Writes atomically, with mode 0600. Returns the line to print. After a failure the file is as it was.
Result<std::string> save_backup(const std::string& file, std::string_view backup);

}  // namespace orchestrator::client
