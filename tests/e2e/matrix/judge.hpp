// The one judge of all cells.
#pragma once

#include "matrix/actions.hpp"
#include "matrix/reading.hpp"

namespace e2e::matrix {

// Compares what the orchestrator claims with what the servers show. It knows no state and no action by name. The first
// violation is thrown as a Fault, whose text begins with the name of the rule.
class Judge {
 public:
  struct Fault : std::runtime_error {
    using std::runtime_error::runtime_error;
  };

  // Call it when the states are planted.
  explicit Judge(Cell& cell);

  // Performs the action and checks what must hold while the states last.
  Outcome::End watch(const Action& action);
  // Lifts the states, stops the clients, and checks replication and data.
  void conclude();

  // Null after a failure that has left the cluster without one.
  [[nodiscard]] Node* writer() const { return writer_; }
  // The replicas that were left behind, with a report and a cause.
  [[nodiscard]] const Nodes& reported() const { return reported_; }

 private:
  [[nodiscard]] std::vector<Node*> writers() const;
  [[nodiscard]] std::string commit();
  void check_one_writer();
  void await_repair();
  void check_unchanged();
  void check_effect(const Action& action, Node& old_writer);
  void check_acknowledged();
  void accept_report(const Action& action, const Outcome& outcome);
  void check_replica(Node& node, const std::string& last_row);
  void check_events(const Nodes& followers);
  void check_health();
  void follow_remedy();

  Cell& cell_;
  Node* writer_ = nullptr;
  std::map<Node*, Reading> before_;
  std::map<Node*, std::set<std::string>> errant_rows_;
  std::map<std::string, std::set<std::string>> rows_of_masters_;  // by endpoint, when it was last checked
  std::set<std::string> events_;
  Nodes reported_;
  bool is_all_planned_ = true;
  bool uses_semi_sync_ = false;
  bool may_lose_ = false;  // some failure has struck without semi-sync, or in a state that impairs a failover
  int last_row_ = 1000;
};

}  // namespace e2e::matrix
