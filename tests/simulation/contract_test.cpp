// Compares the simulated servers with real ones, by the scripts in contracts.txt.
#include <fmt/format.h>

#include <atomic>
#include <fstream>
#include <thread>

#include "control/control_backend.hpp"
#include "control/decode_state.hpp"
#include "control_fixture.hpp"
#include "mysql/decode.hpp"
#include "result_sets.hpp"
#include "wait_until.hpp"
#include "world/text.hpp"
#include "world/world.hpp"

using namespace std::chrono_literals;
namespace simulation = orchestrator::simulation;
using simulation::Host;

namespace {

constexpr std::size_t server_count = 3;
const std::string source_role = test::is_mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
const std::string replica_role = test::is_mysql ? "rpl_semi_sync_replica" : "rpl_semi_sync_slave";

// What the product's decisions depend on. A real source counts a replica that has left until it sends to it.
std::string describe(const topology::ServerState& state) {
  const auto set = [](const topology::TransactionSet& each) {
    return test::is_mysql ? std::to_string(each.count()) : each.to_string();
  };
  const auto& role = state.semi_sync;
  auto text =
      fmt::format("read_only={} executed={} received={} logged={} committing={} source={} replica={} bypassed={}",
                  state.read_only, set(state.executed), set(state.received), state.binlog_state.to_string(),
                  set(state.committing), role.master_status, role.replica_status, role.bypass_count());
  for (const auto& channel : state.channels) {
    text += fmt::format(" io={} sql={} errors={},{} source_id={} has_file={} is_relay_log_new={}",
                        static_cast<int>(channel.io_thread), static_cast<int>(channel.sql_thread),
                        channel.last_io_errno, channel.last_sql_errno, channel.source_server_id,
                        !channel.read_coordinates.file.empty(), channel.relay_coordinates.file.ends_with(".000001"));
  }
  return text;
}

class SimulatedServers {
 public:
  SimulatedServers() {
    world_.events.on_commit = [this](auto&&...) { ++acknowledged_; };
  }

  static topology::InstanceKey key(Host host) { return {simulation::address_of(host), 3306}; }
  void kill(Host host) { world_.set_state(host, simulation::HostState::down); }
  void start(Host host) { world_.set_state(host, simulation::HostState::running); }
  void write(Host host) { world_.write(host); }
  unsigned execute(Host host, const std::string& statement) { return send(host, statement)->error; }

  std::string client_session(Host host) {
    return std::to_string(world_.servers[host].process->waiting.front().session);
  }

  // When it has settled.
  std::string state() {
    for (const auto end = world_.now + 3s; world_.now < end; world_.now += simulation::World::step) world_.advance();
    auto text = fmt::format("acknowledged={}", acknowledged_);
    for (Host host = 0; host < server_count; ++host)
      text += "\n" + (world_.servers[host].process ? describe(read(host)) : "down");
    return text;
  }

 private:
  std::shared_ptr<simulation::Session> send(Host host, const std::string& statement) {
    auto session = world_.connect(host, host);
    world_.send(*session, statement);
    world_.serve(*session);
    REQUIRE(session->statements.empty());
    return session;
  }

  topology::ServerState read(Host host) {
    namespace mysql = topology::mysql;
    const auto ask = [&](const std::string& query) {
      return simulation::to_result_set(send(host, query)->results.at(0));
    };
    mysql::ConnectedServer server;
    server.version =
        topology::parse_server_version(ask("SELECT @@GLOBAL.version AS version").row(0).text("version"), "");
    server.variables = mysql::decode_names(ask(mysql::state_variable_names_statement()));
    const auto questions = mysql::state_statements(server);
    return mysql::decode_state(key(host), server.version,
                               {ask(questions[0].text), ask(questions[1].text), ask(questions[2].text)})
        .value();
  }

  simulation::World world_{
      {test::is_mysql ? simulation::Vendor::mysql : simulation::Vendor::mariadb, server_count, 1s, true}};
  int acknowledged_ = 0;
};

class RealServers {
 public:
  RealServers() : servers_(layout()) {
    for (auto& server : servers_.servers()) {
      server.execute("SET sql_log_bin = 0");
      server.execute("CREATE DATABASE app");
      server.execute("CREATE TABLE app.t (id INT PRIMARY KEY)");
    }
    servers_[0].execute("SET GLOBAL read_only = 0, GLOBAL " + source_role + "_enabled = 1");
  }

  topology::InstanceKey key(Host host) { return test::key_of(servers_[host]); }
  void kill(Host host) { servers_[host].kill(); }
  void start(Host host) { servers_[host].start(); }

  void write(Host host) {
    auto client = servers_[host].connect(sandbox::application_account());
    last_client_ = client.query("SELECT CONNECTION_ID()").scalar();
    clients_.emplace_back([this, row = clients_.size(), session = std::move(client)]() mutable {
      try {
        session.execute(fmt::format("INSERT INTO app.t VALUES ({})", row));
        ++acknowledged_;
      } catch (const sandbox::SqlError&) {
        // It is not counted.
      }
    });
  }

  unsigned execute(Host host, const std::string& statement) {
    try {
      servers_[host].execute(statement);
      return 0;
    } catch (const sandbox::SqlError& error) {
      return error.number();
    }
  }

  std::string client_session(Host /*host*/) { return last_client_; }

  std::string state() {
    auto text = fmt::format("acknowledged={}", acknowledged_.load());
    for (auto& server : servers_.servers())
      text += "\n" + (server.running() ? describe(test::Controlled(server).state()) : "down");
    return text;
  }

 private:
  static sandbox::Layout layout() {
    auto layout = test::of_flavour(sandbox::star(server_count));
    layout.semi_sync = sandbox::SemiSync::on;
    layout.settings = {"read_only=ON",
                       "sync_binlog=1",
                       "innodb_flush_log_at_trx_commit=1",
                       "relay_log_recovery=ON",
                       source_role + "_enabled=OFF",
                       source_role + "_timeout=4294967295",
                       source_role + "_wait_point=AFTER_SYNC"};
    for (Host host = 0; host < server_count; ++host) {
      layout.nodes[host].settings = {fmt::format("server_id={}", host + 1), "loose-super_read_only=OFF",
                                     "master-retry-count=86400"};
    }
    return layout;
  }

  std::atomic<int> acknowledged_ = 0;
  std::string last_client_;
  std::vector<std::jthread> clients_;  // the end of the servers releases them
  sandbox::Topology servers_;
};

std::string change_source(const topology::InstanceKey& source, bool was_master) {
  const auto account = sandbox::replication_account();
  const auto* const word = test::is_mysql ? "SOURCE" : "MASTER";
  auto text = fmt::format("CHANGE {0}{1} TO {1}_HOST = '{2}', {1}_PORT = {3}", test::is_mysql ? "REPLICATION " : "",
                          word, source.hostname, source.port);
  if (was_master) {
    text += fmt::format(", {0}_USER = '{1}', {0}_PASSWORD = '{2}', {3}", word, account.name, account.password,
                        test::is_mysql ? "SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1"
                                       : "MASTER_USE_GTID = slave_pos, MASTER_DEMOTE_TO_SLAVE = 1");
  }
  return text;
}

// Returns the error number.
template <class Servers>
unsigned perform(Servers& servers, const std::string& line) {
  const auto host = static_cast<Host>(line.front() - '1');
  const auto verb = simulation::split(line, ' ').at(1);
  if (verb == "kill" || verb == "start" || verb == "write") {
    verb == "kill" ? servers.kill(host) : verb == "start" ? servers.start(host) : servers.write(host);
    return 0;
  }
  auto statement = line.substr(2);
  if (verb == "source" || verb == "rejoin") {
    statement = change_source(servers.key(static_cast<Host>(line.back() - '1')), verb == "rejoin");
  } else if (verb == "semi-sync" || verb == "acknowledge") {
    statement =
        fmt::format("SET GLOBAL {}_enabled = {}", verb == "semi-sync" ? source_role : replica_role, line.back());
  } else if (verb == "kill-clients") {
    statement = "KILL " + servers.client_session(host);
  }
  return servers.execute(host, statement);
}

// The first line of each is its title.
std::vector<std::vector<std::string>> read_scripts() {
  std::vector<std::vector<std::string>> scripts;
  std::ifstream file(CONTRACTS);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("==")) {
      scripts.push_back({line, "1 write"});
    } else if (!line.empty() && !line.starts_with('#')) {
      scripts.back().push_back(line);
    }
  }
  return scripts;
}

}  // namespace

TEST_CASE("simulated servers behave like real ones") {
  const auto script = GENERATE(from_range(read_scripts()));
  SimulatedServers simulated;
  RealServers real;
  for (std::size_t step = 1; step < script.size(); ++step) {
    INFO(script.front() << ", step " << step << ": " << script[step]);
    CHECK(perform(simulated, script[step]) == perform(real, script[step]));
    const auto expected = simulated.state();
    std::string found;
    static_cast<void>(support::wait_until([&] { return (found = real.state()) == expected; }, 8s, 20ms));
    REQUIRE(found == expected);
  }
}
