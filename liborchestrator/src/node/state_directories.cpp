// Asks the file system, and composes commands for a shell.
#include "node/state_directories.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/detail/user_name.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/text.hpp"

namespace orchestrator {
namespace {

namespace fs = std::filesystem;

constexpr const char* service_user = "orchestrator";  // of the Debian package

std::string name_of_this_user() {
  const auto name = user_name();
  return name.empty() ? std::to_string(geteuid()) : name;
}

// Who is to have the directory: root only where there is no user for the service.
std::string name_of_server_user() {
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> space(16384);
  getpwnam_r(service_user, &entry, space.data(), space.size(), &found);
  return geteuid() == 0 && found != nullptr ? service_user : name_of_this_user();
}

bool is_writable(const fs::path& path, int kind) {
  return ::access(path.c_str(), kind) == 0;
}

// Whether the directory is for this server alone, as far as one can see: what belongs to the system is not given away.
bool is_own(const fs::path& directory, const std::string& own_file) {
  std::error_code unreadable;
  const bool is_empty = fs::is_empty(directory, unreadable);
  return unreadable || is_empty || fs::exists(directory / own_file, unreadable);
}

// "": there is nothing wrong.
std::string problem_with_directory(const fs::path& directory, const std::string& own_file) {
  std::error_code code;
  const auto user = name_of_server_user();
  const auto status = fs::status(directory, code);
  if (const auto remedy = read_only_remedy(directory); !remedy.empty()) {
    return fmt::format("{} is on a read-only file system; {}", directory.string(), remedy);
  }
  if (status.type() == fs::file_type::not_found) {
    return fmt::format("the directory {} does not exist; to make it: {}", directory.string(),
                       topology::shell_command("install -d -m 0750 -o {} {}", user, directory.string()));
  }
  if (fs::exists(status) && !fs::is_directory(status)) {
    return fmt::format("{} is no directory; name another one, or move it away", directory.string());
  }
  if (is_writable(directory, W_OK | X_OK)) {
    return {};
  }
  const auto remedy = is_own(directory, own_file)
                          ? "to fix it: " + topology::shell_command("chown {} {}", user, directory.string())
                          : "name one of its own, such as /var/lib/orchestrator";
  return fmt::format("{} cannot write the directory {}; {}", name_of_this_user(), directory.string(), remedy);
}

std::string problem_with_file(const fs::path& file) {
  if (::access(file.c_str(), F_OK) != 0 || is_writable(file, R_OK | W_OK)) {
    return {};
  }
  return fmt::format("{} cannot read and write {}; to fix it: {}", name_of_this_user(), file.string(),
                     topology::shell_command("chown {} {}*", name_of_server_user(), file.string()));
}

void add(Diagnostics& diagnostics, std::string_view key, std::string problem) {
  if (!problem.empty()) {
    diagnostics.push_back({Severity::warning, {}, std::string(key), 0, 0, std::move(problem)});
  }
}

// The server makes RaftDataDir itself if it may.
std::string problem_with_log_directory(const fs::path& directory) {
  return is_writable(nearest_existing(directory), W_OK | X_OK) ? std::string()
                                                               : problem_with_directory(directory, "log.db");
}

}  // namespace

fs::path nearest_existing(fs::path path) {
  std::error_code code;
  while (!fs::exists(path, code) && path.has_relative_path()) path = path.parent_path();
  return path;
}

// The mount is asked, because access(2) reports missing permissions before EROFS.
std::string read_only_remedy(const fs::path& directory) {
  struct statvfs mount{};
  if (::statvfs(nearest_existing(directory).c_str(), &mount) != 0 || (mount.f_flag & ST_RDONLY) == 0) {
    return {};
  }
  return fmt::format(
      "the service's ProtectSystem= and ProtectHome= make /usr, /etc and /home read-only: use a directory below "
      "/var/lib/orchestrator, or add ReadWritePaths={} with: systemctl edit orchestrator",
      topology::shell_word(directory.string()));
}

Diagnostics examine_state_directories(const Configuration& configuration) {
  Diagnostics found;
  std::error_code code;
  const auto& backend = configuration.backend;
  if (backend.kind == BackendKind::sqlite && backend.sqlite_file != ":memory:") {
    const auto file = fs::absolute(backend.sqlite_file, code);
    auto problem = problem_with_directory(file.parent_path(), file.filename().string());
    add(found, "SQLite3DataFile", problem.empty() ? problem_with_file(file) : std::move(problem));
  }
  if (configuration.raft.enabled) {
    add(found, "RaftDataDir", problem_with_log_directory(fs::absolute(configuration.raft.data_dir, code)));
  }
  return found;
}

}  // namespace orchestrator
