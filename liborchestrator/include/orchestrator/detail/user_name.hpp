// The name of the user whom this process runs as.
#pragma once

#include <pwd.h>
#include <unistd.h>

#include <string>
#include <vector>

namespace orchestrator {

// Empty when the system does not know.
[[nodiscard]] inline std::string user_name() {
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> space(16384);
  getpwuid_r(geteuid(), &entry, space.data(), space.size(), &found);
  return found == nullptr ? std::string() : std::string(found->pw_name);
}

}  // namespace orchestrator
