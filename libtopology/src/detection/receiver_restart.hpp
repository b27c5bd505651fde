// The statements that make a replica reconnect to its source without leaving a slow STOP behind.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "topology/mysql/session.hpp"
#include "topology/replication_channel.hpp"
#include "topology/server_version.hpp"

namespace topology {

// False when somebody stopped the receiver, or when MariaDB would discard relay logs because the applier is stopped. A
// receiver that stopped by itself after its last retry can be restarted.
[[nodiscard]] bool can_restart_receiver(const ServerVersion& version, const ReplicationChannel& channel) noexcept;

// With a silent source, stopping a receiver takes 2 s in two cases (measured on MariaDB 10.11 and MySQL 8.4). Setting a
// timeout to one second for the moment of the restart shortens both. Pure.
// - MariaDB: a connected semi-sync receiver first logs in to the source to end its dump thread, for as long as
//   rpl_semi_sync_slave_kill_conn_timeout allows.
// - MySQL: a receiver cannot be interrupted while it connects, which would delay the recovery. It reads
//   replica_net_timeout when an attempt begins, and stops at once between attempts.
class ReceiverRestart {
 public:
  using Duration = std::chrono::steady_clock::duration;

  ReceiverRestart(const ServerVersion& version, const std::string& channel);

  // Reads the timeout, and tests the privilege to set it. Changes nothing.
  [[nodiscard]] std::string lowering_check() const;
  // From the answer to that; nothing when the timeout cannot or need not be lowered.
  [[nodiscard]] static std::optional<std::uint32_t> timeout_to_lower(const mysql::StatementResults& answer);

  // With a timeout: lowers it in the first statement, and restores it in the last.
  [[nodiscard]] std::string statements(std::optional<std::uint32_t> timeout) const;
  [[nodiscard]] std::string start() const { return "START" + receiver_; }
  [[nodiscard]] std::string restore(std::uint32_t timeout) const;

  // How long the new attempt may take before it counts as failed, given how long the statements took.
  [[nodiscard]] Duration connect_limit(Duration usual, Duration took,
                                       std::optional<std::uint32_t> timeout) const noexcept;

 private:
  bool is_mariadb_;
  std::string receiver_;  // what follows STOP and START
  std::string variable_;
};

}  // namespace topology
