// Real servers on which planned operations run while a client writes.
#pragma once

#include <atomic>
#include <map>
#include <set>
#include <thread>

#include "catch.hpp"
#include "event_loop.hpp"
#include "sandbox_server.hpp"
#include "topology/mysql/instance_prober.hpp"
#include "topology/operations/run.hpp"
#include "wait_until.hpp"

namespace test {

using sandbox::Positioning;
using topology::operations::End;
using topology::operations::Report;
using topology::operations::Request;

inline constexpr std::chrono::seconds generous_timeout{60};

template <class Value>
boost::asio::awaitable<Value> answer(Value value) {
  co_return value;
}

inline std::string described(const Report& report) {
  std::string text = std::string(to_string(report.end)) + ": " + report.message + "\n";
  for (const auto& step : report.steps) {
    text += std::to_string(step.begun_after.count() / 1000) + " ms " + step.instance.to_string() + " " + step.message +
            "\n";
  }
  for (const auto& statement : report.statements) {
    text += statement.server.to_string() + " " + statement.text + "\n";
  }
  return text;
}

// Servers are named by their index. Operations use the account with the least privileges for a recovery.
class OperatedCluster {
 public:
  explicit OperatedCluster(std::size_t count, std::vector<std::string> settings = {})
      : servers_(layout_of(count, std::move(settings))) {
    for (auto& server : servers_.servers()) {
      unlogged(server, "CREATE DATABASE app");
      unlogged(server, "CREATE TABLE app.t (id INT PRIMARY KEY)");
    }
  }
  OperatedCluster(const OperatedCluster&) = delete;
  OperatedCluster& operator=(const OperatedCluster&) = delete;
  ~OperatedCluster() { stop_writes(); }

  sandbox::Server& operator[](std::size_t index) { return servers_[index]; }
  [[nodiscard]] topology::InstanceKey key(std::size_t index) { return key_of(servers_[index]); }

  // Empties the servers, and replicates as shape() would say. Only these servers are used from now on.
  void arrange(std::string_view sources, Positioning positioning = Positioning::gtid) {
    stop_writes();
    acknowledged_.clear();
    for (std::size_t at = std::max(std::exchange(arranged_, sources.size()), sources.size()); at-- > 0;) {
      clear(servers_[at]);
    }
    count_ = sources.size();
    master = 0;
    for (std::size_t at = 1; at < count_; ++at) {
      servers_[at].execute("SET GLOBAL read_only = 1");
      start_replication(servers_[at], servers_[static_cast<std::size_t>(sources[at] - '0')],
                        {.channel = "", .positioning = positioning});
    }
    options = default_options();
    ports = {};
    ports.save = [this](std::string text) {
      journal = std::move(text);
      return succeed();
    };
    ports.publish = [this](const topology::InstanceKey& published) {
      master = index_of(published.port);
      return succeed();
    };
    check_data();
  }

  // Leaves it out until the next arrange().
  void forget_last() { --count_; }

  // For each server the index of its source, or "-": "-001" is a master with two replicas, the first with one more.
  std::string shape() {
    std::string text;
    for (std::size_t at = 0; at < count_; ++at) {
      const auto status = replication_status(servers_[at]);
      text += status.empty()
                  ? "-"
                  : std::to_string(index_of(std::stoi(status.text(is_mysql ? "Source_Port" : "Master_Port"))));
    }
    return text;
  }

  void enable_semi_sync(int wait_count) {
    for (std::size_t at = 1; at < count_; ++at) {
      servers_[at].execute("SET GLOBAL " + semi_sync("replica") + "_enabled = 1");
      servers_[at].execute("STOP REPLICA IO_THREAD");
      servers_[at].execute("START REPLICA IO_THREAD");
    }
    if (is_mysql) {
      servers_[0].execute("SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = " + std::to_string(wait_count));
    }
    servers_[0].execute("SET GLOBAL " + semi_sync("source") + "_enabled = 1");
    REQUIRE(support::wait_until([&] { return probe(0)->semi_sync.master_clients >= count_ - 1; }, generous_timeout));
  }

  // Null when it does not answer.
  std::shared_ptr<const topology::Instance> probe(std::size_t index) {
    auto settings = std::make_shared<topology::mysql::ProbeSettings>();
    settings->credentials = credentials_of(sandbox::topology_account());
    settings->tls.mode = topology::mysql::TlsMode::off;
    topology::mysql::InstanceProber prober(loop.executor(), key(index), std::move(settings));
    const auto outcome = loop.run(prober.probe(in(generous_timeout)));
    return outcome.instance ? *outcome.instance : nullptr;
  }

  // A dead server is in it as it was last seen.
  std::shared_ptr<const topology::Topology> snapshot() {
    topology::TopologyInputs inputs;
    for (std::size_t at = 0; at < count_; ++at) {
      topology::Observation observation{key(at), probe(at), {}, {}};
      observation.check.last_check_valid = observation.instance != nullptr;
      observation.instance = seen_[at] = observation.instance ? observation.instance : seen_[at];
      inputs.observations.push_back(std::make_shared<const topology::Observation>(std::move(observation)));
    }
    return std::make_shared<const topology::Topology>(topology::Topology::build(inputs));
  }

  Request request(std::string_view name, std::size_t instance, std::optional<std::size_t> destination = std::nullopt) {
    return {name, key(instance), destination ? std::optional(key(*destination)) : std::nullopt};
  }
  template <std::convertible_to<std::string> Text>
  Request request(std::string_view name, std::size_t instance, const Text& value) {
    auto asked = request(name, instance);
    asked.value = value;
    return asked;
  }

  Report run(const Request& asked) {
    ports.handle = std::make_shared<topology::operations::Handle>();
    return loop.run(topology::operations::run(asked, snapshot(), options, ports));
  }
  Report expect(End end, const Request& asked, const std::string& part_of_message = "") {
    auto report = run(asked);
    INFO(asked.operation << " " << asked.instance.to_string() << " " << described(report));
    REQUIRE(report.end == end);
    REQUIRE_THAT(report.message, Catch::Contains(part_of_message));
    REQUIRE(journal.empty() == (end != End::unfinished));
    return report;
  }
  template <class... Arguments>
  Report must(std::string_view name, std::size_t instance, const Arguments&... arguments) {
    return expect(End::done, request(name, instance, arguments...));
  }

  // Also checks that a dry run changes nothing, and lists the same statements for each server.
  Report must_as_in_dry_run(const Request& asked) {
    const auto before = shape();
    const auto dry = loop.run(topology::operations::dry_run(asked, snapshot(), options));
    INFO("dry run " << described(dry));
    REQUIRE(dry.end == End::done);
    REQUIRE(shape() == before);
    auto real = expect(End::done, asked);
    INFO("real run " << described(real));
    CHECK(statements_by_server(dry) == statements_by_server(real));
    return real;
  }

  void before_statement(const std::function<void(const topology::InstanceKey&, const std::string&)>& action) {
    options.connect_options = [action, plain = options.connect_options](const topology::InstanceKey& server) {
      auto connect = plain(server);
      connect.on_statement = action;
      return connect;
    };
  }

  // The only hook from now on.
  void at_hook(topology::HookMoment wanted, const std::function<topology::Result<bool>()>& hook) {
    ports.run_hooks = [wanted, hook](topology::HookMoment moment, const Report&) {
      return answer(moment == wanted ? hook() : topology::Result<bool>(false));
    };
  }

  // Executes the GRANT that a message names on every server, until the next arrange().
  void grant_as_told(const std::string& message) {
    const auto start = message.find("GRANT ");
    INFO(message);
    REQUIRE(start != std::string::npos);
    grant(message.substr(start + 6, message.find(" ON ", start) - start - 6));
  }
  void grant(const std::string& privileges) {
    for (std::size_t at = 0; at < count_; ++at) {
      unlogged(servers_[at], "GRANT " + privileges + " ON *.* TO recovery");
      cleanups[&servers_[at]].push_back("REVOKE " + privileges + " ON *.* FROM recovery");
    }
  }

  // Without the binary log, and despite super_read_only.
  static void unlogged(sandbox::Server& server, const std::string& statement) {
    const bool is_fenced = is_mysql && server.query("SELECT @@super_read_only").scalar() == "1";
    auto session = server.connect(sandbox::root_account());
    session.execute("SET sql_log_bin = 0");
    if (is_fenced) {
      session.execute("SET GLOBAL super_read_only = 0");
    }
    session.execute(statement);
    if (is_fenced) {
      session.execute("SET GLOBAL super_read_only = 1");
    }
  }

  // A client that asks for the published master whenever it has lost its connection. Returns after its first write.
  void start_writes(const sandbox::Account& account = sandbox::application_account()) {
    is_writing_ = true;
    writer_ = std::thread([this, account] {
      std::optional<sandbox::SqlConnection> session;
      const auto write = [&] {
        try {
          if (!session) {
            session = servers_[master].connect(account);
          }
          session->execute("INSERT INTO app.t VALUES (" + std::to_string(++last_id_) + ")");
          acknowledged_.push_back(last_id_);
          ++writes_;
        } catch (const sandbox::SqlError&) {
          session.reset();
        }
        return !is_writing_;
      };
      static_cast<void>(support::wait_until(write, std::chrono::hours(4), std::chrono::milliseconds(5)));
    });
    await_writes();
  }
  void await_writes() {
    const int before = writes_;
    REQUIRE(support::wait_until([&] { return writes_ > before + 2; }, generous_timeout));
  }
  void stop_writes() {
    is_writing_ = false;
    if (writer_.joinable()) {
      writer_.join();
    }
  }

  // Ends the writes. Only the master is writable, it has every acknowledged row, and all servers get the same rows.
  void check_data() {
    if (is_writing_) {
      await_writes();
    }
    stop_writes();
    auto& source = servers_[master];
    const auto last = std::to_string(++last_id_);
    source.connect(sandbox::application_account()).execute("INSERT INTO app.t VALUES (" + last + ")");
    std::set<int> rows;
    for (const auto& row : source.query("SELECT id FROM app.t").rows) {
      rows.insert(std::stoi(row.front().value_or("")));
    }
    REQUIRE(std::ranges::count_if(acknowledged_, [&](int id) { return !rows.contains(id); }) == 0);
    const auto checksum = [](sandbox::Server& server) { return server.query("CHECKSUM TABLE app.t").text("Checksum"); };
    for (std::size_t at = 0; at < count_; ++at) {
      auto& server = servers_[at];
      const auto has_last = [&] { return !server.query("SELECT 1 FROM app.t WHERE id = " + last).empty(); };
      const bool has_arrived = support::wait_until(has_last, generous_timeout);
      const auto status = replication_status(server);
      INFO("server " << at << " of " << shape() << ": "
                     << (status.empty() ? "" : status.text("Last_IO_Error") + status.text("Last_SQL_Error")));
      REQUIRE(has_arrived);
      REQUIRE(checksum(server) == checksum(source));
      REQUIRE(server.query("SELECT @@read_only + 0").scalar() == (at == master ? "0" : "1"));
    }
  }

  static boost::asio::awaitable<topology::Result<void>> succeed() { co_return topology::Result<void>(); }

  EventLoop loop;
  topology::operations::Options options;
  topology::operations::Ports ports;
  std::string journal;
  std::atomic<std::size_t> master = 0;
  std::map<sandbox::Server*, std::vector<std::string>> cleanups;  // statements for the next arrange()

 private:
  static std::string semi_sync(const std::string& role) {
    return "rpl_semi_sync_" + (is_mysql ? role : role == "source" ? "master" : "slave");
  }

  static sandbox::Layout layout_of(std::size_t count, std::vector<std::string> settings) {
    auto layout = of_flavour(sandbox::star(count));
    for (auto& node : layout.nodes) {
      node.upstreams.clear();
    }
    layout.settings = std::move(settings);
    if (is_mysql) {
      layout.settings.emplace_back("plugin-load-add=semisync_source.so;semisync_replica.so");
    }
    layout.settings.push_back(semi_sync("source") + "_timeout=600000");
    return layout;
  }

  topology::operations::Options default_options() {
    topology::operations::Options all;
    all.connect_options = [this](const topology::InstanceKey& server) {
      return options_for(servers_[index_of(server.port)], sandbox::recovery_account());
    };
    if (!is_mysql || is_mysql_before(servers_[0].programs(), 8, 0)) {
      const auto account = sandbox::replication_account();
      all.credentials_query = "SELECT '" + account.name + "', '" + account.password + "'";
    }
    all.connect_timeout = all.statement_timeout = all.start_timeout = std::chrono::seconds(30);
    all.catch_up_timeout = all.window_timeout = std::chrono::seconds(30);
    return all;
  }

  void clear(sandbox::Server& server) {
    server.thaw();
    if (!server.running()) {
      server.start();
    }
    server.execute("SET GLOBAL read_only = 0, " + semi_sync("source") + "_enabled = 0, " + semi_sync("replica") +
                   "_enabled = 0");
    if (!replication_status(server).empty()) {
      reset_replication(server);
    }
    for (const auto& statement : std::exchange(cleanups[&server], {})) {
      unlogged(server, statement);
    }
    if (is_mysql) {
      server.execute("SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 1");
    }
    // MariaDB refuses RESET MASTER while it still has the thread of a former replica.
    for (const auto& row :
         server.query("SELECT ID FROM information_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%'").rows) {
      static_cast<void>(succeeds(server, "KILL " + row.front().value_or("")));
    }
    // A durable commit spares MariaDB's reset the wait for the next flush.
    server.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
    unlogged(server, "INSERT INTO app.t VALUES (0)");
    unlogged(server, "DELETE FROM app.t");
    server.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 0");
    REQUIRE(support::wait_until(
        [&] { return succeeds(server, is_mysql ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER"); }, generous_timeout));
    if (!is_mysql) {
      server.execute("SET GLOBAL gtid_slave_pos = ''");
    }
  }

  static bool succeeds(sandbox::Server& server, const std::string& statement) {
    try {
      server.execute(statement);
      return true;
    } catch (const sandbox::SqlError&) {
      return false;
    }
  }

  // Without time limits and the repetitions of a statement, which depend on timing.
  static std::map<int, std::vector<std::string>> statements_by_server(const Report& report) {
    std::map<int, std::vector<std::string>> texts;
    for (const auto& [server, text] : report.statements) {
      auto& list = texts[server.port];
      const auto shown = text.starts_with("SET STATEMENT") ? text.substr(text.find(" FOR ")) : text;
      // A receiver that has stopped in the middle of a transaction is started to fetch the rest.
      if (const auto stop = shown.find("STOP");
          stop != std::string::npos && shown.find("IO_THREAD") != std::string::npos && list.size() >= 2 &&
          list[list.size() - 2] == shown && list.back().ends_with("START" + shown.substr(stop + 4))) {
        list.pop_back();
      }
      if (list.empty() || list.back() != shown) {
        list.push_back(shown);
      }
    }
    return texts;
  }

  std::size_t index_of(int port) {
    const auto& all = servers_.servers();
    return static_cast<std::size_t>(std::ranges::find(all, port, &sandbox::Server::port) - all.begin());
  }

  sandbox::Topology servers_;
  std::size_t arranged_ = 0;
  std::size_t count_ = 0;
  std::map<std::size_t, std::shared_ptr<const topology::Instance>> seen_;
  std::thread writer_;
  std::atomic<bool> is_writing_ = false;
  std::atomic<int> writes_ = 0;
  int last_id_ = 0;
  std::vector<int> acknowledged_;
};

// Six servers for all cases of a program.
inline OperatedCluster& arranged(std::string_view sources, Positioning positioning = Positioning::gtid) {
  static OperatedCluster cluster(6);
  cluster.arrange(sources, positioning);
  return cluster;
}

}  // namespace test
