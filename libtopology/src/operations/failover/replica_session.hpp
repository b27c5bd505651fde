// One replica of a lost master during a recovery: its state, and the steps that a recovery takes with it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "engine/waits.hpp"
#include "operations/failover/recovery_context.hpp"
#include "operations/failover/trial_login.hpp"
#include "topology/instance.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/journal.hpp"
#include "topology/recovery/master_recovery.hpp"

namespace topology::recovery {

// Confined to one executor; one call at a time. The engine has the session, and journals, makes and undoes every
// change.
class ReplicaSession {
 public:
  using Done = boost::asio::awaitable<Result<void>>;

  // Lost master, options and context outlive it.
  ReplicaSession(boost::asio::any_io_executor executor, Contender contender, const LostMaster& lost,
                 const RecoveryOptions& options, RecoveryContext& context);
  // Another program has begun to recover: its sessions are ended first, and thaw() undoes what it did, too.
  void resume(JournaledReplica before, std::span<const JournalEntry> journal);

  [[nodiscard]] const InstanceKey& key() const noexcept { return contender_.instance->key; }
  // With the state as it was last read; its trouble says why it could not be.
  [[nodiscard]] const Contender& contender() const noexcept { return contender_; }
  [[nodiscard]] bool is_usable() const noexcept { return contender_.trouble.empty(); }
  // Why it cannot be read.
  enum class Unread {
    gone,
    silent,  // it is frozen or cut off, or its logins are slow
    alive,   // it refuses the session or a statement, or accepts logins while a statement hangs
  };
  [[nodiscard]] bool is_unread(Unread reason) const noexcept { return !is_usable() && unread_ == reason; }
  // It is read through the detector's connection, because it answers no new one. No other server could connect either.
  [[nodiscard]] bool accepts_no_connection() const noexcept {
    return is_usable() && login_error_.code && !is_from_server(login_error_);
  }
  // It counts as unreadable from now on.
  void exclude(std::string reason) { contender_.trouble = std::move(reason); }
  // It is not to be chosen any more. If it still answers, what it has received counts, and it may follow.
  boost::asio::awaitable<void> fail(std::string reason);
  void renew(const std::function<void(Contender&)>& renew);
  [[nodiscard]] std::chrono::sys_seconds server_start() const;

  // Its receiver ran, and was read back as stopped: what it has received is final, and it acknowledges nothing more.
  [[nodiscard]] bool is_frozen() const noexcept { return frozen_ && !is_receiving(); }
  [[nodiscard]] bool has_failed_to_freeze() const noexcept { return frozen_ && is_receiving(); }
  [[nodiscard]] bool is_changed() const noexcept { return touched_.any(); }
  // Whom it replicates from, when that is neither the lost master nor who it was when the replica was measured.
  // Somebody else has moved it since; the key is empty when it replicates from nowhere.
  [[nodiscard]] const std::optional<InstanceKey>& other_source() const noexcept { return other_source_; }
  [[nodiscard]] bool names_source(const InstanceKey& source) const;
  // Which source another program has given it already; nothing when it has the one from before.
  [[nodiscard]] std::optional<InstanceKey> given_source() const;
  // Its SQL thread runs, and is not delayed on purpose.
  [[nodiscard]] bool is_applying() const noexcept;
  // Its receiver ran before the recovery, or had stopped on an error, so it is started for a new source.
  [[nodiscard]] bool will_receive() const noexcept { return is_started(before_.io_thread); }
  // follow() has seen it receive from its new source.
  [[nodiscard]] bool is_following() const noexcept { return is_following_; }
  // It answers, but a statement that stops its threads has timed out and may still take effect.
  [[nodiscard]] bool is_busy() const noexcept { return may_stop_late_ && (is_usable() || is_unread(Unread::alive)); }
  // follow() has rolled back a half-received transaction, as far as its tables allow.
  [[nodiscard]] bool has_rolled_back() const noexcept { return has_rolled_back_; }
  // Null when it has none from the lost master.
  [[nodiscard]] const ReplicationChannel* channel() const noexcept;
  // It takes writes, and replicates from nowhere.
  [[nodiscard]] bool is_opened() const noexcept;
  // This recovery may have made it writable.
  [[nodiscard]] bool is_being_promoted() const noexcept { return is_being_promoted_; }
  // An operator or another tool has made it a master since the recovery began.
  [[nodiscard]] bool is_promoted_by_others() const noexcept;

  // Connects, ends earlier sessions of this recovery, and reads the state; also again.
  boost::asio::awaitable<void> open();
  // The same while no program has changed it for this recovery: what hooks have changed becomes its prior state.
  boost::asio::awaitable<void> open_after_hooks();
  // The same for a silent one that is known to live. Its logins may take slow_login_timeout from now on.
  boost::asio::awaitable<void> open_slowly();
  boost::asio::awaitable<void> refresh();
  // Stops the receiver, so that what the replica has received is final, and reads the state again. One whose SQL thread
  // is stopped or delayed is left alone: on MariaDB its receiver could not be started again without losing the relay
  // logs. A stop that hangs is tried again while `is_needed` says so.
  boost::asio::awaitable<void> freeze(std::function<bool()> is_needed);
  // freeze() has left it alone, so it would acknowledge commits if the lost master reappeared.
  [[nodiscard]] bool is_left_acknowledging() const;
  // Stops that receiver. Another server must have all that it has received.
  boost::asio::awaitable<void> stop_acknowledging();
  // Undoes all of this: source and threads are as they were, unless that would delete what is not applied yet.
  [[nodiscard]] Done thaw();
  // For one that cannot be read, and that an earlier leader may have stopped. A repair starts it when it answers.
  void thaw_later();

  // A wait that gives way returns after three seconds without progress, or in the last case also with it; is_stalled()
  // is then true. Called again, it goes on under the first call's RecoveryOptions::apply_timeout.
  enum class OnStall { keep_waiting, give_way, give_way_if_slow };
  // Applies what was received, and begins to if the SQL thread is stopped.
  [[nodiscard]] Done apply_received(OnStall on_stall);
  [[nodiscard]] Done wait_until_applied(TransactionSet transactions, OnStall on_stall);
  // Replicates from the source until it has the transactions.
  [[nodiscard]] Done catch_up(InstanceKey source, TransactionSet transactions);
  // Replicates from the donor until it has the transactions, or until the deadline. In any case it then names the lost
  // master again, with its receiver stopped and nothing left to apply.
  [[nodiscard]] Done rescue(InstanceKey donor, TransactionSet transactions, mysql::Deadline deadline);
  [[nodiscard]] bool is_stalled() const noexcept { return stalled_at_.has_value() || contender_.is_slow; }
  // Ends the waits of the three above within a second or so.
  void stop_waiting() noexcept { is_waiting_ = false; }

  // Sets Contender::blocked_by when a lock holds up its commits.
  boost::asio::awaitable<void> check_locks();
  // check_locks() has found it at max_connections.
  [[nodiscard]] bool is_full() const noexcept { return is_full_; }
  // All whole transactions are applied. Whether its applier may be in the middle of one whose rest never came.
  [[nodiscard]] boost::asio::awaitable<bool> has_partial_transaction();
  // Rolls that one back. The helper is a living server with nothing that this one lacks; invalid when there is none.
  // After an error the applier lingers.
  [[nodiscard]] Done roll_back_partial_transaction(InstanceKey helper);
  // Its applier has nothing left that it could commit, and needs up to a minute to stop.
  [[nodiscard]] bool applier_lingers() const noexcept { return applier_lingers_; }

  [[nodiscard]] Done stop_replication();
  // MariaDB, once it is stopped: adds what a hook has applied to gtid_slave_pos, for the day it is a replica again.
  [[nodiscard]] Done update_slave_position();
  [[nodiscard]] Done persist_role();
  // See ServerControl::read_log_position(); empty also when it cannot be read.
  [[nodiscard]] boost::asio::awaitable<BinlogCoordinates> log_position();
  [[nodiscard]] Done make_writable();
  [[nodiscard]] Done make_read_only();
  [[nodiscard]] Done set_semi_sync(mysql::SemiSyncSource source);
  // Takes effect when it is moved.
  [[nodiscard]] Done enable_semi_sync_replica() { return change(mysql::SemiSyncReplica{true}); }
  // Sets its role as a source back to what it was before the recovery.
  [[nodiscard]] Done restore_semi_sync();
  [[nodiscard]] Done forget_source();
  // Changes the source, and reads back that the threads which ran before run again and that the source accepts it.
  // With coordinates by file and position; a replica that names the source already keeps its own.
  [[nodiscard]] Done follow(InstanceKey source, std::optional<BinlogCoordinates> coordinates = std::nullopt);
  // Makes follow() treat the applier as one that ran before the recovery.
  void start_applier_when_moved() noexcept { before_.sql_thread = ThreadState::running; }
  // By Pseudo-GTID: where the source's binary log continues after what it has applied, which must be final.
  [[nodiscard]] boost::asio::awaitable<Result<BinlogCoordinates>> match(InstanceKey source);
  // Why it has lost its role as a semi-sync source, though it follows; "" when it has not.
  [[nodiscard]] const std::string& semi_sync_trouble() const noexcept { return semi_sync_trouble_; }
  // Names a source that does not exist. Not before it has applied what it received, which the change would delete.
  [[nodiscard]] Done detach();

  // Adds what an operator may want to know later to an entry of Step::save_evidence.
  void add_evidence(JournalEntry& entry) const;
  [[nodiscard]] operations::Server& server() noexcept { return server_; }
  // Of the latest open(); null without a configured replication account.
  [[nodiscard]] std::shared_ptr<TrialLogin> trial_login() const noexcept { return trial_login_; }

  bool checks_account = false;  // open() starts a trial login

 private:
  struct ApplyLimit {
    mysql::Deadline deadline;
    bool is_total = false;  // else progress beyond the following postpones the deadline
    BinlogCoordinates position{};
    std::uint64_t rows = 0;
  };

  [[nodiscard]] bool is_receiving() const noexcept { return channel() != nullptr && is_started(channel()->io_thread); }
  [[nodiscard]] InstanceKey name_for(const InstanceKey& source) const;
  using Condition = std::function<bool(const ReplicationChannel&)>;

  [[nodiscard]] mysql::Deadline statement_deadline() const;
  [[nodiscard]] std::vector<std::string> first_queries() const;
  [[nodiscard]] std::chrono::milliseconds stop_timeout() const;
  [[nodiscard]] Done change(mysql::Change change, std::optional<std::chrono::milliseconds> timeout = std::nullopt);

  // Reads the state until the condition holds or the limit has passed; says whether it holds.
  [[nodiscard]] boost::asio::awaitable<bool> await_channel(const Condition& condition, std::chrono::milliseconds limit);
  [[nodiscard]] Done verify_following(const InstanceKey& source, operations::Rollback rollback);
  [[nodiscard]] Done wait(std::optional<TransactionSet> transactions, OnStall on_stall);
  [[nodiscard]] Done check_apply_limit(BinlogCoordinates position);
  [[nodiscard]] boost::asio::awaitable<bool> has_applied_more_rows();
  boost::asio::awaitable<void> find_partial_transaction();
  // A replica that is a semi-sync source, too, waits for acknowledgements of what it applies, and has nobody to give
  // them: its applier then stands still, and cannot be stopped, until the wait times out.
  [[nodiscard]] Done suspend_semi_sync();
  [[nodiscard]] Done keep_relay_log();
  [[nodiscard]] boost::asio::awaitable<Result<operations::Server::Turn>> log_in();
  [[nodiscard]] Done stop_receiver(std::chrono::milliseconds timeout);
  void take_state();
  // After a call of the engine that has read the server, or tried to since that time.
  void take_outcome(const Result<void>& outcome, RecoveryContext::Clock::time_point begun);
  void set_trouble(const Error& error);
  void end_stall() noexcept;
  void remember_state();
  void find_changes();
  [[nodiscard]] std::optional<InstanceKey> find_other_source() const;

  boost::asio::any_io_executor executor_;
  Contender contender_;
  const LostMaster& lost_;
  const RecoveryOptions& options_;
  RecoveryContext& context_;
  operations::Server& server_;
  std::shared_ptr<TrialLogin> trial_login_;
  JournaledReplica& before_ = server_.prior;
  // While its semi-sync role is touched, the state goes on showing the one from before.
  operations::Touched& touched_ = server_.touched;
  bool is_resumed_ = false;
  bool was_read_only_ = false;
  bool is_full_ = false;
  bool is_being_promoted_ = false;
  bool may_stop_late_ = false;  // a STOP has timed out
  bool is_following_ = false;
  bool has_rolled_back_ = false;
  Unread unread_ = Unread::gone;
  std::chrono::milliseconds login_timeout_ = options_.connect_timeout;
  Error login_error_;  // of the latest login, while the detector's connection is used instead
  bool applier_lingers_ = false;
  TransactionSet purged_;  // MariaDB, whose state does not tell
  std::optional<ApplyLimit> apply_limit_;
  std::optional<BinlogCoordinates> stalled_at_;
  // Without GTIDs: how far a half-received transaction was received. The state shows it as not received.
  std::optional<BinlogCoordinates> partial_end_;
  bool is_waiting_ = true;
  std::optional<InstanceKey> other_source_;
  bool frozen_ = false;  // the receiver, which ran, was told to stop
  std::string semi_sync_trouble_;
};

}  // namespace topology::recovery
