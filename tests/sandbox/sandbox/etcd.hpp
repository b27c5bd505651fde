// A real etcd cluster.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sandbox/port_lease.hpp"
#include "sandbox/process.hpp"
#include "sandbox/programs.hpp"
#include "sandbox/temporary_directory.hpp"

namespace sandbox {

struct EtcdOptions {
  std::size_t members = 1;
  // All or none: the members want to see a client certificate of this authority.
  std::filesystem::path ca_certificate{};
  std::filesystem::path certificate{};
  std::filesystem::path key{};
};

// Serving when the constructor returns; killed and removed by the destructor. What was written outlives kill() and
// restart(). Throws std::runtime_error with the end of its log. See Process about the calling thread.
class EtcdCluster {
 public:
  explicit EtcdCluster(const EtcdProgram& program, EtcdOptions options = {});
  EtcdCluster(const EtcdCluster&) = delete;
  EtcdCluster& operator=(const EtcdCluster&) = delete;
  ~EtcdCluster();

  // "http://127.0.0.1:20001", or "https://…".
  [[nodiscard]] std::string endpoint(std::size_t member = 0) const;
  [[nodiscard]] std::vector<std::string> endpoints() const;
  [[nodiscard]] std::uint16_t port(std::size_t member = 0) const { return members_.at(member).client.port(); }
  [[nodiscard]] std::filesystem::path data_directory(std::size_t member = 0) const;

  // Switches authentication on, with a user who may read and write the keys with these prefixes. Without TLS only.
  void require_user(const std::string& name, const std::string& password,
                    const std::vector<std::string>& prefixes) const;

  void kill(std::size_t member = 0);
  void freeze(std::size_t member = 0);
  void thaw(std::size_t member = 0);
  // Starts it again on the same ports.
  void restart(std::size_t member = 0);

 private:
  struct Member {
    PortLease client;
    PortLease peer;
    std::optional<Process> process;
  };
  void start(std::size_t member);
  void wait_until_serving(std::size_t member);

  const std::filesystem::path program_;
  const EtcdOptions options_;
  TemporaryDirectory directory_;
  std::vector<Member> members_;
};

}  // namespace sandbox
