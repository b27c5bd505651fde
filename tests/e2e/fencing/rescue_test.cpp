// RescueProcesses with the donor script: transactions that only a dead master's binary log has.
#include "failover/donor.hpp"
#include "failover/watched_cluster.hpp"
#include "sandbox/replication.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using sandbox::Flavour;
namespace fs = std::filesystem;

constexpr int replicated_rows = 5;
constexpr int all_rows = 40;

class Rescue {
 public:
  explicit Rescue(const e2e::ClusterPlan& plan) : cluster(plan) {}

  [[nodiscard]] std::string start_command() const {
    return "sh " + donor.script() + " start {failedHost} {rescueBinlogFile}";
  }

  // The receivers stall, more rows are acknowledged, and the master dies while it logs one more transaction.
  void crash() {
    insert(1, replicated_rows);
    for (std::size_t number = 1; number < cluster.servers.size(); ++number) {
      REQUIRE(support::wait_until([&] { return sandbox::caught_up(cluster.servers[number], master); }, e2e::patience));
      cluster.servers[number].freeze();
    }
    const auto dumps = "SELECT ID FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'";
    for (const auto& row : master.query(dumps).rows) master.execute("KILL " + row.front().value_or(""));
    REQUIRE(support::wait_until([&] { return master.query(dumps).empty(); }, e2e::patience));
    insert(replicated_rows + 1, all_rows / 2);
    master.execute("FLUSH BINARY LOGS");
    master.execute("CREATE TABLE app.late (id INT PRIMARY KEY)");
    insert(all_rows / 2 + 1, all_rows);
    tear_last_transaction();
    for (std::size_t number = 1; number < cluster.servers.size(); ++number) cluster.servers[number].thaw();
  }

  [[nodiscard]] int rows_on(std::size_t number) {
    return std::stoi(cluster.servers[number].query("SELECT COUNT(*) FROM app.written").scalar());
  }

  std::string suffix;  // of the value of each row that the replicas do not receive
  e2e::WatchedCluster cluster;
  sandbox::Server& master = cluster.servers[0];
  fs::path data = master.directory() / "data";
  e2e::Donor donor{master};

 private:
  void insert(int first, int last) {
    for (int row = first; row <= last; ++row) {
      master.execute("INSERT INTO app.written VALUES (" + std::to_string(row) + (row > replicated_rows ? suffix : "") +
                     ")");
    }
  }

  // Leaves the files from before a transaction, with the first part of it in the binary log.
  void tear_last_transaction() {
    const auto before = master.directory() / "before";
    const auto log =
        master.query(master.flavour() == Flavour::mysql ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS").text("File");
    master.freeze();
    fs::copy(data, before, fs::copy_options::recursive);
    master.thaw();
    master.execute("INSERT INTO app.written SELECT number + 1000 FROM app.written");
    master.kill();
    const auto torn = before / log;
    fs::copy_file(data / log, torn, fs::copy_options::overwrite_existing);
    fs::resize_file(torn, fs::file_size(torn) - 100);
    fs::remove_all(data);
    fs::rename(before, data);
  }
};

void check_rescue(const e2e::ClusterPlan& plan) {
  Rescue rescue(plan);
  auto& cluster = rescue.cluster;
  cluster.start({{"RescueProcesses",
                  e2e::one_command("echo {rescueBinlogFile} | grep -q ^binlog && " + rescue.start_command())}});
  rescue.crash();
  const auto successor = cluster.master();
  INFO(cluster.node.log());
  CHECK(rescue.rows_on(successor) == all_rows);
  REQUIRE(cluster.logs("has taken the place of"));
  CHECK(cluster.shows({"audit-recovery"}, 0, "rescued"));

  cluster.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  cluster.servers.start(0);
  CHECK(cluster.shows({"rejoin", rescue.master.endpoint()}, 0, cluster.servers[successor].endpoint()));
  cluster.servers[successor].execute("INSERT INTO app.written VALUES (0)");
  for (std::size_t number = 0; number < plan.servers; ++number) {
    CHECK(support::wait_until([&] { return rescue.rows_on(number) == all_rows + 1; }, e2e::patience));
  }
  CHECK(e2e::occurrences(cluster.node.answer({"all-instances"}), "\n") == plan.servers);
}

void check_useless_donor(Flavour flavour, const std::string& fault) {
  INFO(fault);
  Rescue rescue({.flavour = flavour, .servers = 2});
  auto& cluster = rescue.cluster;
  auto command = rescue.start_command();
  std::optional<e2e::DatabaseCluster> stranger;
  if (fault == "another history") {
    auto& other = stranger.emplace(cluster.network, e2e::ClusterPlan{"other", flavour, 1, 2})[0];
    // On MariaDB its transactions have the master's GTIDs, as logs from before a reset would.
    if (flavour == Flavour::mariadb) other.execute("SET server_id = " + std::to_string(rescue.master.server_id()));
    other.execute(flavour == Flavour::mysql ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER");
    for (int row = 100; row < 200; ++row) {
      other.execute("INSERT INTO app.written VALUES (" + std::to_string(row) + "), (-" + std::to_string(row) + ")");
    }
    command = "DONOR_INDEX=" + other.directory().string() + "/data/binlog.index " + command;
  } else if (fault == "hanging command") {
    command = "tail -f /dev/null";
  } else {
    command += " && kill -" + fault + " $(cat " + rescue.donor.pid_file() + ")";
  }
  cluster.start({{"RescueProcesses", e2e::one_command(command)},
                 {"RescueProcessesTimeoutSeconds", fault == "hanging command" ? "1" : "12"}});
  rescue.crash();
  CHECK(cluster.master() == 1);
  INFO(cluster.node.log());
  CHECK(rescue.rows_on(1) == replicated_rows);
  CHECK(cluster.shows({"audit-recovery"}, 0, "the rescue failed"));
  cluster.servers[1].execute("INSERT INTO app.written VALUES (0)");

  cluster.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  cluster.servers.start(0);
  const auto names_export = [&] {
    return e2e::contains(cluster.node.client({"rejoin", rescue.master.endpoint()}).errors, "--to-last-log");
  };
  CHECK(support::wait_until(names_export, e2e::patience, 200ms));
}

}  // namespace

TEST_CASE("The successor gets the last transactions from a donor, and the old master rejoins") {
  check_rescue({});
}

TEST_CASE("A donor with another history gives the successor nothing") {
  check_useless_donor(Flavour::mariadb, "another history");
}

TEST_CASE("Transactions are rescued for both vendors, also by a sole replica", "[.][long-rescue]") {
  check_rescue({.flavour = GENERATE(Flavour::mariadb, Flavour::mysql), .servers = GENERATE(2U, 3U)});
}

TEST_CASE("A donor that hangs or dies costs only time", "[.][long-rescue]") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  check_useless_donor(flavour, GENERATE("hanging command", "STOP", "KILL", "another history"));
}

TEST_CASE("At the time limit the successor is promoted with the part that it has applied", "[.][long-rescue]") {
  Rescue rescue({.flavour = GENERATE(Flavour::mariadb, Flavour::mysql), .settings = {"binlog-format=STATEMENT"}});
  rescue.suffix = " + SLEEP(@@read_only)";
  auto& cluster = rescue.cluster;
  cluster.start(
      {{"RescueProcesses", e2e::one_command(rescue.start_command())}, {"RescueProcessesTimeoutSeconds", "12"}});
  rescue.crash();
  const auto successor = cluster.master();
  INFO(cluster.node.log());
  CHECK(cluster.shows({"audit-recovery"}, 0, "the rescue failed"));
  const auto rows = rescue.rows_on(successor);
  CHECK(rows > replicated_rows);
  CHECK(rows < all_rows);
  cluster.servers[successor].execute("INSERT INTO app.written VALUES (0)");
  CHECK(support::wait_until([&] { return rescue.rows_on(3 - successor) == rows + 1; }, e2e::patience));
  CHECK(rescue.rows_on(successor) == rows + 1);
}

namespace {

void check_rehearsal(Flavour flavour) {
  Rescue rescue({.flavour = flavour, .servers = 2});
  auto& cluster = rescue.cluster;
  const auto stale = (cluster.directory.path() / "stale").string();
  cluster.start(
      {{"RescueProcesses", e2e::one_command("cat " + stale + " || " + rescue.start_command() + " | tee " + stale)}});
  const std::vector<std::string> rehearse{"rehearse-rescue", rescue.master.endpoint()};
  CHECK(cluster.shows({"failover-readiness"}, 0, "no rehearsed rescue has worked yet"));
  CHECK(cluster.node.client({rehearse[0], rehearse[1], "--dry-run"}).exit_status == 0);
  CHECK_FALSE(fs::exists(stale));

  const auto logs = rescue.master.query("SHOW BINARY LOGS").rows;
  CHECK_THAT(cluster.node.answer(rehearse), Contains("served the binary logs"));
  CHECK(rescue.master.query("SHOW BINARY LOGS").rows == logs);
  cluster.node.kill();
  cluster.node.start();
  CHECK(cluster.shows({"failover-readiness"}, 0, "a rehearsed rescue last worked at"));

  rescue.master.execute("INSERT INTO app.written VALUES (1)");
  CHECK_THAT(cluster.node.client(rehearse).errors, Contains("must serve the binary logs"));
  CHECK(cluster.shows({"status"}, 0, "the latest one failed"));
}

}  // namespace

TEST_CASE("A rescue is rehearsed on a living master") {
  check_rehearsal(Flavour::mariadb);
}

TEST_CASE("A rescue is rehearsed on a living MySQL master", "[.][mysql]") {
  check_rehearsal(Flavour::mysql);
}

TEST_CASE("A master that returns does not wait for the rescue command") {
  e2e::WatchedCluster cluster({.servers = 2});
  cluster.start({{"RescueProcesses", e2e::one_command("tail -f /dev/null")},
                 {"RescueProcessesTimeoutSeconds", "600"},
                 {"RecoverNonWriteableMaster", "true"}});
  cluster.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  cluster.servers[0].kill();
  REQUIRE(cluster.logs("running tail"));
  cluster.servers.start(0);
  CHECK(cluster.master() == 0);
}
