// The plan after a failover, played on a fleet without servers.
#include "policy/plan.hpp"

#include "catch.hpp"
#include "fleet.hpp"
#include "policy/absent_members.hpp"
#include "policy/attempts.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/return_rules.hpp"

namespace topology::supervisor {

namespace {

using namespace std::chrono_literals;
using topology_test::key;

// db2 has replaced db1 while db3 was down. Both are still down.
struct AfterFailover {
  AfterFailover() {
    policy.auto_rejoin_deposed_master = true;
    policy.analysis.settings_of = [this](const Cluster&) { return settings; };
    fleet.add("db1").add("db2").add("db3", "db1");
    fleet["db1"].read_only = true;
    probe();
    for (const auto* name : {"db1", "db3"}) {
      fleet.check(name).last_check_valid = false;
      note_lost(*notes, key(name), "shop", view);
    }
    note_old_master(*notes, {.key = key("db1"), .cluster_id = "shop", .successor = key("db2")});
  }

  void probe() {
    view.topology = std::make_shared<const Topology>(fleet.build());
    view.records = std::make_shared<const ClusterRecords>(ClusterRecords{{cluster().id, {.master = key("db2")}}});
  }
  [[nodiscard]] const Cluster& cluster() const { return topology_test::cluster(*view.topology, "db2"); }

  ClusterState state() {
    probe();
    AbsentMembers absent{.stranded_replicas = {key("db3")}};
    if (const auto& deposed = view.note_on(key("db1")).deposed; deposed && fleet.check("db1").last_check_valid) {
      absent.old_masters.push_back({*deposed, {OldMasterReading::Need::rejoin}, divergence});
    }
    return assess(cluster(), view, policy, {.absent = std::move(absent)});
  }

  // Returns the servers on which an operation was tried.
  std::vector<std::string> run_round(const std::string& error = "") {
    const auto present = state();
    for (const auto& server : found_again(view, [](const InstanceKey&) { return false; })) {
      if (new_source_of(server, view, policy) == nullptr) {
        CHECK_FALSE(end_loss(*notes, server, view));
      }
    }
    std::vector<std::string> tried;
    attempts.begin_round(time += 1s);
    for (const auto& repair : plan(present)) {
      if (!attempts.is_due(repair, present)) {
        continue;
      }
      const auto request = repair.request();
      tried.push_back(request.instance.hostname);
      attempts.begin(repair, cluster().id);
      attempts.end(repair, error, time);
      if (error.empty()) {
        fleet.add(tried.back(), request.destination.value_or(key("db2")).hostname);
        (*notes)[request.instance].deposed.reset();
      }
    }
    return tried;
  }

  // Begins the hold, or ends it.
  void toggle(Hold::Kind kind, const std::string& server) {
    const auto ends_at = std::chrono::time_point_cast<Time::duration>(view.now + 4h);
    if (kind == Hold::Kind::global_switch) {
      view.are_recoveries_disabled = !view.are_recoveries_disabled;
    } else if (kind == Hold::Kind::pause) {
      settings.pause = settings.pause.empty() ? "paused" : "";
    } else if (kind == Hold::Kind::downtime && said->downtimes.erase(key(server)) == 0) {
      said->downtimes[key(server)].ends_at = ends_at;
    } else if (kind == Hold::Kind::maintenance && said->maintenances.erase(key(server)) == 0) {
      said->maintenances[key(server)] = {.expires_at = ends_at, .active = true};
    }
  }

  [[nodiscard]] PlannedAction only_action() {
    const auto present = state();
    const auto actions = attempts.describe(plan(present), present);
    REQUIRE(actions.size() == 1);
    return actions.front();
  }

  topology_test::Fleet fleet;
  std::shared_ptr<Annotations> said = std::make_shared<Annotations>();
  std::shared_ptr<MemberNotes> notes = std::make_shared<MemberNotes>();
  FleetView view{.topology = nullptr, .annotations = said, .now = topology_test::now - 1min, .notes = notes};
  SupervisorPolicy policy;
  ClusterSettings settings;
  std::optional<Divergence> divergence;
  Attempts attempts;
  Attempts::Clock::time_point time;
};

// "1" and "3": that server returns. "a" and "b": a hold on db1 or db3 begins or ends; "c": one on the cluster.
void play(const std::string& events, Hold::Kind on_server, Hold::Kind on_cluster) {
  AfterFailover shop;
  std::map<char, bool> is_held;
  for (const char event : events + "..") {
    if (event == '1' || event == '3') {
      shop.fleet.check(event == '1' ? "db1" : "db3").last_check_valid = true;
    } else if (event != '.') {
      shop.toggle(event == 'c' ? on_cluster : on_server, event == 'a' ? "db1" : "db3");
      is_held[event] = !is_held[event];
    }
    for (const auto& server : shop.run_round()) {
      REQUIRE_FALSE((is_held['c'] || is_held[server == "db1" ? 'a' : 'b']));
    }
  }
  REQUIRE(shop.view.find(key("db2"))->replicas.size() == 2);
  REQUIRE(std::ranges::all_of(*shop.notes, [](const auto& each) { return each.second.is_empty(); }));
}

TEST_CASE("Every order of returns, holds and releases ends with all members below the master") {
  const auto on_server = GENERATE(Hold::Kind::downtime, Hold::Kind::maintenance);
  const auto on_cluster = GENERATE(Hold::Kind::pause, Hold::Kind::global_switch);
  auto events = GENERATE(as<std::string>(), "13aabb", "13aacc", "13bbcc");
  do {
    CAPTURE(events);
    play(events, on_server, on_cluster);
  } while (std::ranges::next_permutation(events).found);
}

TEST_CASE_METHOD(AfterFailover, "A lost replica is also moved to a master whose probes hang while it waits") {
  fleet.check("db2").last_check_valid = false;
  fleet.check("db3").last_check_valid = true;
  CHECK(run_round() == std::vector<std::string>{"db3"});
}

TEST_CASE_METHOD(AfterFailover, "A diverged lost replica is rebuilt only if it has no delay or filter to lose") {
  policy.rebuilds = [](const Cluster&) { return true; };
  policy.operations.save_directory = "saved";
  divergence = Divergence{true, TransactionSet()};
  fleet.check("db1").last_check_valid = fleet.check("db3").last_check_valid = true;
  fleet["db3"].read_only = true;
  const auto is_rebuilt = [&] {
    auto present = state();
    present.readings.absent.diverged_replicas = {key("db3")};
    return return_old_masters(present).at(0).request().instance == key("db3");
  };
  CHECK(is_rebuilt());
  SECTION("a delay") {
    fleet["db3"].channels.front().sql_delay = 1h;
  }
  SECTION("a filter") {
    fleet["db3"].channels.front().has_filters = true;
  }
  CHECK_FALSE(is_rebuilt());
}

TEST_CASE_METHOD(AfterFailover, "An old master and its stranded replica are no cluster, unless it takes writes") {
  const auto is_left_over = [&](const char* server) {
    probe();
    return is_remnant(topology_test::cluster(*view.topology, server), view);
  };
  CHECK(is_left_over("db1"));
  CHECK_FALSE(is_left_over("db2"));
  fleet.check("db1").last_check_valid = true;
  CHECK(is_left_over("db1"));
  fleet["db1"].read_only = false;
  CHECK_FALSE(is_left_over("db1"));
}

TEST_CASE_METHOD(AfterFailover, "A downtimed old master is lost again after an earlier release has led") {
  const std::array masters{view.note_on(key("db1")).deposed.value()};
  (*notes)[key("db1")].lost.reset();
  toggle(Hold::Kind::downtime, "db1");
  derive_losses(*notes, view, {}, masters);
  CHECK(view.note_on(key("db1")).lost);
}

TEST_CASE_METHOD(AfterFailover, "A failed repair backs off, and the plan shows its error or its hold") {
  fleet.check("db3").last_check_valid = true;
  CHECK(only_action() == PlannedAction{{"relocate", key("db3"), key("db2")}});
  std::string rounds;
  while (rounds.size() < 26) {
    rounds += run_round("access denied").empty() ? '.' : 'x';
  }
  CHECK(rounds == "xx.x...x.......x.........x");
  CHECK(only_action().stage == PlannedAction::Stage::failed);
  CHECK(only_action().error == "access denied");
  toggle(Hold::Kind::downtime, "db3");
  CHECK(only_action().hold.value().release == Action{"end-downtime", key("db3")});
}

TEST_CASE_METHOD(AfterFailover, "An old master is rebuilt only with extra transactions that no client was told of") {
  policy.operations.save_directory = "saved";
  policy.rebuilds = [](const Cluster&) { return true; };
  fleet.check("db1").last_check_valid = true;
  divergence.emplace();
  CHECK(only_action().action.operation == "rejoin");
  divergence->has_extra_transactions = true;
  CHECK_THAT(only_action().error, Catch::Contains("no final LOSSLESS"));
  divergence->unacknowledged.emplace();
  CHECK(only_action() == PlannedAction{{"rebuild", key("db1")}});
  (*notes)[key("db1")].copies = 3;
  CHECK(only_action().error == "3 copies have failed");
}

}  // namespace

}  // namespace topology::supervisor
