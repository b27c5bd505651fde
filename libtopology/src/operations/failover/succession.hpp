// Finds the successor of a lost master, brings it up to date, and opens it for writes.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operations/failover/replica_sessions.hpp"
#include "safety/rules.hpp"

namespace topology::recovery {

// Belongs to one recovery; options, replicas and context outlive it.
class Succession {
 public:
  using Done = boost::asio::awaitable<bool>;

  Succession(const MasterFailure& failure, const RecoveryOptions& options, ReplicaSessions& replicas,
             RecoveryContext& context)
      : lost_(failure.lost),
        policy_(failure.policy),
        options_(options),
        replicas_(replicas),
        context_(context),
        report_(context.report) {}

  // Refuses what can be foreseen while the master still takes writes, and lets the first choice work off its backlog.
  [[nodiscard]] Done check_before_fence();
  // The master is fenced and has these transactions. It lives, so none of them may be lost.
  void keep_all(TransactionSet transactions);
  // False when nobody takes the master's place, or the master is back, or another program acts now.
  [[nodiscard]] Done run();
  // The same after another program was about to open these servers, the latest last.
  [[nodiscard]] Done resume(const std::vector<InstanceKey>& promoted);

  // After one of them has succeeded. They return as soon as a write term is stored: from then on the replicas follow
  // the successor whatever becomes of it, so they can be moved while this makes it writable. False if another program
  // acts now.
  [[nodiscard]] Done finish_promotion();
  [[nodiscard]] ReplicaSession& successor() const noexcept { return *successor_; }
  // What it had when it was opened.
  [[nodiscard]] const TransactionSet& transactions() const noexcept { return has_; }
  // The part of that which came from a donor.
  [[nodiscard]] TransactionSet rescued() const { return has_.contains(rescued_) ? rescued_ : TransactionSet(); }
  // The replicas whose receivers were stopped just before the promotion, as they were read then.
  [[nodiscard]] const std::vector<Contender>& frozen_late() const noexcept { return frozen_late_; }
  // Moves another replica below it, or reports that replica as lost.
  [[nodiscard]] boost::asio::awaitable<void> repoint(ReplicaSession& replica);
  // Makes it wait for no more replicas than have been seen to follow it, and for as many as it may.
  [[nodiscard]] boost::asio::awaitable<void> match_semi_sync_to_followers();
  // Removes its channel from the lost master, unless that has been done.
  [[nodiscard]] boost::asio::awaitable<Result<void>> forget_source();
  // Those of the removed channel.
  [[nodiscard]] const mysql::ChannelOptions& channel_options() const noexcept { return channel_options_; }
  // Reports an error if it has reached max_connections.
  [[nodiscard]] boost::asio::awaitable<void> report_connections();

 private:
  using Task = boost::asio::awaitable<void>;
  using Change = boost::asio::awaitable<Result<void>>;
  enum class Attempt { succeeded, try_another, give_up };

  [[nodiscard]] boost::asio::awaitable<std::string> why_master_is_unfit();
  Task look_again();
  Task keep_looking();
  Task apply(ReplicaSession& replica);
  Task apply_uncounted();
  void note_relay_logs();
  Task roll_back_partial_transaction();
  [[nodiscard]] Done choose();
  // Why no replica with the rule `prefer` is the successor; "" if one is, or if there is none.
  [[nodiscard]] std::string describe_passed_over() const;
  [[nodiscard]] Done read_slow_replicas();
  Task read_slow_replica(ReplicaSession& replica);
  [[nodiscard]] bool is_slow(const ReplicaSession& replica) const;
  [[nodiscard]] bool may_hold_more(const ReplicaSession& replica) const;
  [[nodiscard]] bool refuse_for_unread_replica();
  // The lost master's transactions in a replica's set that the successor does not have.
  [[nodiscard]] TransactionSet missing_from(const TransactionSet& set, const ReplicaSession& replica) const;
  [[nodiscard]] Done catch_up(ReplicaSession& source);
  [[nodiscard]] Done bring_up_to_date();
  [[nodiscard]] bool is_covered(const ReplicaSession& replica) const;
  [[nodiscard]] std::vector<const ReplicaSession*> find_remaining() const;
  // False if the successor must be chosen again.
  [[nodiscard]] Done freeze_remaining(std::vector<const ReplicaSession*> remaining);
  // The successor is up to date. Afterwards it is chosen again.
  Task rescue();
  Task rescue_from_donor();
  [[nodiscard]] Change fetch_from_donor(BinlogCoordinates end, RecoveryContext::Clock::time_point deadline);
  [[nodiscard]] bool is_rescue_pending() const { return options_.start_donor && !master_lives_ && !has_tried_rescue_; }
  [[nodiscard]] boost::asio::awaitable<Attempt> open();
  [[nodiscard]] Change prepare_promotion();
  [[nodiscard]] Change allow_writes();
  [[nodiscard]] Done report_promotion(Result<void> done);
  [[nodiscard]] Change make_writable();
  [[nodiscard]] bool is_writer() const;
  [[nodiscard]] bool is_final() const;
  [[nodiscard]] std::vector<ServerState> plan_ackers() const;
  [[nodiscard]] Change store_term(std::vector<ServerState> ackers);
  void keep_lost_successor(RecoveryContext::Clock::time_point begun, const std::string& cause);
  Task set_semi_sync(std::uint32_t ackers);
  [[nodiscard]] Result<void> check_semi_sync() const;
  Task keep_semi_sync(std::uint32_t ackers);
  Task confirm_read_only(ReplicaSession& server);
  Task wait_for(ReplicaSession& server);
  [[nodiscard]] Done replace_lost_successor();
  [[nodiscard]] const ReplicaSession* follower_of(const InstanceKey& source) const;
  void succeed(RecoveryContext::Clock::time_point begun, std::string message);
  // Whether its binary log still has what follows the position.
  [[nodiscard]] bool can_continue(const TransactionSet& position) const;
  // Why the replica cannot follow it without losing something; "" when it can.
  [[nodiscard]] std::string obstacle_to(const ReplicaSession& replica) const;
  // Whether one of the two is a MySQL without gtid_mode=ON.
  [[nodiscard]] bool follows_by_position(const ReplicaSession& replica) const;
  // Lets such a replica apply its relay log, and finds where the successor's binary log continues from there.
  [[nodiscard]] boost::asio::awaitable<Result<BinlogCoordinates>> find_position(ReplicaSession& replica);
  // Whether its write term lists the replica, which must then follow with the semi-sync role.
  [[nodiscard]] bool is_listed(const ReplicaSession& replica) const;
  Task lose(ReplicaSession& replica, RecoveryContext::Clock::time_point begun, std::string reason);
  [[nodiscard]] Choice choose_before_fence() const;
  boost::asio::awaitable<Result<void>> check_requested(ReplicaSession& requested);
  [[nodiscard]] boost::asio::awaitable<Result<void>> await_first_choice();
  // The risks that a promotion of the candidate does not end.
  [[nodiscard]] safety::Objections lasting_risks(const Contender& candidate, std::span<const Contender> replicas) const;
  void report_risks(std::span<const Contender> replicas);

  LostMaster lost_;
  const Durability declared_durability_ = lost_.durability;  // which keep_all() resets
  ChoicePolicy policy_;
  const RecoveryOptions& options_;
  ReplicaSessions& replicas_;
  RecoveryContext& context_;
  RecoveryReport& report_;
  ReplicaSession* successor_ = nullptr;
  Contender promoted_;       // the successor as a replica, just before it was opened
  BinlogCoordinates start_;  // its binary log before its first write; empty when that is not known
  mysql::ChannelOptions channel_options_;
  std::vector<Contender> contenders_;  // when the promotion began
  RecoveryContext::Clock::time_point promotion_begun_{};
  bool is_promotion_pending_ = false;
  bool has_forgotten_source_ = false;
  bool is_resumed_ = false;
  bool has_tried_rescue_ = false;
  TransactionSet rescued_;
  std::vector<Contender> frozen_late_;
  TransactionSet has_;                   // what the successor had when it was opened
  bool master_lives_ = false;            // and is fenced
  std::vector<InstanceKey> checked_;     // for locks
  std::vector<InstanceKey> waited_for_;  // their logins were slow
  std::vector<InstanceKey> tried_;       // their promotion has failed
  std::optional<std::uint32_t> ackers_;  // that the successor was last set up for
  bool is_dead_ = true;                  // the lost master
  RecoveryContext::Clock::time_point looked_at_{};
  bool has_just_looked_ = false;                  // during the choice
  std::size_t applying_ = 0;                      // replicas
  boost::asio::steady_timer* applied_ = nullptr;  // cancelled when none does any more
};

}  // namespace topology::recovery
