// The phases of a failover, and the values that they pass on.
//
// fail_over() in master_recovery.cpp calls the phases in the order in which they are declared here. Each has a file of
// its own, and all run on one executor. A phase that ends the failover has put the reason into the report.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "operations/failover/liveness_check.hpp"
#include "operations/failover/replica_sessions.hpp"
#include "safety/rules.hpp"
#include "topology/recovery/certificate.hpp"

namespace topology::recovery {

class LivingMaster;

// What all phases share. Everything that it refers to outlives it.
struct Failover {
  const MasterFailure& failure;
  const RecoveryOptions& options;
  RecoveryContext& context;
  ReplicaSessions& replicas;
  RecoveryReport& report = context.report;
  const InterruptedRecovery interrupted = read_journal(failure.journal);  // what an earlier leader has done
  LivenessCheck liveness{options, context, replicas};
  // These begin as in the failure. The fence makes them stricter, and relay logs add to what the master has had.
  LostMaster lost = failure.lost;
  ChoicePolicy policy = failure.policy;
  bool is_master_fenced = false;

  // Whether an earlier leader has stored the write term of the successor.
  [[nodiscard]] bool has_stored_writer() const;
  // Call this before a step that may delete a relay log. The next choice, also that of another leader, must know what
  // the log held.
  void record_relay_logs();
  // The risks that outlast a promotion of the candidate.
  [[nodiscard]] safety::Objections lasting_risks(const Contender& candidate, std::span<const Contender> all) const;
};

// A replica that is fit to take the master's place, and has caught up.
struct ChosenReplica {
  ReplicaSession* replica = nullptr;
  TransactionSet transactions{};
  TransactionSet rescued{};              // the part of them that came from a donor
  std::vector<Contender> frozen_late{};  // the replicas whose receivers were stopped last, as they were read then

  // The old master's transactions in another replica's set that this one lacks.
  [[nodiscard]] TransactionSet lacks(const TransactionSet& set, const ReplicaSession& other,
                                     const Failover& failover) const;
};

// The chosen replica from the beginning of its promotion on.
struct NewMaster : ChosenReplica {
  struct Beginning {
    RecoveryContext::Clock::time_point time;
    std::vector<Contender> replicas;
  };

  Contender as_replica{};              // its state just before the promotion
  BinlogCoordinates start{};           // the end of its binary log before its first write; empty if that is unknown
  std::optional<Beginning> pending{};  // its write term is stored, and it is not writable yet
  std::optional<std::uint32_t> semi_sync_replicas{};  // the number for which semi-sync was last configured
  bool has_forgotten_source = false;
  mysql::ChannelOptions channel_options{};  // of the channel from the old master
};

struct PromotionResult {
  enum class Next { hand_over, choose, stop };
  Next next = Next::stop;
  NewMaster master{};  // with Next::choose, only the replica that was tried last, if any
};

// Adds the operator's request from the journal, so that a resumed failover does what was asked at first.
[[nodiscard]] MasterFailure with_journaled_request(MasterFailure failure);
// Adds the server that an earlier leader was promoting, if an operator has forgotten it since. It may take writes.
[[nodiscard]] MasterFailure with_forgotten_successor(MasterFailure failure);

// Saves the evidence and runs the hooks that may refuse. Changes no server. False if the failover ends.
[[nodiscard]] boost::asio::awaitable<bool> prepare_failover(Failover& failover);
// Stops the writes of a master that may be alive. False if the failover ends.
[[nodiscard]] boost::asio::awaitable<bool> fence_old_master(Failover& failover, LivingMaster& master);
// Stops the receivers, and returns what the replicas had before and after that. Nothing if the failover ends.
[[nodiscard]] boost::asio::awaitable<std::optional<CertificateEvidence>> freeze_replicas(Failover& failover);
// SuccessorSearch::next() comes here.
[[nodiscard]] boost::asio::awaitable<PromotionResult> promote(Failover& failover, ChosenReplica chosen);
// Takes the place of the phases since the fence if an earlier leader has begun a promotion.
[[nodiscard]] boost::asio::awaitable<PromotionResult> resume_promotion(Failover& failover);
// Puts the new master into service and moves the replicas below it. False if this node may no longer act.
[[nodiscard]] boost::asio::awaitable<bool> hand_over(Failover& failover, NewMaster& master);

// A master sends a transaction to its readers before any replica has acknowledged it.
[[nodiscard]] inline std::string describe_readers(const LostMaster& lost) {
  return format("a reader of its binary log at {} may have received transactions that the successor lacks",
                join(lost.log_readers, " or "));
}

}  // namespace topology::recovery
