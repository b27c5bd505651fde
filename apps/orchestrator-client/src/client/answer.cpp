// Renders the answers of the API as lines.
#include "client/answer.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cctype>
#include <map>

#include "client/decoded.hpp"
#include "client/explanation.hpp"
#include "client/group.hpp"
#include "client/instance_argument.hpp"
#include "client/json_access.hpp"
#include "client/readiness.hpp"
#include "client/recoveries.hpp"
#include "client/report.hpp"
#include "client/stores.hpp"
#include "client/what_if.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator::client {
namespace {

namespace json = boost::json;

constexpr std::size_t deepest_json = 64;

// Of an instance, or of a key by itself.
std::string key_of(const json::value& instance) {
  const json::object* object = instance.if_object();
  const bool is_key = object != nullptr && object->contains("Hostname") && !object->contains("Key");
  return key_text(is_key ? instance : member(instance, "Key"));
}

std::string leader_hostname(const json::value& health) {
  const json::value& details = member(health, "Details");
  if (member(details, "IsRaftLeader") == true) return text_member(details, "Hostname") + "\n";
  if (!details.get_object().contains("RaftLeaderHostname")) {
    throw Stop{Failure{"Cannot determine raft state: it does not lead, and does not name the leader's host"}};
  }
  return text_member(details, "RaftLeaderHostname") + "\n";
}

std::string leader(const json::value& value) {
  const std::string text = text_of(value);
  if (text.empty()) throw Stop{Failure{"Cannot determine raft state: it knows of no leader"}};
  return text + "\n";
}

std::string line_if_any(const std::string& text) {
  return text.empty() ? std::string() : text + "\n";
}

// A tab or a line end within a name would look like one between names.
std::string field_between_tabs(const json::value& value, std::string_view name) {
  std::string text = raw_text_of(member(value, name));
  const auto is_control = [](char letter) { return static_cast<unsigned char>(letter) < 0x20; };
  std::replace_if(text.begin(), text.end(), is_control, ' ');
  return escaped(text);
}

std::string pool_line(const json::value& entry) {
  return field_between_tabs(entry, "ClusterName") + "\t" + field_between_tabs(entry, "ClusterAlias") + "\t" +
         field_between_tabs(entry, "Pool") + "\t" + key_text(entry);
}

std::string resolved_lines(const json::value& cache) {
  if (cache.is_null()) return {};
  if (!cache.is_object()) stop_at_shape("an object was expected");
  std::string lines;
  for (const auto& entry : cache.get_object()) {
    lines += escaped(entry.key()) + " " + text_member(entry.value(), "Object") + "\n";
  }
  return lines;
}

std::string unresolved_lines(const json::value& known) {
  std::map<std::string, std::string> names;  // a host may have several instances
  for (const json::value& instance : list_of(known)) {
    const std::string name = text_member(instance, "UnresolvedHostname");
    if (!name.empty()) names[text_member(member(instance, "Key"), "Hostname")] = name;
  }
  std::string lines;
  for (const auto& [host, name] : names) lines += host + " " + name + "\n";
  return lines;
}

constexpr int thread_stopped = 0;
constexpr int thread_running = 1;

// After a failed check, the states are those of the last successful one.
bool both_threads_are(const json::value& instance, int state) {
  return member_or_null(instance, "IsLastCheckValid") != false &&
         member(instance, "ReplicationSQLThreadState") == state &&
         member(instance, "ReplicationIOThreadState") == state;
}

bool is_broken(const json::value& replica) {
  const bool stopped = member(replica, "Slave_SQL_Running") == false || member(replica, "Slave_IO_Running") == false;
  const bool failed = !text_member(replica, "LastSQLError").empty() || !text_member(replica, "LastIOError").empty();
  return stopped && failed;
}

// Of equally frequent values the greatest, so that the result does not depend on the order of the list.
std::string most_frequent(const json::array& list, std::string_view field) {
  std::map<std::string, std::size_t> counts;
  for (const json::value& element : list) ++counts[text_member(element, field)];
  const auto fewer = [](const auto& left, const auto& right) { return left.second <= right.second; };
  const auto most = std::max_element(counts.begin(), counts.end(), fewer);
  return most == counts.end() ? std::string() : most->first + "\n";
}

// The code, or the first structure warning when there is nothing else to say: the legacy line.
// The server program lists all of them.
std::string analysis_line(const json::value& finding, Dialect dialect) {
  std::string code = text_member(finding, "Analysis");
  const json::array& warnings = list_of(member(finding, "StructureAnalysis"));
  if (code == "NoProblem" && !warnings.empty()) code = text_of(warnings.front());
  if (dialect == Dialect::server_program) {
    const std::size_t first = member(finding, "Analysis") == "NoProblem" ? 1 : 0;
    for (std::size_t at = first; at < warnings.size(); ++at) code += ", " + text_of(warnings[at]);
  }
  return key_text(member(finding, "AnalyzedInstanceKey")) + " (cluster " +
         text_member(member(finding, "ClusterDetails"), "ClusterName") + "): " + code;
}

template <class Line>
std::string line_each(const json::array& list, Line line) {
  std::string lines;
  for (const json::value& element : list) lines += line(element) + "\n";
  return lines;
}

template <class Condition>
std::string keys_where(const json::array& list, Condition condition) {
  std::string lines;
  for (const json::value& instance : list) {
    if (condition(instance)) lines += key_of(instance) + "\n";
  }
  return lines;
}

bool is_lost(const json::value& instance) {
  return text_member(instance, "DowntimeReason") == "lost-in-recovery" ||
         (instance.is_object() && instance.get_object().contains("IsLostInRecovery"));
}

// Nothing from a server that does not know report=true, and sends the legacy Details.
std::optional<topology::operations::Report> report_in(const json::value& envelope) {
  const auto& details = member_or_null(envelope, "Details");
  if (!member_or_null(details, "End").is_string()) return std::nullopt;
  return decoded<topology::operations::Report>(
      json::object{{"message", member_or_null(envelope, "Message")}, {"report", details}});
}

std::string operation_lines(const Command& command, const Options& options, const json::value& envelope) {
  if (const auto report = report_in(envelope)) return report_lines(command, options, *report);
  const auto& row = *command.operation;
  const auto& details = member(envelope, "Details");
  if (row.name == "rejoin") return key_text(details) + "\n";
  if (options.dry_run && row.changes_servers()) {
    stop_at_shape("no plan in it; the server may not know dry runs, and may have carried the command out");
  }
  // The legacy Details of most operations have the keys under the same names as a report.
  using enum topology::operations::Answer;
  const topology::operations::Report report{.message = text_if_any(envelope, "Message"),
                                            .successor = key_if_any(details, "SuccessorKey"),
                                            .instance = key_if_any(details, "Key"),
                                            .source = key_if_any(details, "MasterKey")};
  const bool is_enough = row.answer == yes_or_no || (row.answer == recovery && report.successor) ||
                         ((row.answer == instance || row.answer == moved) && report.instance);
  if (!is_enough) stop_at_shape("no report in it");
  return report_lines(command, options, report);
}

std::string lines_of(const Command& command, const Options& options, const json::value& value) {
  switch (command.output) {
    case Output::help:
    case Output::api_url:
    case Output::raw_json:
    case Output::backup:
    case Output::overview:
    case Output::drained:
    case Output::undrained:
    case Output::steps:
    case Output::operations:
    case Output::nothing:
      return {};
    case Output::promoted_key:
      if (options.dry_run) return plan_lines(member(value, "Details"));
      return key_of(member(value, "Details")) + "\n";
    case Output::successor_key:
      if (options.dry_run) return plan_lines(member(value, "Details"));
      return key_text(member(member(value, "Details"), "SuccessorKey")) + "\n";
    case Output::analysis:
      return line_each(list_of(member(value, "Details")),
                       [&](const auto& finding) { return analysis_line(finding, options.dialect); });
    case Output::explanation:
      return explanation_lines(decoded<ClusterExplanation>(member(value, "Details")));
    case Output::recoveries:
      return recovery_lines(decoded_list<RecoverySummary>(value));
    case Output::recovery_steps:
      return recovery_step_table(decoded_list<RecoveryDetails::Step>(value));
    case Output::readiness:
      return readiness_lines(decoded_list<ReadinessSummary>(member(value, "Details")));
    case Output::what_if:
      return what_if_lines(decoded_list<topology::supervisor::WhatIf>(member(value, "Details")));
    case Output::stores:
      return store_lines(decoded_list<StoreSummary>(member(value, "Details")));
    case Output::details_key:
      return key_of(member(value, "Details")) + "\n";
    case Output::asked_key: {
      const auto asked = parse_instance(options.instance, options.default_port);
      return asked ? display_key(asked->host, std::to_string(asked->port)) + "\n" : std::string();
    }
    case Output::details_keys:
      return line_each(list_of(member(value, "Details")), key_of);
    case Output::details_line_if_any:
      return line_if_any(text_member(value, "Details"));
    case Output::details_text:
      return escaped_block(raw_text_of(member(value, "Details"))) + "\n";
    case Output::details_line:
      return text_member(value, "Details") + "\n";
    case Output::details_pairs:
      return line_each(list_of(member(value, "Details")),
                       [](const auto& pair) { return text_member(pair, "Key") + ":" + text_member(pair, "Value"); });
    case Output::key:
    case Output::status:  // run() looks for this key in the tree
      return key_of(value) + "\n";
    case Output::keys:
      return line_each(list_of(value), key_of);
    case Output::keys_matching: {
      // request_path() has checked it.
      const re2::RE2 pattern(std::string(search_text(options)), re2::RE2::Quiet);
      return keys_where(list_of(value),
                        [&](const auto& each) { return re2::RE2::PartialMatch(key_of(each), pattern); });
    }
    case Output::keys_broken:
      return keys_where(list_of(value), is_broken);
    case Output::keys_lost:
      return keys_where(list_of(value), is_lost);
    case Output::key_if_replicating:
      return both_threads_are(value, thread_running) ? key_of(value) + "\n" : std::string();
    case Output::key_if_stopped:
      return both_threads_are(value, thread_stopped) ? key_of(value) + "\n" : std::string();
    case Output::master_key:
      return key_text(member(value, "MasterKey")) + "\n";
    case Output::field:
      // A GTID set has a line for each source.
      if (command.field == "GtidErrant") return escaped_block(raw_text_of(member(value, command.field))) + "\n";
      return text_member(value, command.field) + "\n";
    case Output::field_of_each:
      return line_each(list_of(value), [&](const auto& element) { return text_member(element, command.field); });
    case Output::names_and_aliases:
      return line_each(list_of(value), [&](const auto& cluster) {
        const char* separator = options.dialect == Dialect::client ? "," : "\t";
        return text_member(cluster, "ClusterName") + separator + text_member(cluster, "ClusterAlias");
      });
    case Output::most_frequent_field:
      return most_frequent(list_of(value), command.field);
    case Output::text:
      return text_of(value) + "\n";
    case Output::texts:
      return line_each(list_of(value), text_of);
    case Output::rules:
      return line_each(list_of(value),
                       [](const auto& rule) { return key_text(rule) + " " + text_member(rule, "PromotionRule"); });
    case Output::pool_lines:
      return line_each(list_of(value), pool_line);
    case Output::leader:
      return leader(value);
    case Output::leader_hostname:
      return leader_hostname(value);
    case Output::group:
      return group_lines(decoded<GroupSummary>(value));
    case Output::message:
      return text_member(value, "Message") + "\n";
    case Output::keys_replicating:
      return keys_where(list_of(value), [](const auto& each) { return both_threads_are(each, thread_running); });
    case Output::nodes:
      return line_each(list_of(member(member(value, "Details"), "AvailableNodes")),
                       [](const auto& node) { return text_member(node, "Hostname"); });
    case Output::resolved_names:
      return resolved_lines(member(value, "Details"));
    case Output::unresolved_names:
      return unresolved_lines(value);
    case Output::tokens:
      return token_lines(decoded_list<TokenSummary>(member(value, "Details")));
    case Output::audit:
      return audit_lines(decoded_list<AuditSummary>(value));
    case Output::proxies:
    case Output::proxy_servers:
      return proxy_lines(decoded_list<ProxySummary>(member(value, "Details")), command.output == Output::proxy_servers);
    case Output::report:
      return operation_lines(command, options, value);
  }
  return {};
}

// Scripts read the bare name or value that the Go release prints. A person gets the server's message instead.
std::string sentence_of(const Command& command, const Options& options, const json::value& value) {
  using enum Output;
  auto lines = lines_of(command, options, value);
  const auto name = std::string(trimmed(lines));
  const bool is_secret = command.name == "access-token" || command.name == "create-api-token";
  if (!options.is_terminal || options.dry_run || command.effect == Effect::reads || is_secret) return lines;
  if (command.output == promoted_key || command.output == successor_key) return name + " has been promoted\n";
  constexpr std::array bare{details_key, asked_key, details_line, nothing};
  const auto said = escaped(raw_text_of(member_or_null(value, "Message")));
  return std::ranges::count(bare, command.output) == 0 ? lines : with_name(said, name);
}

bool is_blank(char character) {
  return character == ' ' || (character >= '\t' && character <= '\r');
}

// The length of the quoted value that begins here, if it needs its quotes, else 0: a value that is empty or has blanks
// at an end, or a literal in a statement (NAME = 'value').
std::size_t length_of_kept_value(std::string_view message, std::size_t quote) {
  const bool is_apostrophe = quote > 0 && std::isalnum(static_cast<unsigned char>(message[quote - 1])) != 0;
  const auto end = message.find('\'', quote + 1);
  if (is_apostrophe || end == std::string_view::npos) return 0;
  const auto value = message.substr(quote + 1, end - quote - 1);
  const bool is_literal = message.substr(0, quote).ends_with(" = ");
  return is_literal || value.empty() || is_blank(value.front()) || is_blank(value.back()) ? value.size() + 2 : 0;
}

// Where the first SQL statement begins; npos when there is none.
std::size_t start_of_statement(std::string_view message) {
  constexpr std::array openings{"ALTER ",  "CHANGE ", "CREATE ", "DROP ", "GRANT ", "INSTALL ", "PURGE ", "RESET ",
                                "REVOKE ", "SELECT ", "SET ",    "SHOW ", "START ", "STOP ",    "XA "};
  std::size_t start = std::string_view::npos;
  for (const char* opening : openings) start = std::min(start, message.find(opening));
  return start;
}

// Where the first shell command begins; npos when there is none.
std::size_t start_of_command(std::string_view message) {
  constexpr std::array programs{"orchestrator-client ", "mariadb-binlog -", "mysqlbinlog -"};
  std::size_t start = std::string_view::npos;
  for (const char* program : programs) start = std::min(start, message.find(program));
  return start;
}

// The message as shells have always seen it: blanks and line ends squeezed, and no single quotes but those around a
// value that needs them. From the first SQL statement or shell command on all quotes stay, so that it can be pasted.
std::string one_line(std::string_view message) {
  std::string line;
  bool pending_blank = false;
  const std::size_t command = start_of_command(message);
  const std::size_t statement = std::min(start_of_statement(message), command);
  for (std::size_t at = 0; at < message.size(); ++at) {
    if (is_blank(message[at]) && (at < command || message[at] != ' ')) {
      pending_blank = !line.empty();
      continue;
    }
    const bool is_loose_quote = message[at] == '\'' && at < statement;
    const auto quoted = is_loose_quote ? length_of_kept_value(message, at) : 0;
    if (is_loose_quote && quoted == 0) continue;
    if (pending_blank) line += ' ';
    pending_blank = false;
    std::string text(message.substr(at, std::max<std::size_t>(quoted, 1)));
    std::replace_if(text.begin(), text.end(), is_blank, ' ');
    line += text;
    at += text.size() - 1;
  }
  return escaped(line);
}

bool is_error_envelope(const json::value& value) {
  return member_or_null(value, "Code") == "ERROR";
}

// A dry run that finds no successor is an error, too, and its details say why.
std::string failure_output(const Command& command, const Options& options, const json::value& envelope) {
  if (const auto report = command.operation != nullptr ? report_in(envelope) : std::nullopt) {
    return failed_report_lines(*command.operation, options, *report);
  }
  const auto& details = member(envelope, "Details");
  const json::object* object = details.if_object();
  const bool is_plan = options.dry_run && object != nullptr && object->contains("Verdicts");
  return is_plan ? plan_lines(details) : json::serialize(details) + "\n";
}

Failure server_failure(const Command& command, const Options& options, const json::value& envelope) {
  const json::object& object = envelope.get_object();
  const json::value* message = object.if_contains("Message");
  const json::value* details = object.if_contains("Details");
  Failure failure{
      .message = message == nullptr ? std::string("error without a message") : one_line(raw_text_of(*message)),
      .speaker = Speaker::server};
  if (details != nullptr && !details->is_null()) failure.output = failure_output(command, options, envelope);
  failure.may_be_unknown_name = details == nullptr || details->is_null();
  failure.is_output_json = failure.output.starts_with('{') || failure.output.starts_with("[{");
  return failure;
}

// The body tells which credential was refused; see http::Authenticator::refusal().
std::string_view remedy_for_401(std::string_view body, const Options& options) {
  const auto says = [body](std::string_view words) { return body.contains(words); };
  if (says("Invalid OU")) {
    return "the client certificate is missing, or its OU is not in the server's SSLValidOUs; see --cert-file";
  }
  if (says("No TLS")) return "the server requires https and a client certificate; see --cert-file";
  if (says("has no identity")) {
    return "the server needs an identity: run this as root on its host (in a rootless container: orchestrator -c), "
           "or use --token-file with a token of create-api-token; to admit everybody, set \"AuthenticationMethod\": "
           "\"none\" there";
  }
  if (says("API token") || !options.token.empty() || !options.token_file.empty()) {
    return "the API token is unknown, expired or revoked; see --token-file";
  }
  if (!options.user.empty() || options.api.contains('@')) {
    return "the user name or password is wrong; check ORCHESTRATOR_AUTH_USER and ORCHESTRATOR_AUTH_PASSWORD, or -b";
  }
  return "set ORCHESTRATOR_AUTH_USER and ORCHESTRATOR_AUTH_PASSWORD, or -b user:password";
}

std::string status_text(const HttpAnswer& answer, const Options& options) {
  std::string text = std::to_string(answer.status);
  if (!answer.reason.empty()) text += " " + answer.reason;
  if (answer.status == 401) text += " (" + std::string(remedy_for_401(answer.body, options)) + ")";
  if (answer.status == 429 && answer.body.contains("failed logins")) {
    text += " (too many wrong passwords from this address; try again in a minute)";
  }
  if (answer.status >= 300 && answer.status < 400) text += " (redirects are not followed; give the API's own URL)";
  return text;
}

// The body as it came, on its own line.
std::string with_newline(std::string body) {
  while (!body.empty() && (body.back() == '\n' || body.back() == '\r')) body.pop_back();
  return body + "\n";
}

Result<std::string> raw(const HttpAnswer& answer, const json::value& value) {
  std::string body = with_newline(answer.body);
  if (answer.status >= 200 && answer.status < 300 && !is_error_envelope(value)) return body;
  return Failure{.message = {}, .output = std::move(body), .speaker = Speaker::server};
}

}  // namespace

Failure server_error(std::string_view message, std::string output) {
  return {one_line(message), std::move(output), Speaker::server};
}

json::value json_of(const HttpAnswer& answer) {
  json::parse_options parsing;
  parsing.max_depth = deepest_json;
  parsing.allow_invalid_utf8 = true;
  boost::system::error_code error;
  return json::parse(answer.body, error, {}, parsing);
}

std::string warning_in(const Command& command, const HttpAnswer& answer) {
  if (command.effect != Effect::recovers) return {};
  const json::value value = json_of(answer);
  const bool is_warning = !is_error_envelope(value) && member_or_null(value, "HasErrors") == true;
  return is_warning ? one_line(raw_text_of(member_or_null(value, "Message"))) : "";
}

std::vector<std::string> notes_in(const Command& command, const Options& options, const HttpAnswer& answer) {
  if (command.operation == nullptr) {
    const std::string warning = warning_in(command, answer);
    return warning.empty() ? std::vector<std::string>() : std::vector{warning};
  }
  try {
    const auto report = report_in(json_of(answer));
    return report ? report_notes(*command.operation, options, *report) : std::vector<std::string>();
  } catch (const Stop& stop) {
    return {stop.failure.message};
  }
}

Result<std::string> render(const Command& command, const Options& options, const HttpAnswer& answer) {
  const bool is_success = answer.status >= 200 && answer.status < 300;
  json::parse_options parsing;
  parsing.max_depth = deepest_json;
  parsing.allow_invalid_utf8 = true;  // messages of database servers may hold any byte
  boost::system::error_code error;
  json::monotonic_resource memory;
  const json::value value = json::parse(answer.body, error, &memory, parsing);
  if (error || answer.status == 401 || (answer.status >= 300 && answer.status < 400)) {
    if (!is_success) return Failure{status_text(answer, options)};
    return Failure{"the answer is not JSON"};
  }
  if (command.output == Output::raw_json) return raw(answer, value);
  try {
    if (is_error_envelope(value)) return server_failure(command, options, value);
    if (const json::value& title = member_or_null(value, "title"); !is_success && title.is_string()) {
      auto failure = server_error(raw_text_of(title));
      failure.may_be_unknown_name = answer.status == 404;
      return failure;
    }
    if (!is_success) return Failure{status_text(answer, options)};
    return sentence_of(command, options, value);
  } catch (const Stop& stop) {
    return stop.failure;
  }
}

}  // namespace orchestrator::client
