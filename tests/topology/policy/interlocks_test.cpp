// Each cell of the table of interlocks.
#include "policy/interlocks.hpp"

#include <array>
#include <string>

#include "catch.hpp"

namespace {

using topology::supervisor::ClusterActivity;
using topology::supervisor::Work;

// The activities, each by itself, that make the work wait.
std::string blockers_of(Work work) {
  using Phase = ClusterActivity::Phase;
  using Operations = ClusterActivity::Operations;
  constexpr auto activities =
      std::to_array<std::pair<const char*, ClusterActivity>>({{"idle ", {}},
                                                              {"loading ", {.is_loading = true}},
                                                              {"hooks ", {.phase = Phase::switchover_hooks}},
                                                              {"beside ", {.phase = Phase::recovery_beside_writer}},
                                                              {"recovery ", {.phase = Phase::recovery}},
                                                              {"replicas ", {.operations = Operations::on_replicas}},
                                                              {"cluster ", {.operations = Operations::on_cluster}}});
  std::string names;
  for (const auto& [name, activity] : activities) names += must_wait(work, activity) ? name : "";
  return names;
}

}  // namespace

TEST_CASE("A recovery waits for no operation, and an operation for no hook of a switchover") {
  CHECK(blockers_of(Work::recovery) == "hooks beside recovery ");
  CHECK(blockers_of(Work::master_restore) == "replicas cluster ");
  CHECK(blockers_of(Work::operation) == "beside recovery ");
  CHECK(blockers_of(Work::operation_resume) == "hooks beside recovery ");
}

TEST_CASE("Work that relies on the probes waits while they may show an unfinished change") {
  for (const auto work : {Work::repair, Work::marker, Work::record_update}) {
    CHECK(blockers_of(work) == "loading hooks beside recovery cluster ");
  }
  CHECK(blockers_of(Work::release) == "loading hooks beside recovery replicas cluster ");
  CHECK(blockers_of(Work::reconnection) == "hooks beside recovery cluster ");
  CHECK(blockers_of(Work::advice) == "beside recovery replicas cluster ");
}

TEST_CASE("Work that keeps commits safe does not wait for operations") {
  CHECK(blockers_of(Work::urgent_repair) == "hooks beside recovery ");
  CHECK(blockers_of(Work::old_master_check) == "hooks beside recovery ");
  CHECK(blockers_of(Work::term_review) == "loading hooks recovery ");
}

TEST_CASE("Any one of several activities makes work wait") {
  const ClusterActivity both{.phase = ClusterActivity::Phase::recovery_beside_writer,
                             .operations = ClusterActivity::Operations::on_replicas};
  CHECK(must_wait(Work::master_restore, both));
  CHECK(must_wait(Work::recovery, both));
  CHECK_FALSE(must_wait(Work::term_review, both));
}
