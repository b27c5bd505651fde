// Brings the selected replica up to date.
//
// The replica first applies its own relay log, because a change of its source would delete that log. It then replicates
// from the replica that has what it lacks. Last, a transaction of which it has received only a part is rolled back, so
// that the transaction's locks do not outlast the promotion. The old master is checked meanwhile.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "net/try.hpp"
#include "operations/failover/successor_search.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"

namespace topology::recovery {

namespace {

// The transactions that the replica has after apply_relay_log().
const TransactionSet& applied_by(const ReplicaSession& replica, const LostMaster& lost) {
  const auto& candidate = replica.candidate();
  return why_cannot_apply(candidate, lost).empty() ? candidate.state.received : candidate.state.executed;
}

// A replica that cannot apply its relay log was chosen for what it has applied.
boost::asio::awaitable<void> apply_relay_log(Failover& failover, ReplicaSession& replica) {
  const auto begun = RecoveryContext::Clock::now();
  if (!why_cannot_apply(replica.candidate(), failover.lost).empty()) {
    co_return;
  }
  const auto running = failover.context.show_running(Step::apply, replica.key(), "applying its relay log");
  const auto applied = co_await replica.waits.apply_received(OnStall::give_way_if_slow);
  if (applied) {
    failover.context.done(Step::apply, begun, replica.key(), "all that was received is applied");
    if (const auto* now = replica.channel(); now != nullptr && now->exec_coordinates != now->read_coordinates) {
      co_await replica.refresh();  // saves has_partial_transaction() a round trip after the master's last check
    }
  } else if (failover.liveness.is_dead() && !replica.is_stalled()) {
    auto reason = applied.error().message();
    failover.context.failed(Step::apply, begun, replica.key(), reason);
    co_await replica.fail(std::move(reason));
  }
}

// The source has applied its relay log. A model has no markers.
operations::Done catch_up_by_markers(ReplicaSession& successor, ReplicaSession& source) {
  if (successor.server().connect_options().model) {
    co_return Result<void>();
  }
  const auto end = co_await source.role.log_position();
  if (end.empty()) {
    co_return make_error(Errc::query_failed, "cannot read the binary log position of " + source.key().to_string());
  }
  if (!successor.names_source(source.key())) {
    const auto start = co_await successor.role.match(source.key());
    if (!start || *start == end) {
      co_return start ? Result<void>() : start.error();
    }
    CO_TRY(co_await successor.role.follow(source.key(), *start));
  }
  co_return co_await successor.waits.until_position(end);
}

// Returns all transactions that the successor has afterwards.
boost::asio::awaitable<std::optional<TransactionSet>> catch_up(Failover& failover, const ChosenReplica& chosen,
                                                               ReplicaSession& source) {
  auto& successor = *chosen.replica;
  auto& context = failover.context;
  const auto from = source.key();
  JournalEntry entry{
      .step = Step::catch_up, .instance = successor.key(), .message = "replicating from " + from.to_string()};
  const auto running = context.show_running(Step::catch_up, entry.instance, entry.message);
  if (!successor.names_source(from)) {
    if (!co_await context.begin(std::move(entry))) {
      successor.is_given_up = true;
      co_return std::nullopt;
    }
  }
  const auto begun = RecoveryContext::Clock::now();
  const auto wanted = chosen.transactions.united(chosen.lacks(applied_by(source, failover.lost), source, failover));
  const auto done = co_await (lacks_gtids(successor.candidate()) ? catch_up_by_markers(successor, source)
                                                                 : successor.waits.catch_up(from, wanted));
  if (!done && !successor.is_stalled()) {
    auto reason = done.error().message();
    context.failed(Step::catch_up, begun, successor.key(), reason);
    co_await source.refresh();  // it may be the source that has failed
    if (source.is_usable()) {
      co_await successor.fail(std::move(reason));
    }
  }
  if (!done) {
    co_return std::nullopt;
  }
  context.done(Step::catch_up, begun, successor.key(), "has what only " + from.to_string() + " had");
  co_return wanted;
}

boost::asio::awaitable<void> roll_back_partial_transaction(Failover& failover, ReplicaSession& successor) {
  const auto begun = RecoveryContext::Clock::now();
  auto& context = failover.context;
  const bool is_partial = co_await successor.threads.has_partial_transaction();
  const auto& state = successor.candidate().state;
  if (!is_partial || !state.executed.contains(state.received) ||
      successor.names_source(failover.report.choice.catch_up_from.value_or(InstanceKey()))) {
    co_return;
  }
  InstanceKey helper;
  for (const auto& replica : failover.replicas.all()) {
    const auto& other = replica->candidate().state;
    if (replica.get() != &successor && replica->is_usable() && other.log_bin && other.channels.size() == 1 &&
        state.executed.contains(other.received)) {
      helper = replica->key();
    }
  }
  const auto running = context.show_running(Step::apply, successor.key(), "rolling back a half-received transaction");
  const auto rolled_back = co_await successor.threads.roll_back_partial_transaction(helper);
  constexpr std::uint32_t fatal_error = 1593;  // an applier reports this when it could not roll back
  const auto* channel = successor.channel();
  if (!rolled_back) {
    context.failed(Step::apply, begun, successor.key(),
                   "the rows of a half-received transaction stay locked for up to a minute: " +
                       (rolled_back.error().code == Errc::access_denied && !state.version.is_mariadb()
                            ? "with the SYSTEM_USER privilege it would be rolled back at once"
                            : rolled_back.error().message()));
  } else if (channel != nullptr && channel->last_sql_errno == fatal_error) {
    context.failed(Step::apply, begun, successor.key(),
                   "a half-received transaction has changed non-transactional tables; check them on all servers");
  } else if (!state.version.is_mariadb()) {
    context.done(Step::apply, begun, successor.key(),
                 "a half-received transaction is rolled back, except for changes to non-transactional tables");
  }
}

}  // namespace

// A replica without a GTID position can be compared with others only after it has applied what it has received.
boost::asio::awaitable<void> apply_uncounted_relay_logs(Failover& failover) {
  const auto& lost = failover.lost;
  const auto is_ahead = [&](const ReplicaSession& replica) {
    return std::ranges::none_of(failover.replicas.all(), [&](const auto& other) {
      return other->is_usable() && other->channel() != nullptr &&
             !has_uncounted_relay_log(other->candidate().state, lost) &&
             other->channel()->read_coordinates >= replica.channel()->read_coordinates;
    });
  };
  for (const auto& replica : failover.replicas.all()) {
    const auto& candidate = replica->candidate();
    while (failover.liveness.is_dead() && replica->is_usable() && has_uncounted_relay_log(candidate.state, lost) &&
           why_cannot_apply(candidate, lost).empty() && is_ahead(*replica)) {
      std::vector<LivenessCheck::Task> work;
      work.push_back(apply_relay_log(failover, *replica));
      co_await failover.liveness.check_during(std::move(work), LivenessCheck::FirstCheck::now);
    }
  }
}

boost::asio::awaitable<std::optional<ChosenReplica>> bring_up_to_date(Failover& failover, ReplicaSession& successor,
                                                                      LivenessCheck::FirstCheck first) {
  auto& liveness = failover.liveness;
  auto* const source = failover.replicas.find(failover.report.choice.catch_up_from);
  const auto failures = [&] {
    return std::pair(successor.candidate().failure, source == nullptr ? "" : source->candidate().failure);
  };
  const auto earlier_failures = failures();
  std::vector<LivenessCheck::Task> work;
  work.push_back(apply_relay_log(failover, successor));
  if (source != nullptr) {
    work.push_back(apply_relay_log(failover, *source));
  }
  co_await liveness.check_during(std::move(work), first);
  failover.record_relay_logs();
  const auto is_ready = [](const ReplicaSession* replica) {
    return replica == nullptr || (replica->is_usable() && !replica->is_stalled());
  };
  if (!liveness.is_dead() || !is_ready(&successor) || !is_ready(source) || failures() != earlier_failures) {
    co_return std::nullopt;
  }
  ChosenReplica chosen{&successor, applied_by(successor, failover.lost)};
  if (source != nullptr) {
    auto all = co_await catch_up(failover, chosen, *source);
    if (!all) {
      co_return std::nullopt;
    }
    chosen.transactions = std::move(*all);
  }
  co_await roll_back_partial_transaction(failover, successor);
  if (liveness.is_outdated()) {
    co_await liveness.check();
  }
  if (!liveness.is_dead() || !successor.is_usable()) {
    co_return std::nullopt;
  }
  co_return chosen;
}

}  // namespace topology::recovery
