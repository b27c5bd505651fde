// Tests of the SQL that changes replication and role, for each vendor and version.
#include "control/control_statements.hpp"

#include <string>

#include "catch.hpp"

using namespace std::chrono_literals;
using namespace topology::mysql;
using topology::parse_server_version;
using topology::ReplicationChannel;
using topology::ServerVersion;
using topology::TransactionSet;

namespace {

const ServerVersion mariadb_10_4 = parse_server_version("10.4.34-MariaDB", "");
const ServerVersion mariadb_10_11 = parse_server_version("10.11.19-MariaDB-log", "");
const ServerVersion mysql_5_7 = parse_server_version("5.7.44-log", "MySQL Community Server (GPL)");
const ServerVersion mysql_8_0 = parse_server_version("8.0.22", "MySQL Community Server (GPL)");
const ServerVersion mysql_9_7 = parse_server_version("9.7.4", "MySQL Community Server (GPL)");

std::string text_of(const ControlStatements& statements) {
  std::string text;
  for (const auto& statement : statements) {
    text += text.empty() ? "" : "; ";
    text += statement.text;
  }
  return text;
}

SourceChange change_to(const std::string& host) {
  SourceChange change;
  change.source = {host, 3306};
  return change;
}

ReplicationChannel channel_using(const std::string& gtid) {
  ReplicationChannel channel;
  channel.user = "repl";
  channel.mariadb_using_gtid = gtid;
  return channel;
}

std::string change_text(const ServerVersion& version, const SourceChange& change, const ReplicationChannel* before) {
  const auto statements = change_source_statements(version, change, before);
  return statements.at(statements.size() - 2).text;
}

}  // namespace

TEST_CASE("text is quoted whatever it contains") {
  CHECK(quoted("plain") == "'plain'");
  CHECK(quoted("it's") == R"('it\'s')");
  CHECK(quoted(R"(back\slash')") == R"('back\\slash\'')");
  CHECK(topology::mysql::quoted(std::string("a\0b", 3)) == R"('a\0b')");
  CHECK(quoted("'; DROP TABLE t; -- ") == R"('\'; DROP TABLE t; -- ')");
  CHECK(quoted("größe 日本") == "'größe 日本'");
}

TEST_CASE("threads are started and stopped in the words of each server, for one channel only") {
  const auto receiver = ReplicationThreads::receiver;
  const auto applier = ReplicationThreads::applier;
  CHECK(text_of(start_statements(mariadb_10_4, "", receiver)) == "START SLAVE IO_THREAD");
  CHECK(text_of(start_statements(mariadb_10_11, "to east", applier)) == "START SLAVE 'to east' SQL_THREAD");
  CHECK(text_of(stop_statements(mariadb_10_11, "", applier)) == "STOP SLAVE SQL_THREAD");
  CHECK(text_of(stop_statements(mysql_5_7, "", receiver)) == "STOP SLAVE IO_THREAD FOR CHANNEL ''");
  CHECK(text_of(stop_statements(mysql_8_0, "x", receiver)) == "STOP SLAVE IO_THREAD FOR CHANNEL 'x'");
  CHECK(text_of(stop_statements(mysql_9_7, "x", ReplicationThreads::both)) == "STOP REPLICA FOR CHANNEL 'x'");
  CHECK(text_of(start_statements(mysql_9_7, "", receiver)) == "START REPLICA IO_THREAD FOR CHANNEL ''");
}

TEST_CASE("a MariaDB receiver does not wait long for a frozen source, and the setting for it is put back") {
  const auto statements = stop_statements(mariadb_10_11, "", ReplicationThreads::receiver);
  CHECK(text_of(statements) ==
        "SET @kill_conn_timeout = @@GLOBAL.rpl_semi_sync_slave_kill_conn_timeout; "
        "SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = 1; STOP SLAVE IO_THREAD; "
        "SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = @kill_conn_timeout");
  CHECK(statements.back().purpose == Purpose::restore);
}

TEST_CASE("a replica changes its source and keeps what is not said") {
  const auto by_slave_pos = channel_using("Slave_Pos");
  const auto by_current_pos = channel_using("Current_Pos");
  const auto by_file = channel_using("No");
  const auto change = change_to("db2");
  CHECK(change_text(mariadb_10_11, change, &by_slave_pos) ==
        "CHANGE MASTER TO MASTER_HOST = 'db2', MASTER_PORT = 3306, MASTER_USE_GTID = slave_pos");
  CHECK(change_text(mariadb_10_11, change, &by_file) == change_text(mariadb_10_11, change, &by_slave_pos));
  CHECK(change_text(mariadb_10_11, change, &by_current_pos) ==
        "CHANGE MASTER TO MASTER_HOST = 'db2', MASTER_PORT = 3306");
  const auto mysql_channel = channel_using("");
  CHECK(change_text(mysql_9_7, change, &mysql_channel) ==
        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db2', SOURCE_PORT = 3306, SOURCE_AUTO_POSITION = 1, "
        "GET_SOURCE_PUBLIC_KEY = 1 FOR CHANNEL ''");
  CHECK(change_text(mysql_8_0, change, &mysql_channel) ==
        "CHANGE MASTER TO MASTER_HOST = 'db2', MASTER_PORT = 3306, MASTER_AUTO_POSITION = 1, "
        "GET_MASTER_PUBLIC_KEY = 1 FOR CHANNEL ''");
  CHECK(change_text(mysql_5_7, change, &mysql_channel) ==
        "CHANGE MASTER TO MASTER_HOST = 'db2', MASTER_PORT = 3306, MASTER_AUTO_POSITION = 1 FOR CHANNEL ''");
}

TEST_CASE("the public key is asked for only where neither TLS nor a key file is there") {
  auto channel = channel_using("");
  channel.tls.allowed = true;
  CHECK(change_text(mysql_9_7, change_to("db2"), &channel).find("PUBLIC_KEY") == std::string::npos);
  channel.tls.allowed = false;
  channel.tls.source_public_key_path = "/etc/mysql/source.pem";
  CHECK(change_text(mysql_9_7, change_to("db2"), &channel).find("PUBLIC_KEY") == std::string::npos);
}

TEST_CASE("TLS options are repeated, and those that the channel has kept from before are removed") {
  auto channel = channel_using("");
  channel.tls.crl_file = "/gone/crl.pem";
  auto change = change_to("db2");
  change.tls.emplace().allowed = true;
  change.tls->get_source_public_key = false;
  CHECK_THAT(change_text(mysql_9_7, change, &channel),
             Catch::Contains("SOURCE_SSL = 1, SOURCE_SSL_CRL = ''") && Catch::Contains("GET_SOURCE_PUBLIC_KEY = 0"));
  channel.tls.allowed = true;
  CHECK_THAT(change_text(mysql_9_7, change, &channel),
             Catch::Contains("SOURCE_SSL_CRL = ''") && !Catch::Contains("CIPHERSUITES"));
  change.positioning = topology::mysql::Positioning::former_primary;
  CHECK_THAT(change_text(mysql_9_7, change, &channel), Catch::Contains("SOURCE_TLS_CIPHERSUITES = NULL"));
}

TEST_CASE("a former primary follows from what it wrote") {
  auto change = change_to("db2");
  change.positioning = Positioning::former_primary;
  CHECK(change_text(mariadb_10_11, change, nullptr) ==
        "CHANGE MASTER TO MASTER_HOST = 'db2', MASTER_PORT = 3306, MASTER_USE_GTID = slave_pos, "
        "MASTER_DEMOTE_TO_SLAVE = 1");
  CHECK(change_text(mariadb_10_4, change, nullptr) ==
        "CHANGE MASTER TO MASTER_HOST = 'db2', MASTER_PORT = 3306, MASTER_USE_GTID = current_pos");
}

TEST_CASE("a password is sent, never shown") {
  auto change = change_to("db2");
  change.channel = "x";
  change.credentials = Credentials{"o'repl", "hush"};
  for (const auto& version : {mariadb_10_11, mysql_9_7}) {
    const auto statements = change_source_statements(version, change, nullptr);
    REQUIRE(statements.size() == 2);
    CHECK(statements[0].text.find("_PASSWORD = 'hush'") != std::string::npos);
    CHECK(statements[0].shown.find("_PASSWORD = '…'") != std::string::npos);
    CHECK(statements[0].shown.find(R"(_USER = 'o\'repl')") != std::string::npos);
    CHECK(statements[0].shown.find("hush") == std::string::npos);
  }
}

TEST_CASE("forgetting a source leaves the other channels alone") {
  const auto last = [](const ControlStatements& statements) { return statements.back().text; };
  CHECK(last(forget_source_statements(mariadb_10_4, "")) == "RESET SLAVE ALL");
  CHECK(last(forget_source_statements(mariadb_10_11, "x")) == "RESET SLAVE 'x' ALL");
  CHECK(last(forget_source_statements(mysql_5_7, "")) == "RESET SLAVE ALL FOR CHANNEL ''");
  CHECK(last(forget_source_statements(mysql_9_7, "x")) == "RESET REPLICA ALL FOR CHANNEL 'x'");
}

TEST_CASE("read-only has a limit on the server's side") {
  CHECK(text_of(read_only_statements(mariadb_10_11, 1050ms)) ==
        "SET STATEMENT max_statement_time = 1.050 FOR SET GLOBAL read_only = 1");
  CHECK(text_of(read_only_statements(mysql_9_7, 2900ms)) ==
        "SET SESSION lock_wait_timeout = 2; SET GLOBAL super_read_only = 1");
  CHECK(text_of(read_only_statements(mysql_9_7, 10ms)) ==
        "SET SESSION lock_wait_timeout = 1; SET GLOBAL super_read_only = 1");
}

TEST_CASE("semi-sync is set in the words of the loaded plugins") {
  const VariableNames mariadb{"rpl_semi_sync_master_enabled", "rpl_semi_sync_slave_enabled"};
  const VariableNames mysql{"rpl_semi_sync_source_enabled", "rpl_semi_sync_source_wait_for_replica_count",
                            "rpl_semi_sync_replica_enabled"};
  const SemiSyncSource two{.enabled = true, .wait_for_replica_count = 2};
  CHECK(text_of(semi_sync_source_statements(mariadb, two)) == "SET GLOBAL rpl_semi_sync_master_enabled = 1");
  CHECK(text_of(semi_sync_source_statements(mysql, two)) ==
        "SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 2; SET GLOBAL rpl_semi_sync_source_enabled = 1");
  CHECK(text_of(semi_sync_source_statements(mysql, {})) == "SET GLOBAL rpl_semi_sync_source_enabled = 0");
  CHECK(text_of(semi_sync_replica_statements(mysql, false)) == "SET GLOBAL rpl_semi_sync_replica_enabled = 0");
  CHECK(text_of(semi_sync_replica_statements(mariadb, true)) == "SET GLOBAL rpl_semi_sync_slave_enabled = 1");
  CHECK(semi_sync_source_statements({}, two).empty());
  CHECK(semi_sync_replica_statements({}, true).empty());
}

TEST_CASE("the server itself waits for transactions") {
  const auto set = TransactionSet::parse(topology::Flavour::mariadb, "0-1-5");
  REQUIRE(set);
  CHECK(wait_statement(mariadb_10_11, *set, 1500ms) == "SELECT MASTER_GTID_WAIT('0-1-5', 1.500)");
  CHECK(wait_statement(mysql_9_7, {}, 10ms) == "SELECT WAIT_FOR_EXECUTED_GTID_SET('', 0.010)");
}

TEST_CASE("clients are looked for where the server lists them without a lock") {
  CHECK(client_sessions_statement(mysql_9_7, SessionList::performance_schema)
            .text.find(" FROM performance_schema.processlist ") != std::string::npos);
  CHECK(client_sessions_statement(mariadb_10_11, SessionList::information_schema)
            .text.find(" FROM information_schema.processlist ") != std::string::npos);
}
