// Servers are replaced by those of the next version, one after the other, and back; data of an older one is upgraded.
// The next version's server is a program of its own (tests/e2e/next_version): tags have a note there.
#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "kept_state.hpp"
#include "mariadb_servers.hpp"
#include "operator.hpp"
#include "sandbox/topology.hpp"
#include "seeded_node.hpp"
#include "state/mysql/mysql_database.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::GroupOfServers;
using e2e::KeptState;

const std::string next = ORCHESTRATOR_NEXT;
const std::string present = e2e::program("orchestrator");
// The column that tags have in the next version.
const std::set<std::string> newer_columns{"note"};

sandbox::Topology one_server() {
  return sandbox::Topology(e2e::mariadb_star(1));
}

// What nobody changes while servers are replaced: all but what the operator, the leader and the nodes write.
// The group is founded in version 2, which has no operations.
KeptState untouched(KeptState state) {
  for (const char* table : {"instance", "cluster", "cluster_master", "cluster_member", "audit", "number", "group_node",
                            "topology_event", "event", "operation"}) {
    state.erase(table);
  }
  auto& tags = state["tag"];
  std::erase_if(tags, [](const std::string& row) { return !contains(row, "name=seeded"); });
  return state;
}

bool has_row(const KeptState& state, const std::string& table, const std::string& part) {
  const auto& rows = state.at(table);
  return std::any_of(rows.begin(), rows.end(), [&](const std::string& row) { return contains(row, part); });
}

// Three servers whose group had a row of every kind before they were started.
class SeededGroup {
 public:
  SeededGroup() : group(3) {
    e2e::found_group({"node0", group.raft_address(0), group.raft_directory(0)},
                     orchestrator::state::open_sqlite({.file = group[0].state_file().string()}).value());
    for (std::size_t number = 0; number < group.size(); ++number) {
      group[number].configure({{"AuditToBackendDB", "true"}});
    }
    group.start();
  }

  KeptState kept(std::size_t number) { return e2e::kept_state(group[number].state_file(), newer_columns); }
  bool same_everywhere() {
    return support::wait_until([&] { return kept(0) == kept(1) && kept(0) == kept(2); }, 20s);
  }
  bool everywhere(const std::string& table, const std::string& row) {
    return support::wait_until(
        [&] { return has_row(kept(0), table, row) && has_row(kept(1), table, row) && has_row(kept(2), table, row); },
        20s);
  }
  void restart(std::size_t number, const std::string& program) {
    REQUIRE(group[number].stop() == 0);
    group[number].use_program(program);
    group[number].start();
    REQUIRE(support::wait_until([&] { return group[number].get("raft-health").status == 200; }, 20s));
  }
  // The node loses all it has, and gets the leader's snapshot.
  void provision(std::size_t number, std::size_t leader) {
    REQUIRE(group.let_lead(leader));
    REQUIRE(group[leader].get("raft-snapshot").status == 200);
    REQUIRE(group[number].stop() == 0);
    group.wipe(number);
    group[number].start();
    const auto said = [&] {
      const auto log = group[number].log();
      return log.substr(log.rfind("orchestrator stops"));
    };
    REQUIRE(support::wait_until([&] { return contains(said(), "belongs to its group"); }, 20s));
    CHECK(contains(said(), "the state was taken from a snapshot"));
  }

  GroupOfServers group;
};

// Starts it and waits for its end; what it said.
std::string said_at_its_end(e2e::RunningServer& server) {
  try {
    server.start();
  } catch (const std::runtime_error&) {
    // It ended before it served.
  }
  CHECK(support::wait_until([&] { return !server.running(); }, 20s));
  return server.log();
}

}  // namespace

TEST_CASE("a group is upgraded one server after the other, whoever leads, under an operator who goes on working") {
  auto topology = one_server();
  SeededGroup servers;
  auto& group = servers.group;
  REQUIRE(group[group.leader()].discover(topology.master(), 1));
  const auto instance = topology.master().endpoint();
  // It was founded in version 2.
  REQUIRE(servers.everywhere("number", "name=version, value=5"));
  CHECK(servers.everywhere("topology_event", "port=" + std::to_string(topology.master().port())));
  const auto at_first = untouched(servers.kept(0));
  for (const auto& [table, rows] : at_first) {
    CAPTURE(table);
    CHECK_FALSE(rows.empty());
  }
  const auto tag = [&](std::size_t at, const std::string& text) {
    return group[at].client({"-c", "tag", "-i", instance, "-t", text}).exit_status == 0;
  };

  e2e::Operator working(group, instance);
  for (std::size_t upgraded = 0; upgraded < 2; ++upgraded) {
    CAPTURE(upgraded);
    servers.restart(upgraded, next);
    for (std::size_t leader = 0; leader < group.size(); ++leader) {
      CAPTURE(leader);
      REQUIRE(group.let_lead(leader));
      CHECK(working.makes_progress(1));
    }
    CHECK(has_row(servers.kept(0), "number", "name=version, value=5"));  // it is still the one it began with
  }
  // Of node0 and node1, which are new, and node2, which is old, each takes what the other has written.
  servers.provision(2, 0);
  servers.provision(0, 2);
  // What a new leader may not use yet is left out by all alike.
  REQUIRE(group.let_lead(1));
  REQUIRE(tag(1, "early=value;note"));
  CHECK(servers.everywhere("tag", "name=early, value=value, "));
  // The way back is open, also for a node whose tables were upgraded.
  servers.restart(1, present);
  CHECK(working.makes_progress(1));
  servers.restart(1, next);
  CHECK_FALSE(contains(group[group.leader()].log(), "goes to version 6"));

  servers.restart(2, next);
  CHECK(servers.everywhere("number", "name=version, value=6"));
  REQUIRE(tag(0, "late=value;note"));
  for (std::size_t number = 0; number < group.size(); ++number) {
    CAPTURE(number);
    CHECK(support::wait_until(
        [&] {
          return has_row(e2e::kept_state(group[number].state_file()), "tag", "name=late, value=value, note=note");
        },
        20s));
  }

  // An old program does not go on from there, whether it has its data or is given that of the group.
  const auto left = group.follower();
  REQUIRE(group[left].stop() == 0);
  group[left].use_program(present);
  const auto before = e2e::kept_state(group[left].state_file());
  const auto said = said_at_its_end(group[left]);
  CAPTURE(said);
  CHECK(contains(said,
                 "the group uses version 6 of the state, this program knows up to version 5; other nodes run "
                 "orchestrator 0.8.0-next"));
  CHECK(e2e::kept_state(group[left].state_file()) == before);
  group.wipe(left);
  const auto said_blank = said_at_its_end(group[left]);
  CAPTURE(said_blank);
  CHECK(contains(said_blank, "this program knows up to version 5"));
  CHECK(working.makes_progress(1));
  group[left].use_program(next);
  group[left].start();
  REQUIRE(group.has_members(3));

  const auto acknowledged = working.acknowledged();
  CHECK(working.failures() == std::vector<std::string>{});
  CHECK(servers.same_everywhere());
  const auto at_last = servers.kept(0);
  CHECK(untouched(at_last) == at_first);
  CHECK(has_row(at_last, "instance", "port=1, "));
  CHECK(has_row(at_last, "audit", "type=seeded"));
  for (const auto& tagged : acknowledged) {
    CAPTURE(tagged);
    const auto equals = tagged.find('=');
    CHECK(has_row(at_last, "tag", "name=" + tagged.substr(0, equals) + ", value=" + tagged.substr(equals + 1) + ", "));
  }
}

TEST_CASE("a newer program upgrades the tables it finds, and an older one does not touch them afterwards") {
  auto backend = one_server();
  auto& database_server = backend.master();
  const std::string database = "orchestrator";
  e2e::RunningServer server;
  std::function<std::unique_ptr<orchestrator::state::Database>()> open;
  std::function<KeptState(const std::set<std::string>&)> kept;
  SECTION("in an SQLite file") {
    open = [&] { return orchestrator::state::open_sqlite({.file = server.state_file().string()}).value(); };
    kept = [&](const auto& left_out) { return e2e::kept_state(server.state_file(), left_out); };
  }
  SECTION("in MariaDB") {
    e2e::make_backend_account(database_server, "ALL ON orchestrator.*");
    server.configure(e2e::backend_settings(database_server, database));
    open = [&] {
      orchestrator::state::MysqlOptions options;
      options.connect.server = {database_server.host(), database_server.port()};
      options.connect.credentials = {"keeper", "kept secret"};
      options.database = database;
      return orchestrator::state::open_mysql(options).value();
    };
    kept = [&](const auto& left_out) { return e2e::kept_state(database_server, database, left_out); };
  }
  e2e::found_group({"node", "alone", server.state_file().string() + ".raft"}, open());
  const auto before = untouched(kept(newer_columns));
  server.use_program(next);
  server.start();
  CHECK(untouched(kept(newer_columns)) == before);
  CHECK(has_row(kept({}), "tag", "value=a value, note=, "));
  CHECK(has_row(kept({}), "number", "name=version, value=6"));
  CHECK(contains(server.get("tags/127.0.0.1/1").body, "seeded=a value"));
  REQUIRE(server.stop() == 0);

  const auto after = kept({});
  server.use_program(present);
  CHECK_THROWS_WITH(server.start(), Catch::Contains("knows up to version 5"));
  CHECK(kept({}) == after);
}
