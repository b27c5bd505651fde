// A whole orchestrator node inside your program.
#pragma once

#include <array>
#include <boost/system/result.hpp>
#include <concepts>
#include <filesystem>
#include <functional>
#include <memory>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "kvstore/kv_store.hpp"
#include "orchestrator/control.hpp"
#include "orchestrator/detail/result_exception.hpp"
#include "orchestrator/log.hpp"
#include "orchestrator/node_ports.hpp"
#include "orchestrator/settings.hpp"

namespace orchestrator {

enum class NodeErrc {
  invalid_argument,  // nothing was changed
  unavailable,       // the node is starting, stopping or has stopped; nothing was changed
  cannot_start,      // the state, the log, a port or a TLS file cannot be used
  failed,            // the node has stopped by itself; start a new one
};

[[nodiscard]] inline std::error_code make_error_code(NodeErrc code) noexcept {
  static constexpr auto names =
      std::to_array<std::string_view>({"invalid-argument", "unavailable", "cannot-start", "failed"});
  static const NamedErrorCategory category("orchestrator.node", names);
  return {static_cast<int>(code) + 1, category};
}

struct NodeError {
  NodeErrc code = NodeErrc::failed;
  std::string message{};

  [[nodiscard]] std::error_code error_code() const noexcept { return make_error_code(code); }
  friend bool is_retryable(const NodeError& error) noexcept { return error.code == NodeErrc::unavailable; }
  friend bool is_outcome_unknown(const NodeError&) noexcept { return false; }
  friend bool operator==(const NodeError&, const NodeError&) = default;

  // Makes NodeResult::value() throw std::system_error.
  [[noreturn]] friend void throw_exception_from_error(const NodeError& error, const boost::source_location&) {
    throw detail::ResultException(error.error_code(), error.message);
  }
};

// It is a template, so that a program may keep an operator of its own.
std::ostream& operator<<(std::ostream& out, const std::same_as<NodeError> auto& error) {
  return out << error.message;
}

template <class T>
using NodeResult = boost::system::result<T, NodeError>;

// A node returns to `starting` when it restarts by itself, for example after another server has taken its database.
enum class NodeState {
  starting,
  ready,  // it answers requests; its group may not have a leader yet
  reloading,
  stopping,
  stopped,  // final
  failed,   // final; Node::wait() returns the cause
};

struct NodeStatus {
  NodeState state = NodeState::starting;
  // The others are filled in only in the state `ready`.
  bool is_leader = false;
  std::string url{};      // of its HTTP API, as the other nodes know it
  std::string error{};    // why it is not healthy, such as a lost quorum; "" if it is
  std::string summary{};  // role, leader, address and error on one line, for people
};

enum class StopMode {
  graceful,   // finishes requests and recoveries within the configured time, and hands leadership over
  immediate,  // waits for neither; the next leader resumes an interrupted recovery
};

struct NodeOptions {
  LogSink log{};  // empty for standard error
  // While this node leads, it publishes masters there as it does to Consul. They are called on the node's thread.
  // The group records each store's name(), so it must stay the same, and differ from "consul", "etcd", "zookeeper" and
  // "kubernetes". A leader that lacks the store does not update it, and reports that.
  std::vector<std::shared_ptr<kvstore::KvStore>> stores{};
  // Is called on the node's thread at each change, and must not block. Its exceptions are logged.
  std::function<void(NodeState)> on_state{};
  // The API token of control(). Without it, control() uses HTTPAuthUser and HTTPAuthPassword.
  std::string token{};
  // A further Unix socket for `orchestrator reload`.
  std::filesystem::path control_socket{};
  // False: probes only on request, and therefore never recovers automatically (the server's -discovery=false).
  bool discovers = true;
  NodePorts ports{};
};

// What the server runs: the replicated state, a member of the group, discovery, failover, hooks, publishing and the
// HTTP API. It has its own threads, and sets no signal handler or process limit. A process may have several.
//
// Any thread may call it, except the node's own, on which callbacks and stores run: there a call that blocks returns
// invalid_argument, and the Node must not be destroyed.
class Node {
 public:
  // Blocks until the node is ready. Errors: those of launch(), and cannot_start.
  [[nodiscard]] static NodeResult<std::unique_ptr<Node>> start(const Settings& settings, NodeOptions options = {});
  // Returns at once; NodeOptions::on_state and wait() report the outcome.
  // Errors: invalid_argument for a bad store, hook or token, and if the process ignores SIGCHLD, which would discard
  // the exit statuses of hooks; cannot_start if there is no thread for it.
  [[nodiscard]] static NodeResult<std::unique_ptr<Node>> launch(const Settings& settings, NodeOptions options = {});

  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  // Calls stop().
  ~Node();

  // Reaches the leader from any node, and lives as long as the Node. A call takes as long as the leader's work does.
  // Its error is ControlErrc::unavailable once the node is stopping.
  [[nodiscard]] Control& control() noexcept;

  // Blocks until the node's event loop answers, so it can serve as a liveness check. Errors: invalid_argument.
  [[nodiscard]] NodeResult<NodeStatus> status();

  // Blocks until the settings are in effect. Returns the changed keys that are read only at start, separated by commas;
  // they keep their values. Errors: unavailable, invalid_argument.
  [[nodiscard]] NodeResult<std::string> reload(const Settings& settings);
  // The same with the files or text of the current settings, which are read again.
  // Errors: unavailable; invalid_argument if they cannot be used.
  [[nodiscard]] NodeResult<std::string> reload();

  // Hands leadership over, and blocks until nothing runs. May be repeated. Errors: those of wait().
  NodeResult<void> stop();
  // Does not block. A start that is in progress is completed first. `immediate` may follow `graceful`.
  void request_stop(StopMode mode = StopMode::graceful);
  // Blocks until the node has stopped. No callback or store is called after that.
  // Errors: cannot_start, failed, invalid_argument.
  [[nodiscard]] NodeResult<void> wait();

 private:
  class Impl;
  explicit Node(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

// The release, as `orchestrator -version` prints it.
[[nodiscard]] std::string program_version();

}  // namespace orchestrator

template <>
struct std::is_error_code_enum<orchestrator::NodeErrc> : std::true_type {};
