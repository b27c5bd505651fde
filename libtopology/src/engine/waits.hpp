// What operations wait for. Each wait ends early when the operation is canceled.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "engine/operation.hpp"

namespace topology::operations {

// Reads the server until the condition holds; no server tells when its state changes. False at the deadline.
[[nodiscard]] boost::asio::awaitable<Result<bool>> await_state(Operation& operation, Server& server,
                                                               std::function<bool(const ServerState&)> condition,
                                                               Clock::time_point deadline);

// What a server is to have applied: transactions, or coordinates in the binary log of a channel's source.
struct Target {
  explicit Target(TransactionSet set) : transactions(std::move(set)) {}
  Target(std::string of, TransactionSet set) : transactions(std::move(set)), channel(std::move(of)) {}
  Target(std::string of, BinlogCoordinates at) : channel(std::move(of)), coordinates(std::move(at)) {}

  TransactionSet transactions;
  std::optional<std::string> channel;  // without one, any channel may bring the transactions
  BinlogCoordinates coordinates;
};

// Lets the server wait for one polling interval; its answer may take longer. False, with the state read again, when it
// is not there yet. Fails when its replication cannot get there.
[[nodiscard]] boost::asio::awaitable<Result<bool>> poll_applied(Operation& operation, Server& server, Target target,
                                                                std::chrono::milliseconds interval);
// Polls until the deadline. After a success the server's state may be outdated.
[[nodiscard]] Done wait_until_applied(Operation& operation, Server& server, Target target, Clock::time_point deadline);
// Waits for the position of a future replica, except in the GTID domains that the source will never receive.
[[nodiscard]] Done wait_until_able_to_serve(Operation& operation, Server& source, TransactionSet position);
// See recovery::has_only_partial_transaction().
[[nodiscard]] boost::asio::awaitable<bool> ends_in_partial_transaction(Operation& operation, Server& replica,
                                                                       std::string channel);

// Stops the receiver, and waits until the whole transactions of the relay log are applied.
[[nodiscard]] Done drain_relay_log(Operation& operation, Server& replica, std::string channel);

// A server has one semi-sync state for all channels. While the receiver of `own` is stopped, another that gets an event
// stops with an error (MDEV-3793; tried on MariaDB 10.11.19 and MySQL 8.4.2). It loses nothing, and is started again.
[[nodiscard]] Done restart_other_receivers(Operation& operation, Server& replica, std::string own);

// Until the source has accepted the receiver's position, and no thread reports an error; else Errc::query_failed.
[[nodiscard]] Done verify_receiving(Operation& operation, Server& replica, std::string channel);

// MySQL: all whole transactions are applied, and the applier has begun another one.
[[nodiscard]] bool applies_partial_transaction(const ServerState& replica);

// The same as above, for a caller that has asked this before the receiver was started.
enum class Rollback { none, expected };
[[nodiscard]] Done verify_receiving(Operation& operation, Server& replica, std::string channel, Rollback rollback);

}  // namespace topology::operations
