// The process of a simulated orchestrator node: an event loop on virtual time.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include "world/world.hpp"

namespace simulation {

// From now on the clocks, the random device and connect() of this program are those of the world, and starting a thread
// fails the run. It cannot be undone, so each run has an operating system process of its own.
void enter_virtual_system(World& world, std::uint32_t seed);

// One connection, as its client sees it.
struct Link {
  std::shared_ptr<Session> session{};  // null once it is closed
  bool is_busy = false;
  Time liveness_interval{};
  std::function<void()> on_lost{};

  void close();
};

// A process that is killed or frozen is simply not run, so it never notices. It must therefore never be destroyed.
class NodeProcess {
 public:
  NodeProcess(World& its_world, Host its_host) : world(its_world), host(its_host) {}

  // The one whose code is running.
  [[nodiscard]] static NodeProcess& current();

  // Runs its handlers until it would wait.
  void run();
  // Ends run() after the present handler.
  void suspend(Time until);
  [[nodiscard]] Time wakes_at() const { return wakes_at_; }
  void post(std::function<void()> work);
  // An exception of the task is thrown by run().
  void spawn(boost::asio::awaitable<void> task);
  // Tells idle sessions that their server has closed the connection.
  void notice_lost_links();

  World& world;
  const Host host;
  boost::asio::io_context context{1};
  std::vector<std::shared_ptr<Link>> links;

 private:
  Time wakes_at_{};
};

}  // namespace simulation
