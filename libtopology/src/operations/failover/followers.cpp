// The part of a succession that moves the other replicas below the successor.
#include <utility>

#include "engine/write_terms.hpp"
#include "operations/failover/succession.hpp"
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

}  // namespace

bool Succession::can_continue(const TransactionSet& position) const {
  return find_gap_in_log(promoted_.state, position).empty();
}

TransactionSet Succession::missing_from(const TransactionSet& set, const ReplicaSession& replica) const {
  const auto all = replicas_.contenders();
  const auto readable = readable_among(all);
  const auto history = MasterHistory::make(lost_, readable);
  const auto present = has_.united(history->part_of(has_, successor_->contender()));
  return history->held_part_of(set, replica.contender()).subtracted(present);
}

// Own writes of a replica, and what it has from other sources, are no obstacle.
std::string Succession::obstacle_to(const ReplicaSession& replica) const {
  const auto& state = replica.contender().state;
  // The move deletes the relay log of an applier that has failed. Only a semi-sync replica for the successor is worth
  // that.
  const auto* const channel = replica.channel();
  const bool gives_up_relay_log = policy_.accept_any_loss && declared_durability_ == Durability::wait &&
                                  channel != nullptr && !is_started(channel->sql_thread) &&
                                  channel->last_sql_errno != 0;
  const auto own = missing_from(gives_up_relay_log ? state.executed : state.received, replica);
  const auto successor = successor_->key().to_string();
  if (!own.empty()) {
    return "has transactions that " + successor + " lacks: " + own.to_string();
  }
  if (has_uncounted_relay_log(state, lost_) && !why_cannot_apply(replica.contender(), lost_).empty()) {
    return "its relay log may hold transactions that " + successor + " lacks";
  }
  if (!follows_by_position(replica)) {
    return why_cannot_follow(replica.contender(), promoted_, lost_);
  }
  return first_veto(
      safety::may_replicate(replica.contender(), promoted_,
                            {.role = safety::SourceRole::future_master, .former_source = lost_.instance.get()}));
}

bool Succession::follows_by_position(const ReplicaSession& replica) const {
  return lacks_gtids(replica.contender()) || lacks_gtids(promoted_);
}

// After an interruption the successor may have taken writes before start_ was read.
asio::awaitable<Result<BinlogCoordinates>> Succession::find_position(ReplicaSession& replica) {
  const auto successor = successor_->key().to_string();
  if (!replica.is_applying()) {
    co_return make_error(Errc::unsupported,
                         "it is stopped or delayed, and has no GTIDs by which to follow " + successor);
  }
  const auto applied = co_await replica.apply_received(ReplicaSession::OnStall::give_way);
  if (!applied) {
    co_return applied.error();
  }
  const auto end_of = [this](const Contender& server) {
    const auto* channel = source_channel(server.state, lost_);
    const bool is_final =
        channel != nullptr && is_from(*channel, lost_) && channel->exec_coordinates == channel->read_coordinates;
    return is_final ? channel->exec_coordinates : BinlogCoordinates();
  };
  const auto own = end_of(replica.contender());
  if (!is_resumed_ && !start_.empty() && !own.empty() && own == end_of(promoted_)) {
    co_return start_;
  }
  if (!options_.pseudo_gtid.is_marker || !promoted_.state.log_replica_updates) {
    co_return make_error(Errc::unsupported, "it is not at exactly the position of " + successor +
                                                ", and neither GTID nor Pseudo-GTID can tell where to continue");
  }
  const auto matched = co_await replica.match(successor_->key());
  co_return matched;
}

asio::awaitable<void> Succession::repoint(ReplicaSession& replica) {
  const auto begun = steady_clock::now();
  const auto successor = successor_->key();
  const auto running = context_.show_running(Step::repoint, replica.key(), "moving it below " + successor.to_string());
  if (replica.accepts_no_connection()) {
    // Without a free descriptor, a change of the source would leave it unable to open its relay log.
    replica.exclude(replica.contender().veto);
  }
  if (replica.is_usable() && !replica.is_frozen()) {
    co_await replica.refresh();  // what it had received was not final
  }
  const bool must_move = replica.is_usable() && !replica.names_source(successor);
  auto obstacle = must_move ? obstacle_to(replica) : "";
  auto moved = Result<void>();
  std::optional<BinlogCoordinates> position;
  if (replica.is_usable() && obstacle.empty() && follows_by_position(replica)) {
    auto found = Result<BinlogCoordinates>();
    if (must_move) {
      found = co_await find_position(replica);
    }
    position = found ? *found : BinlogCoordinates();
    obstacle = found ? "" : found.error().context;
  }
  // The move deletes the relay log, except that of a running applier with auto-positioning.
  if (must_move && obstacle.empty() && replica.is_applying() && !replica.channel()->auto_position &&
      !can_continue(replica.contender().state.executed)) {
    moved = co_await replica.apply_received(ReplicaSession::OnStall::give_way);
    obstacle =
        moved ? "" : successor.to_string() + " does not have what it has yet to apply: " + moved.error().message();
  }
  if (!obstacle.empty()) {
    if (options_.write_terms && !replica.server().connect_options().model) {
      options_.write_terms->end_interruption(replica.key());  // it stays stopped on purpose
    }
    co_await lose(replica, begun, std::move(obstacle));
    co_return;
  }
  if (replica.is_usable() && is_listed(replica) && !replica.contender().state.semi_sync.replica_enabled) {
    [[maybe_unused]] const auto enabled = co_await replica.enable_semi_sync_replica();  // it follows in any case
  }
  if (must_move && has_failed_on_discarded_transaction(replica.contender().state, replica.channel(), has_)) {
    replica.start_applier_when_moved();
  }
  moved = co_await replica.follow(successor, std::move(position));
  if (moved) {
    replicas_.report_follower(replica, successor, begun);
  } else if (moved.error().code == Errc::timeout || moved.error().code == Errc::connection_lost) {
    // The server may still carry out the move. Statements to detach it would undo that, and prevent a later one.
    report_.lost.push_back(replica.key());
    context_.failed(Step::repoint, begun, replica.key(), moved.error().message());
  } else {
    auto reason = moved.error().message();
    co_await lose(replica, begun, std::move(reason));
  }
}

asio::awaitable<void> Succession::lose(ReplicaSession& replica, steady_clock::time_point begun, std::string reason) {
  report_.lost.push_back(replica.key());
  context_.failed(Step::repoint, begun, replica.key(), std::move(reason));
  const auto* channel = replica.channel();
  const bool names_lost_master = replica.is_usable() && channel != nullptr && !replica.names_source(successor_->key());
  if (options_.lost_replicas != LostReplicas::detach || !names_lost_master ||
      !(channel->auto_position || channel->uses_mariadb_gtid())) {
    co_return;  // without GTIDs it would lose its position
  }
  const auto detached = co_await replica.detach();
  if (detached) {
    context_.done(Step::repoint, begun, replica.key(), "is detached: it will not follow the old master");
  } else {
    context_.failed(Step::repoint, begun, replica.key(), "is not detached: " + detached.error().message());
  }
}

}  // namespace topology::recovery
