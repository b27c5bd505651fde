// What operations wait for. Each wait ends early when the operation is canceled.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// Reads the server until the condition holds; no server tells when its state changes. False at the deadline.
[[nodiscard]] boost::asio::awaitable<Result<bool>> await_state(Operation& operation, Server& server,
                                                               std::function<bool(const ServerState&)> condition,
                                                               Clock::time_point deadline);

// What a server is to have applied: transactions, or coordinates in the binary log of a channel's source.
struct Target {
  explicit Target(TransactionSet set) : transactions(std::move(set)) {}
  Target(std::string of, BinlogCoordinates at) : channel(std::move(of)), coordinates(std::move(at)) {}

  TransactionSet transactions;
  std::string channel;
  BinlogCoordinates coordinates;
};

// Fails at once when the server's replication cannot get there. Does not read its state when it is there already.
[[nodiscard]] Done wait_until_applied(Operation& operation, Server& server, Target target, Clock::time_point deadline);
// Stops the receiver, and waits until the whole transactions of the relay log are applied.
[[nodiscard]] Done drain_relay_log(Operation& operation, Server& replica, std::string channel);

// Until the source has accepted the receiver's position, and no thread reports an error. Errc::query_failed otherwise.
[[nodiscard]] Done verify_receiving(Operation& operation, Server& replica, std::string channel);

}  // namespace topology::operations
