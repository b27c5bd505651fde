// Names the replicas that a structure warning is about.
#include "analysis/structure_text.hpp"

#include "analysis/facts.hpp"
#include "analysis/name_list.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology {
namespace {

template <class Predicate>
Names replicas_that(const Topology& topology, const Node& node, Predicate&& predicate) {
  Names names;
  for (const auto each : replicas_on_any_channel(node)) {
    if (const auto& replica = topology.node(each); replica.instance() != nullptr && predicate(replica)) {
      names.push_back(replica.key());
    }
  }
  return names;
}

// Of the replicas that could take the master's place.
template <class Value>
std::string logging_replicas_by(const Topology& topology, const Node& node, Value&& value) {
  std::map<std::string, Names> names;
  for (const auto each : replicas_on_any_channel(node)) {
    const auto* instance = topology.node(each).instance();
    if (instance != nullptr && instance->log_bin && instance->log_replica_updates) {
      names[value(*instance)].push_back(topology.node(each).key());
    }
  }
  return list_by_value(names);
}

std::string explain_missing_gtid(const Topology& topology, const Node& node) {
  const auto names = replicas_that(topology, node, [](const Node& replica) {
    const auto* channel = replica.instance()->primary_channel();
    return replica.observation->check.last_check_valid && channel != nullptr && !channel->auto_position &&
           !channel->uses_mariadb_gtid();
  });
  return names.empty() ? "no replica can be asked whether it uses GTID" : "without GTID: " + list_names(names);
}

std::string explain_gtid_modes(const Topology& topology, const Node& node) {
  std::map<std::string, Names> names;
  for (const auto each : replicas_on_any_channel(node)) {
    const auto* instance = topology.node(each).instance();
    if (instance != nullptr && node.instance() != nullptr && instance->gtid_mode != node.instance()->gtid_mode) {
      names[instance->gtid_mode.empty() ? "none" : instance->gtid_mode].push_back(topology.node(each).key());
    }
  }
  const auto own =
      node.instance() == nullptr || node.instance()->gtid_mode.empty() ? "none" : node.instance()->gtid_mode;
  return "gtid_mode is " + own + " here, and " + list_by_value(names);
}

}  // namespace

std::string explain_semi_sync(const AnalysisFacts& facts) {
  return std::to_string(facts.semi_sync_master_clients) + " semi-sync replicas are connected, and it waits for " +
         std::to_string(facts.semi_sync_master_wait_for_replica_count);
}

std::string explain_second_writers(const Topology& topology, const Node& node) {
  std::string text;
  for (const auto& rival : rival_masters(topology)) {
    if (rival.master == node.key()) {
      text += (text.empty() ? "" : "; ") + rival.rival.to_string() +
              " takes writes, too; this one counts as the master: " + rival.reason;
    }
  }
  return text;
}

std::string explain(const Topology& topology, const Node& node, StructureWarning warning, const Finding& finding,
                    const AnalysisEvidence& evidence) {
  switch (warning) {
    case StructureWarning::no_logging_replicas:
      return "without log_bin or log_replica_updates: " + list_names(finding.replicas);
    case StructureWarning::no_failover_support:
      return explain_missing_gtid(topology, node);
    case StructureWarning::statement_and_mixed_logging_replicas:
    case StructureWarning::statement_and_row_logging_replicas:
    case StructureWarning::mixed_and_row_logging_replicas:
      return "binlog_format is " +
             logging_replicas_by(topology, node, [](const Instance& instance) { return instance.binlog_format; });
    case StructureWarning::multiple_major_versions_logging_replicas:
      return "major version " + logging_replicas_by(topology, node, [](const Instance& instance) {
               return instance.version.major_version();
             });
    case StructureWarning::different_gtid_modes:
      return explain_gtid_modes(topology, node);
    case StructureWarning::errant_gtid:
      return "with errant transactions: " + list_names(replicas_that(topology, node, [&](const Node& replica) {
               return !replica.errant_gtid_set.empty() && active_downtime(evidence, replica.key()) == nullptr;
             }));
    case StructureWarning::no_writeable_master:
      return "read_only is on";
    case StructureWarning::not_enough_valid_semi_sync_replicas:
      return explain_semi_sync(finding.facts);
    case StructureWarning::rival_master:
      return explain_second_writers(topology, node);
    case StructureWarning::semi_sync_lowered:
      return evidence.lowered_semi_sync.at(node.key());
  }
  return "";
}

}  // namespace topology
