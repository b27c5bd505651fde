// The schema of the application, and the loop of a client.
#include "application.hpp"

#include <format>

#include "wait_until.hpp"

namespace deployments {

using namespace std::chrono_literals;

namespace {

const sandbox::Account application_account{"app", "App-password-1"};

std::string identification(const Choices& choices) {
  const auto& password = application_account.password;
  if (!choices.has("other-plugin")) return std::format("BY '{}'", password);
  if (choices.is_mariadb()) return std::format("VIA ed25519 USING PASSWORD('{}')", password);
  return std::format("WITH {} BY '{}'", choices.has("mysql-8.0") ? "mysql_native_password" : "sha256_password",
                     password);
}

}  // namespace

void Application::load_archive(const Database& server) {
  server.sql_unlogged({"CREATE DATABASE archive", "CREATE TABLE archive.orders (id BIGINT PRIMARY KEY)",
                       "INSERT archive.orders VALUES (1), (2), (3)"});
}

void Application::create_schema(const Database& master) const {
  master.sql({"CREATE USER app IDENTIFIED " + identification(choices_), "CREATE DATABASE shop",
              "GRANT ALL ON shop.* TO app", "CREATE TABLE shop.orders (id BIGINT PRIMARY KEY)",
              "CREATE TABLE shop.notes (id BIGINT PRIMARY KEY)",
              "CREATE TABLE shop.documents (id BIGINT PRIMARY KEY, body LONGTEXT)"});
  if (choices_.has("memory-table"))
    master.sql(
        {"CREATE TABLE shop.sessions (id BIGINT PRIMARY KEY) ENGINE = MEMORY", "INSERT shop.sessions VALUES (1)"});
  if (choices_.has("events")) {
    master.sql({"CREATE TABLE shop.ticks (id BIGINT PRIMARY KEY)",
                "CREATE DEFINER = app EVENT shop.tick ON SCHEDULE EVERY 2 SECOND "
                "DO INSERT IGNORE shop.ticks VALUES (UNIX_TIMESTAMP())"});
  }
}

void Application::add_pool(const Host& proxy) {
  for (int number = 0; number < 2; ++number) add_client(proxy, Client::pooled);
}

void Application::add_local_client(const Host& server) {
  add_client(server, Client::local);
}

void Application::add_client(const Host& host, Client client) {
  threads_.emplace_back([this, &host, client](const std::stop_token& stop) {
    constexpr unsigned read_only_error = 1290;
    const sandbox::Hosts::Visit visit(network_, host.number());
    std::optional<sandbox::SqlConnection> connection;
    std::string server;
    while (!support::wait_until([&] { return stop.stop_requested(); }, 200ms, 200ms)) {
      try {
        if (!connection) {
          connection.emplace(sandbox::SqlTarget{host.address(), 3306, application_account, 5s});
          server = connection->query("SELECT @@hostname").scalar();
        }
        if (reads_sessions_) connection->execute("SELECT * FROM shop.sessions");
        if (!is_paused_) write_row(*connection, server, client);
      } catch (const sandbox::SqlError& error) {
        if (client == Client::pooled || error.number() != read_only_error) connection.reset();
      }
    }
  });
}

void Application::write_row(sandbox::SqlConnection& connection, const std::string& server, Client client) {
  const auto row = next_row_++;
  const auto sent = Clock::now();
  connection.execute(std::format("INSERT shop.orders VALUES ({})", row));
  const auto answered = Clock::now();
  {
    const std::scoped_lock lock(mutex_);
    acknowledged_.push_back({row, server, sent, answered});
  }
  if (client == Client::local) return;
  latest_pool_write_ = answered;
  if (choices_.has("large-statements") && row % 37 == 0)
    connection.execute(std::format("REPLACE shop.documents VALUES (1, '{}{}')", row, std::string(400'000, 'x')));
}

std::vector<Acknowledgement> Application::acknowledged() const {
  const std::scoped_lock lock(mutex_);
  return acknowledged_;
}

std::string Application::latest_server() const {
  const std::scoped_lock lock(mutex_);
  return acknowledged_.empty() ? "db1" : acknowledged_.back().server;
}

}  // namespace deployments
