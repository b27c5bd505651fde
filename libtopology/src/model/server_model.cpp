// The effect of each change, and of replication, on a ServerState.
#include "topology/mysql/server_model.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "control/change_source.hpp"
#include "core/error_numbers.hpp"
#include "core/gtid_list.hpp"
#include "core/outside_channels.hpp"
#include "core/overloaded.hpp"

namespace topology::mysql {

namespace {

constexpr std::uint32_t cannot_connect = 2003;

// By file and position MariaDB shows only what it has applied.
TransactionSet retrieved_by(const ServerState& state, const ReplicationChannel& channel) {
  if (channel.mariadb_using_gtid == "No") {
    MariadbGtidPosition applied;
    for (const auto& gtid :
         gtids_of(state.executed.mariadb() == nullptr ? state.binlog_state
                                                      : state.binlog_state.united(*state.executed.mariadb()))) {
      if (gtid.server_id == channel.source_server_id) {
        applied.add(gtid);
      }
    }
    return TransactionSet(applied);
  }
  auto set = TransactionSet::parse(state.version.flavour, channel.retrieved_gtid_set);
  return set ? std::move(*set) : TransactionSet();
}

void add_executed(ServerState& state, const TransactionSet& transactions) {
  state.executed = state.executed.united(transactions);
  state.received = state.received.united(transactions);
  const auto* position = transactions.mariadb();
  if (position != nullptr && (state.log_replica_updates || state.channels.empty())) {
    const auto text = state.binlog_state.to_string();
    if (auto both =
            MariadbGtidPosition::parse(text + (text.empty() || position->empty() ? "" : ",") + position->to_string())) {
      state.binlog_state = std::move(*both);
    }
  }
}

// MariaDB sends nothing of a domain that is not in its binary log.
TransactionSet logged_part(const TransactionSet& set, const ServerState& source) {
  if (set.mariadb() == nullptr || source.binlog_state.empty()) {
    return set;
  }
  MariadbGtidPosition part;
  for (const auto& gtid : gtids_of(*set.mariadb())) {
    if (source.binlog_state.domain(gtid.domain)) {
      part.add(gtid);
    }
  }
  return TransactionSet(part);
}

// A MySQL replica's retrieved set also has what an earlier source sent, which the present one may never have had.
TransactionSet part_from(const TransactionSet& retrieved, const ServerState& source, const ServerModel& model) {
  if (retrieved.mysql() == nullptr) {
    return logged_part(retrieved, source);
  }
  const bool applies_others = has_channels(source) || !model.is_group_member || model.is_group_member(source.key);
  MysqlGtidSet part;
  for (const auto& [writer, intervals] : retrieved.mysql()->sources()) {
    const bool is_known =
        writer.uuid == source.server_uuid ||
        std::ranges::count(source.channels, writer.uuid, &ReplicationChannel::source_uuid) > 0 ||
        (applies_others && source.executed.mysql() != nullptr && source.executed.mysql()->sources().contains(writer));
    for (const auto& interval : is_known ? intervals : MysqlGtidSet::Intervals()) {
      part.add(writer, interval);
    }
  }
  return TransactionSet(std::move(part));
}

// ServerState::executed leaves out the writes of a MariaDB master that has a channel.
TransactionSet logged_by(const ServerModel::Server& source) {
  const auto& state = source.state;
  if (!source.is_real) {
    return state.executed;
  }
  const auto applied = logged_part(state.executed, state);
  return state.binlog_state.empty() ? applied : applied.united(TransactionSet(state.binlog_state));
}

// Returns whether the set has grown.
bool extend(TransactionSet& set, const TransactionSet& more) {
  if (set == more) {
    set = more;  // copies are compared in constant time
    return false;
  }
  const auto before = std::exchange(set, set.united(more));
  return before != set;
}

// Returns whether the server has more than before.
bool apply_received(ServerModel::Server& replica) {
  auto& state = replica.state;
  // A server may have a position in a domain that it has never logged.
  const bool has_log = replica.is_real || !state.binlog_state.empty();
  if (state.received == state.executed && (has_log || state.received.mariadb() == nullptr)) {
    state.executed = state.received;  // as in extend()
    return false;
  }
  const auto executed = state.executed;
  const auto logged = state.binlog_state;
  add_executed(state, has_log ? state.received.subtracted(state.executed) : state.received);
  return state.executed != executed || state.binlog_state != logged;
}

// A refused login follows the replica to another source, unless it gets an account. Other errors concern one source.
bool stays_disconnected(const ReplicationChannel& seen, const SourceChange& change) {
  constexpr std::uint32_t access_denied = 1045;
  return seen.last_io_errno == access_denied ? !change.credentials
                                             : seen.source == change.source && change.coordinates.empty();
}

void discard_relay_log(ServerState& state, ReplicationChannel& channel) {
  state.received = state.executed;
  channel.retrieved_gtid_set.clear();
  channel.read_coordinates = channel.exec_coordinates;
}

void switch_threads(ReplicationChannel& channel, ReplicationThreads threads, bool started) {
  if (threads != ReplicationThreads::applier && is_started(channel.io_thread) != started) {
    channel.io_thread = started ? ThreadState::other : ThreadState::stopped;
    channel.last_io_errno = started ? 0 : channel.last_io_errno;
  }
  // An applier that stopped on an error meets it again.
  if (threads != ReplicationThreads::receiver) {
    channel.sql_thread = started && channel.last_sql_errno == 0 ? ThreadState::running : ThreadState::stopped;
  }
}

void change_source(ServerState& state, ReplicationChannel& channel, const SourceChange& change) {
  if (change.keeps_relay_log) {
    channel.mariadb_using_gtid = "No";
    return;
  }
  const bool keeps = keeps_applier(state.version, channel, change);
  const bool by_gtid = change.positioning != Positioning::coordinates;
  switch_threads(channel, keeps ? ReplicationThreads::receiver : ReplicationThreads::both, false);
  channel.exec_coordinates = channel.read_coordinates = change.coordinates;
  if (!keeps) {
    discard_relay_log(state, channel);
    channel.last_sql_errno = 0;
  }
  if (std::exchange(channel.source, change.source) != change.source) {
    channel.source_server_id = 0;
    channel.source_uuid.clear();
  }
  channel.user = change.credentials ? change.credentials->user : channel.user;
  channel.tls = change.tls.value_or(channel.tls);
  channel.auto_position = by_gtid && !state.version.is_mariadb();
  channel.mariadb_using_gtid = !state.version.is_mariadb() ? "" : by_gtid ? "Slave_Pos" : "No";
  if (change.threads == ThreadsAfterChange::both || change.threads == ThreadsAfterChange::receiver) {
    switch_threads(channel, ReplicationThreads::receiver, true);
  }
  if (change.threads == ThreadsAfterChange::both || change.threads == ThreadsAfterChange::applier) {
    switch_threads(channel, ReplicationThreads::applier, true);
  }
}

// The source is not in the model, so nothing arrives from it.
void change_outside_channel(ServerState& state, const ChangeOutsideChannel& outside) {
  auto& channels = state.outside_channels;
  const auto name = std::visit([](const auto& inner) { return inner.channel; }, outside.change);
  auto channel = std::ranges::find(channels, name, &ReplicationChannel::name);
  if (channel == channels.end()) {
    channel = channels.emplace(channel);
    channel->name = name;
  }
  std::visit(Overloaded{[&](const SourceChange& source) { change_source(state, *channel, source); },
                        [&](const StartThreads& start) { switch_threads(*channel, start.threads, true); },
                        [&](const StopThreads& stop) { switch_threads(*channel, stop.threads, false); },
                        [&](const SkipTransaction&) { switch_threads(*channel, ReplicationThreads::applier, true); },
                        [&](const ForgetSource&) { channels.erase(channel); }},
             outside.change);
}

void reset_gtids(ServerState& state, const ResetGtids& reset) {
  state.executed = state.received = state.purged = reset.executed.united(reset.slave_position);
  state.binlog_state = reset.executed.mariadb() == nullptr ? MariadbGtidPosition() : *reset.executed.mariadb();
}

}  // namespace

// Finds each source and what it sends once for all of its replicas. No server may be added while it lives.
class ServerModel::Sources {
 public:
  explicit Sources(ServerModel& model) : model_(model) {}

  // Null if the source is not in the model.
  Server* of(const ReplicationChannel& channel) {
    auto& servers = model_.servers;
    if (const auto named = servers.find(channel.source); named != servers.end()) {
      return &named->second;
    }
    const auto known = others_.find(std::tie(channel.source, channel.source_server_id, channel.source_uuid));
    if (known != others_.end()) {
      return known->second;
    }
    const auto found = servers.find(model_.source_key(channel));
    return others_[{channel.source, channel.source_server_id, channel.source_uuid}] =
               found == servers.end() ? nullptr : &found->second;
  }

  const TransactionSet& sent_by(const Server& source) {
    const auto [found, is_new] = sent_.try_emplace(&source);
    if (is_new) {
      found->second = logged_by(source);
    }
    return found->second;
  }

  const std::string& text_sent_by(const Server& source) {
    const auto [found, is_new] = texts_.try_emplace(&source);
    if (is_new) {
      found->second = sent_by(source).to_string();
    }
    return found->second;
  }

  // A source that has not been read has at least what its receivers have retrieved.
  const TransactionSet& sent_by_unread(const InstanceKey& source) {
    const auto [found, is_new] = unread_.try_emplace(source);
    if (!is_new) {
      return found->second;
    }
    for (const auto& [key, other] : model_.servers) {
      const auto same = std::ranges::find(other.state.channels, source, &ReplicationChannel::source);
      if (same != other.state.channels.end() && same->io_thread == ThreadState::running) {
        extend(found->second, retrieved_by(other.state, *same));
      }
    }
    return found->second;
  }

  void forget(const Server& changed) {
    sent_.erase(&changed);
    texts_.erase(&changed);
  }
  void begin_pass() { unread_.clear(); }

 private:
  ServerModel& model_;
  std::map<std::tuple<InstanceKey, std::uint32_t, std::string>, Server*, std::less<>> others_;
  std::map<const Server*, TransactionSet> sent_;
  std::map<const Server*, std::string> texts_;
  std::map<InstanceKey, TransactionSet> unread_;
};

InstanceKey ServerModel::source_key(const ReplicationChannel& channel) const {
  if (!servers.contains(channel.source)) {
    // Until a moved receiver connects, it shows the server id of its former source.
    for (const auto& [key, server] : servers) {
      if (channel.source.is_valid() && server.source_name == channel.source) {
        return key;
      }
    }
    for (const auto& [key, server] : servers) {
      // A restart clears the source's server id, but MySQL keeps its UUID (seen on 8.4.2).
      const bool has_uuid = !channel.source_uuid.empty() && channel.source_uuid == server.state.server_uuid;
      if (channel.source_server_id != 0 ? server.state.server_id == channel.source_server_id : has_uuid) {
        return key;
      }
    }
  }
  return channel.source;
}

void ServerModel::apply(Server& server, const Change& change) {
  auto& state = server.state;
  const auto named = [&](const std::string& name) -> ReplicationChannel& {
    const auto found = std::ranges::find(state.channels, name, &ReplicationChannel::name);
    if (found != state.channels.end()) {
      return *found;
    }
    auto& added = state.channels.emplace_back();
    added.name = name;
    added.io_thread = added.sql_thread = ThreadState::stopped;
    return added;
  };
  if (const auto* discarded = discarded_relay_log(change, state)) {
    discard_relay_log(state, named(discarded->name));
  }
  std::visit(Overloaded{[&](const StartThreads& start) { switch_threads(named(start.channel), start.threads, true); },
                        [&](const StopThreads& stop) {
                          if (state.channel(stop.channel) != nullptr) {
                            switch_threads(named(stop.channel), stop.threads, false);
                          }
                        },
                        [&](const ApplyUntil& until) { named(until.channel).exec_coordinates = until.coordinates; },
                        [&](const SourceChange& source) {
                          std::erase_if(server.disconnected, [&](const auto& each) {
                            return each.first == source.channel && !stays_disconnected(each.second, source);
                          });
                          server.backlog.reset();
                          change_source(state, named(source.channel), source);
                        },
                        [&](const ForgetSource& forget) {
                          std::erase_if(state.channels, [&](const auto& each) { return each.name == forget.channel; });
                        },
                        [&](const SetDelay& set) { named(set.channel).sql_delay = set.delay; },
                        [&](const SkipTransaction& skip) {
                          named(skip.channel).last_sql_errno = 0;
                          switch_threads(named(skip.channel), ReplicationThreads::applier, true);
                        },
                        [&](const SetWriteAccess& set) {
                          state.read_only = set.access != WriteAccess::writable;
                          state.super_read_only =
                              set.access == WriteAccess::super_read_only && !state.version.is_mariadb();
                        },
                        [&](const SemiSyncSource& source) {
                          auto& role = state.semi_sync;
                          role.master_enabled = role.master_status = source.enabled;
                          if (source.wait_for_replica_count > 0 && !state.version.is_mariadb()) {
                            role.master_wait_for_replica_count = source.wait_for_replica_count;
                          }
                          role.master_timeout = source.timeout.count() > 0 ? source.timeout : role.master_timeout;
                          role.wait_point = source.wait_point.empty() ? role.wait_point : source.wait_point;
                        },
                        [&](const SemiSyncReplica& replica) { state.semi_sync.replica_enabled = replica.enabled; },
                        [&](const SetEventScheduler& set) { state.event_scheduler = set.enabled; },
                        [&](const InjectEmpty& inject) {
                          add_executed(state, inject.transactions);
                          std::ranges::for_each(state.channels, [](auto& each) { each.last_sql_errno = 0; });
                        },
                        [&](const ResetGtids& reset) { reset_gtids(state, reset); },
                        [&](const ChangeOutsideChannel& outside) { change_outside_channel(state, outside); },
                        [&](const CloneFrom& clone) {
                          ReplicationChannel from_donor;
                          from_donor.source = clone.donor;
                          const auto donor = servers.find(source_key(from_donor));
                          state.executed = state.received =
                              donor == servers.end() ? TransactionSet() : donor->second.state.executed;
                          state.channels.clear();
                          server.disconnected.clear();
                        },
                        [](const auto&) {}},
             change);
  replicate();
}

bool ServerModel::receive(Server& replica, ReplicationChannel& channel, Sources& sources) {
  auto& state = replica.state;
  bool has_changed = false;
  auto* const source = is_started(channel.io_thread) ? sources.of(channel) : nullptr;
  if (const auto seen = replica.disconnected.find(channel.name);
      seen != replica.disconnected.end() && is_started(channel.io_thread)) {
    channel.last_io_errno = seen->second.last_io_errno;
    channel.last_io_error = seen->second.last_io_error;
  } else if (source != nullptr && source->is_dead && channel.io_thread != ThreadState::running) {
    channel.last_io_errno = cannot_connect;
  } else if (source != nullptr && source->is_dead && source->state.key != source_key(channel)) {
    // The source has never been read, and its receivers have not noticed its death yet. They keep what they have.
  } else if (source != nullptr) {
    const auto& set = sources.sent_by(*source);
    has_changed = channel.io_thread != ThreadState::running;
    auto& retrieved = replica.retrieved[channel.name];
    if (std::exchange(retrieved, set) != set || channel.retrieved_gtid_set.empty() != set.empty()) {
      has_changed = true;
      channel.retrieved_gtid_set = sources.text_sent_by(*source);
    }
    channel.io_thread = ThreadState::running;
    channel.source_server_id = source->state.server_id;
    channel.source_uuid = source->state.server_uuid;
    channel.read_coordinates = source->log_position;
    has_changed = extend(state.received, set) || has_changed;
    state.semi_sync.replica_status = state.semi_sync.replica_enabled;
    source->state.semi_sync.master_clients += state.semi_sync.replica_status ? 1 : 0;
  } else if (awaits_backlogs && replica.is_real && channel.io_thread == ThreadState::running) {
    has_changed = extend(state.received, sources.sent_by_unread(channel.source));
  } else if (!is_started(channel.io_thread)) {
    state.semi_sync.replica_status = false;
  }
  return has_changed;
}

bool ServerModel::replicate(Server& replica, ReplicationChannel& channel, Sources& sources) {
  const bool has_received = receive(replica, channel, sources);
  if (channel.sql_thread != ThreadState::running || channel.sql_delay.count() != 0 || replica.backlog) {
    return has_received;
  }
  channel.exec_coordinates = channel.read_coordinates;
  if (!apply_received(replica)) {
    return has_received;
  }
  sources.forget(replica);
  return true;
}

// One pass for each server is enough for the longest chain.
void ServerModel::replicate() {
  Sources sources(*this);
  bool has_changed = true;
  for (auto passes = std::min<std::size_t>(servers.size(), 8); has_changed && passes > 0; --passes) {
    has_changed = false;
    sources.begin_pass();
    for (auto& [key, server] : servers) {
      server.state.semi_sync.master_clients = 0;
      server.state.semi_sync.replica_status = server.state.semi_sync.replica_status && !server.state.channels.empty();
    }
    for (auto& [key, server] : servers) {
      for (auto& channel : server.state.channels) {
        has_changed = (!server.is_dead && replicate(server, channel, sources)) || has_changed;
      }
    }
  }
}

// What a replica has retrieved, its sources have by now, although they were read earlier.
void ServerModel::add(Server server) {
  const auto key = server.state.key;
  if (auto& channels = server.state.channels;
      applier_errors.contains(key) && channels.size() == 1 && !is_started(channels.front().sql_thread)) {
    channels.front().last_sql_errno = applier_errors.at(key);
  }
  for (const auto& channel : server.is_real ? server.state.channels : std::vector<ReplicationChannel>()) {
    if ((channel.io_thread == ThreadState::other && channel.last_io_errno != 0) ||
        is_position_refusal(channel.last_io_errno)) {
      server.disconnected.emplace(channel.name, channel);
    }
    // A stopped receiver may have left half a transaction, which is never applied.
    const bool has_work = channel.io_thread == ThreadState::running
                              ? channel.exec_coordinates < channel.read_coordinates
                              : !server.state.executed.contains(server.state.received);
    if (awaits_backlogs && channel.sql_thread == ThreadState::running && channel.sql_delay.count() == 0 && has_work) {
      server.backlog = channel;
    }
  }
  const auto& added = servers.insert_or_assign(key, std::move(server)).first->second;
  Sources sources(*this);
  // Servers are read side by side, so a source that was read first may be added last.
  const auto pass_up = [&](const Server& replica, const ReplicationChannel& channel) {
    const auto is_new_pair = [&](const Server* source) { return &replica == &added || source == &added; };
    auto* source = channel.io_thread == ThreadState::running ? sources.of(channel) : nullptr;
    if (source != nullptr && is_new_pair(source) && source->log_position < channel.read_coordinates) {
      source->log_position = channel.read_coordinates;
    }
    for (auto hops = servers.size(); source != nullptr && hops > 0; --hops) {
      if (is_new_pair(source)) {
        const auto retrieved = retrieved_by(replica.state, channel);
        add_executed(source->state, source->is_real ? part_from(retrieved, source->state, *this) : retrieved);
      }
      source = source->state.channels.empty() ? nullptr : sources.of(source->state.channels.front());
    }
  };
  for (const auto& [name, replica] : servers) {
    for (const auto& channel : replica.state.channels) {
      if (&replica == &added || (replica.is_real && added.is_real)) {
        pass_up(replica, channel);
      }
    }
  }
  replicate();
}

}  // namespace topology::mysql
