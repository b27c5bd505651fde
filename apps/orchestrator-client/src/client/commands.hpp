// The commands of the client, as data.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "client/failure.hpp"
#include "client/options.hpp"

namespace topology::operations {
struct OperationRow;
}

namespace orchestrator::client {

// What a command prints on standard output, made of the server's answer.
enum class Output {
  help,                 // the options and the commands; asks no server
  api_url,              // the API in use; asks no server beyond the leader search
  raw_json,             // the answer as it came
  nothing,              // no output
  details_key,          // host:port of the answer's Details
  asked_key,            // host:port of -i, once the server has accepted it
  details_keys,         // host:port of each key in the answer's Details
  details_text,         // the answer's Details, a text
  details_line,         // the same of one line
  details_line_if_any,  // the same, or no output when it is empty
  details_pairs,        // key:value of each pair in the answer's Details
  key,                  // host:port of the instance
  keys,                 // host:port of each instance, one a line
  keys_matching,        // the same, of the instances whose host:port matches the regular expression
  keys_lost,            // the same, of the instances that a recovery left behind
  keys_broken,          // the same, of the instances that have a stopped replication thread and an error
  key_if_replicating,   // host:port when both replication threads run, else no output
  key_if_stopped,       // host:port when both replication threads are stopped, else no output
  master_key,           // host:port of the instance's master; `:0` when it has none
  field,                // one field of the answer
  field_of_each,        // that field of each element, one a line
  names_and_aliases,    // name,alias of each cluster, one a line
  most_frequent_field,  // the most frequent value of that field
  text,                 // the answer, a text
  texts,                // the answer's texts, one a line
  rules,                // host:port and promotion rule of each candidate, one a line
  pool_lines,           // cluster, alias, pool and host:port of each entry between tabs, one a line
  promoted_key,         // host:port of the answer's Details, or the plan of a dry run
  successor_key,        // host:port of the SuccessorKey in the answer's Details, or the plan of a dry run
  analysis,             // host:port, cluster and code of each finding in the answer's Details, one a line
  explanation,          // what is wrong with a cluster and what would be done, for people
  recoveries,           // what was recovered, for people
  recovery_steps,       // the steps of one recovery, as a table
  readiness,            // which clusters could fail over; a failure when one could not
  what_if,              // what simulated failures lead to; a failure when a cluster would have no master
  stores,               // what the key-value stores say; a failure when one is not in step
  leader,               // the answer, a text; when it is empty there is no leader, which is a failure
  leader_hostname,      // the leader's host name, of the answer of health
  group,                // the members of the group and its findings; a failure when one is an error
  backup,               // a line about the file that the answer was written to
  message,              // the answer's Message
  keys_replicating,     // host:port of each instance whose replication threads both run
  status,               // the bracket of the instance's line in its cluster's tree
  nodes,                // host name of each node in the answer of health
  resolved_names,       // each cached host name and what it resolves to
  unresolved_names,     // each host that has a virtual name, and that name
  tokens,               // the fields of each API token between tabs
  report,               // what the operation's row says, or the plan of a dry run
  audit,                // time, type, instance and message of each entry between tabs
  proxies,              // whether each ProxySQL answers; a failure when one does not
  proxy_servers,        // the servers of each ProxySQL
  overview,             // the group and the clusters on one screen; the exit status is that of a monitoring plugin
  drained,              // the servers that can be stopped, or the plan of a dry run
  undrained,            // the servers that are in service again, or the plan of a dry run
  steps,                // what several calls have done, one a line; there is no route
  operations,           // the fields of each operation between tabs; there is no legacy route
};

enum class Effect {
  reads,
  changes,   // makes the server do something: a lost answer leaves it unknown whether it was done
  recovers,  // the same, and it may take as long as a recovery with its hooks does
};

struct Command {
  std::string_view name;
  std::string_view section;
  Effect effect;
  // The request's path below /api; empty when there is none. Placeholders: {instance} = host/port of -i; {cluster} =
  // -a, else -i as it is written; {/alias} = /alias when -a is given; {/cluster} = /cluster when either is; {/alias/} =
  // /alias/ALIAS when -a is given; {search} = -pattern, else -i; {path} = -P; {instances} = all instances of -i;
  // {owner}, {reason}, {duration}, {rule}, {tag}, {pool}, {/pool}, {hostname}, {key} and {store} are the options of
  // that name;
  // {?cluster,pool} = those that are given, as a query; {?kill} = --kill and --kill-dc; {destination} and
  // {/destination} = host/port of -d; {?recovery} = --dry-run, --accept-data-loss and --force, as a query. {seconds},
  // {binlog}, {coordinates}, {process}, {name}, {uid} and {role} are options, too. {&x} continues a query with option x
  // if it is given; {&text} = -q, else -pattern, one of which is required. {audit} = the route for -i, for -a or for
  // all. A command that makes several requests lists only its options; {servers} = -i or --dc.
  std::string_view endpoint;
  Output output;
  std::string_view field;  // for the outputs that name a field
  std::string_view summary;
  const topology::operations::OperationRow* operation = nullptr;  // set for Output::report

  [[nodiscard]] bool has(std::string_view placeholder) const noexcept {
    return endpoint.find(placeholder) != std::string_view::npos;
  }
};

std::span<const Command> commands();

// A command of the Go release that is not supported, and what to do instead.
struct UnavailableCommand {
  std::string_view name;
  std::string_view advice;
};
std::span<const UnavailableCommand> unavailable_commands();

// Finds a command by name or synonym; `slave` in a name means `replica`. The failure of an unknown one names the
// nearest.
Result<Command> find_command(std::string_view name);

// The path that the command requests with these options, encoded. Fails when a needed option is missing or malformed,
// so that nothing is sent.
Result<std::string> request_path(const Command& command, const Options& options);

// The text that selects: -pattern, else -i.
std::string_view search_text(const Options& options);

}  // namespace orchestrator::client
