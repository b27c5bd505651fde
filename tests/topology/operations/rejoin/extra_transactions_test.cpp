// What an old master has that the new one lacks, for both vendors.
#include <string>
#include <vector>

#include "catch.hpp"
#include "topology/recovery/rejoin.hpp"

using topology::Flavour;
using topology::MariadbGtidPosition;
using topology::ServerState;
using topology::TransactionSet;
using topology::recovery::ExtraTransactions;
using topology::recovery::find_extra_transactions;

namespace {

ServerState mysql_server(const std::string& executed) {
  ServerState state;
  state.executed = TransactionSet::parse(Flavour::mysql, executed).value();
  return state;
}

// logged: @@gtid_binlog_state; replicated: what it has from others without having logged it.
ServerState mariadb_server(std::uint32_t id, const std::string& logged, const std::string& replicated = "") {
  ServerState state;
  state.version.flavour = Flavour::mariadb;
  state.server_id = id;
  state.binlog_state = MariadbGtidPosition::parse(logged).value();
  state.executed = TransactionSet(MariadbGtidPosition::parse(replicated).value());
  return state;
}

const std::string a = "aaaaaaaa-0000-0000-0000-000000000001";
const std::string b = "bbbbbbbb-0000-0000-0000-000000000002";

}  // namespace

TEST_CASE("on MySQL the executed sets are compared") {
  struct Case {
    std::string old_master;
    std::string new_master;
    ExtraTransactions extra;
  };
  const std::vector<Case> cases{
      {a + ":1-5", a + ":1-5," + b + ":1-9", {}},
      {a + ":1-5", a + ":1-4," + b + ":1", {{a + ":5"}, 1}},
      {a + ":1-9:12", a + ":1-5:7," + b + ":1", {{a + ":6", a + ":8-9", a + ":12"}, 4}},
      {a + ":1-5:tag:1-3", a + ":1-5:tag:1", {{a + ":tag:2-3"}, 2}},
      {a + ":1-5," + b + ":1-2", a + ":1-5", {{b + ":1-2"}, 2}},
  };
  for (const auto& each : cases) {
    CAPTURE(each.old_master, each.new_master);
    CHECK(find_extra_transactions(mysql_server(each.old_master), mysql_server(each.new_master)) == each.extra);
  }
}

TEST_CASE("on MariaDB the last transaction of each server in each domain counts") {
  struct Case {
    const char* name;
    ServerState old_master;
    ServerState new_master;
    ExtraTransactions extra;
  };
  const std::vector<Case> cases{
      {"everything arrived, and the new master wrote on",
       mariadb_server(1, "0-1-100"),
       mariadb_server(2, "0-1-100,0-2-120"),
       {}},
      {"the position of the new master is higher, and still it lacks something",
       mariadb_server(1, "0-1-4"),
       mariadb_server(2, "0-1-3,0-2-5"),
       {{"0-1-4"}, 1}},
      {"several are missing",
       mariadb_server(1, "0-1-103"),
       mariadb_server(2, "0-1-100,0-2-101"),
       {{"0-1-101 to 0-1-103"}, 3}},
      {"what an earlier master wrote is in both",
       mariadb_server(1, "0-3-50,0-1-103"),
       mariadb_server(2, "0-3-50,0-1-103,0-2-104"),
       {}},
      {"the new master was made from a backup and does not name the earlier master",
       mariadb_server(1, "0-3-50,0-1-103"),
       mariadb_server(2, "0-1-103,0-2-104"),
       {}},
      {"it was made from a backup and got nothing from the old master since",
       mariadb_server(1, "0-1-90"),
       mariadb_server(2, "0-2-95", "0-1-90"),
       {}},
      {"the old master was one before, too, and somebody else in between",
       mariadb_server(1, "0-1-40,0-3-90"),
       mariadb_server(2, "0-3-90,0-2-95"),
       {}},
      {"the first own write of a former replica did not arrive",
       mariadb_server(1, "0-3-90,0-1-91"),
       mariadb_server(2, "0-3-90,0-2-91"),
       {{"0-1-91"}, 1}},
      {"a co-master's later writes do not hide the own ones that are missing",
       mariadb_server(1, "0-1-101,0-2-102"),
       mariadb_server(2, "0-1-100,0-2-102"),
       {{"0-1-101"}, 1}},
      {"a domain of its own never left it",
       mariadb_server(1, "0-1-10,7-1-2"),
       mariadb_server(2, "0-1-10,0-2-11"),
       {{"7-1-1 to 7-1-2"}, 2}},
  };
  for (const auto& each : cases) {
    CAPTURE(each.name);
    const auto extra = find_extra_transactions(each.old_master, each.new_master);
    CHECK(extra.ranges == each.extra.ranges);
    CHECK(extra.count == each.extra.count);
  }
}
