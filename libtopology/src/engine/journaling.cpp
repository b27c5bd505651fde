// When an operation writes its journal, and how it takes over one that was interrupted.
#include <algorithm>
#include <iterator>

#include "core/pause.hpp"
#include "engine/journaled_terms.hpp"
#include "engine/operation.hpp"

namespace topology::operations {

// ---- Planned operations --------------------------------------------------------------------------------------------

void Operation::load(OperationJournal journal) {
  takeover = std::move(journal.takeover);
  peers_ = std::move(journal.peers);
  journaled_term = std::move(journal.term);
  for (auto& journaled : journal.servers) {
    server(journaled.key).journaled = std::move(journaled);
  }
  journal_ = "loaded";
  has_changed_ = true;
  has_committed_ = journal.has_committed;
}

// Coroutines that wait for one write share the next.
Done Operation::save() {
  while (is_saving_) {
    co_await wait_on(saved_);
  }
  // The journal of an unfinished operation is next written when the operation is resumed.
  if (!ports.save || is_left) {
    co_return Result<void>();
  }
  // The plan of a takeover says by itself what remains.
  const bool has_committed = (has_committed_ || running_commits_ > 0) && !takeover && !report.is_promoted;
  OperationJournal journal{request, {}, takeover, peers_, journaled_term, has_committed};
  for (const auto& [key, each] : servers_) {
    if (!each.journaled.pending.empty() || (takeover && !each.journaled.sessions.empty()) ||
        each.lock_session() != nullptr) {
      journal.servers.push_back(each.journaled);
    }
  }
  // What a finished takeover leaves on a replica must not hold up the whole cluster.
  if (report.is_promoted && !takeover && !journal.servers.empty()) {
    journal.request = Request("restart-replica", journal.servers.front().key);
    journal.peers.clear();
  }
  auto text = journal.servers.empty() && !takeover ? std::string() : encode(journal);
  auto done = Result<void>();
  if (text != journal_) {
    is_saving_ = true;
    journal_ = "unknown";
    done = co_await ports.save(text);
    journal_ = done ? std::move(text) : journal_;
    is_saving_ = false;
    saved_.cancel();
  }
  co_return done ? done : Error{done.error().code, "the journal cannot be written: " + done.error().context};
}

// ---- Recoveries ----------------------------------------------------------------------------------------------------

void Operation::load(recovery::JournaledReplica prior) {
  auto& replica = server(prior.key);
  if (prior.identity) {
    replica.expect(*prior.identity);
  }
  replica.journaled.sessions = prior.sessions;
  replica.journaled.started = prior.started;
  if (prior.source.is_valid()) {
    recorded_[prior.key] = prior.sessions;
  }
  replica.prior = std::move(prior);
}

// The journal takes one call at a time.
Done Operation::record(recovery::JournalEntry entry, std::vector<Server*> replicas) {
  while (is_saving_) {
    co_await wait_on(saved_);
  }
  auto recorded = recorded_;
  for (const auto* replica : replicas) {
    auto prior = replica->prior;
    prior.identity = replica->journaled.identity;
    prior.sessions = replica->journaled.sessions;
    prior.started = replica->journaled.started;
    std::ranges::move(journal_facts(prior), std::back_inserter(entry.facts));
    if (prior.source.is_valid()) {
      recorded[prior.key] = prior.sessions;
    }
  }
  is_saving_ = true;
  const auto done = co_await recovery_journal_->record(std::move(entry));
  is_saving_ = false;
  saved_.cancel();
  if (done) {
    recorded_ = std::move(recorded);
  }
  co_return done;
}

Done Operation::save_term() {
  return recovery_journal_ == nullptr ? save() : record(term_entry(journaled_term.value()), {});
}

// A replica is changed only when the journal has its prior state. A new session is journaled too, so that the next
// leader can end it; but a full journal must not prevent the undo, or keep a candidate from being made read-only.
Done Operation::check_journaled(Server& server) {
  const auto known = recorded_.find(server.key());
  const bool has_prior_state = known != recorded_.end();
  if (is_left || !server.prior.source.is_valid() || (has_prior_state && known->second == server.journaled.sessions)) {
    co_return Result<void>();
  }
  recovery::JournalEntry entry{
      .step = recovery::Step::save_evidence, .instance = server.key(), .message = "has a new session"};
  std::vector<Server*> replicas{&server};
  const auto done = co_await record(std::move(entry), std::move(replicas));
  co_return done || has_prior_state
      ? Result<void>()
      : Error{done.error().code, "the journal cannot be written: " + done.error().context};
}

}  // namespace topology::operations
