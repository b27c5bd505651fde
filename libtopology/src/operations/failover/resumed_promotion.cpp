// Continues a promotion that an earlier leader has journaled.
//
// The server that the journal names last may be writable and may have acknowledged commits, so it is not simply ranked
// like any other replica. If it is the recorded writer, it remains the successor whatever has become of it. If not, it
// has taken no writes, and the choice is made again.
#include <algorithm>
#include <memory>
#include <utility>

#include "engine/write_terms.hpp"
#include "operations/failover/promotion.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace {

// The server may have taken writes, which must not count as errant transactions of the replicas that have them.
PromotionResult::Next replace_unreachable_successor(Failover& failover, const ReplicaSession& successor) {
  const auto& gone = successor.key();
  for (const auto& replica : failover.replicas.all()) {
    if (replica->is_usable() && replica->names_source(gone) && replica->channel()->io_thread == ThreadState::running) {
      failover.context.leave_unfinished(gone.to_string() + " was being opened for writes and cannot be reached, but " +
                                        replica->key().to_string() + " replicates from it");
      return PromotionResult::Next::stop;
    }
  }
  failover.context.failed(Step::promote, RecoveryContext::Clock::now(), gone,
                          "was being opened for writes, and is gone: another one takes its place");
  failover.lost.former_master_uuids.push_back(successor.candidate().instance->server_uuid);
  failover.report.may_be_writable.push_back(gone);
  return PromotionResult::Next::choose;
}

}  // namespace

// The server was found fit to replace the old master, so that master's settings stand in for its own until it is read.
MasterFailure with_forgotten_successor(MasterFailure failure) {
  const auto interrupted = read_journal(failure.journal);
  const auto key_of = [](const Contender& each) { return each.instance->key; };
  if (interrupted.promoted.empty() || std::ranges::count(failure.replicas, interrupted.promoted.back(), key_of) > 0) {
    return failure;
  }
  const auto old_master = failure.lost.instance ? *failure.lost.instance : Instance();
  Instance successor;
  successor.key = interrupted.promoted.back();
  successor.version = old_master.version;
  successor.log_bin = successor.log_replica_updates = true;
  successor.binlog_format = old_master.binlog_format;
  successor.binlog_row_image = old_master.binlog_row_image;
  successor.gtid_mode = old_master.gtid_mode;
  for (const auto& each : interrupted.replicas) {
    if (each.key == successor.key && each.identity) {
      successor.server_uuid = each.identity->server_uuid;
    }
  }
  auto& candidate = failure.replicas.emplace_back();
  candidate.instance = std::make_shared<const Instance>(std::move(successor));
  candidate.veto = "it is no longer monitored";
  return failure;
}

boost::asio::awaitable<PromotionResult> resume_promotion(Failover& failover) {
  using Next = PromotionResult::Next;
  const auto begun = RecoveryContext::Clock::now();
  const auto& promoted = failover.interrupted.promoted;
  for (const auto& key : promoted) {
    if (auto* const given_up = failover.replicas.find(key); given_up != nullptr && key != promoted.back()) {
      co_await confirm_read_only(failover, *given_up);
    }
  }
  NewMaster master{{failover.replicas.find(promoted.back())}};
  auto& successor = *master.replica;
  co_await await_return(failover, successor);
  master.as_replica = successor.candidate();
  if (!successor.is_usable() && is_writer(failover, master)) {
    master.transactions = term_of(failover.context.engine, successor.server())->holders.baseline;
    master.as_replica.state = observed_state(*master.as_replica.instance);
    master.as_replica = caught_up(master.as_replica, master.transactions);
    keep_failed_successor(failover, master, begun, successor.candidate().trouble);
    co_return PromotionResult{Next::hand_over, std::move(master)};
  }
  if (!successor.is_usable()) {
    co_return PromotionResult{replace_unreachable_successor(failover, successor), std::move(master)};
  }
  master.transactions = successor.candidate().state.received;
  if (successor.is_master()) {
    report_promoted(failover, master, begun, "takes writes already");
    co_return PromotionResult{Next::hand_over, std::move(master)};
  }
  // A successor that stays read-only is past the point of no return once its channel is gone.
  if (failover.options.promotion != Promotion::writable && successor.channel() == nullptr) {
    report_promoted(failover, master, begun, "is left read-only");
    co_return PromotionResult{Next::hand_over, std::move(master)};
  }
  if (is_writer(failover, master) && successor.server().has_restarted()) {
    keep_failed_successor(failover, master, begun, "it has restarted");
    co_return PromotionResult{Next::hand_over, std::move(master)};
  }
  if (!is_writer(failover, master)) {
    co_await failover.liveness.check();
    if (!failover.liveness.is_dead()) {
      co_return PromotionResult();
    }
    co_await failover.replicas.freeze(failover.policy);
    co_return PromotionResult{Next::choose, std::move(master)};
  }
  ChosenReplica chosen{&successor, master.transactions};
  co_return co_await promote(failover, std::move(chosen));
}

}  // namespace topology::recovery
