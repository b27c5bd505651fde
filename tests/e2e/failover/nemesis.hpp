// Disturbs servers, nodes and the store at random, and keeps a record of it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "failover/history.hpp"
#include "failover/installation.hpp"

namespace e2e {

// All choices come from the seed; the moments are those of the machine. Prints a line for each thing that it does. Of
// each cluster it leaves two servers alone, and of the group a majority: enough for a failover at any moment.
class Nemesis {
 public:
  Nemesis(Installation& installation, std::uint64_t seed);

  // A few disturbances, one after the other; some end, others last. False when a node of the group ended by itself.
  [[nodiscard]] bool rage();
  // Kills the published master and does nothing else.
  void kill_master(DatabaseCluster& cluster);
  // Ends all of them, and returns when every process serves again.
  void heal();

  [[nodiscard]] const std::vector<Disturbance>& disturbances() const { return disturbances_; }
  // Servers that were disturbed since the latest heal().
  [[nodiscard]] const std::set<std::string>& hurt() const { return hurt_; }

 private:
  enum class Whom { master, master_under_stress, replica, node };
  struct Attack {
    Whom whom;
    Harm harm;
  };
  struct Lasting {
    std::size_t record = 0;  // in disturbances_
    std::function<void()> end;
  };

  [[nodiscard]] Attack draw();
  void strike();
  void strike_database(const Attack& attack);
  void strike_under_stress(DatabaseCluster& cluster, std::size_t master, std::size_t replica);
  void strike_node(const Attack& attack);
  void strike_server(DatabaseCluster& cluster, std::size_t number, const Attack& attack);
  void pause(std::chrono::milliseconds time);
  [[nodiscard]] std::function<void()> crash(DatabaseCluster& cluster, std::size_t number, Harm harm);
  [[nodiscard]] std::function<void()> harm_database(DatabaseCluster& cluster, std::size_t number, Harm harm);
  [[nodiscard]] std::function<void()> harm_node(std::size_t number, Harm harm);
  [[nodiscard]] std::function<void()> cut(const Network::Cut& cut);
  void note(const std::string& server, const std::string& what, Harm harm, Part part);
  void end(std::size_t lasting);
  [[nodiscard]] std::size_t leader_or(std::size_t otherwise);
  [[nodiscard]] bool all_run();
  std::size_t below(std::size_t limit) { return static_cast<std::size_t>(random_() % limit); }

  Installation& installation_;
  std::mt19937_64 random_;
  Time begun_;
  std::vector<Disturbance> disturbances_;
  std::vector<Lasting> lasting_;
  std::vector<Attack> deck_;    // still to come before any is repeated
  std::set<std::string> hurt_;  // servers that had their share since the latest heal()
};

}  // namespace e2e
