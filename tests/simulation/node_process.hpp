// The process of a simulated orchestrator node: an event loop on virtual time.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include "client_host.hpp"

namespace orchestrator::simulation {

// From now on the clocks, the random device and connect() of this program are those of the world, and starting a thread
// fails the run. It cannot be undone, so each run has an operating system process of its own.
void enter_virtual_system(World& world, std::uint32_t seed);

// A process that is killed or frozen is simply not run, so it never notices. It must therefore never be destroyed.
class NodeProcess : public ClientHost {
 public:
  NodeProcess(World& its_world, Host its_host) : ClientHost{its_world, its_host} {}

  // Runs its handlers until it would wait.
  void run();
  // Ends run() after the present handler.
  void suspend(Time until);
  [[nodiscard]] Time wakes_at() const { return wakes_at_; }
  void post(std::function<void()> work);
  // An exception of the task is thrown by run().
  void spawn(boost::asio::awaitable<void> task);
  // Runs soon if notice_lost_links() has posted anything.
  void wake_for_lost_links();

  boost::asio::io_context context{1};

 private:
  Time wakes_at_{};
};

}  // namespace orchestrator::simulation
