// The rule itself is recovery::doubt_about_data().
#include "policy/data_doubts.hpp"

#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>

#include "core/format.hpp"
#include "core/server_start.hpp"
#include "policy/readiness_action.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"

namespace topology::supervisor {

namespace {

recovery::Contender noted(const Node& member, const FleetView& view) {
  recovery::Contender contender;
  contender.instance = member.observation->instance;
  contender.state = recovery::observed_state(*member.instance());
  add_data_notes(contender, view);
  return contender;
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
  contender.doubt = note.doubt ? note.doubt->reason : "";
  contender.unflushed_process = note.unflushed_process;
  contender.harmless = note.harmless;
  contender.has_local_tables = !local_tables_of(*view.annotations, key).empty();
}

std::string doubt_about(const Node& member, const FleetView& view) {
  const auto& note = view.note_on(member.key());
  const auto* const server = member.instance();
  const bool may_have_doubt =
      server != nullptr && (note.doubt || !note.may_hold.empty() ||
                            (note.unflushed_process && !is_same_start(*note.unflushed_process, server->started)));
  return may_have_doubt ? recovery::doubt_about_data(noted(member, view)) : "";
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
  if (master.instance()->read_only && !view.record_of(view.topology->cluster_of(master).id).is_standby()) {
    return with_action(std::move(point), {"force-master-failover", master.key()});
  }
  point.kind = data_in_doubt;
  point.remedy = "compare its data with that of the other members; if it is right, run: ";
  return with_action(std::move(point),
                     {.operation = "ack-errant-transactions", .instance = master.key(), .is_conditional = true});
}

// MySQL takes its GTIDs from the binary log, or without one from a table that is written with the rows (MySQL Reference
// Manual, "mysql.gtid_executed Table"). A MariaDB replica always continues from such a table (MariaDB Knowledge Base,
// "Global Transaction ID"), but its binary log must not be ahead of it.
bool is_unsafe_in_crash(const Node& member, bool is_or_was_master) {
  const auto& server = *member.instance();
  const auto* const channel = is_or_was_master || member.is_co_master ? nullptr : server.primary_channel();
  if (!server.log_bin || (channel != nullptr && !server.log_replica_updates)) {
    return false;
  }
  const bool continues_from_table = channel != nullptr && channel->uses_mariadb_gtid();
  return !server.flushes_data || (!continues_from_table && (!server.syncs_binlog || server.has_recovery_role));
}

void accept_data(MemberNote& note, const Instance& server, const TransactionSet& errant) {
  note.harmless = recovery::with_each(note.harmless, errant);
  if (note.doubt && note.doubt->cause == recovery::DataDoubt::Cause::restore) {
    note.data_mark.reset();
  }
  note.doubt.reset();
  if (note.unflushed_process && !is_same_start(*note.unflushed_process, server.started)) {
    note.unflushed_process.reset();
  }
}

}  // namespace topology::supervisor
