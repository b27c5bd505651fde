// Keeps a text in a group of one node. Each run appends to it.
#include <consensus/asio_runtime.hpp>
#include <consensus/file_snapshot_store.hpp>
#include <consensus/node.hpp>
#include <consensus/sqlite_log_store.hpp>
#include <consensus/string_state_machine.hpp>
#include <consensus/tcp_transport.hpp>
#include <iostream>
#include <orchestrator/blocking.hpp>

struct Text final : consensus::StringStateMachine {
  std::string execute(std::string_view command) override { return text += command; }
  [[nodiscard]] std::string save() const override { return text; }
  consensus::Result<void> load(std::string saved) override {
    text = std::move(saved);
    return {};
  }
  std::string text;
};

int main(int argc, char** argv) try {
  using orchestrator::blocking;
  if (argc != 4) throw std::runtime_error("usage: single_node FOLDER HOST:PORT TEXT");
  const std::filesystem::path folder = argv[1];
  boost::asio::io_context loop;
  consensus::AsioRuntime runtime(loop.get_executor(), "one");
  consensus::SqliteLogStore log({.file = folder / "log.db", .incarnation = {}, .vfs = {}, .free_bytes = {}});
  consensus::FileSnapshotStore snapshots({.folder = folder / "snapshots", .format = {}});
  consensus::TcpTransport transport(runtime, {.group = "text", .listen = argv[2]});
  Text state;
  consensus::Node node({.name = "one", .address = argv[2], .core = {}}, {runtime, log, snapshots, transport, state});

  blocking(loop, node.start()).value();
  if (node.status().blank) blocking(loop, node.bootstrap()).value();  // further nodes would call join()
  std::cout << blocking(loop, node.propose(std::string(argv[3]))).value().answer << '\n';
  blocking(loop, node.stop());
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
