// Tests of a server's state made from its rows.
#include "control/decode_state.hpp"

#include "catch.hpp"
#include "control/slave_position.hpp"

using namespace topology::mysql;
using topology::parse_server_version;
using topology::Result;
using topology::ServerState;

namespace {

const auto mariadb = parse_server_version("10.11.19-MariaDB", "");
const auto mysql = parse_server_version("9.7.4", "MySQL Community Server (GPL)");
const topology::InstanceKey key{"db1", 3306};

ResultSet mariadb_positions(std::string_view applied, std::string_view logged) {
  ResultSet rows{"gtid_slave_pos", "gtid_binlog_pos"};
  rows.add_row({applied, logged});
  return rows;
}

ResultSet mariadb_channel(std::string_view using_gtid, std::string_view received) {
  ResultSet rows{"Connection_name", "Master_Host", "Using_Gtid", "Gtid_IO_Pos", "Master_Server_Id"};
  rows.add_row({"", "db0", using_gtid, received, "1"});
  return rows;
}

ServerState state_of(const topology::ServerVersion& version, const ResultSet& variables, const ResultSet& channels) {
  const ResultSet status;
  const auto state = decode_state(key, version, {variables, channels, status});
  INFO(state);
  REQUIRE(state);
  return *state;
}

}  // namespace

TEST_CASE("a MariaDB replica's own writes do not stand for its source's transactions") {
  const auto state =
      state_of(mariadb, mariadb_positions("0-1-100,3-1-5", "0-2-120,7-2-9"), mariadb_channel("Slave_Pos", "0-1-130"));
  CHECK(state.executed.to_string() == "0-1-100,3-1-5,7-2-9");
  CHECK(state.received.to_string() == "0-1-130,3-1-5,7-2-9");
}

TEST_CASE("a MariaDB replica has executed what a client has applied in its source's name") {
  const bool is_by_client = GENERATE(true, false);  // or else by the applier, which has not committed it yet
  auto state = state_of(mariadb, mariadb_positions("0-1-100", "0-1-120"),
                        mariadb_channel("Slave_Pos", is_by_client ? "0-1-100" : "0-1-120"));
  CHECK(state.executed.to_string() == (is_by_client ? "0-1-120" : "0-1-100"));
  state.binlog_state.add({.domain = 0, .server_id = 1, .sequence = 120});
  const auto change = with_slave_position({{.text = "STOP SLAVE"}, {.text = "CHANGE MASTER TO"}}, state, "0-1-100");
  CHECK(change[1].text.starts_with("SET GLOBAL gtid_slave_pos") == is_by_client);
}

TEST_CASE("a MariaDB primary has executed what it wrote") {
  const auto primary = state_of(mariadb, mariadb_positions("0-1-100", "0-2-120"), {});
  CHECK(primary.executed.to_string() == "0-2-120");
  CHECK(primary.received == primary.executed);
  const auto demoted = state_of(mariadb, mariadb_positions("0-1-100", "0-2-120"), mariadb_channel("Current_Pos", ""));
  CHECK(demoted.executed.to_string() == "0-2-120");
}

TEST_CASE("a MySQL server is committing only the owned GTIDs that have its UUID") {
  const std::string own = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  const std::string other = "51111111-71ca-11e1-9e33-c80aa9429562";
  const auto committing = [&](const std::string& owned) {
    ResultSet variables{"server_uuid", "gtid_owned"};
    variables.add_row({own, owned});
    return state_of(mysql, variables, {}).committing.to_string();
  };
  CHECK(committing(own + ":7#12:6#13") == own + ":6-7");
  CHECK(committing(own + ":6#12" + other + ":9#13") == own + ":6");
  CHECK(committing(other + ":9#13" + own + ":6#12") == own + ":6");
  CHECK(committing(other + ":9#13").empty());
  CHECK(committing(own + ":x#13").empty());
}

TEST_CASE("a MySQL replica has received what it executed and what it retrieved") {
  constexpr auto uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  const auto set = [&](std::string_view intervals) { return std::string(uuid) + ":" + std::string(intervals); };
  ResultSet variables{"server_uuid", "server_id", "read_only", "super_read_only", "gtid_executed", "gtid_purged"};
  variables.add_row({uuid, "7", "1", "1", set("1-5"), set("1-2")});
  ResultSet channels{"Channel_Name", "Source_Host", "Retrieved_Gtid_Set"};
  channels.add_row({"", "db0", set("4-9")});
  channels.add_row({"x", "db9", ""});
  const auto state = state_of(mysql, variables, channels);
  CHECK(state.server_uuid == uuid);
  CHECK(state.server_id == 7);
  CHECK(state.super_read_only);
  CHECK(state.executed.to_string() == set("1-5"));
  CHECK(state.received.to_string() == set("1-9"));
  CHECK(state.purged.to_string() == set("1-2"));
  CHECK(state.channels.size() == 2);
}

TEST_CASE("a state that cannot be read is an error that names the server") {
  const ResultSet nothing;
  const auto hidden = decode_state(key, mysql, {nothing, nothing, nothing});
  REQUIRE_FALSE(hidden);
  CHECK(hidden.error().message().find("db1:3306") != std::string::npos);
  const auto variables = mariadb_positions("0-1-100", "rubbish");
  const auto unreadable = decode_state(key, mariadb, {variables, nothing, nothing});
  REQUIRE_FALSE(unreadable);
  CHECK(unreadable.error().code == topology::Errc::parse_error);
  CHECK(unreadable.error().message().find("db1:3306") != std::string::npos);
}
