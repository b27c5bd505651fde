// Hosts with networks of their own, whose packets to each other can be lost.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <vector>

namespace sandbox {

// Every pair of hosts has a cable (a veth pair) between two network namespaces. A packet that is to be lost goes to a
// link address that nobody has, so it leaves and never arrives: no reset, no ICMP, no error for the sender, and TCP
// goes on repeating it. To be made in a private network (enter_private_network), by the thread that starts the
// processes. Throws std::system_error. Not thread-safe.
class Hosts {
 public:
  explicit Hosts(std::size_t count);
  Hosts(const Hosts&) = delete;
  Hosts& operator=(const Hosts&) = delete;
  ~Hosts();

  [[nodiscard]] std::size_t count() const { return hosts_.size(); }
  [[nodiscard]] static std::string address(std::size_t host);

  // Whatever the first sends to the second is lost from now on; the other direction stays as it is.
  void lose(std::size_t from, std::size_t to);
  void deliver(std::size_t from, std::size_t to);

  using Side = std::vector<std::size_t>;
  // The same for every one of the first side and every one of the second.
  void lose_all(const Side& from, const Side& to);
  // In both directions.
  void cut(const Side& side, const Side& other_side);
  // Everything arrives again.
  void heal();

  // Processes that the calling thread starts while this lives are on that host.
  class Visit {
   public:
    Visit(const Hosts& hosts, std::size_t host);
    Visit(const Visit&) = delete;
    Visit& operator=(const Visit&) = delete;
    ~Visit();

   private:
    int home_ = -1;
  };

 private:
  struct Host {
    int network = -1;  // the namespace
    int socket = -1;   // in it
  };

  void plug(std::size_t host, std::size_t other);
  void point(std::size_t from, std::size_t to, const std::array<unsigned char, 6>& link);

  std::vector<Host> hosts_;
};

// In a private network that the test program enters for that; where the machine does not allow it, the test case is
// skipped.
[[nodiscard]] Hosts hosts_or_skip(std::size_t count);

// Where a program of a test runs: on one of these hosts or, if there are none, where the test itself does.
struct Site {
  const Hosts* hosts = nullptr;
  std::size_t number = 0;

  [[nodiscard]] std::string address() const { return hosts == nullptr ? "127.0.0.1" : Hosts::address(number); }
};

}  // namespace sandbox
