// The verdict on a replaced master that logs more commits, crashes, and returns.
#include <future>

#include "catch.hpp"
#include "failover/recorded_recoveries.hpp"
#include "operations/supervised_cluster.hpp"

namespace extra_commits {
namespace {

using namespace std::chrono_literals;

enum class Commits { waiting, one_session, short_sessions };

// One after the other, so that they form as many commit groups as they can. The crash ends them.
std::vector<std::future<void>> begin_commits(sandbox::Server& master) {
  std::vector<std::future<void>> commits;
  while (commits.size() < 12) {
    const auto insert = "INSERT INTO app.written VALUES (" + std::to_string(100 + commits.size()) + ")";
    commits.push_back(std::async(
        std::launch::async,
        [insert, client = master.connect(sandbox::application_account())]() mutable { client.execute(insert); }));
    const auto question =
        "SELECT 1 FROM information_schema.PROCESSLIST WHERE INFO = '" + insert + "' AND STATE RLIKE 'commit|semi-sync'";
    CHECK(support::wait_until([&] { return !master.query(question).empty(); }, 10s));
  }
  return commits;
}

TEST_CASE("a crashed master is lossless only if its extra commits can all have been waiting") {
  const bool is_mysql = GENERATE(false, true);
  const auto commits = GENERATE(Commits::waiting, Commits::one_session, Commits::short_sessions);
  CAPTURE(is_mysql, commits);
  e2e::SupervisedCluster shop({.flavour = is_mysql ? sandbox::Flavour::mysql : sandbox::Flavour::mariadb,
                               .servers = 2,
                               .semi_sync = sandbox::SemiSync::on},
                              {{"Clusters", R"([{"Match": "*", "Durability": "wait"}])"}});
  const auto status_says = [&](const std::string& text) {
    return support::wait_until([&] { return e2e::contains(shop.server().client({"status"}).output, text); }, 60s,
                               100ms);
  };
  REQUIRE(status_says("commits would wait if"));
  REQUIRE(support::wait_until(
      [&] { return std::stoi(shop[1].query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")) > 3; }, 30s));
  // More events than one statement reads.
  for (int row = 1000; row < 2100; ++row)
    shop[0].execute("INSERT INTO app.written VALUES (" + std::to_string(row) + ")");
  shop[0].freeze();
  REQUIRE(shop.publishes(1));
  REQUIRE(status_says("is not acknowledged"));
  REQUIRE(shop.server().stop() == 0);
  shop[0].thaw();

  std::vector<std::future<void>> waiting;
  if (commits == Commits::waiting) {
    if (!is_mysql) shop[0].execute("SET GLOBAL binlog_commit_wait_count = 4, binlog_commit_wait_usec = 60000000");
    waiting = begin_commits(shop[0]);
  } else {
    shop[0].execute(std::string("SET GLOBAL rpl_semi_sync_") + (is_mysql ? "source" : "master") + "_enabled = OFF");
    for (const std::string row : {"1", "2", "3"}) {
      if (commits == Commits::short_sessions) shop[0].disconnect();
      shop[0].execute(commits == Commits::one_session
                          ? "INSERT INTO app.written VALUES (" + row + ")"
                          : "UPDATE app.written SET number = " + row + " ORDER BY number LIMIT 1");
    }
  }
  shop[0].kill();
  for (auto& commit : waiting) CHECK_THROWS(commit.get());
  shop.cluster().set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  shop.cluster().start(0);
  CHECK(std::stoi(shop[0].query("SELECT COUNT(*) FROM app.written WHERE number < 1000").scalar()) >=
        (waiting.empty() ? 1 : 8));
  shop.server().start();

  REQUIRE(support::wait_until([&] { return e2e::contains(shop.server().log(), "only it has"); }, 60s));
  const auto recovery = e2e::recorded_recoveries(shop.server()).at(0);
  INFO(recovery.certificate);
  CHECK(recovery.verdict == (commits == Commits::waiting ? "LOSSLESS" : "BOUNDED"));
  CHECK(e2e::contains(recovery.certificate,
                      commits == Commits::waiting ? "never acknowledged" : "cannot all have been waiting"));
}

}  // namespace
}  // namespace extra_commits
