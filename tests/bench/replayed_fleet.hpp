// Many clusters that answer with the recorded protocol traffic of one real cluster.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <map>
#include <thread>

#include "sandbox/topology.hpp"

namespace bench {

// A real MariaDB master and two replicas answer each distinct statement once. Every copy then sends those bytes, with
// its own addresses and data directory in them. The copies listen on loopback addresses, and are served by one thread.
// The account that the constructor creates has no password.
class ReplayedFleet {
 public:
  ReplayedFleet(std::size_t clusters, const std::string& account);
  ReplayedFleet(const ReplayedFleet&) = delete;
  ReplayedFleet& operator=(const ReplayedFleet&) = delete;
  ~ReplayedFleet();

  // "host/port", for the route discover.
  [[nodiscard]] std::string master_path(std::size_t cluster) const;

 private:
  using Socket = boost::asio::ip::tcp::socket;
  struct Recording {
    Socket upstream;
    std::string greeting{};
    std::map<std::string, std::string> answers{};  // by the client's packet
    bool is_logged_in = false;
  };

  boost::asio::awaitable<void> accept(boost::asio::ip::tcp::acceptor listener, std::size_t cluster, std::size_t role);
  boost::asio::awaitable<void> serve(Socket client, std::size_t cluster, std::size_t role);
  [[nodiscard]] static const std::string& answer(Recording& recording, const std::string& packet);

  sandbox::Topology real_;
  std::uint16_t master_port_;
  std::string directory_;  // a part of each data directory's name
  boost::asio::io_context loop_{1};
  std::vector<Recording> recordings_;
  std::thread thread_;
};

}  // namespace bench
