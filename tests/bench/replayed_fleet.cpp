// Packets: MariaDB Knowledge Base, "Client/Server Protocol". Replacements keep their length, so no header changes.
#include "replayed_fleet.hpp"

#include <sched.h>

#include <boost/algorithm/string/replace.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <deque>
#include <future>
#include <map>

namespace bench {

namespace asio = boost::asio;
using asio::ip::tcp;
using namespace std::string_literals;

namespace {

constexpr std::size_t header_size = 4;
const auto ping = "\x01\x00\x00\x00\x0e"s;
const auto ping_answer = "\x07\x00\x00\x01\x00\x00\x00\x02\x00\x00\x00"s;
const auto login_answer = "\x07\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00"s;

// Cluster 0 is the real one.
std::string network_of(std::size_t cluster) {
  return "127." + std::to_string(100 + cluster / 150) + "." + std::to_string(100 + cluster % 150) + ".";
}

std::string address_of(std::size_t cluster, std::size_t role) {
  return network_of(cluster) + std::to_string(101 + role);
}

sandbox::Layout recorded_layout() {
  auto layout = sandbox::star(3);
  for (std::size_t role = 0; role < layout.nodes.size(); ++role) {
    layout.nodes[role].address = address_of(0, role);
  }
  return layout;
}

std::size_t payload_size(const std::string& packet) {
  const auto byte = [&](std::size_t at) { return std::size_t{static_cast<unsigned char>(packet[at])}; };
  return byte(0) | byte(1) << 8U | byte(2) << 16U;
}

std::string read_packet(tcp::socket& socket) {
  std::string packet(header_size, '\0');
  asio::read(socket, asio::buffer(packet));
  packet.resize(header_size + payload_size(packet));
  asio::read(socket, asio::buffer(packet) + header_size);
  return packet;
}

struct Recording {
  tcp::socket upstream;
  std::string directory;  // a part of each data directory's name
  std::string greeting{};
  std::map<std::string, std::string> answers{};  // by the client's packet
  bool is_logged_in = false;
};

// The answer to a ping marks the end of the answer before it.
const std::string& answer(Recording& recording, const std::string& packet) {
  auto& bytes = recording.answers[packet];
  if (bytes.empty()) {
    asio::write(recording.upstream, asio::buffer(packet + ping));
    bytes = read_packet(recording.upstream);
    for (auto next = read_packet(recording.upstream); next != ping_answer; next = read_packet(recording.upstream)) {
      bytes += next;
    }
  }
  return bytes;
}

// Ends by an exception when the client has gone.
asio::awaitable<void> serve(tcp::socket client, std::size_t cluster, Recording& recording) {
  constexpr char quit = 1;
  auto directory = std::to_string(cluster);
  directory.resize(recording.directory.size(), '-');
  auto reply = recording.greeting;
  for (bool is_login = true;; is_login = false) {
    co_await asio::async_write(client, asio::buffer(reply), asio::use_awaitable);
    std::string packet(header_size, '\0');
    co_await asio::async_read(client, asio::buffer(packet), asio::use_awaitable);
    packet.resize(header_size + payload_size(packet));
    co_await asio::async_read(client, asio::buffer(packet) + header_size, asio::use_awaitable);
    if (is_login && !std::exchange(recording.is_logged_in, true)) {
      asio::write(recording.upstream, asio::buffer(packet));
      read_packet(recording.upstream);
    }
    if (!is_login && packet[header_size] == quit) {
      co_return;
    }
    reply = is_login ? login_answer : answer(recording, packet);
    boost::replace_all(reply, network_of(0), network_of(cluster));
    boost::replace_all(reply, recording.directory, directory);
  }
}

asio::awaitable<void> accept(tcp::acceptor listener, std::size_t cluster, Recording& recording) {
  for (;;) {
    auto client = co_await listener.async_accept(asio::use_awaitable);
    asio::co_spawn(listener.get_executor(), serve(std::move(client), cluster, recording), asio::detached);
  }
}

// With a descriptor table of its own, like a separate process: it needs ten for each cluster.
void replay(const std::stop_token& stop, sandbox::Topology& real, std::size_t first, std::size_t last,
            std::promise<void> listens) {
  ::unshare(CLONE_FILES);
  asio::io_context loop(1);
  std::deque<Recording> recordings;
  try {
    for (auto& server : real.servers()) {
      auto& recording =
          recordings.emplace_back(Recording{tcp::socket(loop), server.directory().parent_path().filename()});
      recording.upstream.connect({asio::ip::make_address(server.host()), server.port()});
      recording.greeting = read_packet(recording.upstream);
      for (auto cluster = first; cluster <= last; ++cluster) {
        const tcp::endpoint at(asio::ip::make_address(address_of(cluster, recordings.size() - 1)), server.port());
        asio::co_spawn(loop, accept(tcp::acceptor(loop, at), cluster, recording), asio::detached);
      }
    }
  } catch (const std::exception&) {
    listens.set_exception(std::current_exception());
    return;
  }
  listens.set_value();
  while (!stop.stop_requested()) {
    loop.run_for(std::chrono::milliseconds(200));
  }
}

}  // namespace

ReplayedFleet::ReplayedFleet(std::size_t clusters, const std::string& account)
    : real_(recorded_layout()), master_port_(real_.master().port()) {
  constexpr std::size_t clusters_of_a_thread = 1000;
  for (auto& server : real_.servers()) {
    server.execute("SET sql_log_bin = 0");
    server.execute("SET GLOBAL connect_timeout = 600");  // the first client's login is passed on
    server.execute("CREATE USER " + account);
    server.execute("GRANT ALL ON *.* TO " + account);
  }
  for (std::size_t first = 1; first <= clusters; first += clusters_of_a_thread) {
    std::promise<void> listens;
    auto has_begun = listens.get_future();
    threads_.emplace_back(replay, std::ref(real_), first, std::min(clusters, first + clusters_of_a_thread - 1),
                          std::move(listens));
    has_begun.get();
  }
}

std::string ReplayedFleet::master(std::size_t cluster) const {
  return address_of(cluster + 1, 0) + ":" + std::to_string(master_port_);
}

}  // namespace bench
