// Backup, restore and refound with real nodes, each followed by a failover.
#include <array>
#include <filesystem>
#include <fstream>

#include "fencing/managed_cluster.hpp"
#include "group_checks.hpp"
#include "operations/supervised_cluster.hpp"
#include "sandbox/consul.hpp"

namespace groups {
namespace {

namespace fs = std::filesystem;

struct Installation {
  Installation() {
    group.start();
    REQUIRE(group[group.leader()].discover(servers[0], 3));
    REQUIRE(is_published(servers[0]));
  }

  [[nodiscard]] bool is_published(const sandbox::Server& master) const {
    const sandbox::HttpRequest get{.port = consul.http_port(), .target = "/v1/kv/mysql/master/shop?raw"};
    return support::wait_until([&] { return sandbox::http_request(get).body == master.endpoint(); }, deadline);
  }
  // Kills the master, and returns its successor once that is published.
  sandbox::Server& fail_over(sandbox::Server& master, sandbox::Server& successor) {
    REQUIRE(group.client({"-c", "register-candidate", "-i", successor.endpoint(), "-R", "prefer"}).exit_status == 0);
    auto& leader = group[group.leader()];
    const auto is_probed = [&] { return e2e::contains(leader.instance(master), R"("IsLastCheckValid":true)"); };
    REQUIRE(support::wait_until(is_probed, deadline));
    master.kill();
    const bool is_replaced = is_published(successor);
    const bool is_recorded = logs(leader, successor.endpoint() + " has taken the place of");
    INFO(leader.log());
    REQUIRE(is_replaced);
    REQUIRE(is_recorded);
    return successor;
  }

  sandbox::ConsulAgent consul{sandbox::found_or_skip(sandbox::find_consul())};
  sandbox::Topology servers{e2e::mariadb_star(3)};
  e2e::GroupOfServers group{3, fencing::ManagedCluster::settings({{"ConsulAddress", e2e::quoted(consul.address())},
                                                                  {"RecoveryPeriodBlockSeconds", "0"}})};
};

void check_refused(const e2e::ProgramRun& run, const std::string& reason) {
  INFO(run.output << run.errors);
  CHECK(run.exit_status == 1);
  CHECK(e2e::contains(run.errors, reason));
}

void require_done(const e2e::ProgramRun& run) {
  INFO(run.output << run.errors);
  REQUIRE(run.exit_status == 0);
}

// For a stopped node without RaftEnabled, which loses its log first.
void restore_single_node(const e2e::RunningServer& node, const std::string& file) {
  fs::remove_all(node.state_file().string() + ".raft");
  require_done(e2e::run({{e2e::program("orchestrator"), "-config", node.configuration_file(), "restore", file}, {}}));
}

std::string new_token(const e2e::RunningServer& node, const std::string& name) {
  const auto line = node.answer({"-c", "create-api-token", "--name", name, "--role", "admin"});
  return line.substr(0, line.find('\n'));
}

bool accepts(const e2e::RunningServer& node, const std::string& token) {
  const sandbox::HttpRequest request{
      .port = node.port(), .target = "/api/clusters", .headers = "Authorization: Bearer " + token + "\r\n"};
  return sandbox::http_request(request).status == 200;
}

}  // namespace

TEST_CASE_METHOD(Installation, "A restored group publishes over newer epochs and keeps the old master fenced") {
  fail_over(servers[0], servers[1]);
  const auto file = (group[0].directory() / "backup").string();
  require_done(group[group.follower()].client({"-c", "backup", "--file", file}));
  CHECK(fs::status(file).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
  // The group goes on, and a new leader publishes with an epoch far above the backup's index.
  for (int command = 0; command < 200; ++command) REQUIRE(group[0].get("enable-global-recoveries").status == 200);
  const sandbox::HttpRequest remove{.port = consul.http_port(), .method = "DELETE", .target = "/v1/kv/?recurse"};
  group[group.leader()].kill();
  REQUIRE(sandbox::http_request(remove).status == 200);
  REQUIRE(is_published(servers[1]));

  group.kill_all();
  for (std::size_t number = 0; number < group.size(); ++number) group.wipe(number);
  require_done(group.command(2, {"restore", file}));
  group.start();
  servers[0].start();
  CHECK(fencing::becomes_read_only(servers[0]));
  fail_over(servers[1], servers[2]);
  CHECK(fencing::has_read_only(servers[0], "1"));
}

TEST_CASE("A restored node or group ends the tokens, and promotes no replica under wait until it has read the master") {
  using enum e2e::SupervisedCluster::Nodes;
  const auto nodes = GENERATE(one, three);
  CAPTURE(nodes);
  e2e::SupervisedCluster shop({.servers = 2,
                               .semi_sync = sandbox::SemiSync::on,
                               .settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"}},
                              {{"Clusters", R"([{"Match": "*", "Durability": "wait"}])"}}, nodes);
  const auto client = [&](const std::vector<std::string>& words) { return shop.server().client(words); };
  const auto is_protected = [&] { return e2e::contains(client({"status"}).output, "semi-sync  yes"); };
  REQUIRE(support::wait_until(is_protected, deadline));
  const auto token = new_token(shop.server(), "earlier");
  const auto file = (shop.server().directory() / "backup").string();
  require_done(client({"-c", "backup", "--file", file}));

  if (nodes == one) {
    shop.server().kill();
    shop[0].kill();
    restore_single_node(shop.server(), file);
    shop.server().start();
  } else {
    auto& group = shop.group();
    group.kill_all();
    shop[0].kill();
    for (std::size_t number = 0; number < group.size(); ++number) group.wipe(number);
    require_done(group.command(2, {"restore", file}));
    group.start();
  }
  CHECK_FALSE(accepts(shop.server(), token));
  const auto is_held = [&] { return e2e::contains(client({"status"}).output, "master is not confirmed"); };
  REQUIRE(support::wait_until(is_held, deadline));
  const auto needs_consent = [&] {
    return e2e::contains(client({"recover", shop[0].endpoint()}).errors, "--accept-data-loss");
  };
  REQUIRE(support::wait_until(needs_consent, deadline));
  CHECK_FALSE(shop.is_writable(1));
  require_done(client({"recover", shop[0].endpoint(), "--accept-data-loss"}));
  CHECK(shop.is_writable(1));
}

TEST_CASE("Every node of a shared database knows that the state was restored") {
  sandbox::Topology backend(e2e::mariadb_star(1));
  e2e::make_backend_account(backend.master(), "ALL ON orchestrator.*");
  e2e::RunningServer restored(e2e::backend_settings(backend.master()));
  e2e::RunningServer other(e2e::backend_settings(backend.master()));
  other.start();
  const auto earlier = new_token(other, "earlier");
  const auto this_second = [] { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); };
  const auto created = this_second();
  const auto file = (other.directory() / "backup").string();
  require_done(other.client({"-c", "backup", "--file", file}));
  require_done(other.client({"-c", "disable-global-recoveries"}));
  REQUIRE(other.stop() == 0);
  REQUIRE(support::wait_until([&] { return this_second() > created; }, deadline));

  restore_single_node(restored, file);
  other.start();
  CHECK(e2e::contains(other.answer({"-c", "check-global-recoveries"}), "enabled"));
  CHECK_FALSE(accepts(other, earlier));
  const auto later = new_token(other, "later");
  REQUIRE(other.stop() == 0);
  const auto check_after_start = [&] {
    restored.start();
    CHECK_FALSE(accepts(restored, earlier));
    CHECK(accepts(restored, later));
    REQUIRE(restored.stop() == 0);
  };
  check_after_start();

  INFO("as release 0.8 has left the state");
  backend.master().execute("DELETE FROM orchestrator.key_value WHERE `key` = 'restoration'");
  backend.master().execute(
      "UPDATE orchestrator.key_value SET value = JSON_SET(CONVERT(value USING utf8mb4), '$.restoration', '') "
      "WHERE `key` LIKE 'api-token/%'");
  check_after_start();
  check_after_start();
}

TEST_CASE("A failover in a backup is abandoned, and its successor is confirmed when it returns") {
  e2e::SupervisedCluster shop(
      {.semi_sync = sandbox::SemiSync::on, .settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"}},
      {{"Clusters", R"([{"Match": "*", "Durability": "lose"}])"}}, e2e::SupervisedCluster::Nodes::three);
  auto& group = shop.group();
  const auto is_protected = [&] { return e2e::contains(group.client({"status"}).output, "semi-sync  yes"); };
  REQUIRE(support::wait_until(is_protected, deadline));
  require_done(group.client({"-c", "register-candidate", "-i", shop[1].endpoint(), "-R", "prefer"}));
  // The locks hold the failover after it has stopped the receivers.
  auto locks = std::array{shop[1].connect(sandbox::root_account()), shop[2].connect(sandbox::root_account())};
  for (auto& session : locks) session.execute("LOCK TABLES app.written READ");
  shop[0].execute("ALTER TABLE app.written COMMENT 'last'");
  shop[0].kill();
  REQUIRE(logs(shop.server(), "receivers are stopped"));
  const auto file = (group[0].directory() / "backup").string();
  require_done(group.client({"-c", "backup", "--file", file}));
  for (auto& session : locks) session.execute("UNLOCK TABLES");
  REQUIRE(shop.publishes(1));
  shop[1].execute("CREATE DATABASE later");
  REQUIRE(support::wait_until([&] { return !shop[2].query("SHOW DATABASES LIKE 'later'").rows.empty(); }, deadline));

  group.kill_all();
  shop[1].freeze();
  for (std::size_t number = 0; number < group.size(); ++number) group.wipe(number);
  require_done(group.command(2, {"restore", file}));
  group.start();
  const auto is_abandoned = [&] { return e2e::contains(group.client({"audit-recovery"}).output, "abandoned"); };
  CHECK(support::wait_until(is_abandoned, deadline));
  INFO(shop.server().log());
  REQUIRE_FALSE(shop.is_writable(2));
  SECTION("The successor returns") {
    shop[1].thaw();
    CHECK(shop.publishes(1));
    CHECK(shop.is_writable(1));
    CHECK_FALSE(shop.is_writable(2));
  }
  SECTION("The successor is gone for good") {
    shop[1].kill();
    require_done(group.client({"reset-replica", shop[2].endpoint(), "--accept-data-loss"}));
    require_done(group.client({"set-writeable", shop[2].endpoint(), "--accept-data-loss"}));
    CHECK(shop.publishes(2));
  }
}

TEST_CASE_METHOD(Installation, "Old members that return together join the refounded node and never act") {
  fail_over(servers[0], servers[1]);
  const auto survivor = group.leader();
  const auto first = (survivor + 1) % 3;
  const auto second = (survivor + 2) % 3;
  check_refused(group.command(survivor, {"refound"}), "stopped node");
  group[survivor].kill();
  check_refused(group.command(survivor, {"refound"}), "cannot refound");
  group[first].kill();
  const auto has_no_leader = [&] { return !e2e::contains(group[second].get("raft-leader").body, ":"); };
  REQUIRE(support::wait_until(has_no_leader, deadline));
  check_refused(group.command(survivor, {"refound"}), "a quorum is alive (2 of 3");
  group[second].kill();
  require_done(group.command(survivor, {"refound"}));
  group[survivor].start();
  servers[0].start();
  CHECK(fencing::becomes_read_only(servers[0]));
  check_refused(group.command(first, {"refound"}), "already refounded");
  fail_over(servers[1], servers[2]);

  const auto times_led = [&] { return e2e::occurrences(group[first].log() + group[second].log(), "this node leads;"); };
  const auto before = times_led();
  group[first].start();
  group[second].start();
  REQUIRE(support::wait_until([&] { return group.leader() == survivor && group.has_members(3); }, deadline));
  CHECK(times_led() == before);
  CHECK(logs(group[first], "its old log is kept in " + (group.raft_directory(first) / "superseded-").string()));
  CHECK(is_published(servers[2]));
  CHECK(fencing::has_read_only(servers[0], "1"));
}

TEST_CASE("Old members that have a leader stand down when the refounded node starts at another address") {
  e2e::GroupOfServers group(3, {{"SQLite3DataFile", e2e::quoted(":memory:")}});
  group.start();
  const auto survivor = group.leader();
  const std::vector<std::size_t> others{(survivor + 1) % 3, (survivor + 2) % 3};
  REQUIRE(group[survivor].get("raft-snapshot").status == 200);
  mark_state(group);
  group.kill_all();
  group.move(survivor);
  require_done(group.command(survivor, {"refound"}));
  for (const auto number : others) group[number].start();
  REQUIRE(group.leads_among(others));
  REQUIRE(group.client({"-c", "enable-global-recoveries"}).exit_status == 0);
  group[survivor].start();
  for (const auto number : others) REQUIRE(logs(group[number], "its old log is kept in"));
  REQUIRE(group.has_members(3));
  group[survivor].kill();
  CHECK(has_mark(group));
}

TEST_CASE("Restore refuses a damaged file, a directory with a log and a live group, and works with a MySQL backend") {
  sandbox::Topology backend(e2e::mariadb_star(1));
  e2e::make_backend_account(backend.master(), "ALL ON orchestrator.*");
  e2e::GroupOfServers group(2);
  group[0].configure(e2e::backend_settings(backend.master()));
  group.start();
  mark_state(group);
  const auto file = (group[0].directory() / "backup").string();
  require_done(group[0].client({"-c", "backup", "--file", file}));
  CHECK(group[0].client({"-c", "backup", "--file", file + "/below"}).exit_status == 1);
  REQUIRE(group.client({"-c", "enable-global-recoveries"}).exit_status == 0);

  const auto spare = group.add();
  check_refused(group.command(spare, {"restore", file}), "has a leader");
  group.kill_all();
  check_refused(group.command(0, {"restore", file}), "is not empty");
  fs::remove_all(group.raft_directory(0));
  const auto damaged = file + ".damaged";
  fs::copy_file(file, damaged);
  std::fstream(damaged).seekp(static_cast<std::streamoff>(fs::file_size(file) / 2)) << "damage";
  check_refused(group.command(0, {"restore", damaged}), "checksum");
  check_refused(group.command(0, {"restore", group[0].configuration_file().string()}), "is not a backup");
  check_refused(group.command(0, {"restore", file + ".missing"}), "No such file");
  CHECK_FALSE(fs::exists(group.raft_directory(0)));

  // The killed server's lease on its database may have to run out.
  e2e::ProgramRun restored;
  const auto is_restored = [&] { return (restored = group.command(0, {"restore", file})).exit_status == 0; };
  static_cast<void>(support::wait_until(is_restored, deadline, std::chrono::milliseconds(200)));
  require_done(restored);
  CHECK(e2e::contains(restored.output, "revoked after the backup are valid again"));
  CHECK(e2e::contains(restored.output, "previous state is kept in tables"));
  group[0].start();
  group[1].start();  // it still has its old log
  CHECK(group.has_members(2));
  CHECK(has_mark(group));
}

}  // namespace groups
