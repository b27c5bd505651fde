// A master that answers and is read-only takes writes again, unless somebody else may be the master.
#include "topology/recovery/read_only_master.hpp"

#include <algorithm>

#include "engine/journaled_terms.hpp"
#include "recovery_fixture.hpp"
#include "wait_until.hpp"

namespace test {
namespace {

using topology::recovery::ReadOnlyMaster;
using topology::recovery::RecoveryEnd;
using namespace std::chrono_literals;

ReadOnlyMaster master_of(sandbox::Topology& servers) {
  ReadOnlyMaster master{.uid = "test", .key = key_of(servers.master()), .replicas = {}, .evidence = "it is read-only"};
  for (std::size_t at = 1; at < servers.servers().size(); ++at) {
    master.replicas.push_back(key_of(servers[at]));
  }
  return master;
}

RecoveryReport open(Recovery& recovery, ReadOnlyMaster master) {
  auto report = recovery.loop.run(
      topology::recovery::open_master(std::move(master), recovery_options(),
                                      {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  CHECK(recovery.journal.finished == 1);
  return report;
}

bool is_read_only(sandbox::Server& server) {
  return server.query("SELECT @@global.read_only").scalar() == "1";
}

bool was_journaled(const Recovery& recovery, Step step) {
  return std::ranges::count(recovery.journal.entries, step, &JournalEntry::step) > 0;
}

}  // namespace

TEST_CASE("A master that has restarted read-only is opened and published") {
  auto layout = of_flavour(sandbox::star(2));
  layout.nodes[0].settings = {"read-only=ON"};
  sandbox::Topology servers(layout);
  servers.master().restart();
  servers[1].kill();  // a replica that is gone is no obstacle
  REQUIRE(is_read_only(servers.master()));
  Recovery recovery;
  const auto report = open(recovery, master_of(servers));
  CHECK(report.successful());
  CHECK(report.successor == key_of(servers.master()));
  CHECK_FALSE(is_read_only(servers.master()));
  CHECK(recovery.publication.published == std::vector{key_of(servers.master())});
  CHECK(recovery.journal.entries.back().step == Step::promote);

  // As when the node that had opened it was gone before it could say so.
  auto begun = master_of(servers);
  begun.journal = recovery.journal.entries;
  Recovery next;
  CHECK(open(next, begun).successful());
  CHECK_FALSE(was_journaled(next, Step::promote));
  CHECK(next.publication.published.size() == 1);
}

TEST_CASE("A MySQL master that was shut down keeps its log as the baseline, also if the log has no checksums") {
  auto layout = of_flavour(sandbox::star(2));
  layout.nodes[0].settings = {"read-only=ON", "binlog-checksum=NONE", "sync-binlog=1"};
  sandbox::Topology servers(layout);
  servers.master().execute("CREATE DATABASE shop");
  servers.master().execute("CREATE TABLE shop.t (id INT PRIMARY KEY)");
  servers.master().execute("INSERT INTO shop.t VALUES (1)");
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  servers.master().restart();
  auto master = master_of(servers);
  master.rules = rules_of(topology::Durability::wait);
  master.holders.wait_count = 1;
  const auto options = recovery_options();
  Recovery recovery;
  const auto report = recovery.loop.run(topology::recovery::open_master(
      std::move(master), options, {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  const auto term = topology::operations::read_term(recovery.journal.entries, {});
  REQUIRE(term.number == 1);
  CHECK(term.holders.baseline.empty() == !is_mysql);  // a shutdown of MariaDB releases no commit
}

TEST_CASE("A master that lacks the history of its replicas is not opened") {
  sandbox::Topology servers(of_flavour(sandbox::star(4)));
  servers.master().execute("CREATE DATABASE early");
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  // The second server stands for one that was restored from a backup.
  sandbox::reset_replication(servers[1]);
  auto restored = master_of(servers);
  restored.key = key_of(servers[1]);
  restored.replicas = {key_of(servers[2]), key_of(servers[3])};
  SECTION("they have received more") {
    servers.master().execute("CREATE DATABASE late");
    for (const std::size_t at : {2U, 3U}) {
      REQUIRE(support::wait_until([&] { return !servers[at].query("SHOW DATABASES LIKE 'late'").empty(); }, 20s));
    }
    if (GENERATE(false, true)) {  // MySQL then forgets what it has received from where
      restored.replicas.pop_back();
      sandbox::reset_replication(servers[2]);
      sandbox::start_replication(servers[2], servers[1], {});
    }
    Recovery recovery;
    const auto report = open(recovery, restored);
    CHECK(report.end == RecoveryEnd::refused);
    CHECK_THAT(timeline(report), Catch::Contains("has received from its address"));
    CHECK(is_read_only(servers[1]));
  }
  SECTION("what they have more is from another source") {
    restored.replicas.pop_back();
    sandbox::start_replication(servers[2], servers[1],
                               {.channel = "second", .positioning = sandbox::Positioning::file_position});
    servers.master().execute("CREATE DATABASE late");
    REQUIRE(support::wait_until([&] { return !servers[2].query("SHOW DATABASES LIKE 'late'").empty(); }, 20s));
    Recovery recovery;
    CHECK(open(recovery, restored).successful());
  }
  SECTION("they have only transactions of their own") {
    for (const std::size_t at : {2U, 3U}) {
      servers[at].execute("CREATE DATABASE own");
    }
    if (is_mysql) {  // as from the server of which it is a copy
      auto session = servers[2].connect(sandbox::root_account());
      session.execute("SET gtid_next = '11111111-1111-1111-1111-111111111111:1'");
      session.execute("CREATE DATABASE inherited");
    }
    Recovery recovery;
    CHECK(open(recovery, restored).successful());
  }
}

TEST_CASE("A master is left as it is when it may not be opened") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Recovery recovery;
  CHECK(open(recovery, master_of(servers)).end == RecoveryEnd::master_is_alive);
  servers.master().execute("SET GLOBAL read_only = 1");

  SECTION("a hook refuses") {
    Recovery refused;
    refused.hooks.refusing = Step::pre_hooks;
    CHECK(open(refused, master_of(servers)).end == RecoveryEnd::refused);
    CHECK_FALSE(was_journaled(refused, Step::promote));
  }
  SECTION("the step cannot be recorded") {
    Recovery refused;
    refused.journal.refused = Step::promote;
    CHECK(open(refused, master_of(servers)).end == RecoveryEnd::failed);
  }
  SECTION("one of its replicas has been promoted") {
    sandbox::stop_replication(servers[2]);
    servers[2].execute("SET GLOBAL read_only = 0");
    Recovery refused;
    const auto report = open(refused, master_of(servers));
    CHECK(report.end == RecoveryEnd::refused);
    REQUIRE(report.errors.size() == 1);
    CHECK(report.errors.front().find(servers[2].endpoint()) != std::string::npos);
  }
  SECTION("it is a replica itself") {
    auto replica = master_of(servers);
    replica.key = key_of(servers[1]);
    replica.replicas.clear();
    Recovery refused;
    CHECK(open(refused, replica).end == RecoveryEnd::outdated);
    CHECK(is_read_only(servers[1]));
  }
  CHECK(is_read_only(servers.master()));
}

}  // namespace test
