// A supervisor survives exceptions, waits for discovery, and can be shut down.
#include <boost/asio/use_awaitable.hpp>

#include "catch.hpp"
#include "event_loop.hpp"
#include "sandbox_server.hpp"
#include "supervisor/state/memory_store.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;

class ThrowingStore : public MemoryStore {
 public:
  boost::asio::awaitable<Result<void>> read(std::function<void(topology::supervisor::StoreView&)> reader) override {
    if (is_broken) {
      throw std::runtime_error("the store is broken");
    }
    return MemoryStore::read(std::move(reader));
  }

  bool is_broken = false;
};

struct Program {
  Program() {
    ports.events.on_log = [this](LogLevel level, const LogFields&, const std::string& text) {
      errors += level == LogLevel::error ? text + "\n" : "";
    };
    ports.events.on_analyzed = [this](const auto& /*findings*/, auto /*lasted*/) { ++analyses; };
    ports.events.on_recovery_ended = [this](const auto& /*finding*/, const auto& report, bool) { recovered = report; };
  }

  static std::shared_ptr<mysql::ProbeSettings> account() {
    auto settings = std::make_shared<mysql::ProbeSettings>();
    settings->credentials = test::credentials_of(sandbox::recovery_account());
    settings->tls.mode = mysql::TlsMode::off;
    return settings;
  }

  void lead() {
    SupervisorPolicy policy(account());
    policy.operations.replication_account = test::credentials_of(sandbox::replication_account());
    supervisor = std::make_unique<Supervisor>(loop.executor(), *discovery, policy, ports);
    supervisor->lead();
  }

  void supervise(sandbox::Topology& servers) {
    REQUIRE(loop.run(discovery->discover(test::key_of(servers.master()))));
    REQUIRE(loop.run(discovery->settled(test::in(20s))));
    lead();
    REQUIRE(loop.wait_until([this] { return analyses > 0; }));
  }

  boost::asio::awaitable<bool> shut_down() const {
    co_await supervisor->shutdown();
    co_return recovered.has_value();
  }

  boost::asio::awaitable<operations::Report> discover_and_run(operations::Request request) const {
    const auto seen = co_await discovery->discover(request.instance);
    REQUIRE(seen);
    const auto result = co_await supervisor->run(std::move(request));
    co_return result.report;
  }

  test::Loop loop;
  std::unique_ptr<ThrowingStore> store = std::make_unique<ThrowingStore>();
  std::unique_ptr<Discovery> discovery =
      std::make_unique<Discovery>(loop.executor(), DiscoveryPolicy(), account(), DiscoveryEvents());
  SupervisorPorts ports{*store};
  std::unique_ptr<Supervisor> supervisor;
  std::string errors;
  int analyses = 0;
  std::optional<recovery::RecoveryReport> recovered;
};

boost::asio::awaitable<Result<void>> publish_slowly(boost::asio::any_io_executor executor) {
  boost::asio::steady_timer timer(executor, 200ms);
  co_await timer.async_wait(boost::asio::use_awaitable);
  co_return Result<void>();
}

}  // namespace

TEST_CASE("An exception from on_analyzed is logged, and the master is still replaced") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(2)));
  Program program;
  program.ports.events.on_analyzed = [&](const auto& /*findings*/, auto /*lasted*/) {
    ++program.analyses;
    throw std::runtime_error("a bug");
  };
  program.supervise(servers);
  servers[0].kill();
  REQUIRE(program.loop.wait_until([&] { return program.recovered.has_value(); }));
  CHECK(program.recovered->successor == test::key_of(servers[1]));
  CHECK(servers[1].query("SELECT @@read_only").scalar() == "0");
  CHECK_THAT(program.errors, Catch::Contains("supervisor: on_analyzed failed: a bug"));
}

TEST_CASE("The analysis is restarted after an exception from the store") {
  Program program;
  program.store->is_broken = true;
  program.lead();
  REQUIRE(program.loop.wait_until([&] { return program.errors.find("analysis failed") != std::string::npos; }));
  CHECK_THAT(program.errors, Catch::Contains("the store is broken"));
  program.store->is_broken = false;
  CHECK(program.loop.wait_until([&] { return program.analyses > 0; }));
}

TEST_CASE("A shutdown finishes the running recovery, and the store may be destroyed afterwards") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(2)));
  Program program;
  bool has_begun = false;
  program.ports.events.on_recovery_begun = [&](const Finding&) { has_begun = true; };
  program.ports.publish = [&](const auto&, const auto&) { return publish_slowly(program.loop.executor()); };
  program.supervise(servers);
  servers[0].kill();
  REQUIRE(program.loop.wait_until([&] { return has_begun; }));
  REQUIRE_FALSE(program.recovered);
  const auto refused =
      program.loop.run(program.supervisor->run(operations::stop_replica(test::key_of(servers[1])))).report;
  CHECK(refused.refusal_kind == operations::RefusalKind::busy);
  CHECK(refused.error.code == Errc::busy);
  REQUIRE_FALSE(program.recovered);

  REQUIRE(program.loop.run(program.shut_down()));
  CHECK(program.recovered->successor == test::key_of(servers[1]));
  program.store.reset();
  program.loop.run(program.discovery->shutdown());
  program.discovery.reset();
  program.supervisor.reset();
  program.loop.context().restart();
  program.loop.context().poll();
  CHECK(program.loop.context().stopped());  // it has run out of work
}

TEST_CASE("A takeover directly after discover() moves every replica") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(3)));
  Program program;
  program.lead();
  const auto request = operations::takeover(test::key_of(servers[0]), test::key_of(servers[1]));
  const auto report = program.loop.run(program.discover_and_run(request));
  INFO(report.message);
  REQUIRE(report.end == operations::End::done);
  for (const std::size_t index : {0U, 2U}) {
    CHECK(servers[index].query("SHOW SLAVE STATUS").text("Master_Port") == std::to_string(servers[1].port()));
  }
  CHECK(report.warnings.empty());

  // Without a supervisor nothing waits for discovery.
  Discovery partial(program.loop.executor(), {.probing = Probing::on_request}, Program::account(), {});
  for (const std::size_t index : {1U, 0U}) {
    REQUIRE(program.loop.run(partial.discover(test::key_of(servers[index]))));
  }
  auto options = SupervisorPolicy(Program::account()).operations;
  options.replication_account = test::credentials_of(sandbox::replication_account());
  const auto back = operations::takeover(test::key_of(servers[1]), test::key_of(servers[0]));
  const auto plan = program.loop.run(operations::dry_run(back, partial.topology(), options));
  CHECK(plan.warnings ==
        std::vector{servers[2].endpoint() + " stays below " + servers[1].endpoint() + ": it has not been discovered"});
}

}  // namespace topology::supervisor
