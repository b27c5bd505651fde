// Which transactions decide, who catches up from whom, and when a loss is refused. On MySQL.
#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;
using topology::PromotionRule;

namespace {

std::string up_to(int last) {
  return uuid(1) + ":1-" + std::to_string(last);
}

}  // namespace

TEST_CASE("The replica that received most is taken") {
  Replicas replicas;
  replicas.master_had(up_to(100)).add(2, up_to(98)).add(3, up_to(100)).add(4, up_to(99));
  const auto choice = replicas.choose();
  CHECK(choice.successor == key("db3"));
  CHECK(!choice.catch_up_from);
  CHECK(choice.missing.empty());
  CHECK(replicas.reason(2) == "lacks 2 transactions (" + uuid(1) + ":99-100) that db3:3306 has");
}

TEST_CASE("Received counts, applied or not") {
  Replicas replicas;
  replicas.add(2, up_to(99)).add(3, up_to(100), [](Contender& db) { db.state.executed = mysql(up_to(10)); });
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("What waits behind an error of the applier is given up only by an operator") {
  Replicas replicas;
  replicas.add(2, up_to(99)).add(3, up_to(100), [](Contender& db) {
    db.state.executed = mysql(up_to(10));
    db.state.channels.front().sql_thread = topology::ThreadState::stopped;
    db.state.channels.front().last_sql_errno = 1062;
  });
  CHECK(replicas.choose().refusal == "db2:3306 lacks 1 transaction (" + uuid(1) +
                                         ":100) that db3:3306 has, and cannot get it (db3:3306: its SQL thread stopped "
                                         "with error 1062); --accept-data-loss gives it up");
  replicas.policy.force = true;
  CHECK(replicas.successor().empty());
  replicas.policy.accept_any_loss = true;
  const auto choice = replicas.choose();
  CHECK(choice.successor == key("db2"));
  CHECK(choice.missing == mysql(uuid(1) + ":100"));
}

TEST_CASE("A preferred replica gets first what it lacks") {
  Replicas replicas;
  replicas.add(2, up_to(100)).add(3, up_to(98), [](Contender& db) { db.rule = PromotionRule::prefer; });
  const auto choice = replicas.choose();
  CHECK(choice.successor == key("db3"));
  CHECK(choice.catch_up_from == key("db2"));
  CHECK(choice.missing.empty());
  CHECK(replicas.reason(2) == "its promotion rule is neutral, that of db3:3306 is prefer");
  CHECK(replicas.reason(3) ==
        "gets 2 transactions (" + uuid(1) + ":99-100) from db2:3306 first; its promotion rule is prefer");
}

TEST_CASE("A preferred replica that is far behind loses") {
  Replicas replicas;
  replicas.add(2, up_to(2000)).add(3, up_to(1000), [](Contender& db) { db.rule = PromotionRule::must; });
  CHECK(replicas.successor() == "db3");
  replicas.policy.catch_up_limit = 999;
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.reason(3) == "has 1000 transactions to receive or apply first, db2:3306 has 0");
}

TEST_CASE("A preferred replica gives way if it needs more than a few seconds") {
  Replicas replicas;
  replicas.add(2, up_to(100)).add(3, up_to(100));
  auto& preferred = replicas.contenders.back();
  preferred.rule = PromotionRule::prefer;
  preferred.lag = std::chrono::seconds(60);
  CHECK(replicas.successor() == "db3");  // it has caught up since that probe
  preferred.state.executed = mysql(up_to(99));
  CHECK(replicas.reason(3) == "lags by 60 s, so db2:3306 can take writes sooner");
  preferred.state.channels.front().behind_source = std::chrono::seconds(3);
  CHECK(replicas.successor() == "db3");
  preferred.is_slow = true;
  CHECK(replicas.successor() == "db2");
  replicas.contenders.front().blocked_by = "a lock blocks its commits";
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("The momentary backlog of a replica that keeps up does not change its rank") {
  Replicas replicas;
  replicas.add(3, up_to(5000)).add(2, up_to(5000), [](Contender& db) {
    db.state.executed = mysql(up_to(100));
    db.state.channels.front().io_thread = topology::ThreadState::running;
    db.state.channels.front().behind_source = std::chrono::seconds(0);
  });
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("A preferred replica cannot get what the other one has purged") {
  Replicas replicas;
  replicas.add(2, up_to(100), [](Contender& db) { db.state.purged = mysql(up_to(98)); });
  replicas.add(3, up_to(98), [](Contender& db) { db.rule = PromotionRule::prefer; });
  CHECK(replicas.successor() == "db3");
  replicas.contenders.front().state.purged = mysql(up_to(99));
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("An excluded server gives what only it has") {
  Replicas replicas;
  replicas.add(2, up_to(98)).add(3, up_to(100), [](Contender& db) { db.rule = PromotionRule::must_not; });
  auto choice = replicas.choose();
  CHECK(choice.successor == key("db2"));
  CHECK(choice.catch_up_from == key("db3"));
  CHECK(choice.missing.empty());

  replicas.contenders.back().state.log_bin = false;
  CHECK(replicas.successor().empty());
  replicas.policy.accept_any_loss = true;
  choice = replicas.choose();
  CHECK(choice.successor == key("db2"));
  CHECK(!choice.catch_up_from);
  CHECK(choice.missing == mysql(uuid(1) + ":99-100"));
  CHECK(choice.missing_count == 2);
  CHECK(choice.verdicts.back().reason ==
        "its promotion rule is must_not; db2:3306 will lack 2 transactions (" + uuid(1) + ":99-100) that it received");
}

TEST_CASE("Two replicas that do not contain each other are both named") {
  Replicas replicas;
  replicas.master_had(uuid(1) + ":1-100," + uuid(9) + ":1-5");
  replicas.add(2, uuid(1) + ":1-100," + uuid(9) + ":1-4").add(3, uuid(1) + ":1-99," + uuid(9) + ":1-5");
  auto choice = replicas.choose();
  CHECK(!choice.successor);
  CHECK(choice.refusal ==
        "db2:3306 and db3:3306 have diverged: db2:3306 lacks 1 transaction (" + uuid(9) +
            ":5), db3:3306 lacks 1 transaction (" + uuid(1) +
            ":100); request one of them with --accept-data-loss to give up what only the other one has");

  SECTION("unless a third one has what both have") {
    replicas.add(4, uuid(1) + ":1-100," + uuid(9) + ":1-5");
    CHECK(replicas.successor() == "db4");
  }
  SECTION("unless a policy excludes one, and an operator gives up what it has") {
    replicas.contenders.back().rule = PromotionRule::must_not;
    CHECK(replicas.successor().empty());
    replicas.policy.accept_any_loss = true;
    choice = replicas.choose();
    CHECK(choice.successor == key("db2"));
    CHECK(choice.missing == mysql(uuid(9) + ":5"));
  }
  SECTION("unless an operator gives up what the other one has") {
    replicas.policy.requested = key("db3");
    CHECK(replicas.successor().empty());
    replicas.policy.accept_any_loss = true;
    choice = replicas.choose();
    CHECK(choice.successor == key("db3"));
    CHECK(choice.missing == mysql(uuid(1) + ":100"));
  }
}

TEST_CASE("A greater loss than the limit is refused, and the override named") {
  Replicas replicas;
  replicas.master_had(up_to(1100)).add(2, up_to(100));
  CHECK(replicas.successor().empty());  // by default, no known commit may be lost
  replicas.policy.acceptable_loss = 1000;
  CHECK(replicas.successor() == "db2");
  replicas.policy.acceptable_loss = 999;
  const auto choice = replicas.choose();
  CHECK(!choice.successor);
  CHECK(choice.refusal ==
        "db2:3306 lacks 1000 transactions (" + uuid(1) +
            ":101-1100) that db1:3306 had, and at most 999 may be lost; --accept-data-loss promotes it "
            "all the same");
  CHECK(choice.missing_count == 1000);
  replicas.policy.accept_any_loss = true;
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("A lag beyond the limit is refused, and the override named") {
  Replicas replicas;
  replicas.policy.fail_on_lag = std::chrono::seconds(60);
  replicas.add(2, up_to(100), [](Contender& db) { db.lag = std::chrono::seconds(3600); });
  CHECK(replicas.choose().refusal ==
        "no replica can be promoted: db2:3306: was 3600 s behind db1:3306 and FailMasterPromotionOnLagMinutes allows "
        "less than 60 s (--allow lag or --accept-data-loss overrides that)");
  replicas.policy.accept_any_loss = true;
  CHECK(replicas.successor() == "db2");
  replicas.add(3, up_to(100));
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("Transactions of its own exclude a replica unless they are harmless, and then lower its rank") {
  Replicas replicas;
  replicas.master_had(up_to(100));
  replicas.add(2, up_to(100) + "," + uuid(2) + ":1").add(3, up_to(99) + "," + uuid(3) + ":1");
  CHECK(replicas.successor().empty());
  replicas.contenders.front().harmless = mysql(uuid(2) + ":1");
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.reason(2).ends_with("has 1 transaction that db1:3306 never had: " + uuid(2) + ":1"));
  replicas.add(4, up_to(99));
  CHECK(replicas.successor() == "db4");
  CHECK(replicas.choose().catch_up_from == key("db2"));  // only it has the last one
  replicas.add(5, up_to(100));
  CHECK(replicas.successor() == "db5");
}

TEST_CASE("A newer replica that alone has the last transactions is promoted, and the older one is named") {
  Replicas replicas;
  replicas.add(2, up_to(80)).add(3, up_to(100), [](Contender& db) {
    db.state.version = topology::parse_server_version("8.4.3", "MySQL");
  });
  const auto choice = replicas.choose();
  CHECK(choice.successor == key("db3"));
  REQUIRE(choice.cannot_follow.size() == 1);
  CHECK(choice.cannot_follow[0].reason == "is MySQL 8.0 and cannot replicate from db3:3306, which is MySQL 8.4");
}

TEST_CASE("What a replica holds still counts after it has failed to apply it") {
  Replicas replicas;
  replicas.add(2, up_to(90)).add(3, up_to(100), [](Contender& db) {
    db.state.executed = mysql(up_to(90));
    db.failure = "not applied within 5 s";
  });
  CHECK(replicas.choose().refusal.find("(db3:3306: not applied within 5 s)") != std::string::npos);
  replicas.contenders.back().trouble = "connection refused";
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("What only a replica without semi-sync has received was not acknowledged, if the master waited") {
  Replicas replicas;
  replicas.add(2, up_to(99), [](Contender& db) { db.state.semi_sync.replica_status = true; });
  replicas.add(3, up_to(100), [](Contender& db) {
    db.state.executed = mysql(up_to(10));
    db.state.channels.front().sql_delay = std::chrono::hours(1);
  });
  auto& ping = replicas.lost.pings.answered.emplace_back();
  ping.semi_sync.master_enabled = ping.semi_sync.master_status = ping.waits_without_replicas = true;
  ping.semi_sync.master_timeout = std::chrono::seconds(10);
  ping.semi_sync.master_clients = 1;
  CHECK(replicas.successor() == "db2");
  SECTION("not after a fallback") {
    ping.semi_sync.master_status = false;
  }
  SECTION("not with a short timeout") {
    ping.semi_sync.master_timeout = std::chrono::seconds(1);
  }
  SECTION("not if it went on without replicas") {
    ping.waits_without_replicas = false;
  }
  SECTION("not if another replica may have acknowledged") {
    ping.semi_sync.master_clients = 2;
  }
  CHECK(replicas.successor().empty());
}

TEST_CASE("A replica that did not replicate before the failure needs proof that it is current") {
  Replicas replicas;
  replicas.add(2, up_to(1), [](Contender& db) { db.staleness = "it was unreachable"; });
  CHECK(replicas.choose().refusal.ends_with("it was unreachable (--accept-data-loss overrides that)"));
  SECTION("a ping of the master") {
    replicas.lost.pings.answered.emplace_back();
  }
  SECTION("a replica that did replicate") {
    replicas.add(3, up_to(1));
  }
  SECTION("or an operator") {
    replicas.policy.accept_any_loss = true;
  }
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("A blocked replica comes after the others, whatever its promotion rule") {
  Replicas replicas;
  replicas.add(2, up_to(100), [](Contender& db) {
    db.rule = PromotionRule::prefer;
    db.blocked_by = "a lock blocks its commits";
  });
  CHECK(replicas.successor() == "db2");
  replicas.add(3, up_to(100));
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "a lock blocks its commits");
}

TEST_CASE("Without GTIDs the longest copy of the master's binary log decides") {
  Replicas replicas;
  const auto received = [](std::uint64_t position, PromotionRule rule) {
    return [position, rule](Contender& db) {
      db.rule = rule;
      db.state.channels.front().read_coordinates = {.file = "binlog.000009", .position = position};
      remeasure(db, [](topology::Instance& instance) { instance.gtid_mode = "OFF"; });
    };
  };
  replicas.add(2, "", received(500, PromotionRule::prefer)).add(3, "", received(900, PromotionRule::neutral));
  CHECK(replicas.successor() == "db3");
  replicas.policy.requested = key("db2");
  CHECK(replicas.choose().refusal ==
        "db2:3306 lacks what db3:3306 received after binlog.000009:500, and cannot get it; --accept-data-loss gives it "
        "up");
}
