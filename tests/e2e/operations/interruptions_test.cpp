// Kills the leader or the caller at every step of every kind of operation, and repeats the request with its id.
// One kind on one vendor: [interruptions-mariadb] -c take-master.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <format>
#include <fstream>
#include <ranges>
#include <set>

#include "catch.hpp"
#include "orchestrator/client.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "topology/operations/table.hpp"
#include "wait_until.hpp"

namespace {

namespace asio = boost::asio;
namespace operations = topology::operations;
using namespace std::chrono_literals;
using orchestrator::blocking;
using orchestrator::OperationState;
using sandbox::Flavour;
using sandbox::Topology;

enum class Victim { leader, caller };

// Server 0 is the master of 1 and 2, and 1 is the source of 3. Server 4 is outside the cluster.
constexpr std::array<std::size_t, 4> sources{0, 0, 0, 1};
constexpr std::size_t outsider = 4;

struct Case {
  std::string name{};
  std::size_t instance = 3;
  std::optional<std::size_t> destination{};
  std::string value{};
  std::vector<std::pair<std::size_t, std::string>> statements{};  // prepare the servers
  std::string earlier{};                                          // an operation that prepares them
  std::string question{};  // its rows on the instance show an effect that the replication settings do not
  bool changes_data = false;
  bool needs_mysql = false;
  bool may_stop_halfway = false;  // with its channel stopped or removed, until the operation is requested again
};

std::vector<Case> all_cases() {
  const std::pair<std::size_t, std::string> errant{3, "INSERT INTO app.t VALUES (7)"};
  return {
      {"graceful-master-takeover-auto", 0, 2},
      {.name = "attach-replica", .destination = 0, .statements = {{3, "STOP REPLICA"}, {3, "RESET REPLICA ALL"}}},
      {.name = "rebuild",
       .value = "rewind",
       .statements = {errant},
       .question = "SELECT * FROM app.t",
       .changes_data = true,
       .may_stop_halfway = true},
      {.name = "repair", .statements = {{3, "SET GLOBAL read_only = 0"}}},
      {"relocate", 3, 2},
      {"relocate-replicas", 0, 2},
      {"regroup-replicas", 0},
      {"take-siblings", 2},
      {"take-master"},
      {"make-local-master"},
      {"make-co-master", 2},
      {"move-up"},
      {"move-up-replicas", 1},
      {"repoint"},
      {"repoint-replicas", 0},
      {.name = "start-replica", .statements = {{3, "STOP REPLICA"}}},
      {"stop-replica-nice"},
      {"restart-replica"},
      {"reset-replica"},
      {"detach-replica-master-host"},
      {"change-master-credentials"},
      {.name = "delay-replication", .value = "60"},
      {.name = "skip-query",
       .statements = {{3, "SET sql_log_bin = 0"},
                      errant,
                      {0, "INSERT INTO app.t VALUES (7)"},
                      {0, "INSERT INTO app.t VALUES (8)"}},
       .question = "SELECT * FROM app.t",
       .changes_data = true},
      {"disable-gtid"},
      {"disable-semi-sync-master", 0},
      {"disable-semi-sync-replica", 2},
      {"set-read-only", 0},
      {.name = "flush-binary-logs", .question = "SHOW BINARY LOGS", .changes_data = true},
      {.name = "purge-binary-logs",
       .value = "latest",
       .statements = {{3, "FLUSH BINARY LOGS"}},
       .question = "SHOW BINARY LOGS",
       .changes_data = true},
      {.name = "kill-query"},
      {.name = "gtid-errant-reset-master", .statements = {errant}, .changes_data = true, .needs_mysql = true},
      {.name = "gtid-errant-inject-empty", .statements = {errant}, .changes_data = true, .needs_mysql = true},
      {.name = "set-source", .instance = 0, .changes_data = true},
      {.name = "remove-source", .instance = 0, .earlier = "set-source", .changes_data = true, .may_stop_halfway = true},
  };
}

topology::InstanceKey key_of(const sandbox::Server& server) {
  return {server.host(), server.port()};
}

// The servers of one case, and a node that is new in each round.
class Trial {
 public:
  Trial(Flavour flavour, Case tried) : flavour_(flavour), case_(std::move(tried)) {}

  void check_each_step() {
    begin_round();
    const auto before = describe_servers();
    const auto undisturbed = blocking(control_->run(request_));
    INFO((undisturbed ? "" : undisturbed.error().message));
    REQUIRE(undisturbed);
    const auto after = describe_servers();
    for (const auto victim : {Victim::leader, Victim::caller}) {
      int step = 1;
      for (std::string statement; begin_round(), !(statement = strike(victim, step)).empty(); ++step) {
        CAPTURE(victim == Victim::leader, step, statement);
        check_end(victim, before, after);
      }
      CHECK(step > 1);
    }
  }

 private:
  [[nodiscard]] bool is_mysql() const { return flavour_ == Flavour::mysql; }

  void start_servers() {
    auto layout = sandbox::star(5);
    layout.flavour = flavour_;
    layout.semi_sync = sandbox::SemiSync::on;
    layout.settings = {"binlog-format=ROW", "sync-binlog=1", "innodb-flush-log-at-trx-commit=1"};
    layout.nodes[outsider].upstreams.clear();
    if (!is_mysql()) layout.nodes[outsider].settings = {"gtid-domain-id=5"};
    servers_.reset();
    auto& master = servers_.emplace(layout).master();
    master.execute("CREATE DATABASE app");
    master.execute("CREATE TABLE app.t (id INT PRIMARY KEY)");
    master.execute("GRANT ALL ON *.* TO " + sandbox::topology_account().name);
    for (const std::size_t number : {1U, 2U, 3U}) {
      REQUIRE(support::wait_until([&] { return sandbox::caught_up((*servers_)[number], master); }, 30s));
    }
  }

  void arrange_servers() {
    const auto* const side = is_mysql() ? "source" : "master";
    for (std::size_t number = 0; number < sources.size(); ++number) {
      auto& server = (*servers_)[number];
      sandbox::stop_replication(server);
      sandbox::reset_replication(server);
      server.execute(std::format(
          "SET GLOBAL read_only = {:d}, GLOBAL rpl_semi_sync_{}_enabled = {:d}, GLOBAL rpl_semi_sync_{}_enabled = {:d}",
          number != 0, side, number == 0, is_mysql() ? "replica" : "slave", number != 0));
    }
    for (const std::size_t number : {1U, 2U, 3U}) {
      sandbox::start_replication((*servers_)[number], (*servers_)[sources.at(number)]);
      REQUIRE(support::wait_until([&] { return sandbox::replication_runs((*servers_)[number]); }, 30s));
    }
  }

  void start_node() {
    node_->start({"/usr/bin/env", std::format("LD_PRELOAD={}", STATEMENT_GATE_LIBRARY), "STATEMENT_GATE=" + gate_,
                  "STATEMENT_GATE_AFTER=", "ASAN_OPTIONS=verify_asan_link_order=0"});
  }

  [[nodiscard]] operations::Request request_for(const std::string& name) {
    auto& servers = *servers_;
    operations::Request request(name, key_of(servers[case_.instance]));
    if (case_.destination) request.destination = key_of(servers[*case_.destination]);
    request.value = name == "set-source"   ? servers[outsider].endpoint()
                    : name == "kill-query" ? idle_session_->query("SELECT CONNECTION_ID()").scalar()
                                           : case_.value;
    request.force = true;
    request.accept_data_loss = name == "rebuild";
    request.id = name;
    return request;
  }

  void begin_round() {
    node_.reset();
    if (!servers_ || case_.changes_data) start_servers();
    arrange_servers();
    const auto account = sandbox::replication_account();
    node_.emplace(e2e::Settings{{"ReplicationUser", e2e::quoted(account.name)},
                                {"ReplicationPassword", e2e::quoted(account.password)},
                                {"RebuildSaveDirectory", e2e::quoted(directory_.path().string())}});
    start_node();
    REQUIRE(node_->discover(servers_->master(), sources.size()));
    control_ = orchestrator::Client::create({.urls = node_->url()}).value();
    idle_session_ = (*servers_)[case_.instance].connect(sandbox::topology_account());
    for (const auto& [number, statement] : case_.statements) (*servers_)[number].execute(statement);
    if (!case_.earlier.empty()) REQUIRE(blocking(control_->run(request_for(case_.earlier))));
    request_ = request_for(case_.name);
    std::string refusal;
    const auto is_possible = [&] {
      std::ignore = blocking(control_->discover(request_.instance));
      const auto plan = blocking(control_->dry_run(request_));
      refusal = plan ? "it would change nothing" : plan.error().message;
      return plan && !plan->statements.empty();
    };
    const bool can_begin = support::wait_until(is_possible, 30s, 50ms);
    INFO(refusal);
    REQUIRE(can_begin);
  }

  // Returns the statement at which the victim died, or "" if the operation has fewer steps.
  std::string strike(Victim victim, int step) {
    const auto reached = gate_ + ".reached";
    std::filesystem::remove(reached);
    std::ofstream(gate_) << step << '\n';
    asio::io_context loop;
    asio::cancellation_signal end_of_caller;
    const auto caller = orchestrator::Client::create({.urls = node_->url()}).value();
    bool is_answered = false;
    asio::co_spawn(loop, caller->run(request_),
                   asio::bind_cancellation_slot(end_of_caller.slot(), [&](const auto&...) { is_answered = true; }));
    const auto has_stopped = [&] {
      loop.run_for(1ms);
      return is_answered || !sandbox::last_lines(reached, 1).empty();
    };
    REQUIRE(support::wait_until(has_stopped, 60s, 1ms));
    auto statement = is_answered ? "" : sandbox::last_lines(reached, 1).substr(0, 100);
    end_of_caller.emit(asio::cancellation_type::terminal);
    loop.run();
    if (victim == Victim::leader) node_->kill();
    std::filesystem::remove(gate_);
    if (victim == Victim::leader && !statement.empty()) start_node();
    return statement;
  }

  void check_end(Victim victim, const std::string& before, const std::string& after) {
    const auto is_final = [&] {
      const auto answer = blocking(control_->run(request_));
      return answer || !(answer.error().is_retryable() || answer.error().is_outcome_unknown());
    };
    const bool has_ended = support::wait_until(is_final, 60s, 50ms);
    INFO(node_->log());
    REQUIRE(has_ended);
    const auto ended = blocking(control_->operation(request_.id)).value();
    const bool is_done = ended.state == OperationState::done;
    CAPTURE(ended.message, before, after);
    const auto repeated = blocking(control_->run(request_));
    CHECK((repeated && repeated->has_succeeded()) == is_done);
    CHECK((is_done || (victim == Victim::leader && ended.state == OperationState::failed)));
    const bool admits_changes = !is_done && e2e::contains(ended.message, "remain");
    const auto is_expected = [&](const std::string& fact) {
      return e2e::contains(is_done ? after : before, fact) ||
             (admits_changes && (e2e::contains(after, fact) || case_.may_stop_halfway));
    };
    std::string found;
    const auto is_as_reported = [&] {
      found = describe_servers();
      const auto to_line = [](auto words) { return std::string(std::from_range, words) + '\n'; };
      return std::ranges::all_of(found | std::views::split('\n') | std::views::transform(to_line), is_expected);
    };
    const bool is_truthful = support::wait_until(is_as_reported, 5s, 20ms);
    CAPTURE(found);
    CHECK(is_truthful);
  }

  // Without addresses and positions, which differ from round to round.
  [[nodiscard]] std::string describe_servers() {
    const auto column = [&](const char* mysql, const char* mariadb) { return is_mysql() ? mysql : mariadb; };
    std::string text;
    for (std::size_t number = 0; number < sources.size(); ++number) {
      auto& server = (*servers_)[number];
      text += std::format("{}: read_only {}, semi-sync", number, server.query("SELECT @@read_only").scalar());
      for (const auto& row : server.query("SHOW VARIABLES LIKE 'rpl_semi_sync%enabled'").rows) text += " " + *row[1];
      const auto status = sandbox::replication_status(server);
      for (std::size_t row = 0; row < status.rows.size(); ++row) {
        const auto port = std::stoi(status.text(column("Source_Port", "Master_Port"), row));
        text += std::format(
            ", from {} {}, receiver {}, applier {}, GTID {}, delay {}",
            status.text(column("Source_Host", "Master_Host"), row),
            std::ranges::find(servers_->servers(), port, &sandbox::Server::port) - servers_->servers().begin(),
            status.text(column("Replica_IO_Running", "Slave_IO_Running"), row) != "No",
            status.text(column("Replica_SQL_Running", "Slave_SQL_Running"), row),
            status.text(column("Auto_Position", "Using_Gtid"), row), status.text("SQL_Delay", row));
      }
      text += '\n';
    }
    auto& subject = (*servers_)[case_.instance];
    if (case_.needs_mysql) {
      const auto logged = servers_->master().query("SELECT @@gtid_executed").scalar();
      text +=
          "no errant transaction: " + subject.query("SELECT GTID_SUBSET(@@gtid_executed, '" + logged + "')").scalar() +
          '\n';
    }
    return case_.question.empty() ? text : std::format("{}rows: {}\n", text, subject.query(case_.question).rows.size());
  }

  Flavour flavour_;
  Case case_;
  sandbox::TemporaryDirectory directory_;
  std::string gate_ = directory_.path() / "gate";
  std::optional<Topology> servers_;
  std::optional<sandbox::SqlConnection> idle_session_;
  std::optional<e2e::RunningServer> node_;
  std::unique_ptr<orchestrator::Client> control_;
  operations::Request request_;
};

void check_all_cases(Flavour flavour) {
  std::ignore = sandbox::found_or_skip(sandbox::find_database(flavour));
  for (const auto& each : all_cases()) {
    if (each.needs_mysql && flavour != Flavour::mysql) continue;
    DYNAMIC_SECTION(each.name) {
      Trial(flavour, each).check_each_step();
    }
  }
}

// site_pair_test.cpp interrupts the change of site with its promotion. The rehearsal of a rescue sends no statement.
TEST_CASE("Each kind of operation that changes a server has a case that interrupts it") {
  using enum operations::Kind;
  std::set covered{switch_site, promote, rehearse_rescue};
  for (const auto& each : all_cases()) covered.insert(operations::find_operation(each.name)->kind);
  for (const auto& row : operations::table) {
    CAPTURE(row.name);
    CHECK(covered.contains(row.kind) == row.changes_servers());
  }
}

TEST_CASE("An operation on MariaDB ends truthfully if its leader or caller dies", "[.][interruptions-mariadb]") {
  check_all_cases(Flavour::mariadb);
}

TEST_CASE("An operation on MySQL ends truthfully if its leader or caller dies", "[.][interruptions-mysql]") {
  check_all_cases(Flavour::mysql);
}

}  // namespace
