// Nodes that listen on any free port: the group knows them by the address that their transport got.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <string>

#include "catch.hpp"
#include "consensus/asio_runtime.hpp"
#include "consensus/memory_log_store.hpp"
#include "consensus/memory_snapshot_store.hpp"
#include "consensus/node.hpp"
#include "consensus/tcp_transport.hpp"
#include "list_machine.hpp"

namespace consensus_test {
namespace {

using namespace consensus;

struct Member {
  Member(boost::asio::io_context& context, const std::string& name, std::function<void(const NodeEvent&)> on_event = {})
      : runtime(context.get_executor(), name),
        transport(runtime, {.group = "any port", .listen = "127.0.0.1:0"}),
        node({.name = name}, {runtime, log, snapshots, transport, machine}, std::move(on_event)) {}

  AsioRuntime runtime;
  MemoryLogStore log;
  MemorySnapshotStore snapshots;
  TcpTransport transport;
  ListMachine machine;
  Node node;
};

boost::asio::awaitable<void> replicate(Member& first, Member& second) {
  Result<void> done = co_await first.node.start();
  done.value();
  done = co_await first.node.bootstrap();
  done.value();
  done = co_await second.node.start();
  done.value();
  const std::string address = first.node.status().address;
  CHECK(address == first.transport.address());
  CHECK_FALSE(address.ends_with(":0"));
  done = co_await second.node.join({address});
  done.value();
  const Result<Applied> applied = co_await second.node.propose("1");
  CHECK(applied.has_value());
  co_await second.node.stop();
  co_await first.node.stop();
}

boost::asio::awaitable<void> take_snapshot_and_stop(Member& member, std::optional<Error>& failed) {
  Result<void> done = co_await member.node.start();
  done.value();
  done = co_await member.node.bootstrap();
  done.value();
  const Result<Applied> applied = co_await member.node.propose("1");
  CHECK(applied.has_value());
  const auto snapshot = co_await member.node.take_snapshot();
  CHECK(snapshot.has_value());
  const Result<Applied> later = co_await member.node.propose("2");
  CHECK_FALSE(later.has_value());
  failed = member.node.status().failed;
  co_await member.node.stop();
}

}  // namespace

TEST_CASE("nodes that listen on any free port make a group") {
  boost::asio::io_context context;
  Member first(context, "a");
  Member second(context, "b");
  std::exception_ptr thrown;
  boost::asio::co_spawn(context, replicate(first, second), [&](std::exception_ptr error) { thrown = error; });
  context.run();
  CHECK_FALSE(thrown);
}

TEST_CASE("an exception in a background task fails the node") {
  boost::asio::io_context context;
  Member member(context, "a", [](const NodeEvent& event) {
    if (std::holds_alternative<event::SnapshotPublished>(event)) throw std::runtime_error("a bug");
  });
  std::optional<Error> failed;
  boost::asio::co_spawn(context, take_snapshot_and_stop(member, failed),
                        [](const std::exception_ptr& thrown) { CHECK_FALSE(thrown); });
  context.run();
  REQUIRE(failed);
  CHECK(failed->context == "a bug");
}

}  // namespace consensus_test
