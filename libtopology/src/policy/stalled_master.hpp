// Tells whether a master without semi-sync acknowledgements is waiting or stuck.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// A master is waiting while no replica is ready to acknowledge, or while one is still receiving. Otherwise an
// acknowledgement or a connection was lost. In a cluster with a declared durability the replicas are then reconnected
// in turn, and after AnalysisPolicy::stuck_master_timeout the master counts as stuck. While it is waiting, the
// replicas that it has refused are reconnected in turn. Pure.
class StalledMaster {
 public:
  using Clock = std::chrono::steady_clock;

  explicit StalledMaster(Clock::time_point now) : idle_since_(now) {}

  // About once a second while its commits wait.
  void follow(const ClusterState& state, Clock::time_point now);
  // The release that was due has begun.
  void note_release(Clock::time_point now);

  [[nodiscard]] const std::optional<Release>& due_release() const noexcept { return due_; }
  [[nodiscard]] bool is_stuck() const noexcept { return is_stuck_; }
  // See CommitStall::bytes_to_send.
  [[nodiscard]] std::optional<std::uint64_t> bytes_to_send() const noexcept { return bytes_to_send_; }
  // Whether its max_connections may be raised.
  [[nodiscard]] bool may_make_room() const noexcept { return may_make_room_; }

 private:
  // What the probes of one replica have shown since the commits began to wait.
  struct Receiver {
    BinlogCoordinates farthest{};
    Clock::time_point stands_since{};  // at that position
    bool has_moved = false;
    SystemTime probed_at{};  // the probe that had bytes_received
    Clock::time_point sampled_at{};
    std::uint64_t bytes_received = 0;
    bool has_traffic = true;  // until a second probe shows otherwise

    // Whether the position has advanced.
    [[nodiscard]] bool follow(const Node& replica, Clock::time_point now);
  };

  [[nodiscard]] bool note_progress(const ClusterState& state, std::span<const Node* const> replicas,
                                   std::uint32_t wait_count, Clock::time_point now);

  std::map<InstanceKey, Receiver> receivers_;
  std::optional<std::uint64_t> bytes_to_send_;
  Clock::time_point idle_since_;
  Clock::time_point next_release_;
  Clock::time_point next_retry_;  // of a refused replica
  std::optional<Release> due_;
  std::size_t retries_ = 0;
  std::size_t releases_ = 0;
  std::size_t ready_replicas_ = 0;
  bool is_retry_due_ = false;
  bool may_make_room_ = false;
  bool is_stuck_ = false;
};

// The part of repair_roles() that lets commits complete, for a master that answers only pings. MariaDB answers no probe
// while two commits wait, and a full server may refuse it.
[[nodiscard]] std::vector<Repair> repair_roles_by_ping(const ClusterState& state);

// Whether commits have waited so long for this repair that an operation must give way to it.
[[nodiscard]] bool is_urgent(const Repair& repair, const ClusterState& state);

// The rule for Readings::release.
[[nodiscard]] std::vector<Repair> release_master(const ClusterState& state);

}  // namespace topology::supervisor
