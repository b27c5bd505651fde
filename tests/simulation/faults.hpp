// Carries out the actions of a schedule.
#pragma once

#include "judge.hpp"
#include "schedule.hpp"

namespace orchestrator::simulation {

class Faults {
 public:
  Faults(Group& group, Judge& judge, std::function<void(const std::string&)> trace)
      : group_(group), world_(group.world), judge_(judge), trace_(std::move(trace)) {}

  // An action on a server that does not exist, or that is impossible in its state, is left out.
  void cause(const Action& action);
  // Ends all faults, and undoes the operator's own statements.
  void heal();
  // For the replicas whose applier has stopped with an error. The command is refused while a recovery is running.
  void start_failed_replicas();
  // Resumes the cluster, and ends the downtimes, drains and a justified block if a node leads.
  void end_holds();
  // Closes the source first.
  void promote_standby();
  // Completes the starts of processes. Call it with World::advance().
  void advance();
  [[nodiscard]] bool has_operator_acted() const { return has_operator_acted_; }
  [[nodiscard]] Time last_caused_at() const { return caused_at_; }

 private:
  using Hosts = std::vector<Host>;

  [[nodiscard]] std::optional<Host> find_host(const std::string& target) const;
  [[nodiscard]] Hosts all_hosts() const;
  // Each returns false for a verb that is not of its kind.
  bool change_hosts(const std::string& verb, const Hosts& hosts);
  bool disturb(const std::string& verb, const Hosts& hosts);
  bool run_operators_sql(const std::string& verb, Host server);
  bool disturb_data(const std::string& verb, Host server);
  void run_command(const std::string& verb, const Hosts& hosts);
  void restore();
  void promote_by_sql(Host server);
  void set_state(Host host, HostState state);
  void crash(Host server, HostState state);
  void excuse_crash(Host server);
  void start(Host host);
  void execute_on(Host server, const std::string& statements);

  Group& group_;
  World& world_;
  Judge& judge_;
  std::function<void(const std::string&)> trace_;
  std::map<Host, Time> starting_;
  std::set<Host> stopped_replicas_;
  std::map<Host, Time> shown_at_;  // when a filter or an error of the applier began
  std::map<Host, Time> relaxed_at_;
  std::set<Host> relaxed_at_start_;
  std::map<Host, Rows> unflushed_rows_;  // lost in a crash, while their GTIDs have survived
  Time caused_at_{};
  bool has_operator_acted_ = false;
};

}  // namespace orchestrator::simulation
