// Tests which planned operations a recovery cancels or waits for.
#include "supervisor/state/job_list.hpp"

#include "catch.hpp"
#include "event_loop.hpp"
#include "supervisor/state/memory_store.hpp"
#include "supervisor/state/planned_job.hpp"

namespace topology::supervisor {
namespace {

TEST_CASE("A recovery waits for a takeover of the failed server, whichever cluster shows that server") {
  const InstanceKey old_master{"db1", 3306};
  const InstanceKey successor{"db2", 3306};
  test::Loop loop;
  MemoryStore store;
  const auto settings = std::make_shared<mysql::ProbeSettings>();
  const SupervisorPolicy policy(settings);
  Discovery discovery(loop.executor(), DiscoveryPolicy(), settings, DiscoveryEvents());
  MasterMonitor monitor(loop.executor(), policy, {}, {});
  Context context(loop.executor(), policy, SupervisorPorts(store), discovery, monitor);
  JobList jobs(context);

  const auto takeover = std::make_shared<PlannedJob>(
      loop.executor(), store, operations::Request("graceful-master-takeover-auto", old_master, successor));
  takeover->stage = PlannedJob::Stage::running;
  takeover->locks = {.exclusive = {old_master, successor}, .shared = {}, .clusters = {"shop"}};
  takeover->handle->is_committed = true;
  jobs.all().push_back(takeover);

  SECTION("the takeover ends first") {
    const auto was_taken_over = loop.start(jobs.preempt("split-off", successor));
    loop.context().poll();
    REQUIRE_FALSE(was_taken_over->has_value());

    takeover->result.report.is_promoted = true;
    takeover->has_returned = true;
    REQUIRE(loop.wait_until([&] { return was_taken_over->has_value(); }));
    CHECK(**was_taken_over);
  }
  SECTION("the failure of another cluster's server does not affect the takeover") {
    CHECK_FALSE(loop.run(jobs.preempt("billing", {"db9", 3306})));
    CHECK_FALSE(takeover->handle->is_canceled);
  }
}

}  // namespace
}  // namespace topology::supervisor
