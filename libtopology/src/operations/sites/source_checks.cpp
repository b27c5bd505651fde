// A source that cannot work is refused before the cluster is closed.
#include "operations/sites/source_checks.hpp"

#include "control/channel_filters.hpp"
#include "core/outside_channels.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/outside_channel.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {

namespace {

using recovery::gtids_of;
using recovery::sequence_of;

// A standby that is further behind would prolong the time in which no site takes writes.
constexpr std::chrono::seconds most_lag{5};

// Of MariaDB, the last transaction of each server in each domain, whether it was logged or only applied.
std::vector<MariadbGtid> known_gtids(const ServerState& server, const TransactionSet& applied) {
  auto known = gtids_of(server.binlog_state);
  std::ranges::copy(gtids_of(recovery::mariadb_position(applied)), std::back_inserter(known));
  return known;
}

bool has_gtid(std::span<const MariadbGtid> known, const MariadbGtid& gtid) {
  const auto is_of_origin = [&](const MariadbGtid& each) {
    return each.domain == gtid.domain && each.server_id == gtid.server_id;
  };
  // A copy does not name the servers that wrote before it was taken.
  const bool names_origin = std::ranges::any_of(known, is_of_origin);
  return std::ranges::any_of(known, [&](const MariadbGtid& each) {
    return (names_origin ? is_of_origin(each) : each.domain == gtid.domain) && each.sequence >= gtid.sequence;
  });
}

bool shares_history(const SiteServer& source, const Server& master) {
  const auto own = transactions_of(master);
  if (!source.state.version.is_mariadb()) {
    return own.empty() || own.subtracted(source.state.executed) != own;
  }
  const auto known = known_gtids(master.state, master.state.executed);
  const auto others = known_gtids(source.state, source.state.received);
  return known.empty() || std::ranges::any_of(known, [&](const MariadbGtid& gtid) {
           return std::ranges::any_of(others, [&](const MariadbGtid& each) {
             return each.domain == gtid.domain && each.server_id == gtid.server_id;
           });
         });
}

std::string extra_transactions(const Server& master, const SiteServer& other) {
  if (!other.state.version.is_mariadb()) {
    const auto extra = transactions_of(master).subtracted(other.state.executed);
    return extra.empty() ? "" : recovery::brief(extra);
  }
  const auto known = known_gtids(other.state, other.state.received);
  MariadbGtidPosition extra;
  for (const auto& gtid : gtids_of(master.state.binlog_state)) {
    if (!has_gtid(known, gtid)) {
      extra.add(gtid);
    }
  }
  return extra.empty() ? "" : "transactions up to " + extra.to_string();
}

bool replicates_from(const Server& master, const SiteServer& source) {
  return std::ranges::any_of(master.state.outside_channels, [&](const ReplicationChannel& each) {
    return each.is_replicating() && each.source_server_id == source.state.server_id;
  });
}

// A channel that replicates needs nothing that is purged; it may ignore a GTID domain.
TransactionSet purged_too_early(const Server& master, const SiteServer& source) {
  return replicates_from(master, source) ? TransactionSet() : source.state.purged.subtracted(transactions_of(master));
}

// The standby was read last, so the master's own transactions are left out.
std::string written_on_standby(const Server& master, const SiteServer& standby) {
  if (!standby.state.version.is_mariadb()) {
    const auto extra = recovery::mysql_set(standby.state.executed.subtracted(transactions_of(master)))
                           .without_uuids({&master.state.server_uuid, 1});
    return extra.empty() ? "" : recovery::brief(TransactionSet(extra));
  }
  const auto known = known_gtids(master.state, master.state.executed);
  MariadbGtidPosition extra;
  for (const auto& gtid : gtids_of(standby.state.binlog_state)) {
    if (gtid.server_id != master.state.server_id && !has_gtid(known, gtid)) {
      extra.add(gtid);
    }
  }
  return extra.empty() ? "" : "transactions up to " + extra.to_string();
}

// A member skips every transaction that has its own server_id.
Result<void> check_server_ids(const Server& master, const OwnSite& own, const OtherSite& other) {
  if (other.source().state.server_id == master.state.server_id) {
    return refusal(
        "{} is {} itself, or has the same server_id; if it is the top of the cluster, name the server that "
        "replicates from it instead of the cluster",
        other.source().key(), master.key());
  }
  const auto known = known_gtids(master.state, master.state.executed);
  for (const auto* const member : own.members) {
    for (const auto& server : other.path) {
      if (server.state.server_id == member->server_id) {
        return refusal(Refusal::same_server_id, "{} has the server_id of the member {}", server.key(), member->key);
      }
    }
    for (const auto& gtid : gtids_of(other.source().state.binlog_state)) {
      // A standby may have received transactions of the master since that was read.
      const bool is_newer = other.reverse_channel && gtid.server_id == master.state.server_id;
      if (gtid.server_id == member->server_id && !has_gtid(known, gtid) && !is_newer) {
        return refusal(Refusal::same_server_id,
                       "{} has transactions of another server with the server_id {}, which the member {} would skip",
                       other.source().key(), gtid.server_id, member->key);
      }
    }
  }
  return {};
}

// MariaDB orders a domain by its sequence numbers, which two writers would give out independently.
Result<void> check_domains(const Server& master, const OwnSite& own, const SiteServer& source) {
  const auto& logged = source.state.binlog_state;
  for (const auto& gtid : gtids_of(master.state.binlog_state)) {
    if (logged.domain(gtid.domain) && sequence_of(logged, gtid.domain, gtid.server_id) < gtid.sequence) {
      return refusal(
          "{} and this cluster have both written in GTID domain {}; give the source another gtid_domain_id, purge its "
          "older binary logs, and run FLUSH BINARY LOGS DELETE_DOMAIN_ID = ({}) there",
          source.key(), gtid.domain, gtid.domain);
    }
  }
  for (const auto* const member : own.members) {
    if (logged.domain(member->gtid_domain_id)) {
      return refusal(
          "{} has logged transactions in GTID domain {}, in which {} would write; give every member another "
          "gtid_domain_id, or use --standby",
          source.key(), member->gtid_domain_id, member->key);
    }
  }
  return {};
}

// A site that takes writes is closed only if its standby can take over.
Result<void> check_takeover(const Operation& operation, const Server& master, const OtherSite& other) {
  const auto& channel = *other.reverse_channel;
  const auto& name = other.master().key();
  if (!is_started(channel.sql_thread) || (other.master().shows_channels && !channel.is_replicating())) {
    const auto& error = channel.last_sql_errno != 0 ? channel.last_sql_error : channel.last_io_error;
    return operation.refuse(Refusal::lag, "the standby {} does not replicate from {}{}, so it could not take over",
                            name, master.key(), error.empty() ? "" : " (" + error + ")");
  }
  if (channel.behind_source > most_lag) {
    return operation.refuse(Refusal::lag, "the standby {} is {} s behind, and no site would take writes meanwhile",
                            name, channel.behind_source->count());
  }
  // A fed master may have applied more since it was read.
  if (const auto extra = master.state.outside_channels.empty() ? written_on_standby(master, other.master()) : "";
      !extra.empty()) {
    return operation.refuse(Refusal::errant_transactions, "the standby {} has {}, which {} lacks and would apply", name,
                            extra, master.key());
  }
  return {};
}

Result<void> check_standby(const Operation& operation, const Server& master, const OtherSite& other) {
  const auto& name = other.source().key();
  if (other.reverse_channel) {
    return master.state.read_only ? Result<void>() : check_takeover(operation, master, other);
  }
  if (!master.state.read_only && !other.doubt.empty() && has_only_named_channel(other.master().state) &&
      !transactions_of(master).empty()) {
    return operation.refuse(Refusal::lag, "{} is a standby that may not be able to take over: {}", other.master().key(),
                            other.doubt);
  }
  if (!master.state.read_only && !shares_history(other.source(), master)) {
    return operation.refuse(Refusal::other_cluster,
                            "{} has none of the transactions of {}, which would stop taking writes", name,
                            master.key());
  }
  // A site that has been replaced is closed already.
  if (const auto defect = find_defect(master, other);
      !defect.empty() && !transactions_of(master).empty() &&
      !outside_source_of(operation, master).value_or(OutsideSource()).is_replaced) {
    return operation.refuse(
        Refusal::errant_transactions,
        "{} {}, so it could follow only after a rebuild; close it all the same, and then rebuild it", master.key(),
        defect);
  }
  return {};
}

}  // namespace

Result<void> check_is_master(const Operation& operation, const Server& master) {
  if (!operation.terms().keeps_declarations()) {
    return refusal("{} needs a supervisor, which stores the declaration", operation.row->name);
  }
  if (operation.options.fenced.contains(master.key())) {
    return refusal("{} has been replaced by {}", master.key(), operation.options.fenced.at(master.key()));
  }
  if (!master.state.channels.empty()) {
    return refusal("{} replicates from {}, so it is not the only master", master.key(),
                   master.state.channels.front().source);
  }
  return {};
}

Result<void> check_own_side(const Operation& operation, const Server& master, const OwnSite& own,
                            const OutsideSource& wanted) {
  constexpr std::size_t longest_mysql_password =
      32;  // MySQL Reference Manual, "CHANGE REPLICATION SOURCE TO Statement"
  if (master.instance == nullptr || !can_use_gtid(master)) {
    return refusal("gtid_mode is not ON on {}, so its successor could not continue the channel", master.key());
  }
  if (!own.allows_named_channels) {
    return refusal(
        "a named channel needs master_info_repository and relay_log_info_repository = TABLE on every member");
  }
  if (const auto before = outside_source_of(operation, master);
      before && operation.options.resolve(before->server) != operation.options.resolve(wanted.server) &&
      !before->is_standby) {
    return refusal("the cluster has the source {}; use remove-source first", before->server);
  }
  if (is_standby(operation, master) && !wanted.is_standby) {
    return refusal(Refusal::standby, "the cluster is a standby; add --standby, or use promote first");
  }
  const auto account = account_for(wanted.server, operation.options);
  if (!account) {
    return refusal(
        "no account is configured for {}; set ReplicationUser and ReplicationPassword, or add them to its "
        "entry in Servers",
        wanted.server);
  }
  if (!master.state.version.is_mariadb() && account->password.size() > longest_mysql_password) {
    return refusal("the password for {} has more than the {} bytes that MySQL allows for a channel", wanted.server,
                   longest_mysql_password);
  }
  const auto* const channel = outside_channel(master.state, wanted.server, operation.options);
  if (channel == nullptr) {
    return {};
  }
  if (!channel->uses_gtid()) {
    return refusal("channel '{}' of {} is positioned by file; use enable-gtid first", channel->name, master.key());
  }
  if (const auto filter = mysql::immovable_filter(master.state.version, channel->filters); !filter.empty()) {
    return refusal("channel '{}' of {} has {}, which cannot be set for the channel of its successor", channel->name,
                   master.key(), filter);
  }
  if (master.state.semi_sync.replica_status && master.instance->is_replica()) {
    return operation.refuse(Refusal::semi_sync,
                            "{} counts {} as a semi-sync replica; use disable-semi-sync-replica first", wanted.server,
                            master.key());
  }
  return {};
}

Result<void> check_other_side(const Operation& operation, const Server& master, const OwnSite& own,
                              const OutsideSource& wanted, const OtherSite& other) {
  const auto& source = other.source();
  const auto& version = source.state.version;
  if (version.is_mariadb() != master.state.version.is_mariadb()) {
    return refusal("{} and {} are of different vendors, so the channel could not be moved by GTID", source.key(),
                   master.key());
  }
  TRY(check_server_ids(master, own, other));
  if (!source.has_gtids) {
    return refusal(Refusal::source_not_logging, "{} has log_bin or gtid_mode off", source.key());
  }
  for (const auto& server : other.path) {
    if (!server.state.log_replica_updates && (&server != &other.master() || !other.doubt.empty())) {
      return refusal(Refusal::source_not_logging, "{} is a replica, and has log_replica_updates off", server.key());
    }
  }
  for (const auto* const member : own.members) {
    if (!recovery::can_read_version(member->version, version) && !operation.request.allows(Refusal::version)) {
      return refusal(Refusal::version, "{} is {}, and may be unable to apply the binary log of {}, which is {}",
                     member->key, recovery::name_of(member->version), source.key(), recovery::name_of(version));
    }
  }
  if (const auto missing = purged_too_early(master, source);
      !missing.empty() && !(wanted.is_standby && transactions_of(master).empty())) {
    return refusal(Refusal::purged_logs, "{} has purged {}, which {} lacks; load a newer copy of the source",
                   source.key(), recovery::brief(missing), master.key());
  }
  return wanted.is_standby ? check_standby(operation, master, other) : check_domains(master, own, source);
}

// A site whose master was not found may be behind this cluster, and so may a standby of this cluster.
std::string describe_extra(const Server& master, const OtherSite& other) {
  const bool is_comparable = other.doubt.empty() && !other.reverse_channel && shares_history(other.source(), master);
  const auto extra = is_comparable ? extra_transactions(master, other.master()) : "";
  return extra.empty() ? "" : format("has {}, which {} lacks", extra, other.master().key());
}

// A channel that an operator has started is kept. A change of site then refuses the extra transactions.
std::string find_defect(const Server& master, const OtherSite& other) {
  const auto& source = other.source();
  if (const auto missing = purged_too_early(master, source); !missing.empty()) {
    return format("lacks {}, which {} has purged", recovery::brief(missing), source.key());
  }
  if (replicates_from(master, source)) {
    return "";
  }
  // The source may have had data before it had GTIDs.
  return transactions_of(master).empty() && !other.reverse_channel
             ? format("has no copy of the data of {}", source.key())
             : describe_extra(master, other);
}

bool has_transactions_of(const SiteServer& server, const ServerState& master) {
  return std::ranges::count(gtids_of(server.state.binlog_state), master.server_id, &MariadbGtid::server_id) > 0;
}

}  // namespace topology::operations
