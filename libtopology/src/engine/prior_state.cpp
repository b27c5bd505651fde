// The order of the changes keeps the relay log: see docs/develop/failover.md.
#include "engine/prior_state.hpp"

#include "core/overloaded.hpp"

namespace topology::operations {

using mysql::ThreadsAfterChange;
using recovery::JournaledReplica;
using Threads = mysql::ReplicationThreads;

void Touched::add(const mysql::Change& change) {
  const auto add_threads = [this](Threads threads) {
    receiver = receiver || threads != Threads::applier;
    applier = applier || threads != Threads::receiver;
  };
  const auto add_source = [this](const mysql::SourceChange& next) {
    source = true;
    applier = applier || next.threads == ThreadsAfterChange::both;
  };
  std::visit(Overloaded{[&](const mysql::StartThreads& start) { add_threads(start.threads); },
                        [&](const mysql::StopThreads& stop) { add_threads(stop.threads); },
                        [this](const mysql::KillApplier&) { applier = true; },
                        [this](const mysql::SemiSyncSource&) { semi_sync = true; }, add_source, [](const auto&) {}},
             change);
}

Touched differences(const JournaledReplica& prior, const ServerState& now) {
  const auto* channel = now.channel(prior.channel);
  const bool applies = channel != nullptr && channel->sql_thread == ThreadState::running;
  return {.semi_sync = is_in_effect(semi_sync_of(prior), now) != true,
          .source = channel == nullptr || channel->source != prior.source,
          .receiver = is_started(prior.io_thread) && (channel == nullptr || !is_started(channel->io_thread)),
          .applier = applies != (prior.sql_thread == ThreadState::running)};
}

mysql::SourceChange change_of_source(const JournaledReplica& prior, InstanceKey source) {
  const bool applied = prior.sql_thread == ThreadState::running;
  mysql::SourceChange change;
  change.channel = prior.channel;
  change.source = std::move(source);
  if (is_started(prior.io_thread)) {
    change.threads = applied ? ThreadsAfterChange::both : ThreadsAfterChange::receiver;
  } else {
    change.threads = applied ? ThreadsAfterChange::applier : ThreadsAfterChange::none;
  }
  return change;
}

mysql::SemiSyncSource semi_sync_of(const JournaledReplica& prior) {
  return {prior.semi_sync_source.value_or(false), prior.semi_sync_wait_count.value_or(0)};
}

// The applier starts first and stops last, so that MariaDB keeps the relay log.
mysql::Changes changes_to_restore(const JournaledReplica& prior, const Touched& touched, const ServerState& now) {
  const auto* channel = now.channel(prior.channel);
  const bool applied = prior.sql_thread == ThreadState::running;
  const bool switches_applier = touched.source || touched.applier;
  mysql::Changes changes;
  if (touched.semi_sync) {
    changes.emplace_back(semi_sync_of(prior));
  }
  // Without GTIDs, its position in the former source's log is gone, so it stays below the replica that it has read
  // from.
  if (touched.source &&
      (channel == nullptr || (channel->source != prior.source && (channel->uses_gtid() || now.version.is_mariadb())))) {
    changes.emplace_back(change_of_source(prior, prior.source));
  }
  if (switches_applier && applied) {
    changes.emplace_back(mysql::StartThreads{prior.channel, Threads::applier});
  }
  if ((touched.source || touched.receiver) && is_started(prior.io_thread)) {
    changes.emplace_back(
        mysql::StartThreads{.channel = prior.channel, .threads = Threads::receiver, .source_may_be_silent = true});
  }
  if (switches_applier && !applied) {
    changes.emplace_back(mysql::StopThreads{prior.channel, Threads::applier});
  }
  return changes;
}

}  // namespace topology::operations
