// Drives the orchestrator of one cell.
#include "matrix/cell.hpp"

#include <algorithm>
#include <utility>

#include "matrix/reading.hpp"
#include "text.hpp"

namespace e2e::matrix {
namespace {

Settings cell_settings() {
  const auto replication = sandbox::replication_account();
  return {
      {"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
      {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
      {"ReplicationCredentialsQuery", e2e::quoted("SELECT '" + replication.name + "', '" + replication.password + "'")},
      {"RecoverMasterClusterFilters", R"(["*"])"},
      {"RecoverIntermediateMasterClusterFilters", R"(["*"])"},
      {"PseudoGTIDPattern", R"("matrix_marker")"},
      {"RebuildProcesses", R"(["touch copying; while test -e copying; do sleep 0.05; done"])"},
      {"RescueProcesses", R"(["test ! -e donor || sh donor start {failedHost} {rescueBinlogFile}"])"},
      // Shorter than the defaults, because many cells wait for them.
      {"MySQLDiscoveryReadTimeoutSeconds", "2"},
      {"ReasonableMaintenanceReplicationLagSeconds", "3"}};
}

}  // namespace

Cell::Cell(Cluster& servers)
    : cluster(servers),
      roles{&servers[master], &servers[candidate], &servers[sibling], &servers[leaf]},
      nodes(roles.begin(), roles.end()),
      orchestrator(cell_settings()) {}

std::vector<Node*> Cell::living() const {
  auto result = nodes;
  std::erase_if(result, [](Node* node) { return node->is_frozen || !node->running(); });
  return result;
}

Node* Cell::source_of(Node& replica) const {
  const auto found = std::ranges::find(nodes, read(replica).source, &Node::endpoint);
  return found == nodes.end() ? nullptr : *found;
}

Nodes Cell::below(Node& source) const {
  std::map<Node*, Node*> sources;
  for (auto* node : living()) {
    const auto now = read(*node);
    if (now.is_started || !now.is_writable) sources[node] = source_of(*node);  // else an old channel of a master
  }
  Nodes found{&source};
  for (std::size_t depth = 0; depth < nodes.size(); ++depth) {
    for (const auto& [replica, its_source] : sources) {
      if (found.contains(its_source)) found.insert(replica);
    }
  }
  found.erase(&source);
  return found;
}

void Cell::start() {
  for (const auto role : {candidate, sibling, leaf}) {
    await("replication runs", [&] { return sandbox::replication_runs((*this)[role]); });
  }
  (*this)[master].run_logged("DROP VIEW IF EXISTS app.matrix_marker_1");
  // The clients try the servers in turn, so they find any that takes writes.
  clients.emplace(
      ConflictingClients::Options{.find_master =
                                      [servers = nodes] {
                                        thread_local std::size_t attempts = 0;
                                        while (servers[attempts % servers.size()]->is_unguarded) ++attempts;
                                        return servers[attempts++ % servers.size()]->endpoint();
                                      },
                                  .lock_time = nodes.front()->is_mysql() ? 30ms : 15ms,  // MySQL needs more CPU
                                  .full_speed_for = 1500ms});
  orchestrator.start();
  await_writes();
  await("the cluster is discovered", [&] {
    refresh();
    return occurrences(orchestrator.get("all-instances").body, R"("IsLastCheckValid":true)") >= nodes.size();
  });
}

void Cell::await_writes() const {
  if (!clients->make_progress(5, 20s)) throw std::runtime_error("the clients cannot commit");
}

void Cell::refresh() const {
  for (const auto* node : living()) {
    static_cast<void>(orchestrator.get("discover/" + node->host() + "/" + std::to_string(node->port())));
  }
}

ProgramRun Cell::command(const std::string& line) {
  ProgramCall call{{program("orchestrator-client")}, {{"ORCHESTRATOR_API", orchestrator.url()}}, 120s};
  transcript += "$";
  for (const auto& word : split(line, ' ')) {
    const auto role = static_cast<std::size_t>(std::ranges::find(role_names, word) - role_names.begin());
    transcript += " " + call.command.emplace_back(role < roles.size() ? roles.at(role)->endpoint() : word);
  }
  auto result = run(call);
  transcript += "\n" + result.output + result.errors + "status " + std::to_string(result.exit_status) + " after " +
                std::to_string(result.duration.count()) + " ms\n";
  return result;
}

void Cell::require(const std::string& line) {
  const auto result = command(line);
  if (result.exit_status != 0) throw std::runtime_error(line + ": " + result.errors);
}

void Cell::hold(Node& node, const sandbox::Account& account, const std::string& statements) {
  auto& session = sessions.emplace_back(node.connect(account));
  for (const auto& statement : split(statements, ';')) session.execute(statement);
}

void Cell::change_until_lifted(Node& node, const std::string& change, const std::string& inverse) {
  node.override_read_only(change);
  lifts.emplace_back([inverse, &node] { node.override_read_only(inverse); });
}

void Cell::lift_states() {
  sessions.clear();
  for (const auto& lift : std::exchange(lifts, {})) {
    try {
      lift();
    } catch (const sandbox::SqlError& error) {  // the server is dead, or has another role
      transcript += std::string("not lifted: ") + error.what() + "\n";
    }
  }
}

std::string Cell::with_names(std::string text) const {
  for (const auto* node : nodes) {
    const auto endpoint = node->endpoint();
    for (auto at = text.find(endpoint); at != std::string::npos; at = text.find(endpoint, at)) {
      text.replace(at, endpoint.size(), "<" + node->name() + ">");
    }
  }
  return text;
}

}  // namespace e2e::matrix
