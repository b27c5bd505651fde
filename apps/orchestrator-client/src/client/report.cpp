// Makes the output of the Go release's programs from a report.
#include "client/report.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "client/instance_argument.hpp"
#include "client/json_access.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator::client {
namespace {

using topology::operations::Answer;
using topology::operations::End;
using topology::operations::Kind;
using topology::operations::OperationRow;
using topology::operations::Report;
using topology::operations::Variant;

// `:0` for none, as the Go release prints it.
std::string key_or_zero(const std::optional<topology::InstanceKey>& key) {
  return key ? key_text(*key) : ":0";
}

std::string coordinates_of(const Report& report) {
  return report.coordinates.file.empty() ? "" : escaped(report.coordinates.to_string());
}

std::string moved_replica_lines(const OperationRow& row, const Options& options, const Report& report) {
  const bool with_source = options.dialect == Dialect::server_program && row.kind == Kind::repoint_replicas;
  std::string lines;
  for (const auto& replica : report.replicas) {
    if (!replica.error.empty()) continue;
    lines += key_text(replica.key) + (with_source ? "<" + key_text(replica.source) : "") + "\n";
  }
  return lines;
}

std::string regroup_lines(const OperationRow& row, const Report& report) {
  std::size_t lost = 0;
  std::size_t matched = 0;
  std::size_t others = 0;
  for (const auto& replica : report.replicas) {
    if (replica.key == report.successor) continue;
    ++(!replica.error.empty() ? lost : replica.method.starts_with("by Pseudo-GTID") ? matched : others);
  }
  const std::string chosen = key_or_zero(report.successor);
  const std::string counts = chosen + " lost: " + std::to_string(lost);
  if (row.variant == Variant::gtid) return counts + ", moved: " + std::to_string(others) + "\n";
  return chosen + "\n" + counts + ", trivial: " + std::to_string(others) + ", pseudo-gtid: " + std::to_string(matched) +
         "\n";
}

std::string answer_lines(const Report& report, bool with_keys) {
  if (with_keys && report.replicas.size() < report.lines.size()) stop_at_shape("coordinates without a server");
  std::string lines;
  for (std::size_t at = 0; at < report.lines.size(); ++at) {
    lines += (with_keys ? key_text(report.replicas[at].key) + " " : "") + escaped_block(report.lines[at]) + "\n";
  }
  return lines;
}

std::string legacy_lines(const OperationRow& row, const Options& options, const Report& report) {
  const bool is_server_program = options.dialect == Dialect::server_program;
  switch (row.answer) {
    case Answer::instance:
      return key_or_zero(report.instance) + "\n";
    case Answer::moved: {
      const bool is_exchange =
          row.kind == Kind::take_siblings || row.kind == Kind::take_master || row.kind == Kind::make_co_master;
      return key_or_zero(report.instance) + (is_server_program && is_exchange ? "" : "<" + key_or_zero(report.source)) +
             "\n";
    }
    case Answer::instances:
    case Answer::destination_key:
      return moved_replica_lines(row, options, report);
    case Answer::source_key:
      return key_or_zero(report.successor ? report.successor : report.source) + "\n";
    case Answer::promoted:
      if (is_server_program && row.kind == Kind::regroup) return regroup_lines(row, report);
      return key_or_zero(report.successor) + "\n";
    case Answer::recovery:
      return key_or_zero(report.successor) + "\n" + (is_server_program ? coordinates_of(report) + "\n" : "");
    case Answer::value:
      return escaped(options.seconds) + "\n";
    case Answer::lines:
    case Answer::equivalents:
      return answer_lines(report, row.answer == Answer::equivalents);
    case Answer::marker:
      return (is_server_program ? coordinates_of(report) + ":" : "") + answer_lines(report, false);
    case Answer::yes_or_no: {
      // PrependMessagesWithOrcIdentity may put a name in front.
      if (!report.message.ends_with("true")) return {};
      const auto asked = parse_instance(options.destination, options.default_port);
      return asked ? display_key(asked->host, std::to_string(asked->port)) + "\n" : std::string();
    }
  }
  return {};
}

std::string dry_run_lines(const Report& report) {
  constexpr std::string_view opening = "Dry run, nothing was changed";
  const std::string message = escaped(report.message);
  const bool says_so = message.contains(opening);
  return (says_so ? message : std::string(opening) + ": " + message) + "\n" +
         effect_lines(report.statements, report.tree);
}

}  // namespace

std::string report_lines(const Command& command, const Options& options, const Report& report) {
  const auto& row = *command.operation;
  // Scripts read the master from the dry run of a rejoin, too.
  if (options.dry_run && row.changes_servers() && row.name != "rejoin") return dry_run_lines(report);
  if (row.is_for_cluster() && row.kind != Kind::takeover) return escaped(report.message) + "\n";
  auto lines = legacy_lines(row, options, report);
  if (command.name == "switchover" || (options.is_terminal && row.kind == Kind::takeover)) {
    return key_or_zero(report.successor) + " is now the master\n";
  }
  if (!options.is_terminal || !row.changes_servers() || options.dry_run || row.answer == Answer::lines) return lines;
  const auto sentence = with_name(escaped(report.message), report.instance ? key_text(*report.instance) : "");
  const bool has_list = row.answer == Answer::instances || row.answer == Answer::destination_key;
  return sentence + (has_list ? lines : "");
}

std::string with_name(const std::string& message, const std::string& name) {
  const bool has_name = message.contains(name);
  return (has_name ? message : message.empty() ? name : message + ": " + name) + "\n";
}

std::string failed_report_lines(const OperationRow& row, const Options& options, const Report& report) {
  if (row.kind == Kind::rejoin) {
    return report.lines.empty() ? "" : serialize(boost::json::array(report.lines.begin(), report.lines.end())) + "\n";
  }
  if (report.end != End::partial) return {};
  if (options.dry_run) return effect_lines(report.statements, report.tree);
  if (row.answer == Answer::instances || row.answer == Answer::destination_key) {
    return moved_replica_lines(row, options, report);
  }
  if (row.kind != Kind::regroup || !report.successor) return {};
  return options.dialect == Dialect::client ? key_text(*report.successor) + "\n" : regroup_lines(row, report);
}

std::vector<std::string> report_notes(const OperationRow& row, const Options& options, const Report& report) {
  std::vector<std::string> notes;
  if (options.dry_run && row.name == "rejoin" && report.end == End::done) {
    notes.emplace_back(trimmed(dry_run_lines(report)));
  }
  // In a pipe the result is the master's name, which does not say what has happened.
  if (row.kind == Kind::rebuild && report.end == End::done && !options.dry_run && !options.is_terminal) {
    notes.push_back(escaped(report.message));
  }
  for (const auto& warning : report.warnings) notes.push_back("warning: " + escaped(warning));
  for (const auto& error : report.errors) notes.push_back("error: " + escaped(error));
  for (const auto& replica : report.replicas) {
    if (replica.error.empty()) continue;
    const std::string key = key_text(replica.key);
    const std::string error = escaped(replica.error);
    const bool is_told = std::ranges::any_of(
        notes, [&](const std::string& note) { return note.contains(key) && note.ends_with(error); });
    if (!is_told) notes.push_back("error: " + key + ": " + error);
  }
  return notes;
}

std::string effect_lines(const std::vector<topology::operations::Statement>& statements, std::string_view tree) {
  std::string lines = statements.empty() ? "" : "Statements:\n";
  for (const auto& each : statements) lines += "  " + key_text(each.server) + ": " + escaped(each.text) + "\n";
  if (tree.empty()) return lines;
  lines += "Resulting topology:\n" + escaped_block(tree);
  return lines.ends_with('\n') ? lines : lines + "\n";
}

std::string step_line(const topology::recovery::StepReport& step) {
  if (step.step == topology::recovery::Step::apply && !step.instance.hostname.empty() && !step.message.empty()) {
    return key_text(step.instance) + ": " + escaped(step.message);
  }
  return std::string(to_string(step.step)) + (step.instance.hostname.empty() ? "" : " " + key_text(step.instance)) +
         (step.message.empty() ? "" : ": " + escaped(step.message));
}

std::string_view describe_report(const OperationRow& row) {
  switch (row.answer) {
    case Answer::instance:
      return "host:port";
    case Answer::moved:
      return "host:port<source:port";
    case Answer::instances:
    case Answer::destination_key:
      return "host:port of each moved replica";
    case Answer::source_key:
      return "host:port of the master";
    case Answer::promoted:
    case Answer::recovery:
      return "host:port of the chosen replica";
    case Answer::value:
    case Answer::marker:
      return "one line";
    case Answer::lines:
      return "one line each";
    case Answer::yes_or_no:
      return "host:port of DESTINATION if so, else nothing (exit 0)";
    case Answer::equivalents:
      return "host:port file:position lines";
  }
  return {};
}

}  // namespace orchestrator::client
