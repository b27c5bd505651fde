// Packets: MariaDB Knowledge Base, "Client/Server Protocol".
#include "replayed_fleet.hpp"

#include <fmt/format.h>
#include <sched.h>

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

#include "replayed_rows.hpp"

namespace bench {

namespace asio = boost::asio;
using asio::ip::tcp;
using namespace std::string_literals;

namespace {

constexpr std::size_t first_server_id = 1'000'000'001;  // unlike any other value in an answer
const auto ping = "\x01\x00\x00\x00\x0e"s;
const auto ping_answer = "\x07\x00\x00\x01\x00\x00\x00"s;  // its status and its count of warnings vary
const auto login_answer = "\x07\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00"s;

// Cluster 0 is the real one.
std::string address_of(const FleetShape& shape, std::size_t cluster, std::size_t member) {
  constexpr std::size_t block = 150;
  const auto network = (cluster * ((shape.members + block - 1) / block)) + (member / block);
  return fmt::format("127.{}.{}.{}", 100 + (network / block), 100 + (network % block), 101 + (member % block));
}

std::string uuid_of(std::size_t cluster, std::size_t member) {
  return fmt::format("{:08x}-0000-4000-8000-{:012x}", cluster, member);
}

sandbox::Layout recorded_layout(const FleetShape& shape) {
  auto layout = sandbox::star(3);
  layout.flavour = shape.flavour;
  for (std::size_t role = 0; role < layout.nodes.size(); ++role) {
    layout.nodes[role].address = address_of(shape, 0, role);
    layout.nodes[role].settings.push_back(fmt::format("server_id={}", first_server_id + role));
  }
  return layout;
}

// The transactions of the former masters, in the form of gtid_executed.
std::string history_of(const FleetShape& shape) {
  std::string text;
  for (std::size_t master = 0; master < shape.former_masters; ++master) {
    text += uuid_of(0, master);
    for (std::size_t interval = 0; interval <= shape.holes / shape.former_masters; ++interval) {
      text += fmt::format(":{}-{}", (interval * 1000) + 1, (interval * 1000) + 998);
    }
    text += ",\n";
  }
  return text;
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
    for (auto next = read_packet(recording.upstream); !next.starts_with(ping_answer);
         next = read_packet(recording.upstream)) {
      bytes += next;
    }
  }
  return bytes;
}

struct Copy {
  Recording& recording;
  Replacements replacements;
  std::map<std::string, std::string> answers{};  // by the client's packet
};

// Ends by an exception when the client has gone.
asio::awaitable<void> serve(tcp::socket client, Copy& copy) {
  constexpr char quit = 1;
  auto& recording = copy.recording;
  const auto* reply = &std::as_const(recording.greeting);
  for (bool is_login = true;; is_login = false) {
    co_await asio::async_write(client, asio::buffer(*reply), asio::use_awaitable);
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
    if (!is_login && !copy.answers.contains(packet)) {
      copy.answers.emplace(packet, with_replaced_values(answer(recording, packet), copy.replacements));
    }
    reply = is_login ? &login_answer : &copy.answers.at(packet);
  }
}

asio::awaitable<void> accept(tcp::acceptor listener, Copy copy) {
  for (;;) {
    auto client = co_await listener.async_accept(asio::use_awaitable);
    asio::co_spawn(listener.get_executor(), serve(std::move(client), copy), asio::detached);
  }
}

// What all copies are made from.
struct Original {
  FleetShape shape;
  sandbox::Topology& servers;
  std::vector<std::string> uuids;  // empty for MariaDB
  std::string history;

  // The master is a copy of the real master, and all other members are copies of the first real replica.
  [[nodiscard]] Replacements replacements_for(std::size_t cluster, std::size_t member) const {
    const auto source = shape.is_chain && member > 2 ? member - 1 : 0;
    const auto stand_ins = member == 0 ? std::vector<std::size_t>{0, 1, 2} : std::vector{source, member};
    Replacements all;
    for (std::size_t role = 0; role < stand_ins.size(); ++role) {
      all.parts.emplace_back(servers[role].host(), address_of(shape, cluster, stand_ins[role]));
      all.values.emplace(std::to_string(servers[role].port()), std::to_string(servers.master().port()));
      all.values.emplace(std::to_string(first_server_id + role), std::to_string(first_server_id + stand_ins[role]));
      if (!uuids.empty()) all.values.emplace(uuids[role], uuid_of(cluster, stand_ins[role]));
    }
    all.parts.emplace_back(servers.directory().filename(), fmt::format("{}-{}", cluster, member));
    if (!uuids.empty()) all.parts.emplace_back(uuids[0] + ":", history + uuid_of(cluster, 0) + ":");
    return all;
  }
};

// With a descriptor table of its own, like a separate process: it needs ten for each cluster of three.
void replay(const std::stop_token& stop, const Original& original, std::size_t first, std::size_t last,
            std::promise<void> listens) {
  ::unshare(CLONE_FILES);
  asio::io_context loop(1);
  std::deque<Recording> recordings;
  try {
    for (auto* server : {&original.servers[0], &original.servers[1]}) {
      auto& recording = recordings.emplace_back(tcp::socket(loop));
      recording.upstream.connect({asio::ip::make_address(server->host()), server->port()});
      recording.greeting = read_packet(recording.upstream);
    }
    for (auto cluster = first; cluster <= last; ++cluster) {
      for (std::size_t member = 0; member < original.shape.members; ++member) {
        const tcp::endpoint at(asio::ip::make_address(address_of(original.shape, cluster, member)),
                               original.servers.master().port());
        Copy copy{recordings[member == 0 ? 0 : 1], original.replacements_for(cluster, member)};
        asio::co_spawn(loop, accept(tcp::acceptor(loop, at), std::move(copy)), asio::detached);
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

ReplayedFleet::ReplayedFleet(const FleetShape& shape, const std::string& account)
    : shape_(shape), real_(recorded_layout(shape)), port_(real_.master().port()) {
  constexpr std::size_t clusters_of_a_thread = 1000;
  Original original{shape, real_, {}, history_of(shape)};
  // A cluster that has never had a transaction would show no GTID set.
  real_.master().execute("CREATE USER " + account);
  real_.master().execute("GRANT ALL ON *.* TO " + account);
  // A copy never shows a change, so a node would persist super_read_only again and again.
  if (shape.flavour == sandbox::Flavour::mysql) {
    real_.master().execute("REVOKE PERSIST_RO_VARIABLES_ADMIN ON *.* FROM " + account);
  }
  if (!real_.wait_caught_up(real_.master(), std::chrono::minutes(1))) {
    throw std::runtime_error("the recorded replicas do not catch up");
  }
  for (auto& server : real_.servers()) {
    server.execute("SET GLOBAL connect_timeout = 600");  // the first client's login is passed on
    if (shape.flavour == sandbox::Flavour::mysql)
      original.uuids.push_back(server.query("SELECT @@server_uuid").scalar());
  }
  for (std::size_t first = 1; first <= shape.clusters; first += clusters_of_a_thread) {
    std::promise<void> listens;
    auto has_begun = listens.get_future();
    threads_.emplace_back(replay, original, first, std::min(shape.clusters, first + clusters_of_a_thread - 1),
                          std::move(listens));
    has_begun.get();
  }
}

std::string ReplayedFleet::server(std::size_t cluster, std::size_t member) const {
  return fmt::format("{}:{}", address_of(shape_, cluster + 1, member), port_);
}

}  // namespace bench
