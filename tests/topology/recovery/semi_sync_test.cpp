// How many acknowledgements a new master waits for.
#include "recovery/semi_sync.hpp"

#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;

namespace {

struct Row {
  bool master_had_it;
  bool successor_has_it;
  std::uint32_t wait_count;
  int ackers;
  std::optional<topology::mysql::SemiSyncSource> wanted;
};

void check(const Row& row) {
  Replicas fleet;
  auto master = *fleet.lost.instance;
  master.semi_sync.master_enabled = row.master_had_it;
  master.semi_sync.master_wait_for_replica_count = row.wait_count;
  fleet.lost.instance = std::make_shared<const topology::Instance>(master);
  for (int number = 2; number < 5; ++number) {
    fleet.add(number, uuid(1) + ":1-10", [&](Contender& each) {
      each.state.semi_sync.available = true;
      each.state.semi_sync.master_enabled = number == 2 && row.successor_has_it;
    });
  }
  const auto plan = plan_semi_sync(fleet.lost, fleet.contenders.front().state, static_cast<std::uint32_t>(row.ackers));
  CAPTURE(row.master_had_it, row.successor_has_it, row.ackers, plan.reason);
  REQUIRE(plan.wanted.has_value() == row.wanted.has_value());
  if (row.wanted) {
    CHECK(plan.wanted->enabled == row.wanted->enabled);
    CHECK(plan.wanted->wait_for_replica_count == row.wanted->wait_for_replica_count);
  }
  CHECK(plan.reason.empty() == !row.wanted);
}

}  // namespace

TEST_CASE("A new master waits for as many replicas as the old one did, if there are so many") {
  using Wanted = topology::mysql::SemiSyncSource;
  for (const auto& row : std::vector<Row>{
           {true, false, 1, 2, Wanted{.enabled = true, .wait_for_replica_count = 1}},
           {true, false, 2, 2, Wanted{.enabled = true, .wait_for_replica_count = 2}},
           {true, false, 2, 1, Wanted{.enabled = true, .wait_for_replica_count = 1}},
           {true, false, 1, 0, Wanted{.enabled = false, .wait_for_replica_count = 0}},
           {false, true, 1, 1, Wanted{.enabled = true, .wait_for_replica_count = 1}},
           {false, true, 1, 0, Wanted{.enabled = false, .wait_for_replica_count = 0}},
           {false, false, 1, 2, std::nullopt},
       }) {
    check(row);
  }
}
