// The connection to one replica during a recovery, and the replica's state as it was last read.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "operations/failover/recovery_context.hpp"
#include "operations/failover/trial_login.hpp"
#include "topology/instance.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/journal.hpp"
#include "topology/recovery/master_recovery.hpp"

namespace topology::recovery {

// Confined to one executor; one call at a time. The engine owns the session, and journals, makes and undoes every
// change.
class ReplicaConnection {
 public:
  using Done = boost::asio::awaitable<Result<void>>;
  using Task = boost::asio::awaitable<void>;
  using Condition = std::function<bool(const ReplicationChannel&)>;
  // The reasons why a replica cannot be read.
  enum class UnreachableServer {
    gone,
    silent,  // it is frozen or cut off, or its logins are slow
    alive,   // it refuses the session or a statement, or accepts logins while a statement hangs
  };

  // The lost master, the options and the context outlive it.
  ReplicaConnection(boost::asio::any_io_executor executor, Contender candidate, const LostMaster& lost,
                    const RecoveryOptions& options, RecoveryContext& context);
  ReplicaConnection(const ReplicaConnection&) = delete;
  ReplicaConnection& operator=(const ReplicaConnection&) = delete;
  // Continues an earlier leader's recovery: its sessions are ended first, and an undo covers its changes too.
  void resume(JournaledReplica before, std::span<const JournalEntry> journal);

  // ---- The session -------------------------------------------------------------------------------------------------

  // Connects, ends earlier sessions of this recovery, and reads the state. It may be called again.
  Task open();
  // The same before the recovery's first change: what hooks have changed becomes the replica's prior state.
  Task open_after_hooks();
  // The same for a silent replica that is known to be alive. Its logins may take slow_login_timeout from now on.
  Task open_slowly();
  Task refresh();
  // Reads the state until the condition holds or the time has passed, and returns whether it holds.
  [[nodiscard]] boost::asio::awaitable<bool> await_channel(const Condition& condition, std::chrono::milliseconds limit);
  [[nodiscard]] Done change(mysql::Change change, std::optional<std::chrono::milliseconds> timeout = std::nullopt);
  // Updates candidate() after the engine has read the server.
  void take_state();
  // The same after a call of the engine that began at this time, and may have failed.
  void take_outcome(const Result<void>& outcome, RecoveryContext::Clock::time_point begun);
  void take_error(const Error& error);
  // Makes open() start a trial login.
  void check_account_when_opened() noexcept { checks_account_ = true; }
  // The trial of the latest open(); null without a configured replication account.
  [[nodiscard]] std::shared_ptr<TrialLogin> trial_login() const noexcept { return trial_login_; }
  [[nodiscard]] operations::Server& server() noexcept { return server_; }
  [[nodiscard]] const LostMaster& lost() const noexcept { return lost_; }
  [[nodiscard]] const RecoveryOptions& options() const noexcept { return options_; }
  [[nodiscard]] RecoveryContext& context() noexcept { return context_; }

  // ---- What is known of the replica --------------------------------------------------------------------------------

  [[nodiscard]] const InstanceKey& key() const noexcept { return candidate_.instance->key; }
  [[nodiscard]] const Contender& candidate() const noexcept { return candidate_; }
  // The channel from the lost master; null if it has none.
  [[nodiscard]] const ReplicationChannel* channel() const noexcept;
  [[nodiscard]] std::chrono::sys_seconds server_start() const;
  [[nodiscard]] bool is_usable() const noexcept { return candidate_.trouble.empty(); }
  [[nodiscard]] bool is_unreachable(UnreachableServer reason) const noexcept {
    return !is_usable() && unreachable_ == reason;
  }
  // It is read through the detector's connection, because it answers no new one. No other server could connect either.
  [[nodiscard]] bool accepts_no_connection() const noexcept {
    return is_usable() && login_error_.code && !is_from_server(login_error_);
  }
  // SHOW GRANTS lacked a privilege of a failover when the session began, and only a change of read_only can tell more.
  [[nodiscard]] bool may_lack_grants() const noexcept { return may_lack_grants_; }
  [[nodiscard]] bool is_resumed() const noexcept { return is_resumed_; }
  [[nodiscard]] bool is_changed() const noexcept { return touched_.any(); }
  // Its applier runs, and is not delayed on purpose.
  [[nodiscard]] bool is_applying() const noexcept;
  [[nodiscard]] bool is_stalled() const noexcept { return stalled_at_.has_value() || candidate_.is_slow; }
  [[nodiscard]] bool is_receiving() const noexcept { return channel() != nullptr && is_started(channel()->io_thread); }
  // Its receiver ran before the recovery, or had stopped on an error, so it is started for a new source.
  [[nodiscard]] bool will_receive() const noexcept { return is_started(before_.io_thread); }
  // Its receiver ran, and was read back as stopped: what it has received is final, and it acknowledges nothing more.
  [[nodiscard]] bool is_frozen() const noexcept { return was_told_to_stop_ && !is_receiving(); }
  [[nodiscard]] bool has_failed_to_freeze() const noexcept { return was_told_to_stop_ && is_receiving(); }
  // A statement that stops its threads has timed out, and may still take effect.
  [[nodiscard]] bool may_stop_late() const noexcept { return may_stop_late_; }
  [[nodiscard]] bool is_busy() const noexcept {
    return may_stop_late_ && (is_usable() || is_unreachable(UnreachableServer::alive));
  }
  // It has no GTIDs, and its relay log ends within a transaction. The state shows that part as not received.
  [[nodiscard]] bool ends_in_partial_transaction() const noexcept { return partial_end_.has_value(); }
  // The name by which it reaches the source.
  [[nodiscard]] InstanceKey name_for(const InstanceKey& source) const;
  [[nodiscard]] bool names_source(const InstanceKey& source) const;
  // The source that an earlier leader has given it; nothing if it has its prior source.
  [[nodiscard]] std::optional<InstanceKey> given_source() const;
  // The source that somebody else has given it since its last probe. The key is empty if it has no source any more.
  [[nodiscard]] const std::optional<InstanceKey>& other_source() const noexcept { return other_source_; }
  // It takes writes, and does not replicate.
  [[nodiscard]] bool is_master() const noexcept;
  // This recovery may have made it writable.
  [[nodiscard]] bool is_being_promoted() const noexcept { return is_being_promoted_; }
  // An operator or another tool has made it a master since the recovery began.
  [[nodiscard]] bool is_promoted_by_others() const noexcept;
  // Adds what an operator may want to know later to an entry of Step::save_evidence.
  void add_evidence(JournalEntry& entry) const;

  // ---- What the recovery finds out ---------------------------------------------------------------------------------

  // The replica counts as unreadable from now on.
  void exclude(std::string reason) { candidate_.trouble = std::move(reason); }
  // The replica is no longer chosen. If it still answers, what it has received counts, and it may follow.
  Task fail(std::string reason);
  void renew(const std::function<void(Contender&)>& renew);
  void set_blocked_by(std::string cause) { candidate_.blocked_by = std::move(cause); }
  void set_second_choice(std::string reason) { candidate_.second_choice = std::move(reason); }
  void set_being_promoted(bool is_being_promoted) noexcept { is_being_promoted_ = is_being_promoted; }
  void record_receiver_stop() noexcept { was_told_to_stop_ = will_receive(); }
  void record_slow_applier() noexcept { candidate_.is_slow = true; }
  void record_stall(BinlogCoordinates position);
  void end_stall() noexcept;
  Task find_partial_transaction();
  void forget_partial_transaction() noexcept { partial_end_.reset(); }

 private:
  [[nodiscard]] bool reads_grants() const;
  [[nodiscard]] std::vector<std::string> first_queries() const;
  [[nodiscard]] boost::asio::awaitable<Result<operations::Server::Turn>> log_in();
  void remember_state();
  void find_changes();
  [[nodiscard]] std::optional<InstanceKey> find_other_source() const;

  boost::asio::any_io_executor executor_;
  Contender candidate_;
  const LostMaster& lost_;
  const RecoveryOptions& options_;
  RecoveryContext& context_;
  operations::Server& server_;
  JournaledReplica& before_ = server_.prior;
  // While the semi-sync role is touched, the state goes on showing the prior role.
  operations::Touched& touched_ = server_.touched;
  bool checks_account_ = false;
  std::shared_ptr<TrialLogin> trial_login_;
  std::chrono::milliseconds login_timeout_ = options_.connect_timeout;
  Error login_error_;  // the error of the latest login, while the detector's connection is used instead
  UnreachableServer unreachable_ = UnreachableServer::gone;
  bool may_lack_grants_ = false;
  bool is_resumed_ = false;
  bool was_read_only_ = false;
  bool is_being_promoted_ = false;
  bool was_told_to_stop_ = false;  // its receiver, which ran before
  bool may_stop_late_ = false;
  TransactionSet purged_;  // for MariaDB, whose state does not tell
  std::optional<BinlogCoordinates> stalled_at_;
  std::optional<BinlogCoordinates> partial_end_;
  std::optional<InstanceKey> other_source_;
};

// Whether the channel's transactions can be counted by their GTIDs.
[[nodiscard]] bool has_countable_gtids(const ReplicationChannel& channel) noexcept;

}  // namespace topology::recovery
