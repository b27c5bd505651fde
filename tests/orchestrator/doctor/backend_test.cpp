// What the doctor says of a real server that is to keep the state.
#include <string>

#include "catch.hpp"
#include "doctor/examination.hpp"
#include "sandbox/port_lease.hpp"
#include "sandbox/programs.hpp"
#include "sandbox/server.hpp"
#include "sandbox/temporary_directory.hpp"
#include "state/command.hpp"
#include "state/mysql/mysql_database.hpp"
#include "state/mysql/mysql_settings.hpp"
#include "state/state.hpp"

namespace {

using namespace orchestrator;
using namespace orchestrator::doctor;

sandbox::Server& server() {
  static const auto programs = sandbox::found_or_skip(sandbox::find_mariadb());
  static const sandbox::TemporaryDirectory directory;
  static const auto running = [] {
    auto made =
        std::make_unique<sandbox::Server>(programs, directory.path(), sandbox::ServerOptions{.name = "backend"});
    made->start();
    return made;
  }();
  return *running;
}

// A database of its own, and an account that may log in and nothing else.
class Backend {
 public:
  Backend() {
    static int count = 0;
    configuration.backend.kind = BackendKind::mysql;
    configuration.backend.host = server().host();
    configuration.backend.port = server().port();
    configuration.backend.database = "it`s " + std::to_string(++count);
    configuration.backend.user = "doctor" + std::to_string(count);
    configuration.backend.password = Secret("hidden");
    server().execute("CREATE USER " + account() + " IDENTIFIED BY 'hidden'");
  }
  ~Backend() {
    server().execute("DROP DATABASE IF EXISTS " + database());
    server().execute("DROP USER " + account());
  }
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;

  [[nodiscard]] std::string account() const { return "'" + configuration.backend.user + "'@'%'"; }
  [[nodiscard]] std::string database() const {
    return "`it``s " + configuration.backend.database.substr(std::string("it`s ").size()) + "`";
  }
  void grant(const std::string& privileges) const {
    server().execute("GRANT " + privileges + " ON " + database() + ".* TO " + account());
  }
  void deploy() const {
    auto opened = state::open_mysql(state::mysql_options(configuration.backend));
    if (!opened) FAIL(opened.error().message());
  }
  // "grade subject: message -> remedy" of each finding, a line each.
  [[nodiscard]] std::string findings() const {
    Findings found;
    examine_backend(configuration, found);
    const auto report = report_of(found);
    CHECK(report.find("hidden") == std::string::npos);
    return report;
  }
  [[nodiscard]] bool says(const std::string& line) const { return findings().find(line) != std::string::npos; }

  Configuration configuration;
};

const std::string all = "SELECT, INSERT, DELETE, CREATE, ALTER, DROP";

}  // namespace

TEST_CASE("an account that lacks privileges is told the statement that gives them, and the statement is enough") {
  const Backend backend;
  const auto statement = [&](const std::string& privileges) {
    return "GRANT " + privileges + " ON " + backend.database() + ".* TO " + backend.account();
  };
  const auto remedy = [&](const std::string& privileges) {
    return "        -> run there: " + statement(privileges) + "\n";
  };
  const std::string refused = "error   backend privileges: the account may not do all that it must\n";
  const std::string accepted = "ok      backend privileges: the account may do all that it must\n";
  const std::string to_be_made = "ok      backend schema: the next start makes it in database ";

  CHECK(backend.says(refused + remedy(all)));
  CHECK(backend.says(to_be_made));
  backend.grant("SELECT, INSERT");
  CHECK(backend.says(refused + remedy("DELETE, CREATE, ALTER, DROP")));
  backend.grant("DELETE, CREATE, ALTER, DROP");
  CHECK(backend.says(accepted));
  CHECK(server().query("SHOW DATABASES LIKE 'it`s%'").rows.empty());
  backend.deploy();
  CHECK(backend.says(accepted));
  CHECK(backend.says("ok      backend schema: is of version " + std::to_string(state::state_version) +
                     ", as it must be\n"));
  for (const auto* privilege : {"SELECT", "INSERT", "DELETE", "CREATE", "ALTER", "DROP"}) {
    CAPTURE(privilege);
    server().execute(std::string("REVOKE ") + privilege + " ON " + backend.database() + ".* FROM " + backend.account());
    CHECK(backend.says(refused + remedy(privilege)));
    const auto opened = state::open_mysql(state::mysql_options(backend.configuration.backend));
    REQUIRE_FALSE(opened);
    CHECK(opened.error().context == "run: " + statement(privilege));
    backend.grant(privilege);
  }
  CHECK(backend.says("3 checks"));
}

TEST_CASE(
    "a schema that is older is said to be upgraded, a newer one to be doubtful and a foreign one to be unusable") {
  const Backend backend;
  backend.grant(all);
  SECTION("ours") {
    backend.deploy();
    const auto known = std::to_string(state::state_version);
    server().execute("UPDATE " + backend.database() + ".schema_version SET version = 1");
    CHECK(backend.says("ok      backend schema: is of version 1; the next start brings it to " + known + "\n"));
    server().execute("UPDATE " + backend.database() + ".schema_version SET version = 99");
    CHECK(backend.says("warning backend schema: is of version 99, and this program knows them up to " + known + "; "));
    CHECK(server().query("SELECT version FROM " + backend.database() + ".schema_version").scalar() == "99");
    server().execute("REVOKE SELECT ON " + backend.database() + ".* FROM " + backend.account());
    CHECK(backend.says("warning backend schema: its version cannot be read without the privileges\n"));
  }
  SECTION("another program's") {
    server().execute("CREATE DATABASE " + backend.database());
    server().execute("CREATE TABLE " + backend.database() + ".database_instance (a INT)");
    CHECK(backend.says("error   backend schema: database it`s "));
    CHECK(backend.says("has the tables of another program\n"));
    CHECK(server().query("SHOW TABLES IN " + backend.database()).rows.size() == 1);
  }
}

TEST_CASE("a backend that cannot be reached, or does not let the account in, is named with what to correct") {
  Backend backend;
  SECTION("a wrong password") {
    backend.configuration.backend.password = Secret("guessed");
    CHECK(backend.says("error   backend: "));
    CHECK(backend.says("-> correct MySQLOrchestratorUser and MySQLOrchestratorPassword"));
    CHECK_FALSE(backend.says("guessed"));
  }
  SECTION("nothing listens") {
    const sandbox::PortLease port;
    backend.configuration.backend.port = port.port();
    CHECK(backend.says("-> start that server, or correct MySQLOrchestratorHost"));
  }
  SECTION("it is SQLite") {
    backend.configuration.backend.kind = BackendKind::sqlite;
    CHECK(backend.says("0 errors, 0 warnings, 0 checks"));
  }
}
