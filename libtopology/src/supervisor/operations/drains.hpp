// Drains, undrains and retires servers, by planned operations and the notes in the clusters' records.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <set>

#include "engine/operation.hpp"
#include "supervisor/operations/planned_operations.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// What the drains of one term of leadership share. Confined to one executor.
struct Drains {
  std::shared_ptr<PlannedOperations> operations;
  Context& context;
  std::list<RunningOperation> running{};
  std::set<InstanceKey> reserved{};  // the members of the clusters in which a drain is running
  std::map<std::string, std::string, std::less<>> abort_reasons{};  // by the ids of running drains
};

// The steps of one request. In a dry run they are only reported.
class DrainRun {
 public:
  using Done = operations::Done;
  // What is still in the way; "" when nothing is. An error ends the wait.
  using Obstacle = std::function<boost::asio::awaitable<Result<std::string>>()>;

  DrainRun(Drains& shared, DrainRequest asked);
  DrainRun(const DrainRun&) = delete;
  DrainRun& operator=(const DrainRun&) = delete;
  ~DrainRun();

  // Adds them to Drains::reserved for as long as this exists.
  void reserve(std::vector<InstanceKey> servers);

  // Renews `view`. A server that does not answer keeps its last known state.
  [[nodiscard]] boost::asio::awaitable<void> probe(std::vector<InstanceKey> servers);
  // In `view`; null if it has been forgotten, or was never read.
  [[nodiscard]] const Node* find(const InstanceKey& server) const;

  // Reports a step. False in a dry run.
  bool begin(std::string step);
  [[nodiscard]] Done operate(std::string step, operations::Request operation);
  [[nodiscard]] boost::asio::awaitable<operations::Report> rehearse(operations::Request operation);
  [[nodiscard]] Done store(Command command);
  // Makes the master wait for that many semi-sync replicas. Unlike an operator's change, this leaves the record's
  // wanted count.
  [[nodiscard]] Done set_wait_count(const InstanceKey& master, std::uint32_t count);
  // Returns the last obstacle, and reports it every few seconds.
  [[nodiscard]] boost::asio::awaitable<Result<std::string>> await(Obstacle obstacle,
                                                                  operations::Clock::time_point deadline);

  Drains& drains;
  const DrainRequest request;
  const DrainOptions& options = request.options;
  FleetView view;
  DrainReport report;

 private:
  void show(std::string message);
  [[nodiscard]] Result<void> check_not_aborted() const;
  [[nodiscard]] operations::Request with_overrides(operations::Request operation) const;

  std::list<RunningOperation>::iterator progress_;
  std::vector<InstanceKey> reserved_;
};

[[nodiscard]] DrainRun::Done drain_servers(DrainRun& run);    // drain.cpp
[[nodiscard]] DrainRun::Done undrain_servers(DrainRun& run);  // undrain.cpp
[[nodiscard]] DrainRun::Done retire_servers(DrainRun& run);   // retire.cpp

}  // namespace topology::supervisor
