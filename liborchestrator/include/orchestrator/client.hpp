// Control for a group that runs elsewhere, over HTTP or HTTPS.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "orchestrator/control.hpp"

namespace orchestrator {

// How long a rebuild may take by default. It may copy all data, and the leader has limits of its own.
inline constexpr std::chrono::weeks default_rebuild_timeout{1};

struct ClientOptions {
  // Reads the variables that the file client.env of `orchestrator setup` sets: ORCHESTRATOR_API, ORCHESTRATOR_TOKEN,
  // ORCHESTRATOR_AUTH_USER, ORCHESTRATOR_AUTH_PASSWORD, ORCHESTRATOR_CA_FILE, ORCHESTRATOR_CERT_FILE and
  // ORCHESTRATOR_KEY_FILE. The member of a variable that is not set stays empty.
  [[nodiscard]] static ClientOptions from_environment();

  std::string urls{};   // of one node or several, separated by blanks or commas, as in ORCHESTRATOR_API
  std::string token{};  // an API token; replaces user and password
  std::string user{};   // for basic authentication
  std::string password{};
  std::string ca_file{};           // PEM; "" for the system's authorities. Certificates are always verified
  std::string certificate_file{};  // PEM; for nodes with UseMutualTLS
  std::string key_file{};          // PEM, not encrypted; "" if it is in certificate_file
  // For a whole call, at most a year. The second is for operations and recoveries, which wait for servers and hooks.
  // While it has its default, a rebuild gets default_rebuild_timeout.
  std::chrono::milliseconds timeout = std::chrono::seconds(30);
  std::chrono::milliseconds operation_timeout = std::chrono::minutes(10);
  unsigned concurrent_calls = 4;  // 1 to 256, each with a thread; further calls wait for their turn
};

// Looks for the leader at each call. The destructor waits for calls in progress.
class Client final : public Control {
 public:
  // Does not connect yet. Errors: invalid_argument, also for a TLS file that cannot be used.
  static ControlResult<std::unique_ptr<Client>> create(const ClientOptions& options);
  ~Client() override;

 private:
  struct Impl;
  explicit Client(std::unique_ptr<Impl> impl);
  void send(std::shared_ptr<client::Exchange> exchange) override;

  std::unique_ptr<Impl> impl_;
};

}  // namespace orchestrator
