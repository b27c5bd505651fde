// Which commits of a real old master count as reported to their clients.
#include <future>

#include "operated_cluster.hpp"
#include "supervisor/fence/evidence.hpp"
#include "topology/durability.hpp"

using namespace test;
using namespace std::chrono_literals;

namespace {

// Returns when the commit waits for a replica.
std::future<void> begin_waiting_commit(sandbox::Server& master, int id) {
  auto commit =
      std::async(std::launch::async, [id, session = master.connect(sandbox::application_account())]() mutable {
        session.execute("INSERT INTO app.t VALUES (" + std::to_string(id) + ")");
      });
  CHECK(support::wait_until(
      [&] { return master.query("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_%_wait_sessions'").text("Value") != "0"; },
      20s));
  return commit;
}

}  // namespace

TEST_CASE("A commit counts as reported if, and only if, a replica may have acknowledged it before the fence") {
  const bool acknowledges = GENERATE(false, true);
  CAPTURE(acknowledges);
  auto& cluster = arranged("-0");
  auto& loop = cluster.loop;
  cluster.enable_semi_sync(1);
  const auto connect = cluster.options.connect_options(cluster.key(0));
  const auto control = loop.run(topology::mysql::ServerControl::connect(loop.executor(), connect, in(20s))).value();
  REQUIRE(
      loop.run(control->set_semi_sync_source({true, 1, topology::endless_semi_sync_timeout, "AFTER_SYNC"}, in(20s))));
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  const auto earlier =
      topology::recovery::ended_master(loop.run(control->read_state(in(20s))).value(), {}).transactions;
  cluster[1].freeze();
  auto commit = begin_waiting_commit(cluster[0], -2);

  topology::supervisor::FenceEvidence evidence(*control);
  loop.run(evidence.begin(in(20s)));
  const auto before = loop.run(control->read_state(in(20s))).value();
  loop.run(evidence.before_fence(before, in(20s)));
  if (acknowledges) {
    cluster[1].thaw();
    commit.get();
    cluster[1].freeze();
    commit = begin_waiting_commit(cluster[0], -3);
  }
  const auto fence = loop.run(topology::recovery::fence(*control, connect));
  const auto master =
      fence ? loop.run(evidence.after_fence(before, *fence, in(20s))) : topology::supervisor::FencedMaster();
  cluster[1].thaw();
  REQUIRE(fence);
  CHECK(fence->has_interrupted_commits);
  CHECK_THROWS(commit.get());
  CHECK(earlier.contains(master.completed) == !acknowledges);

  if (!is_mysql) {  // without the commit position, any of them may have been reported
    topology::supervisor::FenceEvidence partial(*control);
    REQUIRE(support::wait_until([&] { return sandbox::caught_up(cluster[1], cluster[0]); }, 20s));
    loop.run(partial.begin(in(20s)));
    CHECK_FALSE(earlier.contains(loop.run(partial.after_fence(before, *fence, in(20s))).completed));
  }
}
