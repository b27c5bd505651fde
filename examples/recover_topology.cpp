// Replaces a dead master by its best replica, with a journal in memory:
//   ORCHESTRATOR_USER=… ORCHESTRATOR_PASSWORD=… example_recover_topology MASTER REPLICA…
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <topology/mysql/instance_prober.hpp>
#include <topology/recovery/master_recovery.hpp>
#include <utility>
#include <vector>

namespace asio = boost::asio;
namespace recovery = topology::recovery;
using topology::Result;

namespace {

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

// The four ports of a recovery. A tool for real use keeps the journal where another run finds it.
class Ports final : public recovery::Journal,
                    public recovery::Publication,
                    public recovery::Hooks,
                    public recovery::Witness {
 public:
  asio::awaitable<Result<std::uint64_t>> claim() override { co_return 1U; }
  asio::awaitable<Result<void>> record(recovery::JournalEntry entry) override {
    journal_.push_back(std::move(entry));
    co_return Result<void>();
  }
  asio::awaitable<bool> may_act() override { co_return true; }
  asio::awaitable<Result<void>> finish(const recovery::RecoveryReport&) override { co_return Result<void>(); }
  asio::awaitable<Result<void>> publish(topology::InstanceKey successor, std::uint64_t) override {
    std::printf("the master is %s\n", successor.to_string().c_str());
    co_return Result<void>();
  }
  asio::awaitable<Result<bool>> run(recovery::Step, const recovery::RecoveryReport&) override { co_return false; }
  // Whoever starts this program has seen that the master is dead; topology::FailureDetector finds out by itself.
  asio::awaitable<topology::Judgement> look(std::chrono::steady_clock::time_point) override {
    co_return topology::Judgement{topology::FailureVerdict::dead, "the operator says so", {}};
  }

 private:
  std::vector<recovery::JournalEntry> journal_;
};

asio::awaitable<void> recover(std::vector<topology::InstanceKey> servers, int& status) {
  const auto executor = co_await asio::this_coro::executor;
  auto settings = std::make_shared<topology::mysql::ProbeSettings>();
  settings->credentials = {environment("ORCHESTRATOR_USER"), environment("ORCHESTRATOR_PASSWORD")};
  recovery::MasterFailure failure;
  failure.uid = "example";
  failure.lost.key = servers.front();
  failure.may_live = true;  // if it answers after all, it is made read-only first
  for (std::size_t at = 1; at < servers.size(); ++at) {
    topology::mysql::InstanceProber prober(executor, servers[at], settings);
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
    const auto seen = co_await prober.probe(deadline);
    if (seen.instance) {
      recovery::Contender replica;
      replica.instance = *seen.instance;
      failure.replicas.push_back(std::move(replica));
    }
  }
  recovery::RecoveryOptions options;
  options.connect_options = [settings](const topology::InstanceKey& server) {
    return topology::mysql::ConnectOptions{.server = server, .credentials = settings->credentials, .tls = {}};
  };
  Ports ports;
  const recovery::Ports all{ports, ports, ports, ports};
  const auto report = co_await recovery::recover_master(std::move(failure), std::move(options), all);
  for (const auto& step : report.steps) {
    std::printf("%7.1f ms %s %s: %s\n", static_cast<double>(step.begun_after.count()) / 1000,
                std::string(to_string(step.step)).c_str(),
                step.instance.hostname.empty() ? "" : step.instance.to_string().c_str(), step.message.c_str());
  }
  status = report.successful() ? 0 : 1;
}

}  // namespace

int main(int argc, char* argv[]) {
  std::vector<topology::InstanceKey> servers;
  for (int at = 1; at < argc; ++at) {
    auto key = topology::parse_instance_key(argv[at]);
    if (!key) {
      std::fprintf(stderr, "%s\n", key.error().message().c_str());
      return 2;
    }
    servers.push_back(std::move(*key));
  }
  if (servers.size() < 2) {
    std::fprintf(stderr, "usage: example_recover_topology MASTER REPLICA…\n");
    return 2;
  }
  int status = 1;
  asio::io_context loop(1);
  asio::co_spawn(loop, recover(std::move(servers), status), [](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
  });
  loop.run();
  return status;
}
