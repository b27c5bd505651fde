// The host from which libtopology's sessions reach the simulated servers.
#pragma once

#include <boost/asio/any_io_executor.hpp>

#include "world/world.hpp"

namespace orchestrator::simulation {

// One connection, as its client sees it.
struct Link {
  World& world;
  boost::asio::any_io_executor executor;
  std::shared_ptr<Session> session{};  // null once it is closed
  bool is_busy = false;
  Time liveness_interval{};
  std::function<void()> on_lost{};

  void close();
};

// A program that uses it has simulated sessions, and no real ones; see session.cpp.
struct ClientHost {
  // The one whose code this thread is running. Without one, no server can be reached.
  static thread_local ClientHost* current;

  // Tells idle sessions that their server has closed the connection. Returns whether it has posted anything.
  bool notice_lost_links();

  World& world;
  const Host host;
  std::vector<std::shared_ptr<Link>> links{};
};

}  // namespace orchestrator::simulation
