// The stand-in has the behaviour that was observed on ProxySQL 2.7: one statement per packet, no transactions, error
// 1045 for every SQL error, and statements that wait while no writer is online. It checks no password. Packets:
// MySQL Source Code Documentation, "Client/Server Protocol".
#include "routing/proxysql.hpp"

#include <SQLiteCpp/SQLiteCpp.h>
#include <sys/socket.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <list>
#include <mutex>
#include <regex>
#include <sstream>
#include <thread>

#include "sandbox/accounts.hpp"
#include "wait_until.hpp"

namespace e2e {
namespace {

using boost::asio::ip::tcp;
using Packets = std::vector<std::string>;
using namespace std::string_literals;

constexpr const char* server_columns =
    "(hostgroup_id INT NOT NULL DEFAULT 0, hostname TEXT NOT NULL, port INT NOT NULL DEFAULT 3306, gtid_port INT NOT "
    "NULL DEFAULT 0, status TEXT NOT NULL DEFAULT 'ONLINE', weight INT NOT NULL DEFAULT 1, compression INT NOT NULL "
    "DEFAULT 0, max_connections INT NOT NULL DEFAULT 1000, max_replication_lag INT NOT NULL DEFAULT 0, use_ssl INT NOT "
    "NULL DEFAULT 0, max_latency_ms INT NOT NULL DEFAULT 0, comment TEXT NOT NULL DEFAULT '', PRIMARY KEY "
    "(hostgroup_id, hostname, port))";

std::string little_endian(std::size_t number, std::size_t bytes) {
  std::string text;
  for (std::size_t at = 0; at < bytes; ++at) text += static_cast<char>(number >> (8 * at));
  return text;
}

std::string counted(const std::string& text) {
  return (text.size() < 251 ? little_endian(text.size(), 1) : "\xfc" + little_endian(text.size(), 2)) + text;
}

std::string ok_packet(std::size_t rows = 0) {
  return "\0\xfc"s + little_endian(rows, 2) + "\0\2\0\0\0"s;
}

std::string error_packet(unsigned number, const std::string& text) {
  return "\xff" + little_endian(number, 2) + "#HY000" + text;
}

Packets rows_of(SQLite::Statement& query) {
  const auto end = "\xfe\0\0\2\0"s;
  Packets packets{little_endian(static_cast<std::size_t>(query.getColumnCount()), 1)};
  for (int column = 0; column < query.getColumnCount(); ++column) {
    packets.push_back(counted("def") + "\0\0\0"s + counted(query.getColumnName(column)) +
                      "\0\x0c\x21\0\xff\0\0\0\xfd\0\0\0\0\0"s);
  }
  packets.push_back(end);
  while (query.executeStep()) {
    auto& row = packets.emplace_back();
    for (int column = 0; column < query.getColumnCount(); ++column) row += counted(query.getColumn(column).getString());
  }
  packets.push_back(end);
  return packets;
}

// Throws when the client has gone.
void converse(tcp::socket& socket, const std::function<Packets(const std::string&)>& answer) {
  std::size_t sequence = 0;
  const auto send = [&](const Packets& packets) {
    std::string bytes;
    for (const auto& packet : packets) bytes += little_endian(packet.size(), 3) + little_endian(sequence++, 1) + packet;
    boost::asio::write(socket, boost::asio::buffer(bytes));
  };
  const auto receive = [&] {
    std::array<unsigned char, 4> head{};
    boost::asio::read(socket, boost::asio::buffer(head));
    std::string body(head[0] + 256U * head[1] + 65536U * head[2], '\0');
    boost::asio::read(socket, boost::asio::buffer(body));
    sequence = head[3] + 1U;
    return body;
  };
  send({"\n8.0.11\0\1\0\0\0scramble\0\x01\xa2\x21\2\0\x08\0\x15"s + std::string(10, '\0') +
        "the-rest-of-\0mysql_native_password\0"s});
  receive();
  send({ok_packet()});
  for (auto command = receive(); !command.starts_with('\1'); command = receive()) {
    const bool is_query =
        command.starts_with('\3') && (!command.starts_with("\3SET ") || command.starts_with("\3SET mysql-"));
    send(is_query ? answer(command.substr(1)) : Packets{ok_packet()});
  }
}

}  // namespace

class ProxySql::StandIn {
 public:
  StandIn(const std::filesystem::path& file, std::uint16_t admin_port, std::uint16_t port) {
    tables_.exec("ATTACH '" + file.string() + "' AS disk; PRAGMA disk.synchronous = OFF");
    for (const auto* table : {"mysql_servers", "runtime_mysql_servers", "disk.mysql_servers"}) {
      tables_.exec("CREATE TABLE IF NOT EXISTS "s + table + server_columns);
    }
    tables_.exec(R"(CREATE TABLE mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup);
      CREATE TABLE IF NOT EXISTS disk.global_variables AS
        SELECT 'mysql-query_retries_on_failure' variable_name, '1' variable_value
        UNION SELECT 'mysql-auto_increment_delay_multiplex', '5';
      CREATE TABLE main.global_variables AS SELECT * FROM disk.global_variables;
      CREATE TABLE runtime_global_variables AS SELECT * FROM global_variables;
      CREATE TABLE stats_mysql_connection_pool AS SELECT 10 hostgroup, 0 ConnUsed)");
    copy("disk.mysql_servers", "main.mysql_servers");
    copy("disk.mysql_servers", "runtime_mysql_servers");
    listen(admin_port, &StandIn::administer);
    listen(port, &StandIn::forward);
  }
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;

  ~StandIn() {
    is_stopping_ = true;
    for (auto& acceptor : acceptors_) ::shutdown(acceptor.native_handle(), SHUT_RDWR);
    listeners_.clear();
    for (auto& socket : sockets_) ::shutdown(socket.native_handle(), SHUT_RDWR);
    sessions_.clear();
  }

 private:
  void copy(const std::string& from, const std::string& to) {
    tables_.exec("DELETE FROM " + to + "; INSERT INTO " + to + " SELECT * FROM " + from);
  }

  void listen(std::uint16_t port, Packets (StandIn::*answer)(const std::string&)) {
    auto& acceptor = acceptors_.emplace_back(context_, tcp::endpoint(boost::asio::ip::address_v4::loopback(), port));
    listeners_.emplace_back([this, &acceptor, answer] {
      boost::system::error_code error;
      for (auto accepted = acceptor.accept(error); !error; accepted = acceptor.accept(error)) {
        const std::lock_guard lock(mutex_);
        sessions_.emplace_back([this, answer, &socket = sockets_.emplace_back(std::move(accepted))] {
          try {
            converse(socket, std::bind_front(answer, this));
          } catch (const boost::system::system_error&) {
            return;
          }
        });
      }
    });
  }

  Packets administer(const std::string& statement) {
    const std::lock_guard lock(mutex_);
    try {
      if (statement == "LOAD MYSQL SERVERS TO RUNTIME") {
        copy("main.mysql_servers WHERE status <> 'OFFLINE_HARD'", "runtime_mysql_servers");
      } else if (statement == "SAVE MYSQL SERVERS FROM RUNTIME") {
        copy("runtime_mysql_servers", "main.mysql_servers");
      } else if (statement == "SAVE MYSQL SERVERS TO DISK") {
        copy("main.mysql_servers", "disk.mysql_servers");
      } else if (statement == "LOAD MYSQL VARIABLES TO RUNTIME") {
        copy("main.global_variables", "runtime_global_variables");
      } else if (statement == "SAVE MYSQL VARIABLES TO DISK") {
        copy("main.global_variables", "disk.global_variables");
      } else if (statement.starts_with("PROXYSQL READ")) {
        tables_.exec("PRAGMA query_only = "s + (statement.ends_with("ONLY") ? "ON" : "OFF"));
      } else if (statement.starts_with("SET ")) {
        tables_.exec(
            std::regex_replace(statement, std::regex("SET (\\S+) = (.*)"),
                               "UPDATE global_variables SET variable_value = '$2' WHERE variable_name = '$1'"));
      } else {
        SQLite::Statement query(tables_, statement);
        return query.getColumnCount() > 0 ? rows_of(query) : Packets{ok_packet(static_cast<std::size_t>(query.exec()))};
      }
      return {ok_packet()};
    } catch (const SQLite::Exception& error) {
      return {error_packet(1045, "ProxySQL Admin Error: "s + error.what())};
    }
  }

  std::optional<sandbox::SqlTarget> take_writer() {
    const std::lock_guard lock(mutex_);
    SQLite::Statement query(tables_,
                            "SELECT hostname, port FROM runtime_mysql_servers WHERE hostgroup_id = 10 AND status = "
                            "'ONLINE' AND weight > 0 ORDER BY RANDOM()");
    if (!query.executeStep()) return std::nullopt;
    tables_.exec("UPDATE stats_mysql_connection_pool SET ConnUsed = ConnUsed + 1");
    return sandbox::SqlTarget{query.getColumn(0).getString(), static_cast<std::uint16_t>(query.getColumn(1).getInt()),
                              sandbox::application_account()};
  }

  // Autocommit statements without a result.
  Packets forward(const std::string& statement) {
    std::optional<sandbox::SqlTarget> writer;
    const auto has_writer = [&] {
      writer = take_writer();
      return writer || is_stopping_;
    };
    if (!support::wait_until(has_writer, std::chrono::seconds(10), std::chrono::milliseconds(2)) || !writer) {
      return {error_packet(9001, "no server of hostgroup 10 is online")};
    }
    auto answer = ok_packet(1);
    try {
      sandbox::SqlConnection(*writer).execute(statement);
    } catch (const sandbox::SqlError& error) {
      answer = error_packet(error.number() / 1000 == 2 ? 9001 : error.number(), error.what());
    }
    administer("UPDATE stats_mysql_connection_pool SET ConnUsed = ConnUsed - 1");
    return {answer};
  }

  std::atomic<bool> is_stopping_ = false;
  std::mutex mutex_;
  SQLite::Database tables_{":memory:", SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE};
  boost::asio::io_context context_;
  std::list<tcp::acceptor> acceptors_;
  std::list<tcp::socket> sockets_;
  std::list<std::jthread> listeners_;
  std::list<std::jthread> sessions_;
};

ProxySql::ProxySql() {
  start();
}

ProxySql::~ProxySql() = default;

std::string ProxySql::admin_address() const {
  return "127.0.0.1:" + std::to_string(admin_port_.port());
}

std::string ProxySql::address() const {
  return "127.0.0.1:" + std::to_string(port_.port());
}

void ProxySql::start() {
  const auto here = directory_.path();
  const char* const program = std::getenv("ORCHESTRATOR_TEST_PROXYSQL");
  if (program == nullptr) {
    stand_in_ = std::make_unique<StandIn>(here / "proxysql.db", admin_port_.port(), port_.port());
    return;
  }
  const auto application = sandbox::application_account();
  std::ofstream(here / "proxysql.cnf") << "admin_variables = { admin_credentials = \"" << admin_account().name << ":"
                                       << admin_account().password << "\", mysql_ifaces = \"" << admin_address()
                                       << "\" }\n"
                                       << "mysql_variables = { interfaces = \"" << address()
                                       << "\", threads = 2, monitor_enabled = false }\n"
                                       << "mysql_users = ({ username = \"" << application.name << "\", password = \""
                                       << application.password << "\", default_hostgroup = 10 })\n";
  process_.emplace(
      sandbox::ProcessOptions{{program, "--foreground", "--no-version-check", "-c", here / "proxysql.cnf", "-D", here},
                              here / "log",
                              here,
                              {}});
  const auto answers = [this] {
    try {
      return !admin("SELECT 1").empty();
    } catch (const sandbox::SqlError&) {
      return false;
    }
  };
  if (!support::wait_until(answers, std::chrono::seconds(30))) {
    throw std::runtime_error("ProxySQL does not answer:\n" + sandbox::last_lines(here / "log", 20));
  }
}

void ProxySql::run(const std::string& script) const {
  std::istringstream statements(script);
  for (std::string statement; std::getline(statements >> std::ws, statement, ';');) admin(statement);
}

void ProxySql::kill() {
  stand_in_.reset();
  process_.reset();
}

sandbox::ResultSet ProxySql::admin(const std::string& statement) const {
  return sandbox::SqlConnection({"127.0.0.1", admin_port_.port(), admin_account()}).query(statement);
}

}  // namespace e2e
