// The statements that make a replica reconnect to its source without leaving a slow STOP behind.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "topology/mysql/session.hpp"
#include "topology/replication_channel.hpp"
#include "topology/server_version.hpp"

namespace topology {

// False when somebody stopped the receiver, or when MariaDB would discard relay logs because the applier is stopped. A
// receiver that stopped by itself after its last retry can be restarted.
[[nodiscard]] bool can_restart_receiver(const ServerVersion& version, const ReplicationChannel& channel) noexcept;

// How a replica is made to reconnect.
struct Reconnect {
  std::chrono::milliseconds connect_limit{0};  // its attempt gets at least so long before it counts as failed
  bool is_source_suspected = false;
  bool precedes_recovery = false;  // if the attempt fails, a recovery stops the receiver next
};

// With a silent source, stopping a receiver is slow in two cases. Lowering a timeout for the moment of the restart
// shortens each. Pure.
// - A connected semi-sync receiver of MariaDB first logs in to the source to end its dump thread, for as long as
//   rpl_semi_sync_slave_kill_conn_timeout allows.
// - A receiver that is connecting takes 2 s to stop on MySQL 8.4, and the rest of its attempt on MariaDB 11.8. It reads
//   replica_net_timeout when an attempt begins, and stops at once between attempts.
class ReceiverRestart {
 public:
  using Duration = std::chrono::steady_clock::duration;

  ReceiverRestart(const ServerVersion& version, const std::string& channel, const Reconnect& how);

  // Reads the timeouts, and tests the privilege to set them. Changes nothing. Empty if none is to be lowered.
  [[nodiscard]] std::string lowering_check() const;
  // Takes the answer to that. Without it, no timeout is lowered.
  void take_timeouts(const mysql::StatementResults& answer);

  // Unless restore() is empty, the first statement lowers the timeouts and the last one restores them.
  [[nodiscard]] std::string statements() const;
  [[nodiscard]] std::string start() const { return "START" + receiver_; }
  [[nodiscard]] std::string restore() const { return assignments(&Timeout::original); }

  // How long the new attempt may take before it counts as failed, given how long the statements took.
  [[nodiscard]] Duration connect_limit(Duration usual, Duration took) const noexcept;

 private:
  struct Timeout {
    std::string variable;
    std::chrono::seconds lowered;
    std::chrono::seconds original{0};

    [[nodiscard]] bool is_lowered() const noexcept { return lowered < original; }
  };

  [[nodiscard]] std::string assignments(std::chrono::seconds Timeout::* value) const;
  [[nodiscard]] bool shortens_attempt() const noexcept { return has_net_timeout_ && timeouts_.back().is_lowered(); }

  bool is_mariadb_;
  bool has_net_timeout_;  // it is the last of timeouts_
  std::string receiver_;  // what follows STOP and START
  std::vector<Timeout> timeouts_;
};

}  // namespace topology
