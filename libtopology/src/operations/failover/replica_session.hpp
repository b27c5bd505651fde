// One replica of a lost master during a recovery: the connection to it, and the steps that are taken through that.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "engine/waits.hpp"
#include "operations/failover/replica_connection.hpp"

namespace topology::recovery {

// Stops and starts the replication threads in the order that keeps the relay log.
class ReplicaThreads {
 public:
  using Done = ReplicaConnection::Done;

  explicit ReplicaThreads(ReplicaConnection& replica) : replica_(replica) {}

  // Stops the receiver, and reads the state again. A replica whose applier is stopped or delayed is left alone: on
  // MariaDB, its receiver could not be started again without losing the relay log. A stop that hangs is tried again
  // while `is_needed` says so.
  boost::asio::awaitable<void> freeze(std::function<bool()> is_needed);
  // freeze() has left the replica alone, so it would acknowledge commits if the lost master reappeared.
  [[nodiscard]] bool is_left_acknowledging() const;
  // Stops that receiver. Another server must have all that it has received.
  boost::asio::awaitable<void> stop_acknowledging();
  [[nodiscard]] Done stop_receiver(std::chrono::milliseconds timeout);
  // Stops both threads.
  [[nodiscard]] Done stop();
  // The time that the receiver may need to stop.
  [[nodiscard]] std::chrono::milliseconds stop_timeout() const;
  // Restores the source and the threads, unless that would delete what is not applied yet.
  [[nodiscard]] Done thaw();
  // For a replica that cannot be read, and that an earlier leader may have stopped. A repair starts it when it answers.
  void thaw_later();

  // Whether the applier may be within a transaction whose rest never came. All whole transactions must be applied.
  [[nodiscard]] boost::asio::awaitable<bool> has_partial_transaction();
  // The helper is a running server that has nothing that this one lacks; invalid if there is none. After an error the
  // applier lingers.
  [[nodiscard]] Done roll_back_partial_transaction(InstanceKey helper);
  // The applier has nothing left that it could commit, and needs up to a minute to stop.
  [[nodiscard]] bool applier_lingers() const noexcept { return applier_lingers_; }

  // A replica that is also a semi-sync source waits for acknowledgements of what it applies. Without replicas of its
  // own, its applier stands still and cannot be stopped until that wait times out.
  [[nodiscard]] Done suspend_semi_sync();
  [[nodiscard]] Done restore_semi_sync();

 private:
  [[nodiscard]] Done keep_relay_log();

  ReplicaConnection& replica_;
  operations::Server& server_ = replica_.server();
  bool applier_lingers_ = false;
};

// A wait that gives way returns after three seconds without progress, or in the last case also with progress. The
// replica is then stalled. A further wait continues under the first one's RecoveryOptions::apply_timeout.
enum class OnStall { keep_waiting, give_way, give_way_if_slow };

// Waits until the replica has applied transactions.
class ReplicaWaits {
 public:
  using Done = ReplicaConnection::Done;

  ReplicaWaits(ReplicaConnection& replica, ReplicaThreads& threads) : replica_(replica), threads_(threads) {}

  // Starts the applier if that is stopped.
  [[nodiscard]] Done apply_received(OnStall on_stall);
  [[nodiscard]] Done until_applied(TransactionSet transactions, OnStall on_stall);
  // Starts both threads, and waits for that position in the binary log of its present source.
  [[nodiscard]] Done until_position(BinlogCoordinates position);
  // Replicates from the source until the replica has the transactions.
  [[nodiscard]] Done catch_up(InstanceKey source, TransactionSet transactions);
  // The same from a donor, until the deadline at most. In any case the replica then names the lost master again, with
  // its receiver stopped and nothing left to apply.
  [[nodiscard]] Done rescue(InstanceKey donor, TransactionSet transactions, mysql::Deadline deadline);
  // Ends this wait and all later ones within about a second.
  void cancel() noexcept { is_canceled_ = true; }

 private:
  struct ApplyLimit {
    mysql::Deadline deadline;
    bool is_total = false;  // otherwise, progress beyond the position or the rows postpones the deadline
    BinlogCoordinates position{};
    std::uint64_t rows = 0;
  };

  [[nodiscard]] Done wait(std::optional<TransactionSet> transactions, OnStall on_stall);
  [[nodiscard]] Done check_apply_limit(BinlogCoordinates position);
  [[nodiscard]] boost::asio::awaitable<bool> has_applied_more_rows();

  ReplicaConnection& replica_;
  ReplicaThreads& threads_;
  operations::Server& server_ = replica_.server();
  std::optional<ApplyLimit> apply_limit_;
  std::optional<BinlogCoordinates> until_;  // during until_position()
  bool is_canceled_ = false;
};

// Makes the replica the master, or the replica of another server.
class ReplicaRole {
 public:
  using Done = ReplicaConnection::Done;

  ReplicaRole(ReplicaConnection& replica, ReplicaThreads& threads) : replica_(replica), threads_(threads) {}

  // Finds out whether a lock holds up its commits, and whether it has reached max_connections.
  boost::asio::awaitable<void> check_locks();
  [[nodiscard]] bool are_locks_checked() const noexcept { return are_locks_checked_; }
  [[nodiscard]] bool is_full() const noexcept { return is_full_; }

  // On a stopped MariaDB, adds what a hook has applied to gtid_slave_pos, for the day it is a replica again.
  [[nodiscard]] Done update_slave_position();
  // See ServerControl::read_log_position(). The result is also empty after an error.
  [[nodiscard]] boost::asio::awaitable<BinlogCoordinates> log_position();
  [[nodiscard]] Done make_writable();
  [[nodiscard]] Done make_read_only();
  [[nodiscard]] Done persist() { return replica_.change(mysql::PersistRole()); }
  [[nodiscard]] Done forget_source();

  // This takes effect when the replica is moved.
  [[nodiscard]] Done enable_semi_sync_replica() { return replica_.change(mysql::SemiSyncReplica{true}); }
  // Makes follow() treat the applier as one that ran before the recovery.
  void start_applier_when_moved() noexcept { server_.prior.sql_thread = ThreadState::running; }
  // Finds by Pseudo-GTID where the source's binary log continues after what the replica has applied.
  [[nodiscard]] boost::asio::awaitable<Result<BinlogCoordinates>> match(InstanceKey source);
  // Changes the source, and reads back that the threads which ran before run again and that the source accepts the
  // replica. With coordinates, it replicates by file and position; if it names the source already, it keeps its own.
  [[nodiscard]] Done follow(InstanceKey source, std::optional<BinlogCoordinates> coordinates = std::nullopt);
  // follow() has seen the replica receive from its new source.
  [[nodiscard]] bool is_following() const noexcept { return is_following_; }
  // follow() has rolled back a half-received transaction, as far as its tables allow.
  [[nodiscard]] bool has_rolled_back() const noexcept { return has_rolled_back_; }
  // Why follow() could not restore the role of a semi-sync source; "" if it could.
  [[nodiscard]] const std::string& semi_sync_error() const noexcept { return semi_sync_error_; }
  // Names a source that does not exist, once the replica has applied the relay log, which that change deletes.
  [[nodiscard]] Done detach();

 private:
  [[nodiscard]] Done verify_following(const InstanceKey& source, operations::Rollback rollback);

  ReplicaConnection& replica_;
  ReplicaThreads& threads_;
  operations::Server& server_ = replica_.server();
  bool are_locks_checked_ = false;
  bool is_full_ = false;
  bool is_following_ = false;
  bool has_rolled_back_ = false;
  std::string semi_sync_error_;
};

struct ReplicaSession : ReplicaConnection {
  using ReplicaConnection::ReplicaConnection;

  ReplicaThreads threads{*this};
  ReplicaWaits waits{*this, threads};
  ReplicaRole role{*this, threads};
  bool was_waited_for = false;  // its login was slow
  bool is_given_up = false;     // an attempt to make it the master has failed
};

}  // namespace topology::recovery
