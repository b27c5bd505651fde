// The phase of a failover that makes the chosen replica the master.
//
// The replica has caught up, and no replica acknowledges to the old master. The journal names the replica first, so
// that a later leader knows which server may take writes. Replication is stopped next, then semi-sync is configured,
// so that the first commit is protected, and then the new writer is stored. That is the point of no return: promote()
// ends there, so that the replicas are moved while finish_promotion() turns read_only off.
#include "operations/failover/promotion.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "recovery/assessment.hpp"
#include "recovery/doubt.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// In a cluster that waits, only a sole survivor may take writes without semi-sync.
Result<void> check_semi_sync(const Failover& failover, const NewMaster& master) {
  const bool is_required = failover.lost.holders.wait_count > 0 && master.semi_sync_replicas > 0U &&
                           !failover.policy.overrides().allows(Refusal::semi_sync);
  return !is_required || master.replica->server().state.semi_sync.master_enabled
             ? Result<void>()
             : safety::refused(Refusal::semi_sync, "semi-sync cannot be enabled, and Durability is \"wait\"");
}

asio::awaitable<Result<void>> store_term(Failover& failover, const NewMaster& master,
                                         std::vector<ServerState> semi_sync_replicas) {
  auto& server = master.replica->server();
  const auto& before = master.as_replica.state;
  auto open = opening_of(server, {});
  open.revoked = failover.lost.key;
  open.role = before.read_only ? open.role : before.semi_sync;
  open.baseline = master.transactions;
  open.replicas = std::move(semi_sync_replicas);
  open.is_forced = failover.policy.accept_any_loss || !failover.lost.rules.needs_proof;
  TermEvent event = std::move(open);
  failover.report.holders = next({.writer = failover.lost.key}, event).value().holders;
  if (is_writer(failover, master) && !before.read_only) {  // a co-master that has lost only its standby
    co_return Result<void>();
  }
  const auto done = co_await change_term(failover.context.engine, server, std::move(event));
  if (!done && is_writer(failover, master)) {
    failover.context.leave_unfinished(done.error().message());
  }
  co_return done;
}

asio::awaitable<Result<void>> prepare_promotion(Failover& failover, NewMaster& master) {
  auto& successor = *master.replica;
  auto& server = successor.server();
  const bool stays_read_only = failover.options.promotion != Promotion::writable;
  // MariaDB does not show the position while commits wait for a semi-sync replica, and the stop must not wait for that.
  server.reads_back_position = !server.state.semi_sync.master_status;
  auto done = co_await successor.threads.stop();
  server.reads_back_position = false;
  if (!done) {
    co_return done;
  }
  if (!server.state.semi_sync.master_status || stays_read_only) {
    master.start = co_await successor.role.log_position();
  }
  const auto updated = co_await successor.role.update_slave_position();
  if (!updated) {
    failover.context.failed(Step::promote, steady_clock::now(), successor.key(), updated.error().message());
  }
  if (stays_read_only) {
    auto storing = store_term(failover, master, std::vector<ServerState>());
    done = co_await std::move(storing);
    co_return done;
  }
  const bool is_read_only = master.as_replica.state.read_only;  // a co-master may be taking writes already
  if (const auto missing = master.transactions.subtracted(transactions_of(server));
      is_read_only && needs_proof(failover.context.engine, server) && !missing.empty() &&
      !failover.policy.accept_any_loss) {
    co_return make_error(Errc::query_failed, format("{} has not applied {}", successor.key(), brief(missing)));
  }
  // This shows that the account may change read_only.
  if (is_read_only && successor.may_lack_grants() && !successor.threads.applier_lingers()) {
    done = co_await successor.role.make_read_only();
  }
  if (!done) {
    co_return done;
  }
  auto semi_sync_replicas = plan_semi_sync_replicas(failover, master);
  const auto count = static_cast<std::uint32_t>(semi_sync_replicas.size());
  co_await configure_semi_sync(failover, master, count);
  CO_TRY(check_semi_sync(failover, master));
  if (master.start.empty()) {
    master.start = co_await successor.role.log_position();
  }
  // Each further step would have to time out.
  if (is_writer(failover, master) && is_read_only && !server.is_connected()) {
    co_return make_error(Errc::connection_lost, successor.key().to_string());
  }
  failover.report.successor_coordinates = master.start.empty() ? "" : master.start.to_string();
  done = co_await store_term(failover, master, std::move(semi_sync_replicas));
  co_return done;
}

asio::awaitable<Result<void>> allow_writes(Failover& failover, NewMaster& master) {
  auto& successor = *master.replica;
  // After a crash the channel would start again, and apply the old master's unacknowledged transactions on top of newer
  // ones. A failure is reported by the second attempt, in hand_over().
  if (master.as_replica.state.read_only && !successor.threads.applier_lingers()) {
    [[maybe_unused]] const auto forgotten = co_await forget_old_master(master);
  }
  auto done = co_await successor.role.make_writable();
  // If the answer is lost, the server itself tells whether it takes writes.
  if (!done && (!successor.is_usable() || is_outcome_unknown(done.error()))) {
    co_await await_return(failover, successor);
    done = successor.is_usable() && !successor.candidate().state.read_only ? Result<void>() : done;
  }
  co_return done;
}

// An outage is harm too, so a replica whose risks leave its rows alone is promoted as a last resort.
void report_risks(Failover& failover, const InstanceKey& key, std::span<const Contender> replicas) {
  const auto& successor = *std::ranges::find(replicas, key, [](const Contender& each) { return each.state.key; });
  failover.report.successor_doubt = doubt_about_successor(successor, failover.lost, replicas);
  if (const auto doubt = doubt_about_filters(successor, failover.lost);
      !doubt.empty() && !failover.policy.overrides().allows(Refusal::replication_filters)) {
    failover.context.failed(Step::choose, steady_clock::now(), key, doubt + "; check the data of the cluster");
  }
  for (const auto& risk : failover.lasting_risks(successor, replicas)) {
    if (!failover.policy.overrides().allows(risk.refusal)) {
      const auto* const advice = risk.refusal == Refusal::locked ? "" : "; check the data of the cluster";
      failover.context.failed(Step::choose, steady_clock::now(), key,
                              "was promoted as a last resort, and " + risk.reason + advice);
    }
  }
}

// Returns whether the server is the master now.
asio::awaitable<bool> conclude_promotion(Failover& failover, const NewMaster& master,
                                         const NewMaster::Beginning& beginning, Result<void> done) {
  auto& successor = *master.replica;
  if (!done && is_writer(failover, master) && !failover.context.is_left()) {
    keep_failed_successor(failover, master, beginning.time, done.error().message());
    co_return true;
  }
  if (!done) {
    auto reason = done.error().message();
    failover.context.failed(Step::promote, beginning.time, successor.key(), reason);
    successor.is_given_up = true;
    co_await successor.fail(std::move(reason));
    co_return false;
  }
  report_promoted(failover, master, beginning.time,
                  failover.options.promotion == Promotion::writable ? "takes writes" : "is left read-only");
  report_risks(failover, successor.key(), beginning.replicas);
  co_return true;
}

}  // namespace

asio::awaitable<PromotionResult> promote(Failover& failover, ChosenReplica chosen) {
  using Next = PromotionResult::Next;
  NewMaster master{std::move(chosen)};
  master.as_replica = master.replica->candidate();
  auto replicas = failover.replicas.candidates();
  JournalEntry entry{.step = Step::promote, .instance = master.replica->key(), .message = "opening it for writes"};
  entry.facts.emplace_back("received", master.transactions.to_string());
  if (const auto* const channel = master.replica->channel(); lacks_gtids(master.as_replica) && channel != nullptr) {
    const bool is_exact =
        is_from(*channel, failover.lost) && master.as_replica.state.read_only && failover.interrupted.promoted.empty();
    entry.facts.emplace_back("applied", is_exact ? channel->exec_coordinates.to_string() : "");
  }
  if (!co_await failover.context.begin(std::move(entry))) {
    co_return PromotionResult();
  }
  NewMaster::Beginning beginning{steady_clock::now(), std::move(replicas)};
  const auto running = failover.context.show_running(Step::promote, master.replica->key(), "making it the master");
  auto done = co_await prepare_promotion(failover, master);
  if (done && failover.options.promotion == Promotion::writable) {
    master.pending = std::move(beginning);
    co_return PromotionResult{Next::hand_over, std::move(master)};
  }
  const bool is_master = co_await conclude_promotion(failover, master, beginning, std::move(done));
  co_return PromotionResult{is_master ? Next::hand_over : Next::choose, std::move(master)};
}

asio::awaitable<bool> finish_promotion(Failover& failover, NewMaster& master) {
  const auto beginning = std::exchange(master.pending, std::nullopt);
  if (!beginning) {
    co_return true;
  }
  const auto running = failover.context.show_running(Step::promote, master.replica->key(), "making it the master");
  auto done = co_await allow_writes(failover, master);
  co_return co_await conclude_promotion(failover, master, *beginning, std::move(done));
}

bool is_writer(const Failover& failover, const NewMaster& master) {
  return is_writer(failover.context.engine, master.replica->server());
}

bool is_listed(const Failover& failover, const NewMaster& master, const ReplicaSession& replica) {
  const auto term = term_of(failover.context.engine, master.replica->server());
  // A dry run stores no term.
  const auto& holders = term && term->writer == master.replica->key() ? term->holders : failover.report.holders;
  return term && term->needs_proof && std::ranges::count(holders.replicas, replica.key(), &ReplicaProcess::key) > 0;
}

asio::awaitable<Result<void>> forget_old_master(NewMaster& master) {
  auto& successor = *master.replica;
  if (master.has_forgotten_source) {
    co_return Result<void>();
  }
  if (successor.channel() != nullptr) {
    const auto name = successor.channel()->name;
    const auto options = co_await successor.server().ask(&mysql::ServerControl::read_channel_options, name);
    if (!options && !successor.server().is_connected()) {
      co_return options.error();
    }
    master.channel_options = options ? *options : master.channel_options;
  }
  const auto forgotten = co_await successor.role.forget_source();
  master.has_forgotten_source = forgotten.has_value();
  co_return forgotten;
}

asio::awaitable<void> await_return(Failover& failover, ReplicaSession& server) {
  constexpr std::chrono::seconds timeout{3};
  constexpr std::chrono::milliseconds retry_pause{250};
  const auto running = failover.context.show_running(Step::promote, server.key(), "waiting for it to answer");
  const auto deadline = steady_clock::now() + timeout;
  while (!server.is_usable() && steady_clock::now() < deadline) {
    co_await pause_for(retry_pause);
    co_await server.open();
  }
}

asio::awaitable<void> confirm_read_only(Failover& failover, ReplicaSession& server) {
  const auto begun = steady_clock::now();
  const auto fenced = co_await server.role.make_read_only();
  if (!fenced) {
    failover.report.may_be_writable.push_back(server.key());
    failover.context.failed(Step::promote, begun, server.key(),
                            "may take writes when it is back: " + fenced.error().message());
  }
}

void report_promoted(Failover& failover, const NewMaster& master, steady_clock::time_point begun, std::string message) {
  failover.report.successor = master.replica->key();
  failover.report.end = RecoveryEnd::recovered;
  failover.context.done(Step::promote, begun, master.replica->key(), std::move(message));
}

void keep_failed_successor(Failover& failover, const NewMaster& master, steady_clock::time_point begun,
                           const std::string& cause) {
  failover.report.successor = master.replica->key();
  failover.report.end = RecoveryEnd::recovered;
  failover.report.has_lost_successor = true;
  failover.context.failed(Step::promote, begun, master.replica->key(),
                          "failed while it was made writable, and needs a recovery of its own: " + cause);
}

}  // namespace topology::recovery
