// Control for a group that runs elsewhere, over HTTP or HTTPS.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "orchestrator/control.hpp"
#include "orchestrator/http_outcome.hpp"

namespace orchestrator {

// How long a rebuild may take by default. It may copy all data, and the leader has limits of its own.
inline constexpr std::chrono::weeks default_rebuild_timeout{1};

// Which node is asked if no leader is found. If all running nodes reject the client's credentials or TLS settings, one
// of them can tell the caller why; any_node includes that one.
enum class WithoutLeader { fail, any_node, denying_node };

struct ClientOptions {
  // Reads the variables that the file client.env of `orchestrator setup` sets: ORCHESTRATOR_API, ORCHESTRATOR_TOKEN,
  // ORCHESTRATOR_AUTH_USER, ORCHESTRATOR_AUTH_PASSWORD, ORCHESTRATOR_CA_FILE, ORCHESTRATOR_CERT_FILE and
  // ORCHESTRATOR_KEY_FILE. The member of a variable that is not set stays empty.
  [[nodiscard]] static ClientOptions from_environment();

  std::string urls{};   // of one node or several, separated by blanks or commas, as in ORCHESTRATOR_API
  std::string token{};  // an API token; replaces user and password
  std::string user{};   // for basic authentication
  std::string password{};
  std::string ca_file{};           // PEM; "" for the system's authorities
  std::string certificate_file{};  // PEM; for nodes with UseMutualTLS
  std::string key_file{};          // PEM, not encrypted; "" if it is in certificate_file
  // For a whole call, at most a year. The second is for operations and recoveries, which wait for servers and hooks.
  // While it has its default, a rebuild gets default_rebuild_timeout.
  std::chrono::milliseconds timeout = std::chrono::seconds(30);
  std::chrono::milliseconds operation_timeout = std::chrono::minutes(10);
  unsigned concurrent_calls = 4;  // 1 to 256, each with a thread; further calls wait for their turn

  // For all calls together, such as those of one command. It replaces both timeouts.
  std::optional<std::chrono::steady_clock::time_point> deadline{};
  WithoutLeader without_leader = WithoutLeader::denying_node;
  std::string only_node{};           // from Client::leader() or a trace: the other URLs are not used
  std::string header{};              // "Name: value", for AuthenticationMethod proxy
  std::string socket_path{};         // a Unix socket to connect to instead of a URL's host
  bool verifies_certificate = true;  // false lets anyone on the network read the credentials
  // Is called on one of the client's threads after each request, before its caller resumes. It must not throw.
  std::function<void(const client::RequestTrace&)> trace{};
  std::string ca_text{};  // PEM; replaces ca_file
};

// Remembers the leader, and keeps its connections for calls that only read. The destructor waits for calls in progress.
// In a forked child, every call fails.
class Client final : public Control {
 public:
  // Does not connect yet. Errors: invalid_argument, also for a TLS file that cannot be used.
  static ControlResult<std::unique_ptr<Client>> create(const ClientOptions& options);
  ~Client() override;

  // The URL of the leader's API, without a password. A single URL is returned without a request.
  Pending<std::string> leader();
  // Sends a GET to a route that has no call here, such as "cluster-info/billing". The route is below /api/, and
  // percent-encoded. Each answer is a result, whatever its status. Because a legacy route may change something, a
  // request without an answer is an outcome_unknown.
  Pending<client::HttpAnswer> get(std::string_view route);

 private:
  struct Impl;
  explicit Client(std::unique_ptr<Impl> impl);
  void send(std::shared_ptr<client::Exchange> exchange) override;

  std::unique_ptr<Impl> impl_;
};

// Writes the result of Control::backup() with mode 0600, and syncs it. Blocks. After an error the file is as it was.
ControlResult<void> save_backup(const std::filesystem::path& file, std::string_view backup);

// Reads a result of Control from the JSON of a route, for example from the Details of a legacy answer. T is one of the
// lists that the reading calls return, GroupSummary, ClusterExplanation or operations::Report.
// Errors: invalid_argument if the JSON has another shape.
template <class T>
ControlResult<T> parse_result(std::string_view json);

}  // namespace orchestrator
