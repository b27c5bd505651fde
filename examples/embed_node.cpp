// Runs a whole node, which also publishes masters to a store of this program's own.
#include <algorithm>
#include <boost/asio/signal_set.hpp>
#include <fstream>
#include <iostream>
#include <kvstore/memory_store.hpp>
#include <orchestrator/node.hpp>

// Keeps the keys in memory, and copies each to a file in the working directory, such as mysql.master.billing.
struct Files final : kvstore::MemoryStoreOperations {
  Files() : MemoryStoreOperations("files") {}
  boost::asio::awaitable<kvstore::Result<void>> transact(kvstore::Transaction all, kvstore::Deadline end) override {
    for (const auto& operation : all) {
      const auto* const put = std::get_if<kvstore::Put>(&operation);
      if (put == nullptr) continue;
      auto file = put->key;
      std::ranges::replace(file, '/', '.');
      const bool is_written = (std::ofstream("new") << put->value).flush() && std::rename("new", file.c_str()) == 0;
      if (!is_written) co_return kvstore::make_error(kvstore::Errc::outcome_unknown, "cannot write " + file);
    }
    co_return co_await MemoryStoreOperations::transact(std::move(all), end);
  }
};

int main(int argc, char** argv) try {
  using orchestrator::NodeState;
  if (argc != 2) throw std::invalid_argument("usage: embed_node CONFIGURATION_FILE");
  boost::asio::io_context loop;
  boost::asio::signal_set signals(loop, SIGINT, SIGTERM);
  signals.async_wait([](const boost::system::error_code&, int) {});

  orchestrator::NodeOptions options{.stores = {std::make_shared<Files>()}};
  options.log = [](const orchestrator::LogEntry& entry) { std::clog << entry.text << '\n'; };
  options.on_state = [&loop](NodeState state) {
    if (state == NodeState::failed) loop.stop();
  };
  const auto node = orchestrator::Node::start(orchestrator::Settings::load(argv[1]).value(), options).value();
  loop.run();            // until a signal or a failure
  node->stop().value();  // hands leadership over
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
