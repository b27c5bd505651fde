// The rules themselves are in safety/.
#include "operations/checks.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "engine/write_terms.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/ranking.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/remedy.hpp"

namespace topology::operations {

namespace {

// An intermediate master takes no writes, but its replicas depend on it in the same way.
safety::Objections objections_to_candidate(Operation& operation, const Server& replica, const Server& master,
                                           SourceRole role, const std::string& errant) {
  const bool is_promoted = role == SourceRole::future_master;
  const recovery::LostMaster replaced{master.key(), master.instance, {}};
  const safety::Vacancy vacancy(replaced, {}, is_promoted ? &operation.options.choice : nullptr);
  auto found = is_promoted ? objections_to_writer(operation, replica, master) : safety::Objections();
  std::ranges::move(may_succeed(described(operation, replica), vacancy, errant), std::back_inserter(found));
  std::erase_if(found, [&](const auto& each) {
    return !is_promoted && (each.refusal == Refusal::group_member || each.refusal == Refusal::replica_left_behind);
  });
  if (is_lock_wait(replica.blocker)) {
    found.push_back({Refusal::locked, "a lock, such as that of a backup, holds up its commits"});
  } else if (is_promoted && replica.blocker >= ApplierBlocker::backup_lock) {
    found.push_back({Refusal::locked, format("its replication cannot be stopped while {}", describe_blocker(replica))});
  }
  return found;
}

// The rank of a candidate without a comparison to the other replicas, which can only lower it.
recovery::Rank own_rank(Operation& operation, const Server& server, const Server& master, SourceRole role) {
  const auto contender = described(operation, server);
  recovery::AssessedCandidate candidate;
  candidate.contender = &contender;
  candidate.backlog = recovery::count_missing(server.state.received, server.state.executed);
  if (!objections_to_candidate(operation, server, master, role, {}).empty()) {
    candidate.assessment.standing = recovery::Standing::last_resort;
  } else if (!contender.second_choice.empty() || !server.state.log_replica_updates) {
    candidate.assessment.standing = recovery::Standing::second_choice;
  }
  const recovery::LostMaster replaced{master.key(), master.instance, {}};
  return recovery::Ranking(replaced, operation.options.choice, candidate.has).rank(candidate);
}

void compare_with_replicas(Operation& operation, const Server& server, const std::vector<Server*>& replicas,
                           const Server& master, SourceRole role, recovery::Rank& rank) {
  const auto cannot_follow = [&](const Server* other) {
    const auto* const channel =
        other == &server || !other->is_read() ? nullptr : channel_from(operation, *other, master);
    return channel != nullptr &&
           !objections_to_source(operation, *other, server,
                                 {channel->name, role, channel->uses_gtid() && server.state.log_replica_updates})
                .empty();
  };
  rank.lost_followers = static_cast<std::size_t>(std::ranges::count_if(replicas, cannot_follow));
  if (master.is_read() && !errant_in(operation, server, master).empty()) {
    rank.standing = recovery::Standing::last_resort;
  } else if (2 * rank.lost_followers >= replicas.size()) {
    rank.standing = std::max(rank.standing, recovery::Standing::unfollowable);
  }
}

}  // namespace

Result<ReplicationChannel> channel_of(const Operation& operation, const Server& replica) {
  const auto& channels = replica.state.channels;
  const auto& wanted = operation.request.channel;
  const auto* channel =
      !wanted && channels.size() == 1 ? &channels.front() : replica.state.channel(wanted.value_or(""));
  if (channel != nullptr) {
    return *channel;
  }
  if (channels.empty()) {
    return refusal("{} is not a replica", replica.key());
  }
  std::vector<std::string> names;
  std::ranges::transform(channels, std::back_inserter(names), &ReplicationChannel::name);
  return refusal("{} has the replication channels {}; name one with --channel", replica.key(), join(names, ", "));
}

bool can_use_gtid(const Server& server) {
  return server.state.version.is_mariadb() || server.instance == nullptr || server.instance->supports_mysql_gtid();
}

TransactionSet errant_in(Operation& operation, const Server& replica, const Server& master) {
  std::vector<recovery::Contender> replicas;
  for (const auto* each : operation.replicas_of(master.key())) {
    if (each->is_read()) {
      replicas.push_back(described(operation, *each));
    }
  }
  const recovery::LostMaster history{master.key(), master.instance,
                                     master.state.binlog_state.empty()
                                         ? master.state.executed.united(master.state.committing)
                                         : TransactionSet(master.state.binlog_state)};
  return recovery::errant_in(described(operation, replica), history, replicas);
}

Result<void> check_candidate(Operation& operation, const Server& replica, const Server& master, SourceRole role,
                             const std::string& errant) {
  if (!replica.is_read()) {
    return refusal(Refusal::unreachable, "it does not answer");
  }
  const auto* channel = channel_from(operation, replica, master);
  if (channel == nullptr) {
    return refusal("it is not a direct replica of {}", master.key());
  }
  if (!is_started(channel->sql_thread) || (master.is_read() && channel->io_thread != ThreadState::running)) {
    const auto& error = channel->last_sql_errno != 0 ? channel->last_sql_error : channel->last_io_error;
    return refusal("its replication is not running{}{}", error.empty() ? "" : ": ", error);
  }
  const bool must_log = role == SourceRole::as_it_is || !operation.replicas_of(replica.key()).empty();
  if (!replica.state.log_bin || (must_log && !replica.state.log_replica_updates)) {
    return refusal(Refusal::source_not_logging, "{} is off",
                   replica.state.log_bin ? recovery::name_of_log_updates(replica.state.version) : "log_bin");
  }
  return enforce(objections_to_candidate(operation, replica, master, role, errant), operation.request.overrides());
}

Result<std::vector<Server*>> eligible_candidates(Operation& operation, const std::vector<Server*>& replicas,
                                                 const Server& master, SourceRole role) {
  std::vector<Server*> eligible;
  std::vector<std::string> reasons;
  auto error = refusal("it has none");
  for (auto* replica : replicas) {
    if (const auto allowed = check_candidate(operation, *replica, master, role)) {
      eligible.push_back(replica);
    } else {
      reasons.push_back(format("{}: {}", replica->key(), allowed.error().context));
      error = allowed.error();
      error.context = join(reasons, "; ");
    }
  }
  if (eligible.empty()) {
    return explained(error, "no replica of {} can take its place", master.key());
  }
  return eligible;
}

// Comparing each candidate with each replica takes too long in a wide cluster. A candidate is therefore compared only
// when its own rank has put it first, and is yielded when it is first again.
std::generator<Server*> best_first(Operation& operation, const std::vector<Server*>& candidates,
                                   const std::vector<Server*>& replicas, const Server& master, SourceRole role) {
  const auto has_received_more = [&](const Server* one, const Server* other) {
    const auto* const first = channel_from(operation, *one, master);
    const auto* const second = channel_from(operation, *other, master);
    return first != nullptr && second != nullptr && first->read_coordinates > second->read_coordinates;
  };
  struct Waiting {
    Server* server = nullptr;
    bool is_compared = false;
  };
  std::map<std::pair<std::ptrdiff_t, recovery::Rank>, Waiting> queue;
  for (auto* server : candidates) {
    const auto ahead = std::ranges::count_if(
        candidates, [&](const Server* other) { return !master.is_read() && has_received_more(other, server); });
    queue.emplace(std::pair(ahead, own_rank(operation, *server, master, role)), Waiting{server});
  }
  while (!queue.empty()) {
    auto first = queue.extract(queue.begin());
    auto& [server, is_compared] = first.mapped();
    if (std::exchange(is_compared, true) || queue.empty()) {
      co_yield server;
    } else {
      compare_with_replicas(operation, *server, replicas, master, role, first.key().second);
      queue.insert(std::move(first));
    }
  }
}

Result<void> check_trusted_master(const Operation& operation, const Server& master) {
  const auto doubt = operation.terms().data_doubt(master.key());
  // One that has stayed read-only after its crash needs a replica to take its place.
  const bool awaits_successor = doubt && master.state.read_only && doubt->is_from_restart();
  return doubt && !awaits_successor
             ? operation.refuse(Refusal::data_loss, "the master {} {}; compare the data of both, and run {} -r TEXT",
                                master.key(), doubt->reason, client_command("accept-data", master.key()))
             : Result<void>();
}

std::vector<MariadbGtid> overtaken_errant(Operation& operation, const Server& server, const Server& master) {
  const auto errant = errant_in(operation, server, master);
  auto gtids = recovery::gtids_of(recovery::mariadb_position(errant));
  const auto extra = recovery::find_extra_transactions(server.state, master.state).count;
  std::erase_if(gtids, [&](const MariadbGtid& gtid) {
    auto with_it = master.state;
    with_it.binlog_state.add(gtid);
    return recovery::find_extra_transactions(server.state, with_it).count != extra;
  });
  return gtids;
}

}  // namespace topology::operations
