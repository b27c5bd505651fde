// The rule itself is recovery::doubt_about_data().
#include "policy/data_doubts.hpp"

#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "policy/readiness_action.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/transactions.hpp"

namespace topology::supervisor {

namespace {

recovery::Contender noted(const Node& member, const FleetView& view) {
  recovery::Contender contender;
  contender.instance = member.observation->instance;
  contender.state = recovery::observed_state(*member.instance());
  add_data_notes(contender, view);
  return contender;
}

// The nearest filters between the replica and the master, whose own channel is left from its time as a replica.
std::string filters_above(const Node& replica, const Node* master, const Topology& topology) {
  for (const auto* node = &replica; node != master && node->instance() != nullptr && node->instance()->is_replica();
       node = &topology.node(*node->master)) {
    const auto& filters = node->instance()->primary_channel()->filters;
    if (!filters.empty() || !node->master || node->is_co_master || node->in_cycle) {
      return filters;
    }
  }
  return "";
}

std::string describe_former_filters(std::string_view filters) {
  return format("has replicated through filters ({}), so it may lack rows", filters);
}

// What the stored mark does not show yet, or need not show.
std::string describe_unstored(const Node& member, const FleetView& view) {
  const auto& note = view.note_on(member.key());
  const auto& server = *member.instance();
  if (!note.filters.empty() && server.is_replica() && filters_above(member, nullptr, *view.topology).empty()) {
    return describe_former_filters(note.filters);
  }
  return has_passed_stop(note, server) ? "has continued after an error of its applier, and has not been examined yet"
                                       : describe_unsent(member, *view.topology);
}

}  // namespace

std::set<std::string> local_tables_of(const Annotations& annotations, const InstanceKey& server) {
  std::set<std::string> tables;
  if (const auto tags = annotations.tags.find(server); tags != annotations.tags.end()) {
    if (const auto tag = tags->second.find("local-tables"); tag != tags->second.end()) {
      boost::algorithm::split(tables, tag->second, boost::algorithm::is_any_of(", "));
    }
  }
  tables.erase("");
  return tables;
}

void add_data_notes(recovery::Contender& contender, const FleetView& view) {
  const auto& key = contender.instance->key;
  const auto& note = view.note_on(key);
  contender.may_hold = note.may_hold;
  const auto* const member = view.find(key);
  contender.doubt = note.doubt                                           ? note.doubt->reason
                    : member != nullptr && member->instance() != nullptr ? describe_unstored(*member, view)
                                                                         : "";
  contender.log_gap = note.log_gap;
  contender.unflushed_process = note.unflushed_process;
  contender.harmless = note.harmless;
  contender.has_local_tables = !local_tables_of(*view.annotations, key).empty();
}

std::string doubt_about(const Node& member, const FleetView& view) {
  const auto& note = view.note_on(member.key());
  const auto* const server = member.instance();
  if (server == nullptr) {
    return "";
  }
  const bool needs_state = note.doubt || !note.may_hold.empty() || !note.log_gap.empty() ||
                           (note.unflushed_process && !is_same_start(*note.unflushed_process, server->started));
  return needs_state ? recovery::doubt_about_data(noted(member, view)) : describe_unstored(member, view);
}

bool are_harmless(const TransactionSet& errant, const Node& member, const FleetView& view) {
  return errant.empty() || recovery::are_harmless(errant, noted(member, view));
}

std::vector<ReadinessPoint> judge_errant(const recovery::MasterFailure& failure) {
  const auto servers = recovery::readable_among(failure.replicas);
  const auto history = recovery::MasterHistory::make(failure.lost, servers);
  std::vector<ReadinessPoint> points;
  for (const auto* const replica : servers) {
    if (const auto errant = history->errant(*replica).transactions; !recovery::are_harmless(errant, *replica)) {
      points.push_back({ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::errant, replica->state.key,
                        format("it has errant transactions: {}", errant),
                        "compare its data with the master's, and rebuild it if they differ"});
    }
  }
  return points;
}

std::optional<ReadinessPoint> judge_master_data(const Node& master, const FleetView& view) {
  using enum ReadinessPoint::Kind;
  const auto& doubt = view.note_on(master.key()).doubt;
  if (!doubt || !master.observation->check.last_check_valid) {
    return std::nullopt;
  }
  ReadinessPoint point{ReadinessPoint::Severity::weakens, lost_history, master.key(), "it " + doubt->reason};
  if (doubt->is_from_restart() && master.instance()->read_only &&
      !view.record_of(view.topology->cluster_of(master).id).is_standby()) {
    const auto is_in_doubt = [&](NodeIndex replica) {
      return view.note_on(view.topology->node(replica).key()).doubt.has_value();
    };
    const bool trusts_none = !master.replicas.empty() && std::ranges::all_of(master.replicas, is_in_doubt);
    point.remedy = trusts_none ? "every replica is in doubt too; to promote one all the same, run: " : "";
    return with_action(
        std::move(point),
        {.operation = "force-master-failover", .instance = master.key(), .accept_data_loss = trusts_none});
  }
  point.kind = data_in_doubt;
  point.remedy = "compare its data with that of the other members; if it is right, run: ";
  point = with_action(std::move(point), {.operation = "accept-data", .instance = master.key(), .is_conditional = true});
  point.remedy += " -r TEXT";
  return point;
}

// A MariaDB replica with GTIDs continues from a table that is written with its rows, and without GTIDs from a file
// (MariaDB Knowledge Base, "Global Transaction ID"). MySQL uses such a table only for transactions that it does not log
// (MySQL Reference Manual, "mysql.gtid_executed Table").
std::optional<Unflushed> find_unflushed(const Node& member, bool is_or_was_master) {
  const auto& server = *member.instance();
  const auto* const channel = is_or_was_master || member.is_co_master ? nullptr : server.primary_channel();
  const bool has_position_in_table =
      channel != nullptr && (channel->uses_mariadb_gtid() || (channel->auto_position && !server.log_replica_updates));
  const bool rolls_back = server.has_recovery_role && !has_position_in_table;
  if (!server.log_bin || (has_position_in_table && !server.log_replica_updates) ||
      (server.flushes_data && server.syncs_binlog && !rolls_back)) {
    return std::nullopt;
  }
  const bool keeps_rows = server.flushes_data && !rolls_back && channel == nullptr && !member.is_co_master;
  return Unflushed{has_position_in_table ? CrashRisk::log
                   : keeps_rows          ? CrashRisk::masters_log
                                         : CrashRisk::rows,
                   !server.flushes_data ? "innodb_flush_log_at_trx_commit was not 1"
                   : rolls_back         ? "init-rpl-role was SLAVE"
                                        : "sync_binlog was not 1"};
}

TransactionSet applied_by(const Instance& replica) {
  auto applied = TransactionSet::parse(
      replica.version.flavour, replica.version.is_mariadb() ? replica.gtid_slave_pos : replica.executed_gtid_set);
  if (!applied || replica.version.is_mariadb()) {
    return applied ? std::move(*applied) : TransactionSet();
  }
  return TransactionSet(recovery::mysql_set(*applied).without_uuids(std::span(&replica.server_uuid, 1)));
}

// Without GTIDs, only a running applier shows that.
bool has_passed_stop(const MemberNote& note, const Instance& replica) {
  if (!note.applier_stop || !replica.is_replica()) {
    return false;
  }
  const auto applied = applied_by(replica);
  return applied.empty() ? is_started(replica.primary_channel()->sql_thread)
                         : !note.applier_stop->applied.contains(applied);
}

bool may_omit(const Node& replica, const FleetView& view) {
  return !replica.instance()->skipped_errors.empty() || !view.note_on(replica.key()).filters.empty() ||
         !filters_above(replica, nullptr, *view.topology).empty();
}

std::optional<recovery::DataDoubt> follow_omissions(MemberNote& note, const Node& replica, const Node& master,
                                                    const Topology& topology) {
  constexpr auto cause = recovery::DataDoubt::Cause::not_applied;
  const auto& server = *replica.instance();
  const auto filters = filters_above(replica, &master, topology);
  const bool are_shared =
      recovery::are_filters_of_master(filters, {master.key(), master.observation->instance, {}}, {});
  if (const auto former = std::exchange(note.filters, are_shared ? "" : filters);
      !former.empty() && former != filters && note.filters.empty()) {
    return recovery::DataDoubt{cause, describe_former_filters(former)};
  }
  if (!server.skipped_errors.empty() && server.skipped_errors != note.accepted_skips) {
    return recovery::DataDoubt{
        cause, format("has {}_skip_errors = {}, so it may have skipped changes",
                      server.version.has_replica_words() && !server.version.is_mariadb() ? "replica" : "slave",
                      server.skipped_errors)};
  }
  return std::nullopt;
}

// A source checks gtid_purged only when a replica connects (MySQL Reference Manual, "GTID Auto-Positioning"). The
// default output of mysqldump adds to that variable, and logs nothing.
std::string describe_unsent(const Node& replica, const Topology& topology) {
  const auto* const source = replica.master ? topology.node(*replica.master).instance() : nullptr;
  const auto* const channel = replica.instance()->primary_channel();
  if (source == nullptr || source->purged_gtid_set.empty() || !replica.observation->check.last_check_valid ||
      channel == nullptr || !channel->auto_position || !is_started(channel->io_thread) ||
      source->purged_gtid_set == replica.instance()->purged_gtid_set) {
    return "";
  }
  const auto state = recovery::observed_state(*source);
  const auto purged = state.purged.subtracted(recovery::originating_on(state, state.purged));
  const auto unsent = purged.subtracted(recovery::observed_state(*replica.instance()).received);
  return unsent.empty() ? ""
                        : format(
                              "lacks transactions that {} has in gtid_purged and cannot send, as after a dump "
                              "that was loaded without logging: {}",
                              source->key, recovery::brief(unsent));
}

void accept_data(MemberNote& note, const Instance& server, const TransactionSet& errant) {
  note.harmless = recovery::with_each(note.harmless, errant);
  if (note.doubt && note.doubt->cause == recovery::DataDoubt::Cause::restore) {
    note.data_mark.reset();
  }
  note.doubt.reset();
  note.log_gap = {};
  note.applier_stop.reset();
  note.accepted_skips = server.skipped_errors;
  if (note.unflushed_process && !is_same_start(*note.unflushed_process, server.started)) {
    note.unflushed_process.reset();
  }
}

}  // namespace topology::supervisor
