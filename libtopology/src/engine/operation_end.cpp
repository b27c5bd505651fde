// Ends an operation by finishing or undoing what its journal holds.
#include "engine/guards.hpp"
#include "engine/operation.hpp"
#include "engine/run_all.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"

namespace topology::operations {

using Task = boost::asio::awaitable<void>;

namespace {

std::optional<std::string> channel_started_by(const mysql::Changes& changes) {
  for (const auto& each : changes) {
    if (const auto* const start = std::get_if<mysql::StartThreads>(&each)) {
      return start->channel;
    }
  }
  return std::nullopt;
}

}  // namespace

void Operation::keep(Server& server) {
  has_committed_ = true;
  server.journaled.pending.clear();
}

void Operation::keep_all() {
  for (auto& [key, each] : servers_) {
    keep(each);
  }
}

// Goes on after a refusal, so that one missing privilege does not leave threads stopped.
Done Operation::settle(Server& server) {
  server.unlock();
  auto& pending = server.journaled.pending;
  auto outcome = Result<void>();
  if (!pending.empty()) {
    outcome = co_await server.read();
  }
  if (!outcome && outcome.error().code == Errc::wrong_server) {
    pending.clear();
  }
  if (outcome && check_undo != nullptr) {
    outcome = co_await check_undo(*this, server);
  }
  if (!outcome) {
    co_return outcome;
  }
  outcome = drop_outdated(server);
  const auto restarted = channel_started_by(pending);
  while (!pending.empty() && server.is_read()) {
    // A master that has restarted may have lost commits: whether it takes writes is for a recovery to decide.
    const auto* access = std::get_if<mysql::SetWriteAccess>(&pending.front());
    const bool is_doubtful =
        access != nullptr && access->access == mysql::WriteAccess::writable && server.has_restarted();
    auto done = Result<void>();
    if (!is_doubtful) {
      done = co_await change(server, pending.front(), Repetition::again, std::nullopt);
    }
    outcome = outcome ? done : outcome;
    if (auto* const start = std::get_if<mysql::StartThreads>(&pending.front());
        start != nullptr && start->threads == mysql::ReplicationThreads::both && !done &&
        done.error().refusal == info(Refusal::second_writer).name) {
      start->threads = mysql::ReplicationThreads::applier;  // only its receiver is a danger
      continue;
    }
    if (!done && (is_left || is_transient(done.error()))) {
      break;
    }
    has_committed_ = has_committed_ || !done;  // it is not as it was
    // The applier must not start on a server whose executed GTIDs are incomplete.
    const bool is_essential = !done && std::holds_alternative<mysql::ResetGtids>(pending.front());
    pending.erase(pending.begin(), is_essential ? pending.end() : pending.begin() + 1);
  }
  if (outcome && restarted && pending.empty()) {
    outcome = co_await restart_other_receivers(*this, server, *restarted);
  }
  co_return outcome;
}

Done Operation::settle_or_retry(Server& server) {
  auto settled = co_await settle(server);
  if (!settled && settled.error().code == Errc::connection_lost && !server.journaled.pending.empty()) {
    settled = co_await settle(server);
  }
  co_return settled;
}

Done Operation::restore(Server& server) {
  CO_TRY(co_await server.read_or_retry());
  server.journaled.pending = changes_to_restore(server.prior, server.touched, server.state);
  co_return co_await settle_or_retry(server);
}

Task Operation::settle_and_report(Server& server) {
  const auto begun = Clock::now();
  const auto settled = co_await settle_or_retry(server);
  if (!settled) {
    failed(recovery::Step::thaw, begun, server.key(), settled.error());
  }
}

Task Operation::settle_all() {
  std::vector<Task> tasks;
  for (auto& [key, each] : servers_) {
    tasks.push_back(settle_and_report(each));
  }
  return recovery::run_all(std::move(tasks));
}

boost::asio::awaitable<Report> Operation::end(Result<void> outcome) {
  if (outcome && report.errors.empty()) {
    keep_all();
  }
  if (const auto is_ours = outcome || is_left ? Result<void>() : yield_to_other_writer(); !is_ours) {
    outcome = is_ours;
  }
  const auto failed_parts = report.errors.size();
  if (!is_left) {
    co_await settle_all();
  }
  bool is_unfinished =
      is_left || std::ranges::any_of(servers_, [](const auto& each) { return !each.second.journaled.pending.empty(); });
  const auto conclude = [&](Report ended) {
    ended.end = is_unfinished ? End::unfinished
                : outcome     ? (ended.errors.empty() ? End::done : End::partial)
                : has_committed_ || ended.errors.size() > failed_parts ? End::partial
                : has_changed_                                         ? End::undone
                                                                       : End::refused;
    if (!outcome) {
      ended.error = ended.end == End::refused ? named(outcome.error()) : outcome.error();
      ended.message = text_of(outcome.error()) + (ended.end == End::undone ? "; all changes were undone" : "");
    }
    ended.message += ended.errors.empty() ? "" : ", with errors: " + join(ended.errors, "; ");
    ended.message += is_unfinished ? "; what is left of the operation is finished or undone as soon as possible" : "";
    return ended;
  };
  if (!is_left) {
    takeover.reset();
    ports.handle->outcome = conclude({.message = report.message,
                                      .successor = report.successor,
                                      .errors = report.errors,
                                      .is_promoted = report.is_promoted});
    const auto saved = co_await save();
    is_unfinished = is_unfinished || !saved;
  }
  // The next leader finishes or undoes what the journal holds, so this program cannot tell how it ends.
  if (is_unfinished && outcome) {
    if (!co_await check_lease()) {
      outcome = make_error(Errc::canceled,
                           "the outcome is unknown, because this node lost its lease; check the cluster with status");
    }
  }
  co_return conclude(std::move(report));
}

}  // namespace topology::operations
