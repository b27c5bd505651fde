// Nodes with backends of every kind come back without their log, or without what their backend kept: each is given
// everything by itself, and what it had is not lost without trace.
#include <algorithm>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "damaged_file.hpp"
#include "group_of_servers.hpp"
#include "kept_state.hpp"
#include "mariadb_servers.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::GroupOfServers;
using e2e::quoted;
using std::filesystem::path;

constexpr std::size_t in_file = 0;
constexpr std::size_t in_server = 1;
constexpr std::size_t in_memory = 2;

// Three nodes: with a file, with a database of a server, and with nothing but memory.
struct World {
  World() {
    // What the program itself asks for.
    e2e::make_backend_account(backend(), "SELECT, INSERT, DELETE, CREATE, ALTER, DROP ON orchestrator.*");
    group[in_server].configure(e2e::backend_settings(backend()));
  }

  sandbox::Server& backend() { return server.master(); }
  void write() {
    const auto tag = "t" + std::to_string(++tags);
    const auto put = group.client({"-c", "tag", "-i", backend().endpoint(), "-t", tag + "=" + tag});
    INFO(put.errors);
    REQUIRE(put.exit_status == 0);
  }
  std::string tags_at(std::size_t number) {
    return group[number].get("tags/" + backend().host() + "/" + std::to_string(backend().port())).body;
  }
  bool same_everywhere() {
    const auto kept = e2e::kept_state(group[in_file].state_file());
    return kept == e2e::kept_state(backend(), "orchestrator") &&
           (!has_memory_node || tags_at(in_memory) == tags_at(in_file));
  }
  std::size_t tables_put_away() {
    const auto found = backend().query("SHOW TABLES IN orchestrator LIKE 'without\\_log\\_%\\_tag'");
    return found.rows.size();
  }

  sandbox::Topology server{e2e::mariadb_star(1)};
  GroupOfServers group{3};
  bool has_memory_node = false;
  int tags = 0;
};

struct Loss {
  std::string name;
  std::size_t node;
  std::function<void(World&)> act;
  std::vector<std::string> said;
};

void drop_tables(World& world, const std::string& condition) {
  const auto tables = world.backend().query(
      "SELECT table_name FROM information_schema.tables WHERE table_schema = 'orchestrator' AND table_name NOT LIKE "
      "'without%' AND " +
      condition);
  REQUIRE_FALSE(tables.rows.empty());
  for (const auto& row : tables.rows) world.backend().execute("DROP TABLE orchestrator.`" + row.at(0).value() + "`");
}

void lose_log(World& world, std::size_t node) {
  REQUIRE(std::filesystem::remove_all(world.group.raft_directory(node)) > 0);
}

void damage_log(World& world, std::size_t node) {
  const auto log = world.group.raft_directory(node) / "log.db";
  e2e::cut(log.string() + "-wal", 0);
  e2e::cut(log, 0.5);
}

const std::vector<Loss> losses{
    {"the log of a node with a file",
     in_file,
     [](World& world) { lose_log(world, in_file); },
     {"has no log, so this node rejoins its group", "kept in ", ".without-log-"}},
    {"the log of a node with a server",
     in_server,
     [](World& world) { lose_log(world, in_server); },
     {"has no log, so this node rejoins its group", "kept in tables without_log_", "of mysql://keeper@"}},
    {"half of the log of a node with a server",
     in_server,
     [](World& world) { damage_log(world, in_server); },
     {"log and snapshots, which cannot be used, are kept in", "has no log, so this node rejoins its group",
      "kept in tables without_log_"}},
    {"the database", in_server, [](World& world) { world.backend().execute("DROP DATABASE orchestrator"); }, {}},
    {"all tables", in_server, [](World& world) { drop_tables(world, "1 = 1"); }, {}},
    {"all tables but that of the version",
     in_server,
     [](World& world) { drop_tables(world, "table_name <> 'schema_version'"); },
     {}},
    {"one table",
     in_server,
     [](World& world) { drop_tables(world, "table_name = 'candidate'"); },
     {"tables are missing", "`orchestrator`: candidate", "rebuilds its state from log and snapshots",
      "kept in tables without_log_"}},
    {"all that a node in memory had",
     in_memory,
     [](World& world) { lose_log(world, in_memory); },
     {"belongs to its group"}},
    {"half of the log of a node in memory",
     in_memory,
     [](World& world) { damage_log(world, in_memory); },
     {"log and snapshots, which cannot be used, are kept in", "belongs to its group"}},
};

}  // namespace

TEST_CASE("a node that lost its log, or what its backend had, gets everything from its group, whatever its backend") {
  World world;
  world.has_memory_node = true;
  auto& group = world.group;
  group[in_memory].configure({{"SQLite3DataFile", quoted(":memory:")}});
  group.start();
  REQUIRE(group[group.leader()].discover(world.backend(), 1));
  for (const bool leads : {false, true}) {
    for (const auto& loss : losses) {
      INFO(loss.name << (leads ? ", of the leader" : ", of a follower"));
      REQUIRE(world.group.let_lead(leads ? loss.node : (loss.node + 1) % 3));
      world.write();
      REQUIRE(support::wait_until([&] { return world.same_everywhere(); }, 20s));
      REQUIRE(group[loss.node].stop() == 0);
      const auto said_before = group[loss.node].log().size();
      loss.act(world);
      world.write();
      group[loss.node].start();
      CHECK(support::wait_until([&] { return group[loss.node].get("raft-health").status == 200; }, 20s));
      CHECK(support::wait_until([&] { return world.same_everywhere(); }, 20s));
      const auto said = group[loss.node].log().substr(said_before);
      CAPTURE(said);
      for (const auto& part : loss.said) CHECK(contains(said, part));
    }
  }
  // Since the database itself was lost.
  CHECK(world.tables_put_away() == 1);
}

TEST_CASE("tables that are dropped under a running node are made anew at its next start") {
  World world;
  auto& group = world.group;
  group.start();
  REQUIRE(group[group.leader()].discover(world.backend(), 1));
  REQUIRE(world.group.let_lead(in_file));
  world.write();
  drop_tables(world, "table_name <> 'schema_version'");
  world.write();
  CHECK(support::wait_until([&] { return !group[in_server].running(); }, 20s));
  group[in_server].start();
  CHECK(support::wait_until([&] { return world.same_everywhere(); }, 20s));
}

TEST_CASE("a blank node founds no group with nodes that have lost their logs, but know that there was a group") {
  World world;
  auto& group = world.group;
  group.start();
  REQUIRE(group[group.leader()].discover(world.backend(), 1));
  world.write();
  std::size_t first = 0;  // it would be the one to found a group
  for (std::size_t number = 0; number < group.size(); ++number) {
    REQUIRE(group[number].stop() == 0);
    if (group.raft_address(number) < group.raft_address(first)) first = number;
  }
  if (first == in_server) world.backend().execute("DROP DATABASE orchestrator");
  for (std::size_t number = 0; number < group.size(); ++number) {
    number == first ? group.wipe(number) : lose_log(world, number);
    group[number].start();
  }
  INFO(group[first].log());
  CHECK(support::wait_until([&] { return contains(group[first].log(), "has no group and only joins one"); }, 20s));
  CHECK(group[first].get("raft-health").status != 200);
}

TEST_CASE("nodes that all lost their logs found no group and show nothing of what they had") {
  World world;
  auto& group = world.group;
  group.start();
  REQUIRE(group[group.leader()].discover(world.backend(), 1));
  world.write();
  for (std::size_t number = 0; number < group.size(); ++number) REQUIRE(group[number].stop() == 0);
  for (std::size_t number = 0; number < group.size(); ++number) {
    lose_log(world, number);
    group[number].start();
  }
  for (std::size_t number = 0; number < group.size(); ++number) {
    INFO(group[number].log());
    CHECK(support::wait_until([&] { return contains(group[number].log(), "no group yet"); }, 20s));
    CHECK(group[number].get("raft-health").status != 200);
    CHECK_FALSE(contains(world.tags_at(number), "t1"));
  }
  CHECK(world.tables_put_away() == 1);
}
