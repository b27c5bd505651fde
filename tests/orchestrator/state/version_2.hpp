// A database as a program of state version 2 leaves it, and what must become of it.
#pragma once

#include <string>
#include <vector>

#include "state_fixture.hpp"

namespace orchestrator::state {

inline std::vector<std::string> database_of_version_2(Dialect dialect) {
  auto steps = migration_steps(1, dialect);
  for (auto& step : migration_steps(2, dialect)) steps.push_back(std::move(step));
  steps.emplace_back("INSERT INTO audit VALUES (7, 5, 'forget', 'db1', 3306, 'db1:3306', 'old')");
  return steps;
}

inline void expect_upgraded_from_version_2(State& state) {
  CHECK(all<Audit>(state) == std::vector<Audit>{{7, at(5), "forget", {"db1", 3306}, "db1:3306", "old"}});
  must_apply(state, RaiseVersion{3});
  must_apply(state, {RecordAudit{{.type = "tag", .actor = "ann"}},
                     RecordInstance{{.key = {"db1", 3306}, .cluster_id = "c"}, at(6)}});
  CHECK(state.audit({.actor = "ann"}).value().size() == 1);
  CHECK(state.topology_events("c").value().size() == 1);
}

}  // namespace orchestrator::state
