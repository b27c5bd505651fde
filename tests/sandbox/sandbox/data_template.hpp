// Initialised data directories, made once and then copied.
#pragma once

#include <filesystem>
#include <string>

#include "sandbox/programs.hpp"

namespace sandbox {

// The data directory of a fresh server of these programs, with the sandbox's accounts; made on first use and kept in
// the user's cache under a name that holds the server's version and the statements run in it. Several processes may
// ask at once. Throws std::runtime_error with the server's last words when it cannot be made.
[[nodiscard]] std::filesystem::path data_template(const DatabasePrograms& programs);
// A template that has only the accounts that these statements create.
[[nodiscard]] std::filesystem::path data_template(const DatabasePrograms& programs, const std::string& accounts);

// The size of the template's redo log, as a line of an option file.
[[nodiscard]] std::string redo_log_setting(const DatabasePrograms& programs);

// Copies a directory tree; shares the blocks where the file system can. `target` must not exist.
void copy_directory(const std::filesystem::path& source, const std::filesystem::path& target);

}  // namespace sandbox
