// What a change does to a server's state, and what undoes it.
#include "topology/mysql/change.hpp"

#include "control/change_source.hpp"
#include "core/overloaded.hpp"

namespace topology::mysql {

namespace {

using Threads = ReplicationThreads;

// Whether each of the threads that are named is started, or each is stopped.
bool threads_are(const ReplicationChannel& channel, Threads threads, bool started) {
  return (threads == Threads::applier || is_started(channel.io_thread) == started) &&
         (threads == Threads::receiver || is_started(channel.sql_thread) == started);
}

template <class Switch>
Changes switch_threads(const std::string& channel, bool receiver, bool applier) {
  if (!receiver && !applier) {
    return {};
  }
  return {Switch{channel, receiver && applier ? Threads::both : receiver ? Threads::receiver : Threads::applier}};
}

// Switches those of the threads back that are not yet as the change wants them.
template <class Switch>
Changes switch_back(const ReplicationChannel* channel, Threads threads, bool started) {
  if (channel == nullptr) {
    return {};
  }
  return switch_threads<Switch>(channel->name, threads != Threads::applier && is_started(channel->io_thread) != started,
                                threads != Threads::receiver && is_started(channel->sql_thread) != started);
}

WriteAccess access_of(const ServerState& state) {
  return state.super_read_only ? WriteAccess::super_read_only
         : state.read_only     ? WriteAccess::read_only
                               : WriteAccess::writable;
}

Changes previous_source(const ReplicationChannel* before, const std::string& name) {
  if (before == nullptr) {
    return {ForgetSource{name}};
  }
  SourceChange back;
  back.channel = name;
  back.source = before->source;
  back.threads = ThreadsAfterChange::none;
  if (!before->uses_gtid()) {
    back.positioning = Positioning::coordinates;
    back.coordinates = before->exec_coordinates;
  }
  // A detached channel keeps the last error of its former source.
  auto changes = before->source.is_detached()
                     ? switch_threads<StartThreads>(name, is_started(before->io_thread), is_started(before->sql_thread))
                     : start_as_before(*before);
  changes.insert(changes.begin(), std::move(back));
  return changes;
}

}  // namespace

Changes start_as_before(const ReplicationChannel& channel) {
  return switch_threads<StartThreads>(channel.name, is_started(channel.io_thread) || channel.last_io_errno != 0,
                                      is_started(channel.sql_thread));
}

std::optional<bool> is_in_effect(const Change& change, const ServerState& state) {
  using Known = std::optional<bool>;
  const auto on_channel = [&](const std::string& name, const auto& holds) -> Known {
    const auto* channel = state.channel(name);
    return channel != nullptr && holds(*channel);
  };
  const auto& semi_sync = state.semi_sync;
  return std::visit(
      Overloaded{
          [&](const StartThreads& start) {
            return on_channel(start.channel, [&](const auto& now) { return threads_are(now, start.threads, true); });
          },
          [&](const StopThreads& stop) -> Known {
            const auto* channel = state.channel(stop.channel);
            return channel == nullptr || threads_are(*channel, stop.threads, false);
          },
          [&](const SourceChange& source) {
            return on_channel(source.channel, [&](const auto& now) {
              return now.source == source.source && now.uses_gtid() == (source.positioning != Positioning::coordinates);
            });
          },
          [&](const ForgetSource& forget) -> Known { return state.channel(forget.channel) == nullptr; },
          [&](const SetDelay& set) {
            return on_channel(set.channel, [&](const auto& now) { return now.sql_delay == set.delay; });
          },
          [&](const SkipTransaction& skip) {
            return on_channel(skip.channel, [&](const auto& now) {
              return now.exec_coordinates != skip.stopped_at || is_started(now.sql_thread);
            });
          },
          [&](const SetWriteAccess& set) -> Known {
            const bool is_lesser = set.access == WriteAccess::super_read_only && state.version.is_mariadb();
            return access_of(state) == (is_lesser ? WriteAccess::read_only : set.access);
          },
          [&](const SemiSyncSource& source) -> Known {
            const bool counts = source.wait_for_replica_count > 0 && !state.version.is_mariadb();
            return semi_sync.master_enabled == source.enabled &&
                   (!counts || semi_sync.master_wait_for_replica_count == source.wait_for_replica_count) &&
                   (source.timeout.count() == 0 || semi_sync.master_timeout == source.timeout) &&
                   (source.wait_point.empty() || semi_sync.wait_point == source.wait_point);
          },
          [&](const SemiSyncReplica& replica) -> Known { return semi_sync.replica_enabled == replica.enabled; },
          [&](const SetEventScheduler& set) -> Known { return state.event_scheduler == set.enabled; },
          [&](const InjectEmpty& inject) -> Known { return state.executed.contains(inject.transactions); },
          [&](const ResetGtids& reset) -> Known {
            if (state.version.is_mariadb()) {
              return std::nullopt;  // the state does not show gtid_slave_pos by itself
            }
            const auto applies = [](const ReplicationChannel& each) { return is_started(each.sql_thread); };
            return state.purged == reset.executed &&
                   (state.executed == reset.executed || std::ranges::any_of(state.channels, applies));
          },
          [&](const ChangeOutsideChannel& outside) {
            ServerState part;
            part.channels = state.outside_channels;
            return std::visit([&](const auto& inner) { return is_in_effect(inner, part); }, outside.change);
          },
          [](const auto&) { return Known(); }},
      change);
}

std::optional<Changes> inverse(const Change& change, const ServerState& before) {
  using Undo = std::optional<Changes>;
  const auto& semi_sync = before.semi_sync;
  return std::visit(
      Overloaded{[&](const StartThreads& start) -> Undo {
                   return switch_back<StopThreads>(before.channel(start.channel), start.threads, true);
                 },
                 [&](const StopThreads& stop) -> Undo {
                   return switch_back<StartThreads>(before.channel(stop.channel), stop.threads, false);
                 },
                 [](const ApplyUntil& until) -> Undo { return Changes{StopThreads{until.channel, Threads::applier}}; },
                 [&](const SourceChange& source) -> Undo {
                   return previous_source(before.channel(source.channel), source.channel);
                 },
                 [&](const SetDelay& set) -> Undo {
                   const auto* channel = before.channel(set.channel);
                   const StopThreads stop{set.channel, before.version.is_mariadb() ? Threads::both : Threads::applier};
                   return channel == nullptr ? Changes() : Changes{stop, SetDelay{set.channel, channel->sql_delay}};
                 },
                 [&](const SetWriteAccess&) -> Undo { return Changes{SetWriteAccess{access_of(before)}}; },
                 [&](const SemiSyncSource& source) -> Undo {
                   return Changes{
                       SemiSyncSource{semi_sync.master_enabled, semi_sync.master_wait_for_replica_count,
                                      source.timeout.count() == 0 ? source.timeout : semi_sync.master_timeout,
                                      source.wait_point.empty() ? "" : semi_sync.wait_point}};
                 },
                 [&](const SemiSyncReplica&) -> Undo { return Changes{SemiSyncReplica{semi_sync.replica_enabled}}; },
                 [](const SetEvent& set) -> Undo { return Changes{SetEvent{set.event, !set.enabled}}; },
                 [&](const SetEventScheduler&) -> Undo { return Changes{SetEventScheduler{before.event_scheduler}}; },
                 [](const LockCommits&) -> Undo { return Changes(); }, [](const auto&) { return Undo(); }},
      change);
}

// Tried on MariaDB 10.11, MySQL 8.0.33 and 8.4.2: see docs/develop/failover.md.
const ReplicationChannel* discarded_relay_log(const Change& change, const ServerState& state) {
  const auto* channel = std::visit(
      Overloaded{[&](const StartThreads& start) {
                   const auto* now = state.channel(start.channel);
                   const bool refetches =
                       now != nullptr && now->uses_mariadb_gtid() && threads_are(*now, Threads::both, false);
                   return refetches ? now : nullptr;
                 },
                 [&](const SourceChange& source) {
                   const auto* now = state.channel(source.channel);
                   return now == nullptr || keeps_applier(state.version, *now, source) ? nullptr : now;
                 },
                 [&](const ForgetSource& forget) { return state.channel(forget.channel); },
                 [&](const SetDelay& set) {
                   const auto* now = state.channel(set.channel);
                   return now != nullptr && !state.version.is_mariadb() && is_started(now->io_thread) ? nullptr : now;
                 },
                 [](const auto&) -> const ReplicationChannel* { return nullptr; }},
      change);
  if (channel == nullptr) {
    return nullptr;
  }
  const bool is_applied =
      channel->retrieved_gtid_set.empty() || (state.version.is_mariadb() && !channel->uses_gtid())
          ? channel->read_coordinates.empty() || !(channel->exec_coordinates < channel->read_coordinates)
          : state.executed.contains(state.received);
  return is_applied ? nullptr : channel;
}

}  // namespace topology::mysql
