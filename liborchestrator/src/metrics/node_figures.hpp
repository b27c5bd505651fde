// What a node is at the moment in which its metrics are read.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace prometheus {
struct MetricFamily;
}

namespace orchestrator {

// One server of the fleet; only for those who have asked for a series of each.
struct InstanceFigures {
  std::string server;  // "host:port"
  std::string cluster;
  bool is_reachable = false;
  std::optional<double> lag_seconds{};
};

// Clusters that a recovery filter names, by whether they could fail over now.
struct ReadinessFigures {
  std::size_t ready = 0;
  std::size_t not_ready = 0;
  std::size_t recovered = 0;  // within RecoveryPeriodBlockSeconds, and not acknowledged
  std::size_t exempt = 0;     // by an operator's decision, or without replicas
};

// The health verdict on one of those clusters.
struct HealthFigures {
  std::string cluster{};
  int level = 0;                                                                    // topology::Severity
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> problems{};  // by aspect and severity
  std::optional<std::chrono::seconds> source_lag{};
  std::map<std::string, std::chrono::seconds> guest_lags{};
};

struct RecoveryFigures {
  bool are_disabled = false;
  std::size_t blocked = 0;  // failed instances whose recovery waits for an earlier one
  ReadinessFigures clusters{};
  std::vector<HealthFigures> health{};
};

struct StoreFigures {
  std::string store;
  bool is_in_sync = false;
};

struct CredentialFigures {
  std::string kind;
  std::string name;
  std::chrono::sys_seconds expires_at;
  bool expires_soon = false;
};

struct NodeFigures {
  bool leads = false;  // and its services run
  bool is_healthy = true;
  bool is_ready = true;
  double poll_stretch = 1;
  std::chrono::duration<double> longest_hold{};  // of the event loop

  std::string_view raft_role = "follower";
  bool is_part_of_quorum = false;
  std::uint64_t term = 0;
  std::uint64_t committed = 0;
  std::uint64_t applied = 0;
  std::size_t voters = 0;
  std::size_t learners = 0;
  std::size_t peers_heard = 0;  // this node left out; a follower hears of the leader only
  std::optional<std::size_t> failure_tolerance{};
  std::vector<std::pair<std::string, std::size_t>> group_findings{};  // a count for each kind

  // Of the fleet: nothing while another node leads, so that sums over all nodes are right.
  std::size_t probes_active = 0;
  std::size_t probes_waiting = 0;
  std::size_t reachable = 0;
  std::size_t unreachable = 0;
  std::size_t not_replicating = 0;  // these three leave out downtimed instances
  std::size_t lagging = 0;
  std::size_t stale = 0;
  std::size_t clusters = 0;
  std::vector<InstanceFigures> instances{};
  RecoveryFigures recoveries{};
  std::vector<StoreFigures> stores{};
  std::vector<CredentialFigures> credentials{};
};

[[nodiscard]] std::vector<prometheus::MetricFamily> families_of(const NodeFigures& node);

}  // namespace orchestrator
