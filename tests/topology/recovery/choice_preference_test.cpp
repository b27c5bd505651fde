// Whom operators prefer among those that have, or can get, the same transactions.
#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;
using topology::PromotionRule;
using topology::recovery::Verdict;

namespace {

const std::string all = uuid(1) + ":1-100";

// db2 would win by its name; the change of it makes db3 win, for the reason.
struct Preference {
  std::string name;
  std::function<void(Contender&)> change;
  std::string reason;
};

}  // namespace

TEST_CASE("The worse one is told what the better one has before it") {
  const std::vector<Preference> table{
      {"a worse promotion rule", [](Contender& db) { db.rule = PromotionRule::prefer_not; },
       "its promotion rule is prefer_not, that of db3:3306 is neutral"},
      {"another data center",
       [](Contender& db) {
         remeasure(db, [](topology::Instance& instance) { instance.attributes.data_center = "ams"; });
       },
       "is in data center ams, db3:3306 is in fra like db1:3306"},
      {"less applied", [](Contender& db) { db.state.executed = mysql(uuid(1) + ":1-90"); },
       "has 10 transactions left to apply, db3:3306 has 0"},
      {"an SQL delay", [](Contender& db) { db.state.channels.front().sql_delay = std::chrono::seconds(3600); },
       "has an SQL delay of 3600 s"},
      {"a backup", [](Contender& db) { db.second_choice = "a backup runs on it"; }, "a backup runs on it"},
  };
  for (const auto& preference : table) {
    INFO(preference.name);
    Replicas replicas;
    replicas.add(2, all, preference.change).add(3, all);
    const auto choice = replicas.choose();
    CHECK(choice.successor == key("db3"));
    CHECK(choice.verdicts.front().verdict == Verdict::eligible);
    CHECK(choice.verdicts.front().reason == preference.reason);

    replicas.contenders.pop_back();
    CHECK(replicas.successor() == "db2");
  }
}

TEST_CASE("Equal servers are taken by name") {
  Replicas replicas;
  replicas.add(3, all).add(2, all);
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.reason(3) == "is as good as db2:3306, which comes first by name");
}

TEST_CASE("A promotion rule counts more than a place, a complete set more than a place") {
  Replicas replicas;
  const auto ams = [](topology::Instance& instance) { instance.attributes.data_center = "ams"; };
  replicas.add(2, all).add(3, all, [&ams](Contender& db) {
    db.rule = PromotionRule::prefer;
    remeasure(db, ams);
  });
  CHECK(replicas.successor() == "db3");
  replicas.contenders.back().rule = PromotionRule::neutral;
  CHECK(replicas.successor() == "db2");
  replicas.contenders.front().state.received = replicas.contenders.front().state.executed = mysql(uuid(1) + ":1-99");
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("An operator's request counts more than preferences") {
  Replicas replicas;
  replicas.add(2, all).add(3, all, [](Contender& db) { db.rule = PromotionRule::prefer_not; });
  replicas.add(4, all, [](Contender& db) { db.state.channels.front().sql_delay = std::chrono::seconds(3600); });
  replicas.policy.requested = key("db3");
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "db3:3306 was asked for");
  replicas.policy.requested = key("db4");
  CHECK(replicas.successor() == "db4");
}

TEST_CASE("The other co-master is promoted or nobody, if the policy says so") {
  Replicas replicas;
  replicas.master_had(all).add(2, all).add(3, all + "," + uuid(3) + ":1-7");
  auto master = *replicas.lost.instance;
  master.channels = replicas.contenders.back().state.channels;
  master.channels.front().source = key("db3");
  master.channels.front().source_uuid = uuid(3);
  replicas.lost.instance = std::make_shared<const topology::Instance>(master);
  CHECK(replicas.successor() == "db3");  // its own writes are none that the lost master would never have had

  replicas.contenders.front().rule = PromotionRule::must;
  CHECK(replicas.successor() == "db2");
  replicas.policy.other_co_master = key("db3");
  CHECK(replicas.successor() == "db3");
  replicas.contenders.back().state.log_bin = false;
  CHECK(replicas.choose().refusal ==
        "db3:3306 is the co-master that must be promoted and cannot be: db3:3306: log_bin is off (--allow "
        "no-binary-log or --force overrides "
        "that)");
}
