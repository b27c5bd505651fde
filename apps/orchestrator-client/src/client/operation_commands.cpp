// Derives each operation's endpoint from its row.
#include "client/operation_commands.hpp"

#include <algorithm>
#include <ranges>
#include <string>

#include "topology/operations/table.hpp"

namespace orchestrator::client {
namespace {

namespace operations = topology::operations;

// The value's segments or parameter, around the beginning of the query.
std::string value_and_query(const operations::OperationRow& row) {
  using operations::Value;
  const bool is_required = row.value == operations::Given::required;
  switch (row.value_kind) {
    case Value::none:
      break;
    case Value::seconds:
      return "/{seconds}?report=true";
    case Value::process:
      return "/{process}?report=true";
    case Value::coordinates:
      return "/{coordinates}?report=true";
    case Value::log:
      return is_required ? "/{binlog}?report=true" : "?report=true{&binlog}";
    case Value::method:
      return "?report=true{&method}";
    case Value::source:
      return row.variant == operations::Variant::on ? "/{source}?report=true" : "/{source}?report=true{&standby}";
    case Value::statement:
      return is_required ? "?report=true{&text}" : "?report=true{&query}";
  }
  return "?report=true";
}

std::string operation_endpoint(const operations::OperationRow& row) {
  std::string endpoint(row.name);
  endpoint += row.is_for_cluster() ? "/{cluster}" : "/{instance}";
  if (row.destination == operations::Given::required) endpoint += "/{destination}";
  if (row.destination == operations::Given::optional) endpoint += "{/destination}";
  endpoint +=
      value_and_query(row) + (row.is_for_cluster() && row.kind != operations::Kind::takeover ? "" : "{&channel}");
  if (row.scope == operations::Scope::replicas) endpoint += "{&pattern}";
  if (row.kind == operations::Kind::takeover) endpoint += "{&expected-master}";
  if (row.changes_servers()) endpoint += "{&recovery}";
  return endpoint;
}

std::string_view topic_of(const operations::OperationRow& row) {
  using enum operations::Kind;
  const auto is_among = [&](std::initializer_list<operations::Kind> kinds) {
    return std::ranges::count(kinds, row.kind) > 0;
  };
  if (is_among({rejoin, rebuild, repair, rehearse_rescue, set_source, remove_source, promote})) return "recovery";
  if (is_among({takeover, move, move_replicas, regroup, best_replica, take_siblings, take_master, make_local_master,
                make_co_master, move_up, move_up_replicas, repoint, repoint_replicas, can_replicate}))
    return "moves";
  if (is_among({flush, purge, errant_reset, errant_inject, errant_locate, equivalent, last_marker, last_relay_event,
                find_event, correlate}))
    return "binlogs";
  return "replication";
}

}  // namespace

std::vector<Command> operation_commands() {
  static const auto endpoints =
      operations::table | std::views::transform(operation_endpoint) | std::ranges::to<std::vector>();
  std::vector<Command> planned;
  for (const auto& [row, endpoint] : std::views::zip(operations::table, endpoints)) {
    if (row.kind == operations::Kind::switch_site) continue;  // its command names both sites
    planned.push_back({row.name, topic_of(row), row.changes_servers() ? Effect::recovers : Effect::reads, endpoint,
                       Output::report, "", row.help, &row});
  }
  Command switchover = *std::ranges::find(planned, "graceful-master-takeover-auto", &Command::name);
  switchover.name = "switchover";
  planned.insert(planned.begin(), switchover);
  return planned;
}

}  // namespace orchestrator::client
