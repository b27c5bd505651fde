// Decides whether a takeover is finished or undone.
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"
#include "operations/takeover.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

// Rule 3: a replica of the candidate may hold writes that were acknowledged there, unless it refuses connections.
Done check_unreachable_follower(Operation& operation, Server& replica, const Server& candidate) {
  const auto followers = operation.replicas_of(candidate.key());
  const bool may_follow = !replica.journaled.pending.empty() || std::ranges::count(followers, &replica) > 0;
  if (replica.is_read() || !may_follow) {
    co_return Result<void>();
  }
  const auto read = co_await replica.read();
  if (!read && read.error().code == Errc::connection_failed) {
    co_return Result<void>();
  }
  co_return refusal(
      "{} was lost while it was made writable, and {} may have its writes and could not be read; {} stays read-only",
      candidate.key(), replica.key(), operation.request.instance);
}

// A candidate that only seems lost may take writes at any moment. Once the semi-sync replicas that the takeover has
// given it are stopped, what they have is final, and they acknowledge nothing that the undo would discard.
Done stop_semi_sync_replicas(Operation& operation, const std::vector<Server*>& replicas, const Server& candidate) {
  Phase phase;
  for (auto* each : replicas) {
    const auto* channel = channel_from(operation, *each, candidate);
    if (each->is_read() && channel != nullptr && !each->journaled.pending.empty()) {
      phase.emplace_back(each, Changes{mysql::StopThreads{channel->name, mysql::ReplicationThreads::receiver}});
    }
  }
  return operation.apply(std::move(phase));
}

// Takes the inverse of stop_semi_sync_replicas() out of a replica's journal. After a resume it may be there more than
// once.
Changes take_restart(Server& replica) {
  const auto starts_receiver = [](const mysql::Change& change) {
    const auto* const start = std::get_if<mysql::StartThreads>(&change);
    return start != nullptr && start->threads == mysql::ReplicationThreads::receiver;
  };
  auto& pending = replica.journaled.pending;
  const auto end = std::ranges::find_if_not(pending, starts_receiver);
  Changes restart(pending.begin(), end);
  pending.erase(pending.begin(), end);
  return restart;
}

// A lost candidate that is the writer has acknowledged nothing only if the listed processes have nothing of it. The
// undo takes away only the replicas that the takeover has given it; any other could acknowledge later.
bool can_replicas_testify(Operation& operation, const Server& candidate) {
  const auto term = term_of(operation, candidate);
  const auto is_intact = [&](const ReplicaProcess& listed) {
    const auto& replica = operation.server(listed.key);
    return replica.is_read() && is_same_start(listed.started, replica.state.started) &&
           !replica.journaled.pending.empty();
  };
  return !term || term->writer != candidate.key() ||
         (term->holders.wait_count > 0 && std::ranges::all_of(term->holders.replicas, is_intact));
}

// Once the candidate is known to have completed no commit.
Done return_term(Operation& operation, Server& master, const Server& candidate) {
  const auto term = term_of(operation, candidate);
  if (!term || term->writer != candidate.key()) {
    co_return Result<void>();
  }
  const auto count = operation.takeover->restores_semi_sync ? 0 : term->holders.wait_count;
  recovery::term::Return back{master.key(), count, term->holders.replicas};
  auto replicas = operation.takeover->siblings;
  replicas.insert(replicas.end(), candidate.is_read() ? 1 : 0, candidate.key());
  for (const auto& key : replicas) {
    if (const auto& seen = operation.server(key).instance; seen != nullptr && seen->semi_sync.replica_enabled) {
      back.replicas.push_back({key, seen->started});
    }
  }
  auto returning = change_term(operation, candidate, std::move(back));
  co_return co_await std::move(returning);
}

// The candidate may have been made writable, and is asked. If it is gone, the old master comes back only when no
// replica has anything of the candidate's, and after the candidate is on the fence list: as in a failover to it.
boost::asio::awaitable<Result<bool>> has_opened(Operation& operation, Server& master, Server& candidate) {
  const auto& plan = *operation.takeover;
  for (const auto deadline = Clock::now() + 3s;;) {
    const auto read = co_await candidate.read();
    if (read) {
      co_return !candidate.state.read_only || !recovery::find_extra_transactions(candidate.state, master.state).empty();
    }
    // If it has timed out during this operation, it has been waited for already.
    if (Clock::now() >= deadline || (candidate.is_lost() && read.error().code == Errc::timeout)) {
      break;
    }
    co_await pause_for(250ms);
  }
  std::vector<Server*> replicas = operation.replicas_of(plan.candidate);
  for (const auto& key : plan.siblings) {
    replicas.push_back(&operation.server(key));
  }
  replicas.push_back(&master);
  co_await operation.read_all(replicas);
  const auto has_its_writes = [&](const Server* each) {
    const auto* channel = channel_from(operation, *each, candidate);
    return each->is_read() && channel != nullptr && channel->read_coordinates > plan.start_position;
  };
  if (std::ranges::any_of(replicas, has_its_writes)) {
    co_return true;
  }
  for (auto* replica : replicas) {
    const auto read = co_await check_unreachable_follower(operation, *replica, candidate);
    if (!read) {  // a stored writer stays the master, and is recovered as such
      co_return is_writer(operation, candidate) ? Result<bool>(true) : Result<bool>(read.error());
    }
  }
  if (!can_replicas_testify(operation, candidate)) {
    co_return true;
  }
  CO_TRY(co_await stop_semi_sync_replicas(operation, replicas, candidate));
  if (std::ranges::any_of(replicas, has_its_writes)) {  // it has just been alive, so the resume will reach it
    co_return refusal("{} has taken writes without answering, so {} stays read-only", plan.candidate, master.key());
  }
  operation.report.may_be_writable.assign(1, plan.candidate);
  Result<void> recorded =
      refusal("{} does not answer and may be writable, so {} stays read-only", plan.candidate, master.key());
  if (operation.ports.record) {
    recorded = co_await operation.ports.record(operation.report);
  }
  co_return recorded ? Result<bool>(false) : Result<bool>(recorded.error());
}

// A co-master that replicated from the lost candidate again would acknowledge and apply a second writer's commits.
void keep_ring_open(Operation& operation, Server& master) {
  const auto& plan = *operation.takeover;
  const auto starts = [&](const mysql::Change& change) {
    const auto* const start = std::get_if<mysql::StartThreads>(&change);
    return start != nullptr && start->channel == plan.channel;
  };
  if (plan.keeps_ring && std::erase_if(master.journaled.pending, starts) > 0) {
    operation.report.warnings.push_back(format(
        "the replication of {} stays stopped; use start-replica once {} has rejoined", master.key(), plan.candidate));
  }
}

}  // namespace

Done conclude_takeover(Operation& operation, Server& master, std::optional<mysql::SourceChange> attachment,
                       Result<void> opened) {
  auto& plan = *operation.takeover;
  auto& candidate = operation.server(plan.candidate);
  if (!opened && !plan.is_open && !operation.is_left) {
    const auto is_open = co_await has_opened(operation, master, candidate);
    operation.is_left = !is_open;
    opened = !is_open ? Result<void>(is_open.error()) : *is_open ? Result<void>() : opened;
    if (is_open && !*is_open && !candidate.is_read()) {
      operation.keep(candidate);  // the fence list has it now
      keep_ring_open(operation, master);
      opened = refusal("{} was lost while it was made writable; it is fenced when it answers, and can then rejoin",
                       plan.candidate);
    }
  }
  if (operation.is_left) {
    co_return opened;
  }
  // Once the undo has begun, the candidate's state no longer tells whether it was opened.
  if (!opened && !plan.is_open) {
    const auto returned = co_await return_term(operation, master, candidate);
    if (!returned) {
      operation.is_left = true;
      co_return returned;
    }
    take_restart(master);
    for (const auto& key : plan.siblings) {
      take_restart(operation.server(key));
    }
    operation.takeover.reset();
    const auto saved = co_await operation.save();
    operation.is_left = !saved;
    co_return opened;
  }
  if (!std::exchange(plan.is_open, true)) {
    Phase restarts;
    for (const auto& key : plan.siblings) {
      restarts.emplace_back(&operation.server(key), take_restart(operation.server(key)));
    }
    operation.keep_all();
    for (auto& [sibling, restart] : restarts) {
      sibling->journaled.pending = std::move(restart);
    }
  }
  co_return co_await hand_over(operation, master, std::move(attachment));
}

Done resume_takeover(Operation& operation, Server& master) {
  operation.report.successor = operation.takeover->candidate;
  const auto read = co_await master.read();
  if (!read) {
    master.state.executed = operation.takeover->final_transactions;
  }
  if (operation.takeover->is_open) {
    auto& candidate = operation.server(operation.takeover->candidate);
    const auto answered = co_await candidate.read();
    if (read && answered && candidate.state.read_only && !master.state.read_only && !master.has_restarted()) {
      co_return operation.yield_to(master.key());  // it has been switched back by hand
    }
  }
  Result<void> interrupted = refusal("the takeover by {} was interrupted", operation.takeover->candidate);
  co_return co_await conclude_takeover(operation, master, std::nullopt, std::move(interrupted));
}

}  // namespace topology::operations
