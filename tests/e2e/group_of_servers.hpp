// Real orchestrator servers that are one Raft group.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "running_server.hpp"

namespace e2e {

class GroupOfServers {
 public:
  // Configured, not started. Settings are beside those that every test has. With hosts, each server is on the one of
  // its number.
  explicit GroupOfServers(std::size_t count, const Settings& settings = {}, const sandbox::Hosts* hosts = nullptr);

  // Starts all and waits until they are one group whose members all hear of each other and reach the leader.
  void start(const std::vector<std::string>& launcher = {});
  [[nodiscard]] RunningServer& operator[](std::size_t number) { return *nodes_.at(number).server; }
  [[nodiscard]] std::size_t size() const { return nodes_.size(); }
  // Where it serves HTTP.
  [[nodiscard]] std::uint16_t port(std::size_t number) const { return nodes_.at(number).server->port(); }
  [[nodiscard]] std::string raft_address(std::size_t number) const;
  [[nodiscard]] std::filesystem::path raft_directory(std::size_t number) const;
  // One more that joins through any of the others; configured, not started. A running member admits it.
  std::size_t add(const Settings& settings = {});
  // The same, but no member is told.
  std::size_t add_stranger(const Settings& settings = {});
  // The node answers at another address from its next start on.
  void move(std::size_t number);
  // The same for all, whose RaftNodes then lists the new addresses.
  void move_all();
  // Kills those that run.
  void kill_all();
  // Runs the program orchestrator with the node's configuration and these arguments.
  [[nodiscard]] ProgramRun command(std::size_t number, const std::vector<std::string>& arguments) const;
  // Removes everything that the stopped node has on disk.
  void wipe(std::size_t number);

  // The running one that leads, once exactly one says so; nothing within 20 s throws.
  [[nodiscard]] std::size_t leader();
  [[nodiscard]] std::size_t follower();
  // Whether within 20 s so many members hear of each other, as the leader sees it.
  [[nodiscard]] bool has_members(std::size_t count);
  // Whether within 20 s exactly one of these leads; nothing is asked of the others.
  [[nodiscard]] bool leads_among(const std::vector<std::size_t>& numbers);
  // Whether within 30 s this one leads. A transfer to a node that has just come back may fail for want of a connection,
  // so the leader is asked again, as people do.
  [[nodiscard]] bool let_lead(std::size_t number);
  // orchestrator-client with the API of every node.
  [[nodiscard]] ProgramRun client(const std::vector<std::string>& arguments,
                                  std::chrono::milliseconds limit = std::chrono::seconds(20)) const;

 private:
  struct Node {
    std::unique_ptr<RunningServer> server;
    std::unique_ptr<sandbox::PortLease> raft_port;
  };
  Node make_node(const Settings& settings) const;
  [[nodiscard]] std::vector<std::size_t> leaders_among(const std::vector<std::size_t>& numbers);
  void configure(std::size_t number, const std::vector<std::string>& nodes, const std::vector<std::string>& join);

  const sandbox::Hosts* hosts_;
  std::vector<Node> nodes_;
};

}  // namespace e2e
