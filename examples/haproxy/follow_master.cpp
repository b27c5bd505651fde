// Points HAProxy's server mysql/master at the master that Consul names, without a reload.
//
//   follow_master CONSUL-ADDRESS KEY HAPROXY-SOCKET      127.0.0.1:8500 mysql/master/shop /run/haproxy/admin.sock
//
// The token, if Consul wants one, is in CONSUL_HTTP_TOKEN. For etcd or ZooKeeper only main() differs.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>

#include "kvstore/consul.hpp"

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

// "192.0.2.1 port 3306". The values go into a command, so nothing but an address and a number is taken.
std::optional<std::string> master_in(const std::vector<kvstore::Entry>& entries, const std::string& key) {
  std::map<std::string, std::string> values;
  for (const auto& entry : entries) values[entry.key.substr(key.size())] = entry.value;
  boost::system::error_code error;
  const auto address = asio::ip::make_address(values["/ipv4"].empty() ? values["/ipv6"] : values["/ipv4"], error);
  const auto& port = values["/port"];
  if (error || port.empty() || port.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  return address.to_string() + " port " + port;
}

// The first line of HAProxy's answer.
std::string command(const std::string& socket, const std::string& text) {
  asio::local::stream_protocol::iostream haproxy;
  haproxy.expires_after(2s);
  haproxy.connect(asio::local::stream_protocol::endpoint(socket));
  haproxy << text << '\n' << std::flush;
  std::string answer;
  return std::getline(haproxy, answer) ? answer : socket + ": " + haproxy.error().message();
}

// Sessions with the old master are ended: it may only be frozen, and take their writes later. Answers as of
// HAProxy 2.6 and 3.0.
void point_at(const std::string& socket, const std::string& master) {
  const auto answer = command(socket, "set server mysql/master addr " + master);
  if (answer.find("changed from") != std::string::npos) {
    command(socket, "shutdown sessions server mysql/master");
    command(socket, "enable server mysql/master");
    std::cout << "the master is " << master << std::endl;
  } else if (!answer.starts_with("no need to change") && !answer.starts_with("nothing changed")) {
    std::cerr << "HAProxy does not follow: " << answer << '\n';
  }
}

// HAProxy is told every few seconds also when nothing has changed, because it forgets at a restart.
asio::awaitable<void> follow(kvstore::KvStore& store, std::string key, std::string socket) {
  const auto executor = co_await asio::this_coro::executor;
  auto seen = kvstore::Revision::none;
  std::optional<std::string> master;
  while (true) {
    const auto revision = co_await store.watch(key, seen, std::chrono::steady_clock::now() + 2s);
    const auto entries = co_await store.list(key, std::chrono::steady_clock::now() + 2s);  // all five at one moment
    const auto named = entries ? master_in(*entries, key) : std::nullopt;
    if (named && master && named != master) {
      // In one line, so that hold.sh cannot let clients in between the two.
      command(socket, "shutdown sessions server mysql/master; set server mysql/master addr " + *named);
      std::cout << "the master is " << *named << '\n' << std::flush;
    }
    if (named) master = named;
    if (master) point_at(socket, *master);
    seen = revision && entries ? *revision : kvstore::Revision::none;
    if (seen == kvstore::Revision::none) {
      std::cerr << (revision ? entries.error() : revision.error()).message() << "; the master stays\n";
      asio::steady_timer pause(executor, 1s);
      co_await pause.async_wait(asio::use_awaitable);
    }
  }
}

}  // namespace

int main(int argc, char* argv[]) {
  if (argc != 4 || !kvstore::check_key(argv[2])) {
    std::cerr << "usage: follow_master CONSUL-ADDRESS KEY HAPROXY-SOCKET\n";
    return 2;
  }
  const char* token = std::getenv("CONSUL_HTTP_TOKEN");
  const auto store = kvstore::make_consul_store({.address = argv[1], .token = token == nullptr ? "" : token});
  if (!store) {
    std::cerr << store.error().message() << '\n';
    return 1;
  }
  asio::io_context context;
  auto following = asio::co_spawn(context, follow(**store, argv[2], argv[3]), asio::use_future);
  context.run();
  following.get();
}
