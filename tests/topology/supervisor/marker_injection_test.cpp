// Which node writes Pseudo-GTID markers.
#include <utility>

#include "catch.hpp"
#include "event_loop.hpp"
#include "sandbox_server.hpp"
#include "supervisor/state/memory_store.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {
namespace {

// An unstable store begins a new term just after each confirmation of the leadership.
struct ElectingStore : MemoryStore {
  [[nodiscard]] std::uint64_t term() const override { return is_unstable ? confirmations : 0; }
  boost::asio::awaitable<bool> still_leads() override {
    ++confirmations;
    co_return true;
  }

  bool is_unstable = false;
  std::uint64_t confirmations = 0;
};

}  // namespace

TEST_CASE("A node writes no marker once its term has ended") {
  using namespace std::chrono_literals;
  sandbox::Topology servers(test::of_flavour(sandbox::star(2)));
  const auto markers = [&] {
    return servers[0].query("SHOW GLOBAL STATUS LIKE 'Com_drop_view'").rows.at(0).at(1).value();
  };
  const auto before = markers();
  const auto account = std::make_shared<mysql::ProbeSettings>();
  account->credentials = test::credentials_of(sandbox::recovery_account());
  account->tls.mode = mysql::TlsMode::off;
  test::Loop loop;
  ElectingStore store;
  store.is_unstable = true;
  Discovery discovery(loop.executor(), {}, account, {});
  discovery.add_seed(test::key_of(servers[0]));
  discovery.add_seed(test::key_of(servers[1]));
  SupervisorPolicy policy(account);
  policy.injects_pseudo_gtid = true;
  Supervisor supervisor(loop.executor(), discovery, std::move(policy), SupervisorPorts{store});
  supervisor.lead();

  // The first attempt has ended when the second begins.
  REQUIRE(loop.wait_until([&] { return store.confirmations >= 2; }, 30s));
  CHECK(markers() == before);

  store.is_unstable = false;
  CHECK(loop.wait_until([&] { return markers() != before; }, 30s));
}

}  // namespace topology::supervisor
