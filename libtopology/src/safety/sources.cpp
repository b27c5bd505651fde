// May this server replicate from that one?
#include <algorithm>
#include <set>

#include "core/message_text.hpp"
#include "recovery/doubt.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
#include "safety/server_ids.hpp"
#include "topology/instance.hpp"

namespace topology::safety {

namespace {

using recovery::gtids_of;
using recovery::mariadb_position;
using recovery::mysql_set;

// The transactions of some servers, including those that they have written since they were read.
class History {
 public:
  void add(const Contender& server) {
    const auto& state = server.state;
    add_set(state.received);
    add_set(TransactionSet(state.binlog_state));
    add_writer(state.server_uuid, state.server_id);
    if (const auto* seen = server.instance.get()) {
      add_writer(seen->server_uuid, seen->server_id);
      uuids_.push_back(seen->group.name);
      for (const auto* text : {&seen->executed_gtid_set, &seen->gtid_binlog_state}) {
        const auto set = TransactionSet::parse(seen->version.flavour, *text);
        add_set(set ? *set : TransactionSet());
      }
    }
    for (const auto& channel : state.channels) {
      if (is_started(channel.io_thread)) {
        add_writer(channel.source_uuid, channel.source_server_id);
      }
    }
  }

  [[nodiscard]] bool intersects(const TransactionSet& set) const {
    return mysql_.intersects(mysql_set(set)) ||
           std::ranges::any_of(gtids_of(mariadb_position(set)), [&](const auto& gtid) { return last_of(gtid) > 0; });
  }

  // MySQL sends every transaction that a replica lacks, and MariaDB what follows its position in each domain (MySQL
  // Reference Manual, "GTID Auto-Positioning"; MariaDB Knowledge Base, "Global Transaction ID").
  [[nodiscard]] TransactionSet foreign_in(const ServerState& source, const TransactionSet& position) const {
    if (!source.version.is_mariadb()) {
      return TransactionSet(mysql_set(source.received).subtracted(mysql_).without_uuids(uuids_));
    }
    MariadbGtidPosition foreign;
    for (const auto& gtid : gtids_of(source.binlog_state)) {
      const auto reached = mariadb_position(position).domain(gtid.domain);
      if (!server_ids_.contains(gtid.server_id) && last_of(gtid) < gtid.sequence &&
          (!reached || reached->sequence < gtid.sequence)) {
        foreign.add(gtid);
      }
    }
    return TransactionSet(foreign);
  }

 private:
  [[nodiscard]] std::uint64_t last_of(const MariadbGtid& gtid) const {
    return recovery::sequence_of(mariadb_, gtid.domain, gtid.server_id);
  }
  void add_set(const TransactionSet& set) {
    mysql_ = mysql_.united(mysql_set(set));
    for (const auto& gtid : gtids_of(mariadb_position(set))) {
      mariadb_.add(gtid);
    }
  }
  void add_writer(const std::string& uuid, std::uint32_t server_id) {
    uuids_.push_back(uuid);
    server_ids_.insert(server_id);
  }

  MysqlGtidSet mysql_;
  MariadbGtidPosition mariadb_;
  std::vector<std::string> uuids_;
  std::set<std::uint32_t> server_ids_;
};

// A name that the topology does not know may be another name of a known server.
bool is_among(const Contender& server, std::span<const Contender> others) {
  return std::ranges::any_of(others, [&](const Contender& other) {
    const bool may_be_alias = server.instance == nullptr || other.instance == nullptr;
    return other.state.key == server.state.key ||
           (may_be_alias && other.state.server_id != 0 && other.state.server_id == server.state.server_id &&
            other.state.server_uuid == server.state.server_uuid);
  });
}

// The members of a group share their history, although none replicates from another.
bool is_sole_writer(const Contender& server) {
  const auto* seen = server.instance.get();
  return server.trouble.empty() && !server.state.read_only &&
         (seen == nullptr || (!seen->is_galera_node && seen->group.name.empty()));
}

// A replica whose master is gone may join another tree that has the same history: that of the successor.
void add_foreign_history(const Contender& replica, const Contender& source, const SourceFacts& facts,
                         Objections& found) {
  const auto above = *facts.above_replica;
  History history;
  history.add(replica);
  std::ranges::for_each(above, [&](const Contender& each) { history.add(each); });
  const auto is_shared = [&](const Contender& each) {
    return is_among(each, above) || each.state.key == replica.state.key;
  };
  if (!is_shared(source) && std::ranges::none_of(facts.above_source, is_shared)) {
    const auto& master = facts.above_source.empty() ? source : facts.above_source.back();
    History other;
    other.add(master);
    if ((!above.empty() && is_sole_writer(above.back())) ||
        !(facts.position->empty() || other.intersects(*facts.position))) {
      found.push_back({Refusal::other_cluster,
                       format("would replay the history of another cluster, that of {}", master.state.key)});
    }
    history.add(master);
  }
  if (const auto foreign = history.foreign_in(source.state, *facts.position);
      !recovery::are_harmless(foreign, source)) {
    found.push_back({Refusal::errant_transactions,
                     format("would apply errant transactions of {}: {}", source.state.key, recovery::brief(foreign))});
  }
}

void add_incompatibilities(const Contender& replica, const Contender& source, const SourceFacts& facts,
                           Objections& found) {
  using recovery::can_read_version;
  using recovery::name_of;
  const auto& own = replica.state;
  const auto& other = source.state;
  if (own.transaction_read_only) {
    found.push_back({Refusal::locked, std::string(read_only_transactions)});
  }
  // What it could read of its former source it can read of a server that is no newer.
  const bool is_no_newer =
      facts.former_source != nullptr && can_read_version(facts.former_source->version, other.version);
  if (!is_no_newer && !can_read_version(own.version, other.version)) {
    found.push_back({Refusal::version, format("is {} and cannot replicate from {}, which is {}", name_of(own.version),
                                              other.key, name_of(other.version))});
  }
  if (!other.log_bin) {
    found.push_back({Refusal::source_not_logging, format("log_bin is off on {}", other.key)});
  }
  if (replica.instance != nullptr && replica.instance->group.member_role == "SECONDARY") {
    found.push_back({Refusal::precondition, "is a secondary of a replication group"});
  }
  if (!can_log_format(replica, source)) {
    found.push_back({Refusal::binlog_format,
                     format("its binlog_format is {}, that of {} is {}", replica.instance->binlog_format, other.key,
                            source.instance->binlog_format),
                     own.version.is_mariadb() ? Weight::risk : Weight::veto});
  }
}

ReplicationChannel first_channel(const std::vector<ReplicationChannel>& channels) {
  return channels.empty() ? ReplicationChannel() : channels.front();
}

std::string log_filters_of(const Instance* server) {
  return server == nullptr ? "" : server->binlog_filters;
}

// A channel through which writes reach a replica.
struct Relay {
  InstanceKey key;
  ReplicationChannel channel;
  std::string log_filters;
  bool is_primary = false;
  bool is_past_writer = false;  // its server, or one before it on the path, takes writes
};
using Path = std::vector<Relay>;

// A writable server may be a replica without read_only, a master with a channel from outside, or a master with a
// stopped channel from its time as a replica. The path ends at a writable server of a ring, and before `replica`.
Path path_from(const Instance& first, std::span<const Contender> above, const InstanceKey& replica) {
  std::vector<const Instance*> servers{&first};
  for (const auto& each : above) {
    if (each.instance != nullptr) {
      servers.push_back(each.instance.get());
    }
  }
  Path path;
  bool has_writer = false;
  for (auto at = servers.begin(); at != servers.end() && (*at)->key != replica; ++at) {
    const auto& server = **at;
    has_writer = has_writer || !server.read_only;
    // The filters of a stopped replica without read_only take effect when it is started.
    const bool may_be_replica =
        at != servers.begin() || std::any_of(at + 1, servers.end(), [](const auto* each) { return !each->read_only; });
    for (const auto& channel : server.channels) {
      if (server.read_only || is_started(channel.sql_thread) || (may_be_replica && !channel.filters.empty())) {
        path.push_back({server.key, channel, server.binlog_filters, &channel == server.primary_channel(), has_writer});
      }
    }
    const auto is_its_replica = [&](const Instance* other) {
      const auto* const link = other->primary_channel();
      return link != nullptr && (link->source == server.key || link->source_server_id == server.server_id);
    };
    if (path.empty() || (!server.read_only && std::any_of(at + 1, servers.end(), is_its_replica))) {
      break;
    }
  }
  return path;
}

// The source is taken as it was just read, the servers above it as they were last measured.
Path path_through(const Contender& source, const SourceFacts& facts, const InstanceKey& replica) {
  Instance now;
  now.key = source.state.key;
  now.server_id = source.state.server_id;
  now.read_only = source.state.read_only;
  now.channels = source.state.channels;
  now.binlog_filters = log_filters_of(source.instance.get());
  return path_from(now, facts.above_source, replica);
}

// The first server of the path whose filters the replica meets nowhere else; null when there is none.
const Relay* find_other_filters(const Path& path, const Path& other, const ReplicationChannel& own) {
  const auto found = std::ranges::find_if(path, [&](const Relay& relay) {
    const auto& filters = relay.channel.filters;
    return !filters.empty() && filters != own.filters &&
           std::ranges::none_of(other, [&](const Relay& each) { return each.channel.filters == filters; });
  });
  return found == path.end() ? nullptr : &*found;
}

Objection missed_writes(Refusal refusal, const InstanceKey& server, const std::string& filters) {
  return {refusal, format("would miss writes, because {} has {}", server, filters)};
}

// Whether the replica would get the same writes as before, as promptly.
void add_changed_stream(const Contender& replica, const Contender& source, const SourceFacts& facts,
                        Objections& found) {
  if (facts.role == SourceRole::future_master) {
    if (const auto filters = log_filters_of(source.instance.get());
        !filters.empty() && filters != log_filters_of(facts.former_source)) {
      found.push_back(missed_writes(Refusal::binlog_filters, source.state.key, filters));
    }
    return;
  }
  auto next = path_through(source, facts, replica.state.key);
  auto before = facts.former_source == nullptr
                    ? Path()
                    : path_from(*facts.former_source, facts.above_former_source, replica.state.key);
  const auto is_common = [&](const InstanceKey& key) {
    return key == source.state.key ||
           std::ranges::any_of(facts.above_source, [&](const Contender& each) { return each.state.key == key; });
  };
  const bool paths_meet =
      std::ranges::any_of(facts.above_former_source, [&](const Contender& each) { return is_common(each.state.key); });
  // Such a channel may bring the writes of another cluster, so it excuses only itself. A writable server below the
  // point where the paths meet is a replica.
  const auto may_be_outside = [&](const Relay& each) {
    return !each.is_primary || (each.is_past_writer && (!paths_meet || is_common(each.key)));
  };
  std::erase_if(next, [&](const Relay& relay) {
    return std::ranges::any_of(before, [&](const Relay& each) {
      return may_be_outside(each) && each.key == relay.key && each.channel.name == relay.channel.name;
    });
  });
  std::erase_if(before, may_be_outside);
  std::set<std::string> harmless{"", log_filters_of(facts.former_source), log_filters_of(replica.instance.get())};
  for (const auto& each : facts.above_former_source) {
    harmless.insert(log_filters_of(each.instance.get()));
  }
  for (const auto& relay : next) {
    if (!harmless.contains(relay.log_filters)) {
      found.push_back(missed_writes(Refusal::binlog_filters, relay.key, relay.log_filters));
    }
  }
  if (std::ranges::count(next, source.state.key, &Relay::key) > 0 && source.state.log_bin &&
      !source.state.log_replica_updates) {
    found.push_back({Refusal::source_not_logging,
                     format("{} is off on {}", recovery::name_of_log_updates(source.state.version), source.state.key)});
  }
  const auto own = first_channel(replica.state.channels);
  if (const auto* const added = find_other_filters(next, before, own)) {
    found.push_back(missed_writes(Refusal::replication_filters, added->key, added->channel.filters));
  } else if (const auto* const left = find_other_filters(before, next, own)) {
    found.push_back(
        {Refusal::replication_filters,
         format("would get writes to tables that it lacks, because only {} has {}", left->key, left->channel.filters)});
  }
  auto accepted = std::max<std::chrono::milliseconds>(own.sql_delay, facts.tolerated_delay);
  for (const auto& relay : before) {
    accepted = std::max<std::chrono::milliseconds>(accepted, relay.channel.sql_delay);
  }
  for (const auto& relay : next) {
    if (relay.channel.sql_delay > accepted) {
      found.push_back(
          {Refusal::delay, format("{} is delayed by {} s", relay.key, relay.channel.sql_delay.count()), Weight::risk});
    }
  }
}

}  // namespace

Objections may_replicate(const Contender& replica, const Contender& source, const SourceFacts& facts) {
  Objections found;
  add_id_conflicts(replica, source, facts, found);
  add_incompatibilities(replica, source, facts, found);
  add_changed_stream(replica, source, facts, found);
  if (source.state.offline_mode) {
    found.push_back({Refusal::locked, format("offline_mode is on on {}", source.state.key), Weight::risk});
  }
  // The replicas of a master have no other source, and may_succeed() asks about a future one.
  if (const auto doubt = recovery::doubt_about_data(source); !doubt.empty() && facts.role == SourceRole::as_it_is &&
                                                             source.state.read_only && !source.state.channels.empty()) {
    found.push_back({Refusal::data_loss, format("{} {}", source.state.key, doubt)});
  }
  if (!facts.position) {
    return found;
  }
  if (recovery::lacks_gtids(source) && !recovery::lacks_gtids(replica)) {
    found.push_back({Refusal::precondition, format("cannot follow by GTID, because gtid_mode is {} on {}",
                                                   source.instance->gtid_mode, source.state.key)});
  }
  if (facts.above_replica) {
    add_foreign_history(replica, source, facts, found);
  }
  if (const auto gap = recovery::find_gap_in_log(source.state, *facts.position); !gap.empty()) {
    found.push_back({Refusal::purged_logs, format("{} cannot continue its replication: it {}", source.state.key, gap)});
  } else if (!facts.position->contains(source.log_gap)) {
    found.push_back(
        {Refusal::purged_logs,
         format("{} cannot continue its replication: since a crash, its binary log is complete only after {}",
                source.state.key, recovery::brief(source.log_gap))});
  }
  return found;
}

}  // namespace topology::safety
