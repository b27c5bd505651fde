// A cluster for the tests of a tool: a real node, on simulated servers and virtual time.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "orchestrator/control.hpp"
#include "orchestrator/log.hpp"

namespace orchestrator::testing {

enum class Vendor { mysql, mariadb };  // 8.4 and 10.11

struct ClusterOptions {
  Vendor vendor = Vendor::mysql;
  std::size_t servers = 3;  // from 2 to 5
  LogSink log{};            // of the node; empty for none
};

// How a tool meets the loss of the leader.
struct RestartOptions {
  // The node restarts this long after the next call that changes something has begun, instead of now. That call ends
  // with outcome_unknown, even if its work was complete.
  std::optional<std::chrono::milliseconds> during_next_change{};
  unsigned unavailable_calls = 0;  // so many calls fail with `unavailable` after the restart
  bool restores_backup = false;    // as `orchestrator restore` does, so earlier revisions of events are not_found
};

// The master db1:3306 with the semi-sync replicas db2:3306 and so on, protected as `orchestrator setup` does it, under
// Durability::wait. The node is that of the server program, with its state in a temporary folder.
//
// The cluster's time passes only during advance(), and while a call of control() waits. The caller's clocks and timers
// stay real. Any thread may call it. Its functions block, and throw std::invalid_argument for an unknown server.
//
// A program that links orchestrator::testing can reach no real database server or key-value store. Statements that the
// servers do not simulate, such as those of a copy, a delay or a second channel, fail with error 1235.
class Cluster {
 public:
  static constexpr std::string_view alias = "shop";

  // Returns when the cluster is discovered and can fail over. Throws std::system_error if the node cannot start.
  explicit Cluster(const ClusterOptions& options = {});
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  ~Cluster();

  // Lives as long as the Cluster.
  [[nodiscard]] Control& control() noexcept;
  // Counts from 1.
  [[nodiscard]] topology::InstanceKey server(std::size_t number) const;
  // The server that would accept a client's write now, whatever the node knows.
  [[nodiscard]] std::optional<topology::InstanceKey> writable_server();

  // The node notices these when time passes. A killed server has crashed, and starts read-only.
  void kill(const topology::InstanceKey& server);
  void start(const topology::InstanceKey& server);
  // The replica applies each transaction that much later, so its lag grows to this value; zero lets it catch up. A
  // client writes once a second while any lag is set, for up to four hours; advance() then throws std::runtime_error.
  void set_lag(const topology::InstanceKey& replica, std::chrono::seconds lag);

  // Stops the node at once and starts it again, which has the effects of an election.
  void restart_node(const RestartOptions& options = {});

  void advance(std::chrono::milliseconds time);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace orchestrator::testing
