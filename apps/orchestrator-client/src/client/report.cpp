// Makes the output of the Go release's programs from a report.
#include "client/report.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "client/instance_argument.hpp"
#include "client/json_access.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator::client {
namespace {

namespace json = boost::json;
using topology::operations::Answer;
using topology::operations::Kind;
using topology::operations::OperationRow;
using topology::operations::Variant;

const json::array& list_in(const json::value& report, std::string_view name) {
  return list_of(member_or_null(report, name));
}

bool has_moved(const json::value& replica) {
  return text_member(replica, "Error").empty();
}

// `:0` for none, as the Go release prints it.
std::string key_in(const json::value& report, std::string_view name) {
  const json::value& key = member(report, name);
  return key.is_null() ? ":0" : key_text(key);
}

std::string moved_replica_lines(const OperationRow& row, const Options& options, const json::value& report) {
  const bool with_source = options.dialect == Dialect::server_program && row.kind == Kind::repoint_replicas;
  std::string lines;
  for (const json::value& replica : list_of(member(report, "Replicas"))) {
    if (!has_moved(replica)) continue;
    lines += key_in(replica, "Key") + (with_source ? "<" + key_in(replica, "MasterKey") : "") + "\n";
  }
  return lines;
}

std::string regroup_lines(const OperationRow& row, const json::value& report) {
  std::size_t lost = 0;
  std::size_t matched = 0;
  std::size_t others = 0;
  for (const json::value& replica : list_in(report, "Replicas")) {
    if (member(replica, "Key") == member(report, "SuccessorKey")) continue;
    const bool is_matched = text_member(replica, "Method").starts_with("by Pseudo-GTID");
    ++(!has_moved(replica) ? lost : is_matched ? matched : others);
  }
  const std::string chosen = key_in(report, "SuccessorKey");
  const std::string counts = chosen + " lost: " + std::to_string(lost);
  if (row.variant == Variant::gtid) return counts + ", moved: " + std::to_string(others) + "\n";
  return chosen + "\n" + counts + ", trivial: " + std::to_string(others) + ", pseudo-gtid: " + std::to_string(matched) +
         "\n";
}

std::string answer_lines(const json::value& report, bool with_keys) {
  const json::array& texts = list_of(member(report, "Lines"));
  const json::array& replicas = list_in(report, "Replicas");
  if (with_keys && replicas.size() < texts.size()) stop_at_shape("coordinates without a server");
  std::string lines;
  for (std::size_t at = 0; at < texts.size(); ++at) {
    lines += (with_keys ? key_in(replicas[at], "Key") + " " : "") + block_of(texts[at]) + "\n";
  }
  return lines;
}

std::string legacy_lines(const OperationRow& row, const Options& options, const json::value& envelope) {
  const json::value& report = member(envelope, "Details");
  const bool is_server_program = options.dialect == Dialect::server_program;
  switch (row.answer) {
    case Answer::instance:
      return key_in(report, "Key") + "\n";
    case Answer::moved: {
      const bool is_exchange =
          row.kind == Kind::take_siblings || row.kind == Kind::take_master || row.kind == Kind::make_co_master;
      return key_in(report, "Key") + (is_server_program && is_exchange ? "" : "<" + key_in(report, "MasterKey")) + "\n";
    }
    case Answer::instances:
    case Answer::destination_key:
      return moved_replica_lines(row, options, report);
    case Answer::source_key:
      if (!is_report(report)) return key_text(report) + "\n";
      return key_in(report, member(report, "SuccessorKey").is_null() ? "MasterKey" : "SuccessorKey") + "\n";
    case Answer::promoted:
      if (is_server_program && row.kind == Kind::regroup) return regroup_lines(row, report);
      return key_in(report, "SuccessorKey") + "\n";
    case Answer::recovery:
      return key_in(report, "SuccessorKey") + "\n" +
             (is_server_program ? text_member(report, "Coordinates") + "\n" : "");
    case Answer::value:
      return text_member(report, "Value") + "\n";
    case Answer::lines:
    case Answer::equivalents:
      return answer_lines(report, row.answer == Answer::equivalents);
    case Answer::marker:
      return (is_server_program ? text_member(report, "Coordinates") + ":" : "") + answer_lines(report, false);
    case Answer::yes_or_no: {
      // PrependMessagesWithOrcIdentity may put a name in front.
      if (!text_member(envelope, "Message").ends_with("true")) return {};
      const auto asked = parse_instance(options.destination, options.default_port);
      return asked ? display_key(asked->host, std::to_string(asked->port)) + "\n" : std::string();
    }
  }
  return {};
}

std::string dry_run_lines(const json::value& envelope) {
  constexpr std::string_view opening = "Dry run, nothing was changed";
  const std::string message = text_member(envelope, "Message");
  const bool says_so = message.find(opening) != std::string::npos;
  return (says_so ? message : std::string(opening) + ": " + message) + "\n" + effect_lines(member(envelope, "Details"));
}

}  // namespace

bool is_report(const json::value& details) {
  return member_or_null(details, "End").is_string();
}

std::string report_lines(const OperationRow& row, const Options& options, const json::value& envelope) {
  // Scripts read the master from the dry run of a rejoin, too.
  if (!options.dry_run || !row.changes_servers() || row.name == "rejoin") return legacy_lines(row, options, envelope);
  if (!is_report(member(envelope, "Details"))) {
    stop_at_shape("no plan in it; the server may not know dry runs, and may have carried the command out");
  }
  return dry_run_lines(envelope);
}

std::string failed_report_lines(const OperationRow& row, const Options& options, const json::value& report) {
  if (row.kind == Kind::rejoin) {
    const json::array& transactions = list_in(report, "Lines");
    return transactions.empty() ? std::string() : json::serialize(transactions) + "\n";
  }
  if (member(report, "End") != "partial") return {};
  if (options.dry_run) return effect_lines(report);
  if (row.answer == Answer::instances || row.answer == Answer::destination_key) {
    return moved_replica_lines(row, options, report);
  }
  if (row.kind != Kind::regroup || member(report, "SuccessorKey").is_null()) return {};
  return options.dialect == Dialect::client ? key_in(report, "SuccessorKey") + "\n" : regroup_lines(row, report);
}

std::vector<std::string> report_notes(const OperationRow& row, const Options& options, const json::value& envelope) {
  const json::value& report = member_or_null(envelope, "Details");
  std::vector<std::string> notes;
  if (!is_report(report)) return notes;
  if (options.dry_run && row.name == "rejoin" && member(report, "End") == "done") {
    notes.emplace_back(trimmed(dry_run_lines(envelope)));
  }
  for (const json::value& warning : list_in(report, "Warnings")) notes.push_back("warning: " + text_of(warning));
  for (const json::value& error : list_in(report, "Errors")) notes.push_back("error: " + text_of(error));
  for (const json::value& replica : list_in(report, "Replicas")) {
    if (has_moved(replica)) continue;
    const std::string key = key_in(replica, "Key");
    const std::string error = text_member(replica, "Error");
    const bool is_told = std::ranges::any_of(
        notes, [&](const std::string& note) { return note.find(key) != std::string::npos && note.ends_with(error); });
    if (!is_told) notes.push_back("error: " + key + ": " + error);
  }
  return notes;
}

std::string effect_lines(const json::value& plan) {
  const json::array& statements = list_in(plan, "Statements");
  std::string lines = statements.empty() ? "" : "Statements:\n";
  for (const json::value& each : statements) {
    lines += "  " + key_in(each, "Key") + ": " + text_member(each, "Statement") + "\n";
  }
  const json::value& tree = member_or_null(plan, "Tree");
  if (!tree.is_string() || tree.get_string().empty()) return lines;
  lines += "Resulting topology:\n" + block_of(tree);
  return lines.ends_with('\n') ? lines : lines + "\n";
}

std::string step_line(const json::value& step) {
  const json::value& key = member(step, "Key");
  const std::string message = text_member(step, "Message");
  return text_member(step, "Name") + (key.is_null() ? "" : " " + key_text(key)) +
         (message.empty() ? "" : ": " + message);
}

std::string_view describe_report(const OperationRow& row) {
  switch (row.answer) {
    case Answer::instance:
      return "`host:port`";
    case Answer::moved:
      return "`host:port<source:port`";
    case Answer::instances:
    case Answer::destination_key:
      return "`host:port` of each moved replica";
    case Answer::source_key:
      return "`host:port` of the master";
    case Answer::promoted:
    case Answer::recovery:
      return "`host:port` of the chosen replica";
    case Answer::value:
    case Answer::marker:
      return "one line";
    case Answer::lines:
      return "one line each";
    case Answer::yes_or_no:
      return "`host:port` of -d if so, else nothing (exit 0)";
    case Answer::equivalents:
      return "`host:port file:position` lines";
  }
  return {};
}

}  // namespace orchestrator::client
