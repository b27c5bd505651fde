// Packets: MariaDB Knowledge Base, "Client/Server Protocol". Replacements keep their length, so no header changes.
#include "replayed_fleet.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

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

}  // namespace

ReplayedFleet::ReplayedFleet(std::size_t clusters, const std::string& account)
    : real_(recorded_layout()),
      master_port_(real_.master().port()),
      directory_(real_.master().directory().parent_path().filename()) {
  for (auto& server : real_.servers()) {
    server.execute("SET sql_log_bin = 0");
    server.execute("CREATE USER " + account);
    server.execute("GRANT ALL ON *.* TO " + account);
    auto& recording = recordings_.emplace_back(Recording{Socket(loop_)});
    recording.upstream.connect({asio::ip::make_address(server.host()), server.port()});
    recording.greeting = read_packet(recording.upstream);
    const auto role = recordings_.size() - 1;
    for (std::size_t cluster = 1; cluster <= clusters; ++cluster) {
      const tcp::endpoint at(asio::ip::make_address(address_of(cluster, role)), server.port());
      asio::co_spawn(loop_, accept(tcp::acceptor(loop_, at), cluster, role), asio::detached);
    }
  }
  thread_ = std::thread([this] { loop_.run(); });
}

ReplayedFleet::~ReplayedFleet() {
  loop_.stop();
  thread_.join();
}

std::string ReplayedFleet::master_path(std::size_t cluster) const {
  return address_of(cluster + 1, 0) + "/" + std::to_string(master_port_);
}

// The answer to a ping marks the end of the answer before it.
const std::string& ReplayedFleet::answer(Recording& recording, const std::string& packet) {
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

asio::awaitable<void> ReplayedFleet::accept(tcp::acceptor listener, std::size_t cluster, std::size_t role) {
  for (;;) {
    auto client = co_await listener.async_accept(asio::use_awaitable);
    asio::co_spawn(loop_, serve(std::move(client), cluster, role), asio::detached);
  }
}

// Ends by an exception when the client has gone.
asio::awaitable<void> ReplayedFleet::serve(Socket client, std::size_t cluster, std::size_t role) {
  constexpr char quit = 1;
  auto& recording = recordings_[role];
  auto directory = std::to_string(cluster);
  directory.resize(directory_.size(), '-');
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
    boost::replace_all(reply, directory_, directory);
  }
}

}  // namespace bench
