// Writes a backup.
#include "client/backup.hpp"

#include <filesystem>

#include "shared/durable_file.hpp"

namespace orchestrator::client {

Result<std::string> save_backup(const std::string& file, std::string_view backup) {
  // Renaming would replace a device, a pipe or a link such as /dev/stdout.
  std::error_code ignored;
  const auto existing = std::filesystem::symlink_status(file, ignored);
  if (std::filesystem::exists(existing) && !std::filesystem::is_regular_file(existing)) {
    return Failure{"cannot write " + file + ": it is not a regular file"};
  }
  if (const auto code = group::write_durably(file, backup)) {
    return Failure{"cannot write " + file + ": " + code.message()};
  }
  return file + ": " + std::to_string(backup.size()) + " bytes\n";
}

}  // namespace orchestrator::client
