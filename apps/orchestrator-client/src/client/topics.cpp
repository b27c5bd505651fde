// The tables of topics and daily commands.
#include "client/topics.hpp"

#include <array>

namespace orchestrator::client {
namespace {

constexpr std::string_view about_names =
    R"(A SERVER or DESTINATION is `host`, `host:port` or `[IPv6]:port`. A short host name is enough if it is unique.
A CLUSTER is an alias, or one of the cluster's servers.

An alias can replace a server where only one fits: the failed server in `recover`, the old master in `rejoin`, and the
drained server in `undrain`. It means the master in `which-master`, `which-replicas` and `get-candidate-replica`, and as
the DESTINATION of `relocate`, `relocate-replicas` and `attach-replica`. If a server has the same name, the server is
meant. An unknown name is an error that suggests the nearest.

The Go release's form, `-c COMMAND -i SERVER -alias CLUSTER -d DESTINATION`, sends names unchanged. With both `-i` and
`-alias`, a change requires the server to be in that cluster. In a command's name, `slave` means `replica`.)";

constexpr std::string_view about_connection =
    R"(Set `ORCHESTRATOR_API` to the URLs of the nodes, separated by commas. The client finds the leader, and waits up to 5
seconds for an election. It follows no redirects and ignores `http_proxy`.

For a group that `setup` created, run `. ./client.env`. Otherwise set `ORCHESTRATOR_AUTH_USER` and
`ORCHESTRATOR_AUTH_PASSWORD`, or `ORCHESTRATOR_TOKEN`; for https, also `ORCHESTRATOR_CA_FILE`.

Unset variables are read from `/etc/profile.d/orchestrator-client.sh`, or the file in `ORCHESTRATOR_CLIENT_PROFILE`.
No shell runs it: every assignment counts, even inside an `if`, and only variables, `hostname`, `uname -n` and `whoami`
are expanded.)";

constexpr std::string_view about_scripts =
    R"(The exit status is 0 for success, including the answer "no", and 1 for an error. With `--strict`, it is 3 if an
operation changed servers and partly failed. `status` exits with 0 (OK), 1 (warning), 2 (critical) or 3 (unknown).

Results go to standard output, with control characters escaped. Errors, warnings and progress go to standard error.
The details of an error go to standard output as JSON, unless that is a terminal. At a terminal, a change prints
a sentence; in a pipe, it prints the server's name, as the Go program's client does.

`--json` prints the API's answer; a command that filters it, such as `find`, prints a list of lines. `topology` adds
`Servers`, with the source, state and lag of each. An error is `{"Code":"ERROR","Message":"..."}`.

A change is never sent twice. It is refused if it would ignore an option that selects its target, or `--dry-run`.)";

constexpr auto topic_table = std::to_array<Topic>({
    {"names", "Names", about_names},
    {"connection", "Connection", about_connection},
    {"scripts", "Scripts", about_scripts},
    {"recovery", "Recovery"},
    {"downtime", "Downtime and promotion rules"},
    {"moves", "Moving replicas"},
    {"replication", "Replication settings"},
    {"binlogs", "Binary logs and GTIDs"},
    {"cluster", "Clusters"},
    {"servers", "Servers"},
    {"discovery", "Discovery"},
    {"routing", "Key-value stores and proxies"},
    {"tagging", "Tags and pools"},
    {"nodes", "Group of nodes"},
    {"general", "General commands and tokens"},
});

constexpr auto daily_table = std::to_array<DailyCommand>({
    {"status", "Show health, problems and their remedies"},
    {"topology", "Show the replication tree"},
    {"explain", "Show what a failover would do, and why"},
    {"switchover", "Promote a replica without losing a write"},
    {"drain", "Prepare servers to stop; downtime of 24h"},
    {"undrain", "Return drained servers to service"},
    {"pause", "Suspend automatic recovery for an hour"},
    {"resume", "End the pause"},
    {"recover", "Replace a failed master now"},
    {"rejoin", "Make an old master a replica"},
    {"rebuild", "Rewind or recopy a diverged server"},
    {"relocate", "Move a replica below another server"},
    {"discover", "Start to monitor a server and its cluster"},
    {"audit-recovery", "List failovers, and whether data was lost"},
    {"audit", "List recent changes, and who made them"},
    {"retire", "Remove servers from a cluster permanently"},
    {"protect", "Turn on automatic failover"},
    {"what-if", "Predict the result of a failure"},
    {"ack-cluster-recoveries", "Allow the next automatic failover"},
    {"raft-status", "Check orchestrator's own nodes"},
});

}  // namespace

std::span<const Topic> topics() {
  return topic_table;
}

std::span<const DailyCommand> daily_commands() {
  return daily_table;
}

}  // namespace orchestrator::client
