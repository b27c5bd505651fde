// Each structure warning, and its neighbours that are none.
#include <functional>

#include "catch.hpp"
#include "sick_fleet.hpp"

using namespace topology_test;

namespace {

struct Row {
  std::function<void(SickFleet&)> change;
  std::string warnings;  // separated by blanks, without the common ending
  std::string evidence;  // the last sentence
};

std::string names_of(const Finding& finding) {
  constexpr std::string_view ending = "StructureWarning";
  std::string text;
  for (const auto warning : finding.structure_warnings) {
    const auto name = to_string(warning);
    REQUIRE(name.ends_with(ending));
    text += (text.empty() ? "" : " ") + std::string(name.substr(0, name.size() - ending.size()));
  }
  return text;
}

// Of db1, a master of db2 and db3.
void check_warnings(const std::vector<Row>& rows) {
  for (const auto& [change, warnings, evidence] : rows) {
    SickFleet fleet;
    fleet.add("db1");
    fleet.add_replicas("db1", {"db2", "db3"});
    change(fleet);
    const auto finding = fleet.finding("db1");
    CHECK(names_of(finding) == warnings);
    CHECK((finding.evidence.empty() ? "" : finding.evidence.back()) == evidence);
  }
}

}  // namespace

TEST_CASE("Without replicas that write binary logs nobody can take the master's place") {
  check_warnings({{[](SickFleet&) {}, "", ""},
                  {[](SickFleet& fleet) { fleet["db2"].log_bin = fleet["db3"].log_replica_updates = false; },
                   "NoLoggingReplicas", "without log_bin or log_replica_updates: db2:3306 and db3:3306"},
                  {[](SickFleet& fleet) { fleet["db2"].log_bin = false; }, "", ""}});
}

TEST_CASE("Without GTID on all replicas they cannot be moved") {
  const auto no_gtid = [](SickFleet& fleet) { fleet["db2"].channels[0].auto_position = false; };
  const auto mariadb = [](SickFleet& fleet) {
    for (const auto* name : {"db2", "db3"}) {
      fleet[name].channels[0].auto_position = false;
      fleet[name].channels[0].mariadb_using_gtid = "Slave_Pos";
    }
  };
  check_warnings({{no_gtid, "NoFailoverSupport", "without GTID: db2:3306"},
                  {mariadb, "", ""},
                  {[&](SickFleet& fleet) {
                     no_gtid(fleet);
                     fleet["db1"].attributes.has_pseudo_gtid = true;
                   },
                   "", ""},
                  {[&](SickFleet& fleet) {
                     no_gtid(fleet);
                     fleet.remove("db3");
                   },
                   "", ""}});
}

TEST_CASE("Replicas that log in different formats are named") {
  const auto formats = [](const char* first, const char* second) {
    return [=](SickFleet& fleet) {
      fleet["db2"].binlog_format = first;
      fleet["db3"].binlog_format = second;
    };
  };
  check_warnings(
      {{formats("STATEMENT", "MIXED"), "StatementAndMixedLoggingReplicas",
        "binlog_format is MIXED on db3:3306; STATEMENT on db2:3306"},
       {formats("STATEMENT", "ROW"), "StatementAndRowLoggingReplicas",
        "binlog_format is ROW on db3:3306; STATEMENT on db2:3306"},
       {formats("MIXED", "ROW"), "MixedAndRowLoggingReplicas", "binlog_format is MIXED on db2:3306; ROW on db3:3306"},
       {formats("MIXED", "MIXED"), "", ""},
       {[&](SickFleet& fleet) {
          formats("MIXED", "ROW")(fleet);
          fleet["db3"].log_bin = false;
        },
        "", ""}});
}

TEST_CASE("Replicas of different major versions are named") {
  const auto version = [](const char* text) {
    return [=](SickFleet& fleet) { fleet["db3"].version = topology::parse_server_version(text, ""); };
  };
  check_warnings(
      {{version("8.4.1"), "MultipleMajorVersionsLoggingReplicas", "major version 8.0 on db2:3306; 8.4 on db3:3306"},
       {version("8.0.11"), "", ""}});
}

TEST_CASE("Different GTID modes are named, on intermediate masters too") {
  check_warnings(
      {{[](SickFleet& fleet) { fleet["db3"].gtid_mode = "ON"; }, "DifferentGTIDModes",
        "gtid_mode is none here, and ON on db3:3306"},
       {[](SickFleet& fleet) { fleet["db1"].gtid_mode = fleet["db2"].gtid_mode = fleet["db3"].gtid_mode = "ON"; }, "",
        ""},
       {[](SickFleet& fleet) {
          fleet.add("db0");
          Fleet::replicate(fleet["db1"], "db0");
          fleet["db1"].gtid_mode = "OFF";
          fleet["db2"].gtid_mode = fleet["db3"].gtid_mode = "ON";
        },
        "DifferentGTIDModes", "gtid_mode is OFF here, and ON on db2:3306 and db3:3306"}});
}

TEST_CASE("Replicas with errant transactions are named unless they are downtimed") {
  const auto err = [](SickFleet& fleet) {
    for (const auto* name : {"db1", "db2", "db3"}) {
      fleet[name].server_uuid = std::string("00000000-0000-0000-0000-000000000") + name;
      fleet[name].executed_gtid_set = "00000000-0000-0000-0000-000000000db1:1-5";
    }
    fleet["db3"].executed_gtid_set += ",00000000-0000-0000-0000-000000000db3:1";
  };
  check_warnings({{err, "ErrantGTID", "with errant transactions: db3:3306"},
                  {[&](SickFleet& fleet) {
                     err(fleet);
                     fleet.downtime("db3");
                   },
                   "", ""}});
}

TEST_CASE("A read-only master and one that waits for too few semi-sync replicas are named") {
  const auto semi_sync = [](std::uint32_t clients) {
    return [=](SickFleet& fleet) {
      fleet["db1"].semi_sync.master_enabled = true;
      fleet["db1"].semi_sync.master_wait_for_replica_count = 2;
      fleet["db1"].semi_sync.master_clients = clients;
    };
  };
  check_warnings(
      {{[](SickFleet& fleet) { fleet["db1"].read_only = true; }, "NoWriteableMaster", "read_only is on"},
       {semi_sync(1), "NotEnoughValidSemiSyncReplicas", "1 semi-sync replicas are connected, and it waits for 2"},
       {semi_sync(2), "", ""}});
}

TEST_CASE("A second server that takes writes is a warning of the master") {
  const auto make_co_master = [](SickFleet& fleet) {
    SickFleet::replicate(fleet["db1"], "db2");
    fleet["db1"].channels[0].auto_position = true;
    fleet["db1"].read_only = false;
  };
  check_warnings(
      {{[&](SickFleet& fleet) {
          make_co_master(fleet);
          fleet["db2"].read_only = false;
        },
        "RivalMaster", "db2:3306 takes writes, too; this one counts as the master: it has more replicas (1)"},
       {make_co_master, "", ""}});
}

TEST_CASE("Every structure warning has a name and a description") {
  for (const auto& warning : topology::structure_warnings()) {
    CHECK(&topology::info(warning.warning) == &warning);
    CHECK_FALSE(warning.description.empty());
  }
  CHECK(topology::structure_warnings().size() == 12);  // ten of them are of the legacy interface
}
