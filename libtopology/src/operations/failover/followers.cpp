// Moves a replica of the old master below the new one.
//
// A change of the source deletes the relay log. So a replica is moved only if the new master has everything that the
// replica has received, and can send whatever it has not applied. Any other replica is reported as lost, and keeps its
// data for an operator.
#include <chrono>
#include <utility>

#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/failover/promotion.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// The successor has nothing of the relay log, so the applier will not meet the transaction again.
bool has_failed_on_discarded_transaction(const ServerState& replica, const ReplicationChannel* channel,
                                         const TransactionSet& of_successor) {
  const auto unapplied = count_missing(replica.received, replica.executed);
  return channel != nullptr && !is_started(channel->sql_thread) && channel->last_sql_errno != 0 && unapplied > 0 &&
         unapplied == count_missing(replica.received, replica.executed.united(of_successor));
}

// Whether one of the two servers is a MySQL without gtid_mode=ON.
bool follows_by_position(const NewMaster& master, const ReplicaSession& replica) {
  return lacks_gtids(replica.candidate()) || lacks_gtids(master.as_replica);
}

// Lets such a replica apply its relay log, and finds where the new master's binary log continues from there.
asio::awaitable<Result<BinlogCoordinates>> find_position(Failover& failover, const NewMaster& master,
                                                         ReplicaSession& replica) {
  const auto successor = master.replica->key().to_string();
  if (!replica.is_applying()) {
    co_return make_error(Errc::unsupported,
                         "it is stopped or delayed, and has no GTIDs by which to follow " + successor);
  }
  CO_TRY(co_await replica.waits.apply_received(OnStall::give_way));
  const auto end_of = [&](const Contender& server) {
    const auto* channel = source_channel(server.state, failover.lost);
    const bool has_ended = channel != nullptr && is_from(*channel, failover.lost) &&
                           channel->exec_coordinates == channel->read_coordinates;
    return has_ended ? channel->exec_coordinates : BinlogCoordinates();
  };
  const auto own = end_of(replica.candidate());
  // After an interruption, the new master may have taken writes before its start was read.
  if (failover.interrupted.promoted.empty() && !master.start.empty() && !own.empty() &&
      own == end_of(master.as_replica)) {
    co_return master.start;
  }
  if (!failover.options.pseudo_gtid.is_marker || !master.as_replica.state.log_replica_updates) {
    co_return make_error(Errc::unsupported, "it is not at exactly the position of " + successor +
                                                ", and neither GTID nor Pseudo-GTID can tell where to continue");
  }
  co_return co_await replica.role.match(master.replica->key());
}

// The replica has been reported as lost. It must not follow the old master if that returns.
asio::awaitable<void> detach_lost_replica(Failover& failover, const InstanceKey& successor, ReplicaSession& replica,
                                          steady_clock::time_point begun) {
  const auto* channel = replica.channel();
  const bool names_old_master = replica.is_usable() && channel != nullptr && !replica.names_source(successor);
  if (failover.options.lost_replicas != LostReplicas::detach || !names_old_master ||
      !(channel->auto_position || channel->uses_mariadb_gtid())) {
    co_return;  // without GTIDs it would lose its position
  }
  const auto detached = co_await replica.role.detach();
  if (detached) {
    failover.context.done(Step::repoint, begun, replica.key(), "is detached: it will not follow the old master");
  } else {
    failover.context.failed(Step::repoint, begun, replica.key(), "is not detached: " + detached.error().message());
  }
}

}  // namespace

// A replica's own writes, and what it has from other sources, do not prevent the move.
std::string why_cannot_repoint(const Failover& failover, const NewMaster& master, const ReplicaSession& replica) {
  const auto& lost = failover.lost;
  const auto& state = replica.candidate().state;
  // The move deletes the relay log of an applier that has failed. Only a semi-sync replica for the successor is worth
  // that.
  const auto* const channel = replica.channel();
  const bool gives_up_relay_log = failover.policy.accept_any_loss && failover.failure.lost.rules.needs_proof &&
                                  channel != nullptr && !is_started(channel->sql_thread) &&
                                  channel->last_sql_errno != 0;
  const auto own = master.lacks(gives_up_relay_log ? state.executed : state.received, replica, failover);
  const auto successor = master.replica->key().to_string();
  if (!own.empty()) {
    return "has transactions that " + successor + " lacks: " + own.to_string();
  }
  if (has_uncounted_relay_log(state, lost) && !why_cannot_apply(replica.candidate(), lost).empty()) {
    return "its relay log may hold transactions that " + successor + " lacks";
  }
  if (!follows_by_position(master, replica)) {
    return why_cannot_follow(replica.candidate(), master.as_replica, lost);
  }
  return first_veto(
      safety::may_replicate(replica.candidate(), master.as_replica,
                            {.role = safety::SourceRole::future_master, .former_source = lost.instance.get()}));
}

asio::awaitable<void> repoint_replica(Failover& failover, const NewMaster& master, ReplicaSession& replica) {
  const auto begun = steady_clock::now();
  const auto successor = master.replica->key();
  const auto running =
      failover.context.show_running(Step::repoint, replica.key(), "moving it below " + successor.to_string());
  const auto report_lost = [&](std::string reason) {
    failover.report.lost.push_back(replica.key());
    failover.context.failed(Step::repoint, begun, replica.key(), std::move(reason));
  };
  if (replica.accepts_no_connection()) {
    // Without a free descriptor, a change of the source would leave it unable to open its relay log.
    replica.exclude(replica.candidate().veto);
  }
  if (replica.is_usable() && !replica.is_frozen()) {
    co_await replica.refresh();  // what it had received was not final
  }
  const bool must_move = replica.is_usable() && !replica.names_source(successor);
  auto blocker = must_move ? why_cannot_repoint(failover, master, replica) : "";
  std::optional<BinlogCoordinates> position;
  if (replica.is_usable() && blocker.empty() && follows_by_position(master, replica)) {
    auto found = Result<BinlogCoordinates>();
    if (must_move) {
      found = co_await find_position(failover, master, replica);
    }
    position = found ? *found : BinlogCoordinates();
    blocker = found ? "" : found.error().context;
  }
  // The move deletes the relay log, except that of a running applier with auto-positioning.
  if (must_move && blocker.empty() && replica.is_applying() && !replica.channel()->auto_position &&
      !find_gap_in_log(master.as_replica.state, replica.candidate().state.executed).empty()) {
    const auto applied = co_await replica.waits.apply_received(OnStall::give_way);
    blocker =
        applied ? "" : successor.to_string() + " does not have what it has yet to apply: " + applied.error().message();
  }
  if (!blocker.empty()) {
    if (!replica.server().connect_options().model) {
      failover.context.engine.terms().end_interruption(replica.key());  // it stays stopped on purpose
    }
    report_lost(std::move(blocker));
    co_await detach_lost_replica(failover, successor, replica, begun);
    co_return;
  }
  if (replica.is_usable() && is_listed(failover, master, replica) &&
      !replica.candidate().state.semi_sync.replica_enabled) {
    [[maybe_unused]] const auto enabled = co_await replica.role.enable_semi_sync_replica();  // it follows in any case
  }
  if (must_move &&
      has_failed_on_discarded_transaction(replica.candidate().state, replica.channel(), master.transactions)) {
    replica.role.start_applier_when_moved();
  }
  const auto moved = co_await replica.role.follow(successor, std::move(position));
  if (moved) {
    failover.replicas.report_follower(replica, successor, begun);
    co_return;
  }
  report_lost(moved.error().message());
  // After a timeout the server may still carry out the move, which statements to detach it would undo.
  if (moved.error().code != Errc::timeout && moved.error().code != Errc::connection_lost) {
    co_await detach_lost_replica(failover, successor, replica, begun);
  }
}

}  // namespace topology::recovery
