// A real ZooKeeper ensemble.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sandbox/port_lease.hpp"
#include "sandbox/process.hpp"
#include "sandbox/programs.hpp"
#include "sandbox/temporary_directory.hpp"

namespace sandbox {

// Serving when the constructor returns; killed and removed by the destructor. What was written outlives kill() and
// restart(). Throws std::runtime_error with the end of its log. See Process about the calling thread.
class ZooKeeperEnsemble {
 public:
  explicit ZooKeeperEnsemble(const ZooKeeperProgram& program, std::size_t servers = 1);
  ZooKeeperEnsemble(const ZooKeeperEnsemble&) = delete;
  ZooKeeperEnsemble& operator=(const ZooKeeperEnsemble&) = delete;
  ~ZooKeeperEnsemble();

  // "127.0.0.1:20001,127.0.0.1:20002"
  [[nodiscard]] std::string addresses() const;
  [[nodiscard]] std::string address(std::size_t server) const;
  // Nothing while there is none.
  [[nodiscard]] std::optional<std::size_t> leader() const;
  [[nodiscard]] std::filesystem::path data_directory(std::size_t server = 0) const;

  void kill(std::size_t server = 0);
  void freeze(std::size_t server = 0);
  void thaw(std::size_t server = 0);
  // Starts it again on the same ports.
  void restart(std::size_t server = 0);

 private:
  struct Server {
    PortLease client;
    PortLease peer;
    PortLease election;
    std::optional<Process> process;
  };
  void start(std::size_t server);
  void wait_until_serving(std::size_t server);
  // Its answer to the command "srvr"; empty if there is none.
  [[nodiscard]] std::string state_of(std::size_t server) const;

  const ZooKeeperProgram program_;
  TemporaryDirectory directory_;
  std::vector<Server> servers_;
};

}  // namespace sandbox
