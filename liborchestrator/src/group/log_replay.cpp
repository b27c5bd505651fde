// Runs a consensus node that has no network, until it has applied its log.
#include "group/log_replay.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <optional>
#include <utility>

#include "consensus/asio_runtime.hpp"
#include "consensus/memory_transport.hpp"
#include "net/try.hpp"
#include "state/replicated_state.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator::group {

namespace asio = boost::asio;
using namespace consensus;

namespace {

asio::awaitable<Result<void>> apply_and_take_snapshot(Node& node, std::string command) {
  CO_TRY(co_await node.read_barrier(ReadMode::lease, TimePoint::max()));
  if (!command.empty()) {
    CO_TRY(co_await node.propose(std::move(command)));
  }
  CO_TRY(co_await node.take_snapshot());
  co_return Result<void>();
}

asio::awaitable<Result<void>> run_replay(Node& node, std::string command) {
  Result<void> done = co_await node.start();
  if (!done) co_return done;
  done = co_await apply_and_take_snapshot(node, std::move(command));
  co_await node.stop();
  co_return done;
}

}  // namespace

Result<void> replay_log(LogStore& log, SnapshotStore& snapshots, const Replay& replay) {
  std::optional<state::State> temporary;
  if (replay.state == nullptr) {
    auto database = state::open_sqlite({.file = ":memory:"});
    if (!database) return make_error(Errc::state_machine_failed, database.error().message());
    temporary.emplace(std::move(*database));
  }
  state::ReplicatedState machine(temporary ? *temporary : *replay.state);
  machine.give_up();  // an unavailable database is an error here
  asio::io_context context;
  AsioRuntime runtime(context.get_executor());
  LossyNetwork policy(runtime);
  MemoryNetwork network(runtime, policy);
  MemoryTransport transport(runtime, network, {replay.name, replay.address});
  NodeOptions options;
  options.name = replay.name;
  options.low_space_bytes = 0;
  options.core.snapshot_after_entries = options.core.snapshot_after_bytes = 0;
  Node node(std::move(options), {runtime, log, snapshots, transport, machine});
  auto done = asio::co_spawn(context, run_replay(node, replay.last_command), asio::use_future);
  context.run();
  return done.get();
}

}  // namespace orchestrator::group
