// State machines that throw or take long, and programs that do not stop their node.
#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include "catch.hpp"
#include "consensus/asio_runtime.hpp"
#include "consensus/memory_log_store.hpp"
#include "consensus/memory_snapshot_store.hpp"
#include "consensus/node.hpp"
#include "consensus/string_state_machine.hpp"
#include "consensus/tcp_transport.hpp"
#include "orchestrator/blocking.hpp"
#include "wait_until.hpp"

namespace {

using namespace consensus;
using namespace std::chrono_literals;
using orchestrator::blocking;

struct AwkwardMachine final : StringStateMachine {
  std::string execute(std::string_view command) override {
    if (command == "throw") throw std::runtime_error("a bad command");
    if (command == "slow") {
      is_executing = true;
      outlived_node = support::wait_until([this] { return is_node_gone.load(); }, 1s);
      is_executing = false;
    }
    return "done";
  }
  [[nodiscard]] std::string save() const override { throw std::runtime_error("a bad state"); }
  Result<void> load(std::string) override { return {}; }

  std::atomic<bool> is_executing = false;
  std::atomic<bool> is_node_gone = false;
  std::atomic<bool> outlived_node = false;
};

struct AwkwardProgram {
  explicit AwkwardProgram(ApplyOn apply_on = ApplyOn::lane) {
    node = std::make_unique<Node>(NodeOptions{.name = "a", .apply_on = apply_on},
                                  NodePorts{runtime, log, snapshots, transport, machine});
    blocking(loop, node->start()).value();
    blocking(loop, node->bootstrap()).value();
  }

  boost::asio::io_context loop;
  AsioRuntime runtime{loop.get_executor()};
  MemoryLogStore log;
  MemorySnapshotStore snapshots;
  TcpTransport transport{runtime, {.group = "awkward", .listen = "127.0.0.1:0"}};
  AwkwardMachine machine;
  std::unique_ptr<Node> node;
};

}  // namespace

TEST_CASE("an exception of the state machine fails the node, and not the program") {
  AwkwardProgram program(GENERATE(ApplyOn::lane, ApplyOn::executor));
  auto& node = *program.node;
  const bool is_in_snapshot = GENERATE(false, true);
  REQUIRE(blocking(program.loop, node.propose("fine")));
  CHECK_FALSE((is_in_snapshot ? blocking(program.loop, node.take_snapshot()).has_value()
                              : blocking(program.loop, node.propose("throw")).has_value()));
  CHECK(node.status().failed ==
        make_error(Errc::state_machine_failed, is_in_snapshot ? "a bad state" : "a bad command"));
  blocking(program.loop, node.stop());
}

TEST_CASE("the destructor of a running node waits for the state machine") {
  AwkwardProgram program;
  boost::asio::co_spawn(program.loop, program.node->propose("slow"),
                        [](const std::exception_ptr&, const Result<Applied>&) {});
  while (!program.machine.is_executing) program.loop.run_for(1ms);
  program.node.reset();
  CHECK_FALSE(program.machine.is_executing);
  program.machine.is_node_gone = true;
  program.loop.run_for(50ms);
  CHECK_FALSE(program.machine.outlived_node);
}
