// Tests of which observations are recorded.
#include "leader/recording.hpp"

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "../../topology/fleet.hpp"
#include "catch.hpp"
#include "policy/contenders.hpp"

using namespace orchestrator;
using namespace std::chrono_literals;
using topology::Instance;
using topology::Observation;

namespace {

const topology::SystemTime noon{std::chrono::hours(400'000)};

Instance replica() {
  Instance instance;
  instance.key = {"db2", 3306};
  instance.channels.push_back({});
  instance.channels.back().source = {"db1", 3306};
  instance.channels.back().io_thread = topology::ThreadState::running;
  return instance;
}

Observation seen(const Instance& instance, topology::SystemTime at = noon) {
  Observation observation;
  observation.key = instance.key;
  observation.instance = std::make_shared<const Instance>(instance);
  observation.check.last_check_valid = true;
  observation.check.last_seen = at;
  return observation;
}

RecordedObservation recorded(const Instance& instance) {
  return {std::make_shared<const Instance>(instance), {}, true, noon};
}

}  // namespace

TEST_CASE("the first measurement is recorded, an instance never measured is not") {
  CHECK(is_worth_recording(seen(replica()), {}));
  Observation never;
  never.key = {"db9", 3306};
  CHECK_FALSE(is_worth_recording(never, {}));
}

TEST_CASE("what moves all the time is not recorded") {
  using Change = std::function<void(Instance&)>;
  const std::vector<std::pair<std::string, Change>> changes{
      {"uptime", [](Instance& i) { i.uptime = 7s; }},
      {"own coordinates", [](Instance& i) { i.self_coordinates = {"bin.000002", 4}; }},
      {"executed GTIDs", [](Instance& i) { i.executed_gtid_set = "0-1-7"; }},
      {"lag", [](Instance& i) { i.lag = 3s; }},
      {"applied coordinates", [](Instance& i) { i.channels[0].exec_coordinates.position = 9; }},
  };
  for (const auto& [name, change] : changes) {
    INFO(name);
    auto instance = replica();
    change(instance);
    CHECK_FALSE(is_worth_recording(seen(instance), recorded(replica())));
  }
}

TEST_CASE("what changes the picture is recorded") {
  using Change = std::function<void(Instance&)>;
  const std::vector<std::pair<std::string, Change>> changes{
      {"master", [](Instance& i) { i.channels[0].source.hostname = "db3"; }},
      {"second channel", [](Instance& i) { i.channels.push_back({}); }},
      {"no channel", [](Instance& i) { i.channels.clear(); }},
      {"IO thread", [](Instance& i) { i.channels[0].io_thread = topology::ThreadState::stopped; }},
      {"SQL error", [](Instance& i) { i.channels[0].last_sql_errno = 1062; }},
      {"read_only", [](Instance& i) { i.read_only = true; }},
      {"version", [](Instance& i) { i.version.text = "11.4.2-MariaDB"; }},
      {"replicas", [](Instance& i) { i.replicas.push_back({"db4", 3306}); }},
      {"semi-sync", [](Instance& i) { i.semi_sync.master_enabled = true; }},
      {"alias", [](Instance& i) { i.attributes.cluster_alias = "shop"; }},
  };
  for (const auto& [name, change] : changes) {
    INFO(name);
    auto instance = replica();
    change(instance);
    CHECK(is_worth_recording(seen(instance), recorded(replica())));
  }
}

TEST_CASE("a part of the probe that fails, or works again, is recorded, but not each new text of it") {
  auto warned = seen(replica());
  warned.warnings = {{"replicas", "denied"}};
  CHECK(is_worth_recording(warned, recorded(replica())));
  auto before = recorded(replica());
  before.warnings = {{"replicas", "denied before"}};
  CHECK_FALSE(is_worth_recording(warned, before));
  CHECK(is_worth_recording(seen(replica()), before));
}

TEST_CASE("becoming unreachable and reachable again are recorded") {
  auto lost = seen(replica());
  lost.check.last_check_valid = false;
  CHECK(is_worth_recording(lost, recorded(replica())));
  CHECK_FALSE(is_worth_recording(lost, {lost.instance, {}, false, noon}));
  CHECK(is_worth_recording(seen(replica()), {lost.instance, {}, false, noon}));
}

TEST_CASE("a record is renewed when it is old, but not that of a dead instance") {
  CHECK_FALSE(is_worth_recording(seen(replica(), noon + 9min), recorded(replica())));
  CHECK(is_worth_recording(seen(replica(), noon + 10min), recorded(replica())));
  auto lost = seen(replica(), noon);
  lost.check.last_check_valid = false;
  CHECK_FALSE(is_worth_recording(lost, {lost.instance, {}, false, noon - 1h}));
}

TEST_CASE("a cluster that others take over is never without instances in between") {
  // db1 has died and db2 has taken its cluster's id, which db1 and db3 leave.
  std::vector<orchestrator::state::InstanceRecord> records{{.key = {"db1", 3306}, .cluster_id = "shop/2"},
                                                           {.key = {"db2", 3306}, .cluster_id = "shop"},
                                                           {.key = {"db3", 3306}, .cluster_id = "shop/2"}};
  orchestrator::order_by_cluster(records, [](const std::string& id) { return id != "shop/2"; });
  REQUIRE(records.size() == 3);
  CHECK(records[0].key.hostname == "db2");
  CHECK(records[1].key.hostname == "db1");
}

TEST_CASE("positions of busy masters are recorded at a bounded rate, each in turn, and none at rest") {
  constexpr std::size_t clusters = 1000;
  topology_test::Fleet fleet;
  for (std::size_t number = 0; number < clusters; ++number) {
    const auto master = "master" + std::to_string(number);
    fleet.add(master).add("replica" + std::to_string(number), master);
  }
  fleet.add("alone");
  std::map<topology::InstanceKey, RecordedObservation> records;
  for (const auto& each : fleet.observations()) records[each->key] = {each->instance, {}, true, noon};
  const auto record_of = [&](const topology::InstanceKey& key) { return &records.at(key); };
  CHECK(masters_to_record(fleet.build(), record_of).empty());

  for (const auto& [key, record] : records) fleet[key.hostname].executed_gtid_set = "0-1-7";
  const auto busy = fleet.build();
  std::set<topology::InstanceKey> recorded_masters;
  for (std::size_t round = 0; round < clusters / most_positions_per_round; ++round) {
    const auto masters = masters_to_record(busy, record_of);
    CHECK(masters.size() == most_positions_per_round);
    for (const auto& key : masters) {
      records[key].at += 1s;  // and it has written again
      recorded_masters.insert(key);
    }
  }
  CHECK(recorded_masters.size() == clusters);
  CHECK(std::ranges::all_of(recorded_masters, [](const auto& key) { return key.hostname.starts_with("master"); }));
}

TEST_CASE("a replica is stale only if its master was seen alive after it stopped receiving, and that is recorded") {
  auto stopped = seen(replica());
  stopped.not_receiving_since = noon;
  CHECK(is_worth_recording(stopped, recorded(replica())));
  Instance master;
  master.key = {"db1", 3306};
  const auto record = recorded(master);
  for (const auto later : {-5s, 0s, 5s}) {
    CAPTURE(later.count());
    topology::TopologyInputs inputs;
    inputs.observations = {std::make_shared<Observation>(seen(master, noon + later)),
                           std::make_shared<Observation>(stopped)};
    const topology::supervisor::FleetView view{std::make_shared<topology::Topology>(topology::Topology::build(inputs)),
                                               std::make_shared<topology::supervisor::Annotations>(), noon + 1h};
    const auto contender =
        contender_of(topology_test::node(*view.topology, "db2"), view, topology::supervisor::SupervisorPolicy());
    CHECK(contender.staleness.empty() == (later <= 0s));
    CHECK(masters_to_record(*view.topology, [&](const auto&) { return &record; }).empty() == (later <= 0s));
  }
}
