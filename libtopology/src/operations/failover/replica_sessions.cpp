// Takes each step on all replicas in parallel, so that a slow replica delays no other.
#include "operations/failover/replica_sessions.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "recovery/following.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

ReplicaSessions::ReplicaSessions(const asio::any_io_executor& executor, std::vector<Contender> replicas,
                                 const LostMaster& lost, const RecoveryOptions& options, RecoveryContext& context)
    : lost_(lost), context_(context) {
  for (auto& replica : replicas) {
    all_.push_back(std::make_unique<ReplicaSession>(executor, std::move(replica), lost, options, context));
  }
}

void ReplicaSessions::resume(const std::vector<JournalEntry>& journal) {
  const auto interrupted = read_journal(journal);
  for (const auto& each : interrupted.replicas) {
    if (auto* const replica = find(each.key)) {
      replica->resume(each, journal);
    }
  }
}

void ReplicaSessions::renew(const std::function<void(Contender&)>& renew) {
  for (const auto& replica : all_) {
    replica->renew(renew);
  }
}

ReplicaSession* ReplicaSessions::find(const std::optional<InstanceKey>& key) const {
  const auto found = std::ranges::find_if(all_, [&](const auto& each) { return key && each->key() == *key; });
  return found == all_.end() ? nullptr : found->get();
}

std::vector<Contender> ReplicaSessions::candidates() const {
  std::vector<Contender> candidates;
  candidates.reserve(all_.size());
  for (const auto& replica : all_) {
    candidates.push_back(replica->candidate());
  }
  return candidates;
}

asio::awaitable<bool> ReplicaSessions::save_evidence(JournalEntry entry) {
  std::vector<operations::Server*> servers;
  for (const auto& replica : all_) {
    replica->add_evidence(entry);
    servers.push_back(&replica->server());
  }
  return context_.begin(std::move(entry), std::move(servers));
}

bool ReplicaSessions::refuse_interference() {
  for (const auto& replica : all_) {
    const auto& source = replica->other_source();
    if (replica->is_usable() && source) {
      context_.failed(Step::save_evidence, steady_clock::now(), {},
                      format("replication was changed outside this recovery: {} replicates from {} now", replica->key(),
                             source->hostname.empty() ? "no source" : source->to_string()));
      context_.report.end = RecoveryEnd::outdated;
      return true;
    }
  }
  return false;
}

const ReplicaSession* ReplicaSessions::other_master() const {
  const auto found = std::ranges::find_if(all_, &ReplicaSession::is_promoted_by_others);
  return found == all_.end() ? nullptr : found->get();
}

bool ReplicaSessions::yield_to_other_master() {
  const auto* const other = other_master();
  const auto is_promoted = [](const auto& each) { return each->is_being_promoted() && each->is_master(); };
  if (other == nullptr || std::ranges::any_of(all_, is_promoted)) {
    return false;
  }
  auto& doubtful = context_.report.may_be_writable;
  for (const auto& each : all_) {
    if (each->is_being_promoted() && !each->is_usable() && std::ranges::count(doubtful, each->key()) == 0) {
      doubtful.push_back(each->key());
    }
  }
  context_.failed(Step::look_again, steady_clock::now(), other->key(),
                  "was made writable outside this recovery; no other server is promoted");
  context_.report.end = RecoveryEnd::outdated;
  return true;
}

asio::awaitable<void> ReplicaSessions::open() {
  const auto running = context_.show_running(Step::save_evidence, {}, "connecting to the servers");
  std::vector<Task> tasks;
  for (const auto& replica : all_) {
    tasks.push_back(replica->open());
  }
  co_await run_all(std::move(tasks));
}

asio::awaitable<void> ReplicaSessions::open_after_hooks() {
  const auto running = context_.show_running(Step::save_evidence, {}, "connecting to the servers");
  std::vector<Task> tasks;
  std::ranges::transform(all_, std::back_inserter(tasks), &ReplicaSession::open_after_hooks);
  co_await run_all(std::move(tasks));
}

void ReplicaSessions::release_moved(const std::function<bool(const ReplicaSession&)>& is_dispensable) {
  for (auto each = all_.begin(); each != all_.end() && all_.size() > 1;) {
    const auto& replica = **each;
    if (replica.is_usable() && replica.other_source() && is_dispensable(replica)) {
      context_.done(Step::look_again, steady_clock::now(), replica.key(),
                    "was moved during the hooks, and stays there");
      each = all_.erase(each);
    } else {
      ++each;
    }
  }
}

asio::awaitable<void> ReplicaSessions::refresh() {
  std::vector<Task> tasks;
  for (const auto& replica : all_) {
    if (replica->is_usable()) {
      tasks.push_back(replica->refresh());
    }
  }
  return run_all(std::move(tasks));
}

asio::awaitable<void> ReplicaSessions::receive(TransactionSet wanted) {
  constexpr std::chrono::milliseconds poll_interval{20};  // no server tells when something is received
  constexpr std::chrono::seconds stall_limit{2};
  const auto has_all = [&](const auto& replica) {
    return replica->is_usable() && replica->candidate().state.received.contains(wanted);
  };
  std::map<InstanceKey, BinlogCoordinates> reached;
  auto progressed_at = steady_clock::now();
  while (std::ranges::none_of(all_, has_all) && steady_clock::now() < progressed_at + stall_limit) {
    co_await pause_for(poll_interval);
    co_await refresh();
    for (const auto& replica : all_) {
      if (const auto* channel = replica->channel();
          channel != nullptr && is_from(*channel, lost_) && reached[replica->key()] != channel->read_coordinates) {
        reached[replica->key()] = channel->read_coordinates;
        progressed_at = steady_clock::now();
      }
    }
  }
}

// A receiver that is slow to stop is waited for only if no other replica can be promoted.
asio::awaitable<void> ReplicaSessions::freeze(ReplicaSession& replica, const ChoicePolicy& policy) {
  return replica.threads.freeze([this, &policy] {
    std::vector<Contender> known;
    for (const auto& each : all_) {
      auto& candidate = known.emplace_back(each->candidate());
      if (each->has_failed_to_freeze()) {
        candidate.failure = "its receiver is not stopped";
      }
    }
    return !choose_successor(lost_, known, policy).successor;
  });
}

asio::awaitable<void> ReplicaSessions::freeze(const ChoicePolicy& policy) {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::freeze, {}, "stopping the receivers of the replicas");
  std::vector<Task> tasks;
  tasks.reserve(all_.size());
  for (const auto& replica : all_) {
    tasks.push_back(freeze(*replica, policy));
  }
  co_await run_all(std::move(tasks));
  const auto frozen = std::ranges::count_if(all_, &ReplicaSession::is_frozen);
  context_.done(Step::freeze, begun, {},
                std::to_string(frozen) + " of " + std::to_string(all_.size()) + " receivers are stopped");
}

void ReplicaSessions::check_account_when_opened() {
  for (const auto& replica : all_) {
    if (all_.size() > 1) {
      replica->check_account_when_opened();
    }
  }
}

// The account may be limited to other hosts than this one, so a refusal by all replicas proves nothing.
operations::Done ReplicaSessions::await_account_check(ReplicaSession& candidate) {
  const auto own = candidate.trial_login();
  bool is_used = false;
  bool uses_tls = true;
  for (const auto& each : all_) {
    if (own != nullptr && each->is_usable() && each->channel() != nullptr && each->channel()->user == own->user()) {
      is_used = true;
      uses_tls = uses_tls && (each.get() == &candidate || each->channel()->tls.allowed);
    }
  }
  if (!is_used) {
    co_return Result<void>();
  }
  const auto outcome = co_await own->outcome(uses_tls);
  for (std::size_t at = 0; !outcome && outcome.error().code == Errc::access_denied && at < all_.size(); ++at) {
    const auto other = all_[at]->trial_login();
    if (other == nullptr || !all_[at]->is_usable() || all_[at]->channel() == nullptr) {
      continue;
    }
    if (co_await other->outcome(uses_tls)) {
      candidate.renew([](Contender& each) {
        each.second_choice = "it refuses the replication account, so the other replicas could not follow it";
      });
      co_return outcome;
    }
  }
  co_return Result<void>();
}

void ReplicaSessions::report_follower(const ReplicaSession& replica, const InstanceKey& source,
                                      steady_clock::time_point begun) {
  context_.report.followers.push_back(replica.key());
  if (replica.role.has_rolled_back()) {
    context_.done(Step::repoint, begun, replica.key(),
                  "a half-received transaction is rolled back, except for changes to non-transactional tables");
  }
  if (!context_.engine.server(replica.key()).renewed_channels.empty()) {
    context_.done(Step::repoint, begun, replica.key(),
                  "its stored password was refused; it uses the configured one now");
  }
  context_.done(
      Step::repoint, begun, replica.key(),
      !replica.role.is_following()          ? "has " + source.to_string() + " as its source; its receiver stays stopped"
      : replica.channel()->is_replicating() ? "follows " + source.to_string()
                                            : "receives from " + source.to_string() + "; its SQL thread stays stopped");
  if (const auto& error = replica.role.semi_sync_error(); !error.empty()) {
    context_.failed(Step::repoint, begun, replica.key(),
                    "is no semi-sync source any more; switch it on again by hand: " + error);
  }
}

asio::awaitable<void> ReplicaSessions::thaw(ReplicaSession& replica) {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::thaw, replica.key(), "starting its replication again");
  const auto thawed = co_await replica.threads.thaw();
  if (thawed) {
    context_.done(Step::thaw, begun, replica.key(), "replicates as before");
  } else {
    context_.failed(Step::thaw, begun, replica.key(),
                    "does not replicate as before: " + operations::text_of(thawed.error()));
  }
}

asio::awaitable<void> ReplicaSessions::thaw() {
  if (!co_await context_.may_act()) {
    co_return;
  }
  co_await refresh();
  const auto* const other = other_master();
  std::vector<Task> tasks;
  for (const auto& replica : all_) {
    const bool is_taken_over =
        other != nullptr && (replica->is_promoted_by_others() || replica->names_source(other->key()));
    if (replica->is_changed() && !is_taken_over) {
      tasks.push_back(thaw(*replica));
    }
  }
  co_await run_all(std::move(tasks));
  for (const auto& replica : all_) {
    if (!replica->server().is_read()) {
      replica->threads.thaw_later();
    }
  }
}

}  // namespace topology::recovery
