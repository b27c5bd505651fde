// Gives the MariaDB hosts what `orchestrator-rebuild-mariadb --help` asks for: sshd, an account and a sudo rule.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sandbox/process.hpp"
#include "sandbox/server.hpp"

namespace e2e::sites {

// The system files are replaced only in the mount namespace of the test, which must have entered one. Skips the test
// without the programs, or without a second user id.
class SshHosts {
 public:
  explicit SshHosts(std::filesystem::path directory);

  // Starts an sshd on the server's address, in the network namespace of the calling thread. There is no service
  // manager: the script leaves the file `held` in the server's directory from its stop until it asks for a start.
  void add(const sandbox::Server& server);

 private:
  void replace(const char* target, const std::string& name) const;

  std::filesystem::path directory_;
  std::vector<sandbox::Process> daemons_;
};

}  // namespace e2e::sites
