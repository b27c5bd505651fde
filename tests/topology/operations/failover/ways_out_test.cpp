// Ways out of a recovery that take more than a refused step: real replicas are as before, and the next attempt
// succeeds.
#include <algorithm>

#include "backlog.hpp"
#include "eventful_recovery.hpp"

namespace test {

using topology::recovery::RecoveryEnd;

TEST_CASE("Long hooks, a catch-up and a successor that dies are ways out that lead on") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Recovery recovery;
  const auto failure = lose_master_with_late_favourite(recovery, servers);
  const auto before = replication_of_all(servers);

  recovery.witness.judgement = {topology::FailureVerdict::alive, "it answers"};
  const auto came_back = recover_with(recovery, failure, recovery_options(), {.hooks_take_time = true});
  INFO(timeline(came_back));
  CHECK(came_back.end == RecoveryEnd::master_is_alive);
  CHECK(std::ranges::none_of(came_back.steps, [](const auto& step) { return step.step == Step::freeze; }));
  CHECK(replication_of_all(servers) == before);

  recovery.witness.judgement = {topology::FailureVerdict::dead, "it refuses connections"};
  recovery.journal.refused = Step::promote;
  const auto caught_up = recovery.recover(failure);
  INFO(timeline(caught_up));
  CHECK(caught_up.choice.catch_up_from == key_of(servers[2]));
  CHECK(caught_up.end == RecoveryEnd::failed);
  CHECK(rows_of(servers[1]) == 1);
  CHECK(replication_of_all(servers) == before);

  recovery.journal.refused.reset();
  const auto replaced =
      recover_with(recovery, failure, recovery_options(), {.after_freeze = [&] { servers[1].kill(); }});
  INFO(timeline(replaced));
  CHECK(replaced.successor == key_of(servers[2]));
  CHECK(replaced.lost == std::vector{key_of(servers[1])});
  CHECK(rows_of(servers[2]) == 1);
}

}  // namespace test
