// Raises max_connections on a full master for as long as its commits wait for a semi-sync replica.
//
// A client that gives up leaves its waiting commit and its connection behind, until the replicas cannot log in. Ending
// those sessions is no remedy: MariaDB would complete their commits without a replica, and MySQL keeps them.
#pragma once

#include "policy/connection_room.hpp"
#include "supervisor/recovery/recovery_run.hpp"

namespace topology::supervisor {

// For one server. A full master admits no session for an operation, so this uses the connection of the failure
// detector, which a new leader has had since before its election. Each change is stored first, and audited. Confined to
// one executor.
class ConnectionLimit : public std::enable_shared_from_this<ConnectionLimit> {
 public:
  ConnectionLimit(Context& context, InstanceKey master) : context_(context), master_(std::move(master)) {}

  // These two work in the background, and do nothing while an earlier call does.
  void make_room(RoomFor room);
  // Restores the limit a few seconds after the last make_room(), unless an operator or a restart has changed the limit
  // since.
  void restore_if_due();
  [[nodiscard]] bool is_finished() const { return !is_busy_ && !stored(); }

 private:
  using Task = boost::asio::awaitable<void>;

  static Task adjust(std::shared_ptr<ConnectionLimit> self, std::optional<RoomFor> room);
  [[nodiscard]] std::optional<RaisedLimit> stored() const;
  boost::asio::awaitable<Result<void>> store(std::optional<RaisedLimit> limit);
  boost::asio::awaitable<Result<mysql::ResultSet>> query(std::string statement);
  boost::asio::awaitable<std::optional<std::uint64_t>> read_number(std::string statement);
  Task raise(RoomFor room);
  Task restore();
  Task set_limit(std::uint64_t limit, std::string reason);

  Context& context_;
  InstanceKey master_;
  std::chrono::steady_clock::time_point needed_at_ = std::chrono::steady_clock::now();
  std::string last_message_;
  bool is_busy_ = false;
};

}  // namespace topology::supervisor
