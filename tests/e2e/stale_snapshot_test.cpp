// A node comes back with an old snapshot to a group whose logs no longer reach back to it; then all are restarted and
// lead in turn: nothing that was found or said is forgotten.
#include <algorithm>
#include <array>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "catch.hpp"
#include "compacted_log.hpp"
#include "group_of_servers.hpp"
#include "kept_state.hpp"
#include "mariadb_servers.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "seeded_node.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::GroupOfServers;
using e2e::KeptState;
using e2e::quoted;

// What changes with each look at an instance.
const std::set<std::string> volatile_columns{"last_seen", "record"};
constexpr std::size_t nodes = 3;

std::string path_of(const sandbox::Server& server) {
  return "/" + server.host() + "/" + std::to_string(server.port());
}

sandbox::Topology servers(std::size_t count) {
  static_cast<void>(sandbox::found_or_skip(sandbox::find_mariadb()));
  auto layout = sandbox::star(count);
  layout.flavour = sandbox::Flavour::mariadb;
  return sandbox::Topology(layout);
}

// For probing: the masters are not watched here.
std::size_t connections_to(sandbox::Server& server) {
  return std::stoul(server
                        .query("SELECT COUNT(*) FROM information_schema.processlist WHERE user = '" +
                               sandbox::topology_account().name + "'")
                        .rows.at(0)
                        .at(0)
                        .value());
}

// Rows that only one of them has, for people.
std::vector<std::string> differences(const KeptState& expected, const KeptState& found) {
  std::vector<std::string> lines;
  const auto add_missing = [&](const KeptState& from, const KeptState& in, const char* what) {
    for (const auto& [table, rows] : from) {
      const auto other = in.find(table);
      for (const auto& row : rows) {
        const bool there = other != in.end() && std::binary_search(other->second.begin(), other->second.end(), row);
        if (!there) lines.push_back(table + what + row);
      }
    }
  };
  add_missing(expected, found, " has not: ");
  // The leader adds events whenever it notices a change, so later ones are allowed.
  auto without_events = found;
  without_events.erase("event");
  add_missing(without_events, expected, " has beside: ");
  return lines;
}

// A tree of three and the server that keeps a backend; node0 keeps its state in an SQLite file, node1 in MariaDB, node2
// in memory. The group had a row of every kind before it was started.
class World {
 public:
  World()
      : topology(servers(3)),
        backend(servers(1)),
        group(nodes, {{"AuditToBackendDB", "true"}, {"RecoveryIgnoreHostnameFilters", R"(["."])"}}) {
    e2e::make_backend_account(keeper(), "ALL ON orchestrator.*");
    e2e::found_group({"node0", group.raft_address(0), group.raft_directory(0)},
                     orchestrator::state::open_sqlite({.file = group[0].state_file().string()}).value());
    group[1].configure(e2e::backend_settings(keeper()));
    group[2].configure({{"SQLite3DataFile", quoted(":memory:")}});
    group.start();
    find(topology.master(), 3);
    // The group was founded in version 2; its history begins once the leader has raised that.
    REQUIRE(support::wait_until([&] { return kept(0).at("topology_event").size() >= 3; }, 20s));
  }

  sandbox::Server& keeper() { return backend.master(); }

  // What the node has, for one whose backend can be looked into.
  KeptState kept(std::size_t number) {
    auto state = number == 1 ? e2e::kept_state(keeper(), "orchestrator", volatile_columns)
                             : e2e::kept_state(group[number].state_file(), volatile_columns);
    // The test makes each node lead in order to ask it, and that is audited.
    std::erase_if(state["audit"], [](const std::string& row) { return contains(row, "type=raft-yield,"); });
    std::erase_if(state["number"], [](const std::string& row) { return contains(row, "name=latest_id.audit,"); });
    // These change with each event.
    std::erase_if(state["number"], [](const std::string& row) { return contains(row, "name=latest_id.event,"); });
    state.erase("cluster_master");
    state.erase("cluster_member");
    return state;
  }
  // Comes back when everything is recorded, not only seen.
  void find(const sandbox::Server& server, std::size_t instances) {
    REQUIRE(group[group.leader()].discover(server, instances));
    tell("discover" + path_of(server));
  }
  void move_below(sandbox::Server& replica, const sandbox::Server& source) {
    replica.execute("STOP SLAVE");
    replica.execute("CHANGE MASTER TO MASTER_PORT=" + std::to_string(source.port()));
    replica.execute("START SLAVE");
    const auto replicates = [&] { return replica.query("SHOW STATUS LIKE 'Slave_running'").rows.at(0).at(1) == "ON"; };
    REQUIRE(support::wait_until(replicates, 20s));
    const auto is_shown = [&] {
      tell("discover" + path_of(replica));
      return contains(group[group.leader()].get("topology" + path_of(source)).body, "  + " + replica.endpoint());
    };
    REQUIRE(support::wait_until(is_shown, 20s));
  }
  void tell(const std::string& what) {
    const auto reply = group[group.leader()].get(what);
    CAPTURE(what, reply.body);
    REQUIRE(reply.status == 200);
  }
  void restart(std::size_t number) {
    REQUIRE(group[number].stop() == 0);
    group[number].start();
    REQUIRE(is_healthy(number));
  }
  bool is_healthy(std::size_t number) {
    return support::wait_until([&] { return group[number].get("raft-health").status == 200; }, 20s, 5ms);
  }
  // What it says as the leader, by route; without how far replicas are behind.
  KeptState shown(std::size_t number) {
    std::vector<std::string> routes{"tags/127.0.0.1/1", "audit/instance" + path_of(topology.at("node2")),
                                    "cluster-pool-instances", "check-global-recoveries"};
    for (const auto& server : topology.servers()) routes.push_back("tags" + path_of(server));
    routes.push_back("in-maintenance" + path_of(topology.at("node2")));
    routes.push_back("topology" + path_of(topology.master()));
    routes.push_back("topology" + path_of(keeper()));
    KeptState all;
    const std::regex lag(R"(\[[0-9]+s,)");
    for (const auto& route : routes) all[route] = {std::regex_replace(group[number].get(route).body, lag, "[")};
    return all;
  }
  // What the node that leads does not show as it was, and does not within 20 s.
  std::vector<std::string> shown_otherwise(std::size_t number, const KeptState& expected) {
    std::vector<std::string> wrong;
    const auto shows_all = [&] { return (wrong = differences(expected, shown(number))).empty(); };
    static_cast<void>(support::wait_until(shows_all, 20s));
    return wrong;
  }
  std::vector<std::string> kept_otherwise(std::size_t number, const KeptState& expected) {
    std::vector<std::string> wrong;
    const auto has_all = [&] { return (wrong = differences(expected, kept(number))).empty(); };
    static_cast<void>(support::wait_until(has_all, 20s));
    return wrong;
  }

  sandbox::Topology topology;
  sandbox::Topology backend;
  GroupOfServers group;
};

struct Said {
  std::string name;
  std::string rule;
  std::string recoveries;  // what is done with them
};

// One record of every kind that an operator can make, and what was said before is taken back.
void say(World& world, const Said& said) {
  const auto& name = said.name;
  const auto of = path_of(world.topology.at("node2"));
  for (const char* last : {"end-downtime", "end-maintenance"}) {
    static_cast<void>(world.group[world.group.leader()].get(last + of));
  }
  world.tell("begin-downtime" + of + "/me/" + name + "/1h");
  world.tell("begin-maintenance" + of + "/me/" + name);
  world.tell("register-candidate" + of + "/" + said.rule);
  world.tell("tag" + of + "?tag=" + name + "%3Dvalue");
  world.tell("tag" + of + "?tag=latest%3D" + name);
  world.tell("submit-pool-instances/" + name + "?instances=" + world.topology.at("node3").endpoint());
  world.tell("set-cluster-alias/" + world.topology.master().endpoint() + "?alias=" + name);
  world.tell("register-hostname-unresolve" + of + "/" + name);
  world.tell(said.recoveries + "-global-recoveries");
  world.tell("access-token?publicToken=" + name);
  world.tell("snapshot-topologies");
}

// The node leaves with a snapshot of now; what comes after it, the others have, and no longer in their logs. The least
// that they have forgotten.
std::uint64_t leave_behind(World& world, std::size_t away, const std::string& name) {
  auto& group = world.group;
  REQUIRE(world.group.let_lead(away));
  say(world, {name + "-early", "prefer", "enable"});
  world.tell("raft-snapshot");
  world.tell("untag" + path_of(world.topology.at("node2")) + "?tag=" + name + "-early");
  group[away].kill();
  say(world, {name + "-meanwhile", "must_not", "disable"});
  std::uint64_t forgotten = UINT64_MAX;
  for (std::size_t other = 0; other < nodes; ++other) {
    if (other != away) REQUIRE(group[other].get("raft-snapshot").status == 200);
  }
  for (std::size_t other = 0; other < nodes; ++other) {
    if (other == away) continue;
    REQUIRE(group[other].stop() == 0);
    forgotten = std::min(forgotten, e2e::forget_entries_before_snapshot(group.raft_directory(other)));
  }
  for (std::size_t other = 0; other < nodes; ++other) {
    if (other != away) group[other].start();
  }
  return forgotten;
}

// The index of each snapshot that the log says the state was taken from.
std::vector<std::uint64_t> restored_snapshots(const std::string& log) {
  const std::string words = "the state was taken from a snapshot of ";
  std::vector<std::uint64_t> found;
  for (auto at = log.find(words); at != std::string::npos; at = log.find(words, at + 1)) {
    found.push_back(std::stoull(log.substr(at + words.size())));
  }
  return found;
}

}  // namespace

TEST_CASE("a stale snapshot, a rolling restart and changes of the leader let nothing be forgotten") {
  World world;
  auto& group = world.group;
  // The topology changes, too, while the node is away: one is found, one goes to another place, one is forgotten.
  for (const std::size_t away : {0U, 1U, 2U}) {
    const std::string name = std::array{"file", "mariadb", "memory"}.at(away);
    CAPTURE(name);
    const auto forgotten = leave_behind(world, away, name);
    const auto leader = away == 0 ? 1U : 0U;  // one that can be looked into
    REQUIRE(world.group.let_lead(leader));
    if (away == 0) world.find(world.keeper(), 4);
    if (away == 1) world.move_below(world.topology.at("node3"), world.topology.at("node2"));
    if (away == 2) world.tell("forget" + path_of(world.keeper()));
    world.tell("tag" + path_of(world.topology.at("node3")) + "?tag=" + name + "-behind-the-snapshot");
    const auto expected = world.kept(leader);
    const auto shown = world.shown(leader);

    const auto said_before = group[away].log().size();
    group[away].start();
    const auto is_provisioned = [&] {
      const auto restored = restored_snapshots(group[away].log().substr(said_before));
      return !restored.empty() && restored.back() >= forgotten;
    };
    REQUIRE(support::wait_until(is_provisioned, 20s));

    for (std::size_t number = 0; number < nodes; ++number) world.restart(number);
    const auto killed = group.leader();
    group[killed].kill();
    REQUIRE(group.leader() != killed);
    group[killed].start();
    REQUIRE(world.is_healthy(killed));
    for (std::size_t number = 0; number < nodes; ++number) {
      CAPTURE(number);
      REQUIRE(world.group.let_lead(number));
      CHECK(world.shown_otherwise(number, shown) == std::vector<std::string>{});
      CHECK(group[number].logs(std::to_string(expected.at("instance").size()) + " instances known"));
      for (auto& server : world.topology.servers()) {
        CHECK(support::wait_until([&] { return connections_to(server) <= 1; }, 20s));
      }
    }
    for (const std::size_t number : {0U, 1U}) {
      CAPTURE(number);
      CHECK(world.kept_otherwise(number, expected) == std::vector<std::string>{});
    }
  }
  // What the one in memory has.
  REQUIRE(group[2].stop() == 0);
  group[2].configure({{"SQLite3DataFile", quoted(group[2].state_file().string())}});
  group[2].start();
  REQUIRE(world.is_healthy(2));
  CHECK(world.kept_otherwise(2, world.kept(0)) == std::vector<std::string>{});
}
