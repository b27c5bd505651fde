// Who may not take the lost master's place, and the reason that a DBA reads.
#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;
using topology::PromotionRule;
using topology::recovery::Verdict;

namespace {

const std::string all = uuid(1) + ":1-100";

struct Veto {
  std::string name;
  std::function<void(Contender&)> change;
  std::string reason;
  std::function<void(ChoicePolicy&)> policy = {};
};

void in_data_center(Contender& contender, const std::string& name) {
  remeasure(contender, [&name](topology::Instance& instance) { instance.attributes.data_center = name; });
}

void filter(Contender& contender, const std::string& filters) {
  contender.state.channels.front().has_filters = true;
  contender.state.channels.front().filters = filters;
}

const std::vector<Veto>& vetoes() {
  static const std::vector<Veto> table{
      {"who could not be read", [](Contender& db) { db.trouble = "connection refused"; },
       "its state could not be read: connection refused"},
      {"who has a veto", [](Contender& db) { db.veto = "matches PromotionIgnoreHostnameFilters"; },
       "matches PromotionIgnoreHostnameFilters"},
      {"who must not be promoted", [](Contender& db) { db.rule = PromotionRule::must_not; },
       "its promotion rule is must_not"},
      {"who writes no binary log", [](Contender& db) { db.state.log_bin = false; }, "log_bin is off"},
      {"who has replication filters", [](Contender& db) { filter(db, "replicate_do_db=reports"); },
       "has replication filters (replicate_do_db=reports), so it lacks data of db1:3306 (to show that the master has "
       "the same, grant SELECT on performance_schema.replication_applier_global_filters)"},
      {"who was wiped", [](Contender& db) { db.state.received = db.state.executed = {}; },
       "has none of the transactions of db1:3306, like a server that was newly provisioned"},
      {"who replicates without GTIDs beside others with them",
       [](Contender& db) {
         db.state.received = db.state.executed = {};
         remeasure(db, [](topology::Instance& instance) { instance.gtid_mode = "OFF"; });
       },
       "gtid_mode is OFF, so its transactions cannot be compared with those of the others"},
      {"who is in another data center, if that is forbidden", [](Contender& db) { in_data_center(db, "ams"); },
       "is in data center ams; db1:3306 was in fra and PreventCrossDataCenterMasterFailover is on",
       [](ChoicePolicy& policy) { policy.prevent_cross_data_center = true; }},
      {"whose data center is unknown, if another one is forbidden", [](Contender& db) { in_data_center(db, ""); },
       "its data center is not known; db1:3306 was in fra and PreventCrossDataCenterMasterFailover is on",
       [](ChoicePolicy& policy) { policy.prevent_cross_data_center = true; }},
      {"who is in another region, if that is forbidden",
       [](Contender& db) { remeasure(db, [](topology::Instance& instance) { instance.attributes.region = "us"; }); },
       "is in region us; db1:3306 was in eu and PreventCrossRegionMasterFailover is on",
       [](ChoicePolicy& policy) { policy.prevent_cross_region = true; }},
      {"who lagged as much as the limit", [](Contender& db) { db.lag = std::chrono::seconds(600); },
       "was 600 s behind db1:3306 and FailMasterPromotionOnLagMinutes allows less than 600 s",
       [](ChoicePolicy& policy) { policy.fail_on_lag = std::chrono::seconds(600); }},
      {"who has not applied everything, if that is demanded",
       [](Contender& db) { db.state.executed = mysql(uuid(1) + ":1-95"); },
       "has 5 transactions left to apply and FailMasterPromotionIfSQLThreadNotUpToDate is on",
       [](ChoicePolicy& policy) { policy.fail_if_applier_behind = true; }},
  };
  return table;
}

Replicas three_replicas() {
  Replicas replicas;
  replicas.master_had(all).add(2, all).add(3, all).add(4, all);
  return replicas;
}

}  // namespace

TEST_CASE("Whoever may not be promoted is told why, and the next one is taken") {
  for (const auto& veto : vetoes()) {
    INFO(veto.name);
    auto replicas = three_replicas();
    if (veto.policy) {
      veto.policy(replicas.policy);
    }
    CHECK(replicas.successor() == "db2");
    veto.change(replicas.contenders.front());
    const auto choice = replicas.choose();
    CHECK(choice.successor == key("db3"));
    CHECK(choice.verdicts.at(0).verdict == Verdict::excluded);
    CHECK(choice.verdicts.at(0).reason == veto.reason);
  }
}

TEST_CASE("An operator's request spares a server no check") {
  for (const auto& veto : vetoes()) {
    INFO(veto.name);
    auto replicas = three_replicas();
    replicas.policy.requested = key("db2");
    if (veto.policy) {
      veto.policy(replicas.policy);
    }
    CHECK(replicas.successor() == "db2");
    veto.change(replicas.contenders.front());
    const auto choice = replicas.choose();
    CHECK(!choice.successor);
    CHECK(choice.refusal.starts_with("db2:3306 was requested and cannot be: db2:3306: " + veto.reason));
  }
}

TEST_CASE("A refusal names the option that overrides the veto, if there is one") {
  for (const auto& veto : vetoes()) {
    INFO(veto.name);
    auto replicas = three_replicas();
    replicas.policy.requested = key("db2");
    if (veto.policy) {
      veto.policy(replicas.policy);
    }
    veto.change(replicas.contenders.front());
    const auto refusal = replicas.choose().refusal;
    const bool names_force = refusal.ends_with("--force overrides that)");
    const bool names_loss = refusal.ends_with("--accept-data-loss overrides that)");
    for (const auto& row : topology::refusals) {
      replicas.policy.allow = {std::string(row.name)};
      const bool is_named = refusal.find("(--allow " + std::string(row.name) + " or ") != std::string::npos;
      CHECK(replicas.successor() == (is_named ? "db2" : ""));
    }
    replicas.policy.allow.clear();
    replicas.policy.force = !names_loss;
    replicas.policy.accept_any_loss = !names_force;
    CHECK(replicas.successor() == (names_force || names_loss ? "db2" : ""));
  }
}

TEST_CASE("What loses no data lowers a replica's rank, and is no veto") {
  const std::vector<Veto> drawbacks{
      {"it leaves out what it replicates", [](Contender& db) { db.state.log_replica_updates = false; },
       "log_replica_updates is off"},
      {"it wrote by itself, and changed no row",
       [](Contender& db) { db.harmless = db.state.received = db.state.executed = mysql(all + "," + uuid(2) + ":1-3"); },
       "has 3 transactions that db1:3306 never had: " + uuid(2) + ":1-3"},
      {"most others cannot follow its version",
       [](Contender& db) { db.state.version = topology::parse_server_version("8.4.3", "MySQL"); },
       "is MySQL 8.4, which 2 of the 2 other replicas could not replicate from"},
      {"it has another source", [](Contender& db) { db.state.channels.emplace_back().source = key("blog"); },
       "replicates from 2 sources"},
  };
  for (const auto& drawback : drawbacks) {
    INFO(drawback.name);
    auto replicas = three_replicas();
    drawback.change(replicas.contenders.front());
    CHECK(replicas.successor() == "db3");
    CHECK(replicas.reason(2) == drawback.reason);
    replicas.policy.requested = key("db2");
    CHECK(replicas.successor() == "db2");
  }
}

TEST_CASE("A replica that filters its binary log is not promoted, even on request") {
  auto replicas = three_replicas();
  remeasure(replicas.contenders.front(), [](auto& it) { it.binlog_filters = "binlog_do_db=old"; });
  CHECK(replicas.reason(2) == "would not log all writes: it has binlog_do_db=old");
  replicas.policy.requested = key("db2");
  CHECK(replicas.successor().empty());
}

TEST_CASE("Filters that the master had too are no veto") {
  const std::string scratch = "replicate_wild_ignore_table=scratch.%";
  auto replicas = three_replicas();
  for (auto& db : replicas.contenders) {
    filter(db, scratch);
  }
  const auto master_has = [&replicas](const std::string& filters) {
    auto master = *replicas.lost.instance;
    master.replication_filters = filters;
    replicas.lost.instance = std::make_shared<const topology::Instance>(master);
  };
  SECTION("where the master shows its own") {
    master_has(scratch);
    CHECK(replicas.successor() == "db2");
    master_has("");
    CHECK(replicas.successor().empty());
  }
  SECTION("where it does not, those that all replicas share") {
    CHECK(replicas.successor() == "db2");
    replicas.contenders.resize(1);
    CHECK(replicas.successor() == "db2");
    filter(replicas.contenders.front(), "replicate_do_db=reports");
    CHECK(replicas.successor().empty());
  }
}

TEST_CASE("What a policy does not forbid is no veto") {
  for (const auto& veto : vetoes()) {
    if (veto.policy) {
      INFO(veto.name);
      auto replicas = three_replicas();
      replicas.contenders.resize(1);
      veto.change(replicas.contenders.front());
      CHECK(replicas.successor() == "db2");
    }
  }
}

TEST_CASE("A lag below the limit, and an unknown one, disqualify nobody") {
  auto replicas = three_replicas();
  replicas.policy.fail_on_lag = std::chrono::seconds(600);
  CHECK(replicas.successor() == "db2");
  replicas.contenders.front().lag = std::chrono::seconds(599);
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("Of equal replicas the one is taken that all others can follow") {
  auto replicas = three_replicas();
  for (const auto index : {0U, 1U}) {
    replicas.contenders.at(index).state.version = topology::parse_server_version("8.4.3", "MySQL");
  }
  CHECK(replicas.successor() == "db4");
  replicas.contenders.front().rule = PromotionRule::prefer;
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.choose().cannot_follow.at(0).key == key("db4"));
}

TEST_CASE("A server that nobody could follow is taken when nobody else is left") {
  auto replicas = three_replicas();
  replicas.contenders.at(0).state.version = topology::parse_server_version("8.4.3", "MySQL");
  replicas.contenders.at(1).state.log_bin = replicas.contenders.at(2).state.log_bin = false;
  CHECK(replicas.successor() == "db2");
  CHECK(
      replicas.reason(2).ends_with("nobody better is left: is MySQL 8.4, which 2 of the 2 other replicas could not "
                                   "replicate from"));
}

TEST_CASE("A larger binary log format than most others write is left to them") {
  auto replicas = three_replicas();
  for (const auto index : {1U, 2U}) {
    remeasure(replicas.contenders.at(index), [](topology::Instance& db) { db.binlog_format = "STATEMENT"; });
  }
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "its binlog_format is ROW, which 2 of the 2 other replicas could not replicate from");
}

TEST_CASE("Without any replica, and without any that may, the refusal says so") {
  Replicas replicas;
  CHECK(replicas.choose().refusal == "db1:3306 has no replica");
  replicas.add(2, all, [](Contender& db) { db.state.log_bin = false; });
  replicas.add(3, all, [](Contender& db) { db.veto = "is in maintenance"; });
  CHECK(replicas.choose().refusal ==
        "no replica can be promoted: db2:3306: log_bin is off (--allow no-binary-log or --force overrides that); "
        "db3:3306: is in maintenance "
        "(--allow promotion-rule or --force overrides that)");
  replicas.policy.requested = key("db9");
  CHECK(replicas.choose().refusal == "db9:3306 was requested and is not among the replicas of db1:3306");
}

TEST_CASE("A successor does not catch up from a replica that would send it another source's transactions") {
  Replicas replicas;
  const auto of_blog = "," + uuid(9) + ":1-5";
  replicas.master_had(uuid(1) + ":1-100").add(2, uuid(1) + ":1-100" + of_blog, [](Contender& db) {
    db.state.channels.emplace_back().source = key("blog");
  });
  replicas.add(3, uuid(1) + ":1-99");
  CHECK(replicas.successor() == "db2");
  replicas.add(4, uuid(1) + ":1-99" + of_blog, [](Contender& db) {
    db.state.channels.emplace_back().source = key("blog");
    db.rule = topology::PromotionRule::prefer;
  });
  CHECK(replicas.successor() == "db4");
  CHECK(replicas.choose().catch_up_from == key("db2"));
}

TEST_CASE("No catch-up is planned from a replica that the successor cannot replicate from") {
  Replicas replicas;
  replicas.master_had(all).add(2, all).add(3, uuid(1) + ":1-99");
  replicas.contenders.back().rule = topology::PromotionRule::prefer;
  REQUIRE(replicas.choose().catch_up_from == key("db2"));
  auto& source = replicas.contenders.front();
  SECTION("offline_mode") {
    source.state.offline_mode = true;
  }
  SECTION("gtid_mode") {
    remeasure(source, [](topology::Instance& instance) { instance.gtid_mode = "ON_PERMISSIVE"; });
  }
  CHECK_FALSE(replicas.choose().catch_up_from);
}
