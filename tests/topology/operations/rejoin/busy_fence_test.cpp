// Fencing a distant server whose clients connect and disconnect all the time.
#include <atomic>
#include <optional>
#include <random>
#include <thread>
#include <vector>

#include "control_fixture.hpp"
#include "sandbox/packet_delay.hpp"
#include "skip.hpp"
#include "topology/recovery/fence.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;

namespace {

// Repeats the action until the thread is destroyed, also after errors.
template <class Action>
std::jthread repeating(Action action) {
  return std::jthread([action](const std::stop_token& stop) {
    const auto step = [&] {
      try {
        action();
      } catch (const sandbox::SqlError&) {  // NOLINT(bugprone-empty-catch): its session was ended, or refused
      }
      return stop.stop_requested();
    };
    static_cast<void>(support::wait_until(step, 120s, 3ms));
  });
}

// A process can have only one delay.
void delay_packets() {
  try {
    static const sandbox::PacketDelay delay(40ms);
  } catch (const std::runtime_error& error) {
    support::skip_test(std::string("A private network cannot be made here: ") + error.what());
  }
}

}  // namespace

TEST_CASE("short sessions do not keep a fence from setting read_only, and no waiting commit is acknowledged") {
  const bool do_commits_wait = GENERATE(false, true);
  CAPTURE(do_commits_wait);
  delay_packets();
  const std::string role = test::is_mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
  auto layout = test::of_flavour(sandbox::star(1));
  layout.nodes.front().address = "127.0.0.2";
  layout.semi_sync = sandbox::SemiSync::on;
  layout.settings = {"max-connections=500", role + "_enabled=OFF", role + "_timeout=600000"};
  sandbox::Topology servers(layout);
  auto& server = servers.master();
  test::prepare_for_load(server);  // on MySQL the fence cannot end this session of root
  if (do_commits_wait) server.execute("SET GLOBAL " + role + "_enabled = 1");

  const auto application = sandbox::application_account();
  std::vector<std::optional<sandbox::SqlConnection>> sessions(300);
  for (auto& session : sessions) session = server.connect(application);
  auto idle = server.connect(application);
  std::mt19937 random(1);
  const auto visitors = repeating([&] { sessions[random() % sessions.size()] = server.connect(application); });
  std::atomic<int> acknowledged = 0;
  const auto writer = repeating([&] {
    server.connect(application).execute("INSERT INTO app.t (text) VALUES ('row')");
    ++acknowledged;
  });
  const auto waiting = "SHOW GLOBAL STATUS LIKE '" + role + "_wait_sessions'";
  REQUIRE(support::wait_until([&] { return acknowledged > 0 || server.query(waiting).text("Value") == "1"; }, 20s));

  const auto account = sandbox::recovery_account();
  test::Controlled control(server, account);
  const auto report = control.run(topology::recovery::fence(*control, test::control_options(server, account)));
  INFO(report);
  REQUIRE(report);
  CHECK(topology::recovery::refuses_writes(report->state));
  CHECK(report->state.semi_sync.master_enabled == do_commits_wait);
  CHECK((acknowledged == 0) == do_commits_wait);
  CHECK_FALSE(idle.alive());
}
