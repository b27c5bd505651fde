// Acknowledgements are cumulative, so the proof needs one intact replica among those that acknowledged the last commit.
#include "recovery/durability_proof.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {
namespace {

// A master that has restarted read-only acknowledges nothing, whatever its settings are.
const MasterLastSeen* last_writable_ping(std::span<const MasterLastSeen> pings) {
  const auto found = std::find_if(pings.rbegin(), pings.rend(), [](const auto& ping) { return !ping.read_only; });
  return found == pings.rend() ? nullptr : &*found;
}

std::vector<const SemiSync*> last_readings(const LostMaster& lost) {
  std::vector<const SemiSync*> readings;
  if (const auto* ping = last_writable_ping(lost.pings.answered)) {
    readings.push_back(&ping->semi_sync);
  }
  if (lost.instance != nullptr && !lost.instance->read_only && !lost.instance->is_replica()) {
    readings.push_back(&lost.instance->semi_sync);
  }
  return readings;
}

TransactionSet written_by(const Instance& master, const TransactionSet& transactions) {
  ServerState origin;
  origin.server_uuid = master.server_uuid;
  origin.server_id = master.server_id;
  return originating_on(origin, transactions);
}

// A master whose port is closed has ended. Both vendors show ECONNREFUSED as "(111" (seen on MariaDB 10.11 and
// MySQL 8.4).
bool has_seen_end(const ServerState& replica, const LostMaster& lost) {
  const auto* const channel = source_channel(replica, lost);
  return channel != nullptr && is_from(*channel, lost) && channel->last_io_error.contains("(111");
}

// A receiver that has reached the dying process shows error 2013 until its next attempt, a minute later.
bool has_reached_dying_master(const ServerState& replica, const LostMaster& lost) {
  constexpr std::uint32_t server_lost = 2013;
  const auto* const channel = source_channel(replica, lost);
  return lost.refuses_connections && channel != nullptr && is_from(*channel, lost) &&
         channel->last_io_errno == server_lost;
}

// A master that is only silent could go on committing with this replica. A receiver that waits for disk space never
// sees its master's end, so a replica that has received more than it may have seen that in its place.
bool may_acknowledge_more(const Contender& replica, const LostMaster& lost, std::span<const Contender> replicas) {
  if (replica.failure.empty() || !may_reach(replica.state, lost)) {
    return false;
  }
  const auto& channel = *source_channel(replica.state, lost);
  const auto has_seen_later_end = [&](const Contender& other) {
    return other.trouble.empty() && (has_seen_end(other.state, lost) || has_reached_dying_master(other.state, lost)) &&
           channel.read_coordinates < source_channel(other.state, lost)->read_coordinates;
  };
  return is_started(channel.sql_thread) &&
         (channel.io_thread != ThreadState::running || std::ranges::none_of(replicas, has_seen_later_end));
}

// The count of the newer reading; a probe is newer than a ping if it has more transactions.
std::size_t last_client_count(const LostMaster& lost) {
  const auto readings = last_readings(lost);
  const auto* const ping = last_writable_ping(lost.pings.answered);
  const bool is_probe_newer =
      readings.size() == 2 && !pinged_set(*ping).contains(logged_by(observed_state(*lost.instance)));
  return readings.empty() ? 0 : readings[is_probe_newer ? 1 : 0]->master_clients;
}

// `holder` is null for a replica that is not on record.
std::string why_not_intact(const Contender& replica, const ReplicaProcess* holder, const LostMaster& lost,
                           std::span<const Contender> replicas) {
  if (std::ranges::count(lost.holders.sealed, replica.state.key) > 0) {
    return "";
  }
  if (!replica.trouble.empty()) {
    return "cannot be read";
  }
  if (may_acknowledge_more(replica, lost, replicas)) {
    return "cannot stop its receiver";
  }
  if (holder != nullptr && !is_same_start(holder->started, replica.state.started)) {
    return "has restarted";
  }
  const auto* const channel = source_channel(replica.state, lost);
  const bool is_direct = channel != nullptr && is_from(*channel, lost);
  const bool is_needed = (holder != nullptr || is_direct) && !lost.holders.is_in_baseline(replica.state.key);
  const bool is_explained = is_direct && std::ranges::count(lost.restarted_holders, replica.state.key) > 0;
  return is_needed && !is_explained && !has_relay_log(replica.state, lost) ? "has lost its relay log" : "";
}

// MariaDB's set includes the commits that still wait, of at most two commit groups. A set is therefore known to be
// acknowledged once the master has made progress three more times.
TransactionSet known_to_be_acknowledged(const std::vector<MasterLastSeen>& pings) {
  int steps = 0;
  for (auto at = pings.size(); at > 1; --at) {
    const auto& later = pings[at - 1];
    const auto& earlier = pings[at - 2];
    if (later.acknowledged > earlier.acknowledged && later.gtid != earlier.gtid && ++steps == 3) {
      return pinged_set(earlier);
    }
  }
  return {};
}

}  // namespace

bool may_reach(const ServerState& replica, const LostMaster& lost) {
  const auto* const channel = source_channel(replica, lost);
  return channel != nullptr && is_from(*channel, lost) && is_started(channel->io_thread) &&
         !has_seen_end(replica, lost);
}

// A deleted relay log begins again with file 1, and the first connection rotates it (tried on MariaDB 10.11 and
// MySQL 8.4).
bool has_new_relay_log(const ServerState& replica, const LostMaster& lost) {
  const auto* const channel = source_channel(replica, lost);
  if (channel == nullptr || channel->io_thread == ThreadState::running) {
    return false;
  }
  const bool is_empty =
      replica.version.is_mariadb() ? replica.executed.contains(replica.received) : channel->retrieved_gtid_set.empty();
  return is_empty && channel->relay_coordinates.file.ends_with(".000001");
}

// A move or RESET REPLICA clears the source coordinates, and a restart the source's server id, until the receiver
// connects (tried on MariaDB 10.11 and MySQL 8.4).
bool has_relay_log(const ServerState& replica, const LostMaster& lost) {
  const auto* const channel = source_channel(replica, lost);
  return channel != nullptr && is_from(*channel, lost) && !channel->read_coordinates.file.empty() &&
         channel->source_server_id != 0 && !has_new_relay_log(replica, lost);
}

TransactionSet received_from(const Instance& master, const ServerState& replica) {
  return written_by(master, replica.received);
}

TransactionSet pinged_set(const MasterLastSeen& ping) {
  const auto set = ping.gtid_binlog_state.empty() ? TransactionSet::parse(Flavour::mysql, ping.gtid)
                                                  : TransactionSet::parse(Flavour::mariadb, ping.gtid_binlog_state);
  return set ? *set : TransactionSet();
}

void note_relay_log(LostMaster& lost, const ServerState& replica) {
  auto& holders = lost.holders;
  const auto holder = std::ranges::find(holders.replicas, replica.key, &ReplicaProcess::key);
  const bool counts = holder == holders.replicas.end() ? replica.semi_sync.replica_enabled
                                                       : is_same_start(holder->started, replica.started);
  if (holders.wait_count == 0 || lost.instance == nullptr || !counts || !has_relay_log(replica, lost)) {
    return;
  }
  const auto& channel = *source_channel(replica, lost);
  const bool is_counted = channel.read_coordinates == channel.exec_coordinates ||
                          (!replica.received.empty() && !has_uncounted_relay_log(replica, lost));
  if (!is_counted || channel.io_thread == ThreadState::running) {
    std::erase(holders.in_baseline, replica.key);
    std::erase(holders.sealed, replica.key);
    return;
  }
  holders.baseline = holders.baseline.united(received_from(*lost.instance, replica));
  if (!holders.is_in_baseline(replica.key)) {
    holders.in_baseline.push_back(replica.key);
  }
  if (has_seen_end(replica, lost) && std::ranges::count(holders.sealed, replica.key) == 0) {
    holders.sealed.push_back(replica.key);
  }
}

void note_relay_log(LostMaster& lost, const Contender& replica) {
  note_relay_log(lost, replica.state);
  for (const auto& channel : replica.instance->channels) {
    const auto probed = TransactionSet::parse(replica.state.version.flavour, channel.retrieved_gtid_set);
    if (probed && lost.instance != nullptr && is_from(channel, lost) &&
        lost.holders.is_in_baseline(replica.state.key)) {
      lost.holders.baseline = lost.holders.baseline.united(written_by(*lost.instance, *probed));
    }
  }
}

// MySQL counts a commit before it shows its GTID, so only the second ping with a count is known to cover it.
void note_bypass(CommitHolders& holders, std::span<const MasterLastSeen> pings) {
  const auto* const ping = last_writable_ping(pings);
  if (ping == nullptr || holders.wait_count == 0) {
    return;
  }
  const auto count = ping->semi_sync.bypass_count();
  const bool has_risen = count > 0 && holders.bypass_count.value_or(count) != count;
  if (has_risen) {
    holders.baseline = holders.baseline.united(pinged_set(*ping));
  }
  if (!has_risen || (ping != pings.data() && std::prev(ping)->semi_sync.bypass_count() == count)) {
    holders.bypass_count = count;
  }
}

// MySQL turns semi-sync off before it closes its clients' connections (ER_SEMISYNC_FORCED_SHUTDOWN in
// semisync_source.cc; tried on 8.4). Replicas that work get eight seconds before that. MariaDB 10.11 acknowledges
// nothing.
bool releases_at_shutdown(const MasterLastSeen& ping) {
  const auto& role = ping.semi_sync;
  return ping.precedes_shutdown && ping.gtid_binlog_state.empty() && !ping.read_only && role.master_status &&
         (ping.unacknowledged_for.count() > 0 || role.master_clients < role.master_wait_for_replica_count);
}

void note_shutdown(CommitHolders& holders, const MasterLastSeen& ping, SystemTime now) {
  constexpr std::chrono::seconds recent{2};  // a new leader's older ping may be from before the shutdown
  if (releases_at_shutdown(ping)) {
    holders.released_at_shutdown = true;
  } else if (holders.released_at_shutdown && now - ping.at < recent && !ping.precedes_shutdown &&
             ping.unacknowledged_for.count() == 0) {
    holders.released_at_shutdown = false;
    holders.baseline = holders.baseline.united(pinged_set(ping));
  }
}

std::string doubt_about_semi_sync(const LostMaster& lost) {
  if (lost.holders.is_restored) {
    return format("{} has not been confirmed as the master since orchestrator's state was restored", lost.key);
  }
  if (lost.holders.released_at_shutdown) {
    return format("{} was shut down while no replica acknowledged, which releases its waiting commits", lost.key);
  }
  const auto* const ping = last_writable_ping(lost.pings.answered);
  if (ping != nullptr && ping->semi_sync.master_enabled && !ping->waits_without_replicas) {
    return format("{} does not wait while it has no semi-sync replica (rpl_semi_sync_*_wait_no_*)", lost.key);
  }
  for (const auto* reading : last_readings(lost)) {
    if (!waits_indefinitely(*reading)) {
      return reading->master_status
                 ? format("the semi-sync timeout of {} is only {} ms", lost.key, reading->master_timeout.count())
                 : format("semi-sync is not in effect on {}", lost.key);
    }
  }
  return lost.holders.wait_count == 0 ? format("{} has not been seen to wait for semi-sync replicas", lost.key) : "";
}

std::string doubt_about_semi_sync_replicas(const LostMaster& lost, std::span<const Contender> replicas) {
  const auto& holders = lost.holders.replicas;
  std::vector<std::string> doubts;
  for (const auto& holder : holders) {
    if (std::ranges::count(replicas, holder.key, [](const Contender& each) { return each.state.key; }) == 0) {
      doubts.push_back(format("{} cannot be read as a replica of {}", holder.key, lost.key));
    }
  }
  std::vector<std::string> unrecorded;
  for (const auto& replica : replicas) {
    const auto holder = std::ranges::find(holders, replica.state.key, &ReplicaProcess::key);
    const bool is_holder = holder != holders.end();
    const auto reason = why_not_intact(replica, is_holder ? &*holder : nullptr, lost, replicas);
    if (!reason.empty() && (is_holder || replica.instance->semi_sync.replica_enabled)) {
      (is_holder ? doubts : unrecorded).push_back(format("{} {}", replica.state.key, reason));
    }
  }
  const auto clients = last_client_count(lost);
  std::size_t needed = std::max(1U, lost.holders.wait_count);
  for (const auto* reading : last_readings(lost)) {
    needed = std::min<std::size_t>(needed, std::max(1U, reading->master_wait_for_replica_count));
  }
  // A client beyond those on record has connected since. It may be any other replica, or a server that is not known.
  const auto is_new_client = [&](const Contender& each) {
    return (may_have_acknowledged(each) || each.instance->semi_sync.replica_enabled) &&
           std::ranges::count(holders, each.state.key, &ReplicaProcess::key) == 0;
  };
  const auto recorded = holders.size() + lost.moved_holders;
  if (clients > recorded) {
    std::ranges::move(unrecorded, std::back_inserter(doubts));
    const auto known = recorded + static_cast<std::size_t>(std::ranges::count_if(replicas, is_new_client));
    doubts.insert(doubts.end(), clients - std::min(clients, known), "a semi-sync replica is not discovered");
  }
  const auto is_about_stream = [name = lost.stream_replica.to_string() + " "](const std::string& doubt) {
    return doubt.starts_with(name);
  };
  if (const auto stream = std::ranges::find_if(doubts, is_about_stream);
      stream != doubts.end() && doubts.size() < needed) {
    return *stream + ", and its readers may have got transactions that no other replica has";
  }
  return doubts.size() < needed
             ? ""
             : format("{}, and may have had the only copy of an acknowledged commit", join(doubts, " and "));
}

std::string doubt_about_durability(const LostMaster& lost, std::span<const Contender> replicas,
                                   const Contender& successor, const TransactionSet& transactions) {
  auto doubt = doubt_about_semi_sync(lost);
  doubt = doubt.empty() ? doubt_about_semi_sync_replicas(lost, replicas) : doubt;
  if (!doubt.empty()) {
    return doubt;
  }
  const auto wanted = lost.holders.baseline.united(known_to_be_acknowledged(lost.pings.answered));
  const auto missing = wanted.subtracted(transactions.united(successor.state.executed));
  if (!missing.empty()) {
    return format("{} lacks commits that may have been acknowledged ({})", successor.state.key, brief(missing));
  }
  doubt = doubt_about_filters(successor, lost);
  return doubt.empty() ? "" : format("{} {}", successor.state.key, doubt);
}

}  // namespace topology::recovery
