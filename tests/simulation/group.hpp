// Three orchestrator nodes with a shared store. Raft has simulators of its own, so only its guarantees are simulated.
#pragma once

#include "configuration/configuration.hpp"
#include "node_process.hpp"
#include "supervisor/state/memory_store.hpp"
#include "topology/discovery.hpp"
#include "topology/supervisor/master_monitor.hpp"

namespace orchestrator::simulation {

class Leader;

[[nodiscard]] topology::InstanceKey key_of(Host server);

struct Voter {
  Voter(World& world, Host host) : process(world, host) {}

  NodeProcess process;
  std::optional<topology::supervisor::MasterMonitor> monitor;
  std::shared_ptr<Leader> leader;  // while it believes that it leads
  Time in_quorum_at{};
  std::size_t watched_version = 0;  // of the stored topology
};

struct GroupEvents {
  std::function<void(Host, const std::string&)> on_log;
  // After each write of a supervisor. It may cause faults.
  std::function<void(const std::vector<topology::supervisor::Command>&)> on_stored;
};

class Group {
 public:
  using Pauses = std::map<std::string, topology::supervisor::Annotations::Pause>;

  Group(World& its_world, std::chrono::seconds write_alone_after, GroupEvents its_events);

  // Runs the nodes that have work, and returns when the next one will.
  Time run();
  // Holds elections. Call it with World::advance().
  void advance();
  // Starts, kills or suspends the node's process, after World::set_state().
  void follow_state(Host node);
  // To the next voter that can lead.
  void transfer_leadership();
  void back_up();
  [[nodiscard]] bool has_backup() const { return backup_.has_value(); }
  // Returns the state to the backup. No node is running.
  void restore();

  // Null unless its writes can be committed.
  [[nodiscard]] Voter* leading_voter() const;
  [[nodiscard]] Host last_leader() const { return leader_; }
  [[nodiscard]] Time elected_at() const { return elected_at_; }
  [[nodiscard]] bool can_commit(std::uint64_t term) const;

  World& world;
  GroupEvents events;
  orchestrator::Configuration configuration;
  topology::supervisor::MemoryStore store;
  std::string restoration;  // see OperationStore
  Pauses pauses;            // the memory store has none
  topology::DiscoveryMemory stored_topology;
  std::size_t topology_version = 0;
  topology::InstanceKey published;  // as the cluster's master
  std::optional<Host> stream;       // published for the reader
  Time store_delay{2};
  Time publication_delay{5};
  bool loses_next_answer = false;
  bool fails_next_record = false;  // the next write of a cluster's record is not stored

 private:
  [[nodiscard]] Voter* voter(Host node) const { return voters_.at(node - first_node); }
  [[nodiscard]] bool has_quorum(Host node) const;
  void elect(Host node);
  void hand_over_if_unfit();
  void watch_stored_masters(Voter& follower);
  boost::asio::awaitable<std::vector<topology::VoterView>> ask_voters(Host asker, topology::InstanceKey master,
                                                                      topology::mysql::Deadline deadline);

  std::deque<Voter> processes_;  // also the killed ones
  std::array<Voter*, host_count - first_node> voters_{};
  std::optional<std::tuple<topology::supervisor::MemoryStore, Pauses, topology::DiscoveryMemory>> backup_;
  Host leader_ = first_node;
  std::uint64_t term_ = 0;
  Time elected_at_{};
  Time led_at_{};
  Time fit_at_{};
};

}  // namespace orchestrator::simulation
