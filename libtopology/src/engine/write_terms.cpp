// The record leads, and the servers follow.
#include "engine/write_terms.hpp"

#include <algorithm>

#include "engine/journaled_terms.hpp"
#include "net/try.hpp"
#include "recovery/ackers.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"

namespace topology::operations {
namespace {

// The sources whose commits the replica can acknowledge because of the change.
std::vector<InstanceKey> sources_acknowledged_after(const mysql::Change& change, const ServerState& replica) {
  std::vector<InstanceKey> sources;
  if (const auto* role = std::get_if<mysql::SemiSyncReplica>(&change); role != nullptr && role->enabled) {
    std::ranges::transform(replica.channels, std::back_inserter(sources), &ReplicationChannel::source);
  } else if (!replica.semi_sync.replica_enabled) {
    return sources;
  } else if (const auto* move = std::get_if<mysql::SourceChange>(&change)) {
    const bool receives =
        move->threads == mysql::ThreadsAfterChange::both || move->threads == mysql::ThreadsAfterChange::receiver;
    sources.assign(receives ? 1 : 0, move->source);
  } else if (const auto* start = std::get_if<mysql::StartThreads>(&change)) {
    const auto* const channel = replica.channel(start->channel);
    if (channel != nullptr && start->threads != mysql::ReplicationThreads::applier) {
      sources.push_back(channel->source);
    }
  }
  return sources;
}

bool runs_both_threads(const ServerState& replica) {
  return replica.channels.size() == 1 && is_started(replica.channels.front().io_thread) &&
         is_started(replica.channels.front().sql_thread) && !replica.channels.front().has_until_condition;
}

// Other operations may leave a replica stopped on purpose. Without GTIDs, a move may need it to stay at its position.
bool restarts_what_it_stops(const Operation& operation, const ReplicationChannel& channel) {
  if (operation.row == nullptr || operation.request.is_lost_replica) {
    return true;
  }
  const auto kind = operation.row->kind;
  return kind == Kind::repair || kind == Kind::takeover || kind == Kind::restart ||
         ((kind == Kind::move || kind == Kind::move_replicas) && channel.uses_gtid());
}

bool is_listed(const Operation& operation, const Server& replica) {
  const auto term = term_of(operation, replica);
  return term && term->find(replica.key()) != nullptr;
}

// Unlike discarded_relay_log(), also if it is applied: the replica then no longer shows what it has received.
bool clears_relay_log(const mysql::Change& change, const ServerState& replica) {
  return std::holds_alternative<mysql::SourceChange>(change) || std::holds_alternative<mysql::ForgetSource>(change) ||
         discarded_relay_log(change, replica) != nullptr;
}

// Only the lack of acknowledgements keeps such a server from committing. Reads it, if it is an old master.
boost::asio::awaitable<bool> is_unfenced_old_master(Operation& operation, Server& server) {
  if (!operation.terms().is_old_master(server.key())) {
    co_return false;
  }
  const auto read = co_await server.read();
  co_return !read || !server.state.read_only;
}

// Disabling semi-sync completes the commits that wait.
Result<void> check_release(const Operation& operation, const Server& server, const mysql::Change& change) {
  const auto* const role = std::get_if<mysql::SemiSyncSource>(&change);
  if (role == nullptr || role->enabled || server.state.read_only || !server.state.semi_sync.master_enabled ||
      is_writer(operation, server) || !operation.terms().is_old_master(server.key())) {
    return {};
  }
  return operation.refuse(Refusal::second_writer, "old master {} is not fenced, and would commit without semi-sync",
                          server.key());
}

}  // namespace

InstanceKey known_name(const Operation& operation, const InstanceKey& source) {
  const auto probed = operation.terms().last_probe(source);
  return probed ? probed->key : source;
}

std::optional<recovery::WriteTerm> term_of(const Operation& operation, const Server& member) {
  return operation.terms().find(member.key());
}

bool is_writer(const Operation& operation, const Server& server) {
  const auto term = term_of(operation, server);
  return term && term->writer == server.key();
}

bool needs_proof(const Operation& operation, const Server& member) {
  const auto term = term_of(operation, member);
  return term && term->needs_proof;
}

Done change_term(Operation& operation, const Server& member, recovery::TermEvent event) {
  const bool is_model = member.connect_options().model != nullptr;
  // A failover of a model leaves the cluster's record alone, but has the same point of no return.
  if (is_model && operation.journaled_term && operation.row == nullptr &&
      std::holds_alternative<recovery::term::Open>(event)) {
    JournaledTerms own(operation);
    co_return co_await own.change(member.key(), std::move(event));
  }
  if (is_model || !(recovery::concerns_writer(event) || needs_proof(operation, member))) {
    co_return Result<void>();
  }
  if (const auto* const open = std::get_if<recovery::term::Open>(&event)) {
    operation.server(open->writer).note_write_term();
  }
  CO_TRY(co_await operation.check_lease());
  co_return co_await operation.terms().change(member.key(), std::move(event));
}

recovery::term::Open opening_of(const Server& server, const std::vector<Server*>& replicas) {
  recovery::term::Open open{.writer = server.key(),
                            .instance = server.instance,
                            .role = server.state.semi_sync,
                            .baseline = recovery::logged_by(server.state),
                            .executed = transactions_of(server).united(server.state.committing)};
  for (const auto* replica : replicas) {
    if (replica->is_read()) {
      open.replicas.push_back(replica->state);
    }
  }
  return open;
}

std::vector<Server*> replicas_to_enlist(const Operation& operation, const Server& master,
                                        const std::vector<Server*>& replicas, std::uint32_t wait_count) {
  const auto& terms = operation.terms();
  const auto source = wait_count > 0 && needs_proof(operation, master) ? terms.last_probe(master.key()) : nullptr;
  if (source == nullptr) {
    return {};
  }
  std::vector<recovery::PossibleAcker> possible;
  for (const auto* each : replicas) {
    if (each->is_read() && !each->state.lacks_semi_sync_replica && terms.may_enlist(each->key())) {
      possible.push_back({terms.last_probe(each->key()), each->state.semi_sync.replica_enabled});
    }
  }
  const auto chosen = recovery::choose_semi_sync_replicas(std::move(possible), *source, wait_count + 1);
  auto enlisted = replicas;
  std::erase_if(enlisted, [&](const Server* each) {
    return each->state.semi_sync.replica_enabled || std::ranges::count(chosen, each->key()) == 0;
  });
  return enlisted;
}

Result<void> check_process(const Operation& operation, const Server& server, const mysql::Change& change) {
  const auto* const access = std::get_if<mysql::SetWriteAccess>(&change);
  if (access == nullptr || access->access != mysql::WriteAccess::writable) {
    return {};
  }
  if (server.is_checked_process()) {
    return check_not_standby(operation, server);
  }
  return refusal("{} is left read-only: it has restarted since it was checked", server.key());
}

void note_result(const Operation& operation, const Server& server) {
  if (!server.connect_options().model && runs_both_threads(server.state)) {
    operation.ports.handle->stopped_replicas.erase(server.key());
    operation.terms().end_interruption(server.key());
  }
}

boost::asio::awaitable<void> cover_relay_log(Operation& operation, Server& replica, const mysql::Change& change) {
  const auto* const unapplied = discarded_relay_log(change, replica.state);
  const auto* const channel = replica.state.channels.size() == 1 ? &replica.state.channels.front() : unapplied;
  if (channel == nullptr || channel->mariadb_using_gtid != "No" || is_started(channel->io_thread) ||
      !clears_relay_log(change, replica.state)) {
    co_return;
  }
  auto& source = operation.server(known_name(operation, channel->source));
  if (!is_writer(operation, source) || !needs_proof(operation, source)) {
    co_return;
  }
  std::optional<TransactionSet> acknowledged;
  if (unapplied != nullptr) {
    const auto read = co_await source.read();
    acknowledged = read && !source.state.read_only ? std::optional(recovery::logged_by(source.state)) : std::nullopt;
  } else if (source.instance && !channel->read_coordinates.empty() &&
             channel->read_coordinates == channel->exec_coordinates &&
             operation.terms().is_interrupted(replica.key())) {
    acknowledged = recovery::received_from(*source.instance, replica.state);
  }
  if (acknowledged) {
    recovery::TermEvent event = recovery::term::Discard{replica.key(), std::move(*acknowledged)};
    [[maybe_unused]] const auto stored = co_await change_term(operation, source, std::move(event));
  }
}

std::optional<OutsideSource> outside_source_of(const Operation& operation, const Server& member) {
  return operation.terms().outside_source(member.key());
}

bool is_standby(const Operation& operation, const Server& member) {
  const auto source = outside_source_of(operation, member);
  return source && source->is_standby;
}

// The dry run of a promotion has not ended the declaration.
Result<void> check_not_standby(const Operation& operation, const Server& server) {
  const bool is_promotion = operation.row != nullptr && operation.row->kind == Kind::promote;
  return is_promotion || !is_standby(operation, server)
             ? Result<void>()
             : refusal(Refusal::standby, "{} belongs to a standby cluster; use promote", server.key());
}

Done record_in_term(Operation& operation, Server& server, const mysql::Change& change) {
  const bool stops =
      std::holds_alternative<mysql::StopThreads>(change) || std::holds_alternative<mysql::SourceChange>(change);
  if (stops) {
    operation.ports.handle->stopped_replicas.insert(server.key());
  }
  if (stops && !server.connect_options().model && runs_both_threads(server.state) &&
      restarts_what_it_stops(operation, server.state.channels.front())) {
    operation.terms().begin_interruption({server.key(), server.state.started});
  }
  std::vector<std::pair<const Server*, recovery::TermEvent>> events;
  if (const auto* access = std::get_if<mysql::SetWriteAccess>(&change)) {
    // An operator may let a server take writes beside the master; see prepare_reopening().
    const bool is_beside = operation.row != nullptr && operation.row->kind == Kind::read_only;
    if (access->access == mysql::WriteAccess::writable && !is_beside) {
      events.emplace_back(&server, recovery::term::Confirm{server.key()});
    }
  } else if (const auto* role = std::get_if<mysql::SemiSyncSource>(&change)) {
    if ((!role->enabled || role->wait_for_replica_count > 0) && is_writer(operation, server)) {
      events.emplace_back(&server, recovery::term::LowerCount{role->enabled ? role->wait_for_replica_count : 0});
    }
  }
  // What the relay log held has been noted in the background. A recovery has stored it with its journal or its term.
  if (operation.row != nullptr && clears_relay_log(change, server.state) && is_listed(operation, server)) {
    events.emplace_back(&server, recovery::term::RaiseBaseline());
  }
  auto done = check_release(operation, server, change);
  const auto sources = sources_acknowledged_after(change, server.state);
  for (const auto& name : sources) {
    if (auto& source = operation.server(known_name(operation, name)); is_writer(operation, source)) {
      events.emplace_back(&source, recovery::term::Admit{{server.key(), server.state.started}});
    } else if (!std::holds_alternative<mysql::SemiSyncReplica>(change)) {
      if (co_await is_unfenced_old_master(operation, source)) {
        done = operation.refuse(Refusal::second_writer,
                                "{} would acknowledge commits of old master {}, which is not fenced", server.key(),
                                source.key());
      }
    }
  }
  for (std::size_t at = 0; done && at < events.size(); ++at) {
    auto changing = change_term(operation, *events[at].first, std::move(events[at].second));
    done = co_await std::move(changing);
  }
  co_return done;
}

}  // namespace topology::operations
