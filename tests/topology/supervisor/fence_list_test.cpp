// When a supervisor counts a master as replaced.
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "catch.hpp"
#include "event_loop.hpp"
#include "policy/deposed_master.hpp"
#include "sandbox_server.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;

struct Supervised {
  Supervised() {
    ports.events.on_analyzed = [this](const auto& /*findings*/, auto /*lasted*/) { ++analyses; };
  }

  static std::shared_ptr<mysql::ProbeSettings> account() {
    auto settings = std::make_shared<mysql::ProbeSettings>();
    settings->credentials = test::credentials_of(sandbox::recovery_account());
    settings->tls.mode = mysql::TlsMode::off;
    return settings;
  }

  void apply(const Command& command) { REQUIRE(loop.run(store->apply({command}))); }

  void lead() {
    supervisor.emplace(loop.executor(), discovery, SupervisorPolicy(account()), ports).lead();
    REQUIRE(loop.wait_until([this] { return analyses > 0; }));
  }

  void force_failover(const InstanceKey& master, const InstanceKey& replica) {
    discovery.add_seed(master);
    discovery.add_seed(replica);
    REQUIRE(loop.wait_until([&] {
      const auto topology = discovery.topology();
      return topology->nodes().size() == 2 && topology->clusters().size() == 1 &&
             std::ranges::all_of(topology->nodes(), &Node::instance);
    }));
    lead();
    const RecoveryOrder order{.command = "force-master-failover", .may_live = true};
    REQUIRE(loop.run(supervisor->recover(master, order)).value().successor == replica);
  }

  // Returns when an analysis has run after the server was seen read-only.
  boost::asio::awaitable<Result<void>> await_read_only(InstanceKey server) {
    boost::asio::steady_timer timer(loop.executor());
    for (int last_before = analyses; analyses == last_before || !is_read_only(server);) {
      last_before = is_read_only(server) ? last_before : analyses;
      discovery.discover_later(server);
      timer.expires_after(20ms);
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
    was_replaced = supervisor->is_replaced(server);
    co_return Result<void>();
  }

  [[nodiscard]] bool is_read_only(const InstanceKey& server) {
    const auto topology = discovery.topology();
    return topology->node(topology->find(server).value()).instance()->read_only;
  }

  test::Loop loop;
  std::unique_ptr<OperationStore> store = make_memory_store();
  Discovery discovery{loop.executor(), {}, account(), {}};
  SupervisorPorts ports{*store};
  std::optional<Supervisor> supervisor;
  int analyses = 0;
  bool was_replaced = false;
};

}  // namespace

TEST_CASE("A new leader knows a replaced master for as long as it is fenced, and one that has rejoined for a day") {
  const auto age = GENERATE(1h, 48h);
  const bool has_rejoined = GENERATE(false, true);
  CAPTURE(age.count(), has_rejoined);
  Supervised fleet;
  Recovery recovery{.uid = "a", .key = {"db1", 3306}, .cluster_id = "shop", .started_at = stored_now() - age};
  recovery.type = "MasterRecovery";
  fleet.apply(ClaimRecovery{recovery});
  recovery = fleet.loop.run(fleet.store->ask([](StoreView& view) { return view.recoveries({}); })).value().at(0);
  recovery.successful = true;
  recovery.successor = {"db2", 3306};
  recovery.ended_at = recovery.started_at + 1s;
  fleet.apply(UpdateRecovery{recovery});
  if (has_rejoined) {
    fleet.apply(RecordRecoveryStep{settlement_remark({recovery.key, recovery.uid}, Settlement::rejoined, "")});
  }
  fleet.lead();
  CHECK(fleet.supervisor->is_replaced(recovery.key) == (!has_rejoined || age < 24h));
  CHECK(fleet.supervisor->successor_of(recovery.key).has_value() == !has_rejoined);
  CHECK_FALSE(fleet.supervisor->is_replaced(recovery.successor));
}

TEST_CASE("While the recovery runs the old master is being replaced, whatever it looks like") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(2)));
  const auto master = test::key_of(servers[0]);
  const auto replica = test::key_of(servers[1]);
  Supervised fleet;
  fleet.ports.publish = [&](const std::string&, const InstanceKey&) { return fleet.await_read_only(master); };
  fleet.force_failover(master, replica);
  CHECK(fleet.was_replaced);

  CHECK(fleet.loop.wait_until([&] { return !fleet.supervisor->is_replaced(master); }));
  CHECK(fleet.supervisor->successor_of(master) == replica);
}

TEST_CASE("A fence counts once our earlier sessions have ended, and spares other users of the account") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(2)));
  const auto account = sandbox::recovery_account();
  servers[0].execute("CREATE DATABASE app");
  servers[0].execute("CREATE TABLE app.pending (id INT PRIMARY KEY) ENGINE = InnoDB");
  servers[0].execute("GRANT ALL ON app.* TO " + account.name);
  Supervised fleet;
  auto other = servers[0].connect(account);
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  const auto earlier =
      fleet.loop
          .run(mysql::ServerControl::connect(fleet.loop.executor(), test::options_for(servers[0], account), deadline))
          .value();
  // The rollback keeps the session listed after its KILL.
  for (const auto* const statement : {"BEGIN", "INSERT INTO app.pending SELECT seq FROM app.seq_1_to_200000"}) {
    REQUIRE(fleet.loop.run(earlier->select(statement, statement, deadline)));
  }
  const auto listing =
      "SELECT 1 FROM information_schema.processlist WHERE ID = " + std::to_string(earlier->connection_id());
  std::optional<bool> had_ended;
  fleet.ports.events.on_log = [&](LogLevel, const LogFields&, const std::string& text) {
    if (!had_ended && text.ends_with("answers and is read-only")) {
      had_ended = servers[0].query(listing).empty();
    }
  };
  fleet.force_failover(test::key_of(servers[0]), test::key_of(servers[1]));
  REQUIRE(fleet.loop.wait_until([&] { return had_ended.has_value(); }));
  CHECK(*had_ended);
  CHECK(other.alive());
}

}  // namespace topology::supervisor
