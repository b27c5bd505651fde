// What is forgotten when.
#include "node/housekeeping.hpp"

#include "catch.hpp"

using namespace orchestrator;
using namespace std::chrono_literals;

namespace {

const topology::SystemTime now = std::chrono::system_clock::from_time_t(1795498500);
const topology::InstanceKey key{"db1", 3306};

state::Time at(std::chrono::seconds after) {
  return std::chrono::time_point_cast<state::Time::duration>(now + after);
}

bool due(const state::Annotations& annotations) {
  return is_due(annotations, limits({}, now));
}

}  // namespace

TEST_CASE("the limits follow from the configuration") {
  Configuration configuration;
  configuration.general.audit_purge_age = std::chrono::days(3);
  configuration.maintenance.instance_pool_expiry = 5min;
  configuration.recovery.detection_block = 30min;
  configuration.recovery.recovery_block = 20min;
  const auto expire = limits(configuration, now);
  CHECK(expire.now == at(0s));
  CHECK(expire.audit_before == at(-72h));
  CHECK(expire.history_before == at(-72h));
  CHECK(expire.pools_before == at(-5min));
  CHECK(expire.unresolves_before == at(-60min));
  CHECK(expire.detections_before == at(-30min));
  CHECK(expire.blocked_before == at(-20min));
}

TEST_CASE("nothing is proposed while nothing is due") {
  CHECK_FALSE(due({}));
  state::Annotations annotations;
  annotations.downtimes[key] = {.key = key, .ends_at = at(1s)};
  annotations.candidates[key] = {.key = key, .expires_at = at(1s)};
  annotations.maintenances[key] = {.key = key, .expires_at = at(1s), .active = true};
  annotations.unresolved_hostnames["db1"] = {"db1", "vip", at(-59min)};
  annotations.pools["web"][key] = at(-59min);
  annotations.tags[key]["a"] = "b";
  CHECK_FALSE(due(annotations));
}

TEST_CASE("each kind that has had its time is due") {
  state::Annotations downtimes;
  downtimes.downtimes[key] = {.key = key, .ends_at = at(0s)};
  CHECK(due(downtimes));
  state::Annotations candidates;
  candidates.candidates[key] = {.key = key, .expires_at = at(0s)};
  CHECK(due(candidates));
  state::Annotations maintenances;
  maintenances.maintenances[key] = {.key = key, .expires_at = at(0s), .active = true};
  CHECK(due(maintenances));
  state::Annotations names;
  names.unresolved_hostnames["db1"] = {"db1", "vip", at(-61min)};
  CHECK(due(names));
  state::Annotations pools;
  pools.pools["web"][key] = at(-61min);
  CHECK(due(pools));
}
