// One cell of the matrix: a cluster in some states, with its orchestrator and its clients.
#pragma once

#include <array>
#include <list>
#include <optional>

#include "matrix/cluster.hpp"
#include "matrix/conflicting_clients.hpp"
#include "running_server.hpp"

namespace e2e::matrix {

// What an action needs of a server, and a state may take away. An action is safe, and must succeed, if no state has
// taken away anything that it needs. Otherwise it may also be refused.
enum Ability : unsigned {
  lead = 1U << 0U,        // become the master
  serve = 1U << 1U,       // become the source of another server
  follow = 1U << 2U,      // get another source, or restart replication
  step_down = 1U << 3U,   // stop being the master while it runs
  fail_over = 1U << 4U,   // take part in a failover, as the failed server or as its replica
  keep_up = 1U << 5U,     // do without the source's older binary logs
  leave = 1U << 6U,       // stop being a direct replica of the master
  obey = 1U << 7U,        // be the subject of any command
  keep_order = 1U << 8U,  // log transactions in the order of its source
  stand_by = 1U << 9U,    // be the co-master that takes no writes
  everything = ~0U,
};

using Nodes = std::set<Node*>;

struct Cell {
  explicit Cell(Cluster& servers);

  [[nodiscard]] Node& operator[](Role role) const { return *roles.at(role); }
  // The servers of the cluster that are neither dead nor frozen.
  [[nodiscard]] std::vector<Node*> living() const;
  [[nodiscard]] Node* source_of(Node& replica) const;
  // Its direct and indirect replicas.
  [[nodiscard]] Nodes below(Node& source) const;

  // Starts the clients and the orchestrator.
  void start();
  void await_writes() const;
  // Makes the orchestrator probe every server, which saves waiting for its next poll.
  void refresh() const;
  // Runs orchestrator-client LINE, in which the name of a role stands for its server.
  ProgramRun command(const std::string& line);
  // The same; throws if it fails.
  void require(const std::string& line);
  // Runs statements in a session that stays open until the states are lifted.
  void hold(Node& node, const sandbox::Account& account, const std::string& statements);
  void change_until_lifted(Node& node, const std::string& change, const std::string& inverse);
  // Ends what is temporary in the states, as an operator would, so that replicas can catch up.
  void lift_states();
  // Replaces addresses by the servers' names, which are their first roles.
  [[nodiscard]] std::string with_names(std::string text) const;

  Cluster& cluster;
  std::array<Node*, 4> roles;
  std::vector<Node*> nodes;
  RunningServer orchestrator;
  std::optional<ConflictingClients> clients;
  bool has_lost_asynchronous_master = false;  // while a state was planted
  std::string transcript;

  // What the states have planted.
  std::map<Node*, unsigned> impaired;
  Nodes members;         // of a Galera cluster or a replication group; they count as one writer
  Nodes filtered;        // may lack rows of side.orders
  Nodes barred;          // must not be promoted
  Nodes in_maintenance;  // must not be moved by a planned operation
  Nodes retired;         // need not replicate: old masters, and what was lost with them
  Nodes without_events;  // cannot be made to run the master's events
  Nodes refuses_orchestrator;
  std::list<sandbox::SqlConnection> sessions;
  std::list<sandbox::PortLease> ports;
  std::vector<std::function<void()>> lifts;
};

}  // namespace e2e::matrix
