// Where a replica of a dead intermediate master goes.
#include "topology/recovery/relocation.hpp"

#include <algorithm>

#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;
using topology::PromotionRule;
using topology::recovery::NewSource;
using topology::recovery::Verdict;

namespace {

const std::string all = uuid(9) + ":1-100";

void replicate_from(int number, Contender& db) {
  auto& channel = db.state.channels.front();
  channel.source = key("db" + std::to_string(number));
  channel.source_uuid = uuid(number);
  channel.source_server_id = static_cast<std::uint32_t>(number);
  channel.io_thread = topology::ThreadState::running;
}

// db9 is the master; db1 was a replica of it and is dead; db2, db3 and db4 are siblings of db1. db5 replicated from
// db1.
struct Tree {
  explicit Tree(topology::Flavour flavour = topology::Flavour::mysql, const std::string& transactions = all)
      : replicas(flavour) {
    for (auto number = 2; number <= 4; ++number) {
      replicas.add(number, transactions, [](Contender& db) { replicate_from(9, db); });
    }
    auto dead = *replicas.lost.instance;
    dead.channels = replicas.contenders.front().state.channels;
    replicas.lost.instance = std::make_shared<const topology::Instance>(dead);
    replicas.master_had(transactions).add(5, transactions).add(9, transactions, [](Contender& db) {
      db.state.channels.clear();
    });
  }

  Contender& db(int number) {
    return *std::find_if(replicas.contenders.begin(), replicas.contenders.end(), [number](const Contender& each) {
      return each.state.key == key("db" + std::to_string(number));
    });
  }

  NewSource choose() { return choose_new_source(replicas.lost, db(5), replicas.contenders); }
  std::string source() {
    const auto chosen = choose();
    return chosen.source ? chosen.source->hostname : "";
  }
  std::string reason(int number) {
    const auto chosen = choose();
    return std::find_if(chosen.verdicts.begin(), chosen.verdicts.end(),
                        [this, number](const auto& verdict) { return verdict.key == db(number).state.key; })
        ->reason;
  }

  Replicas replicas;
};

struct Obstacle {
  std::string name;
  std::function<void(Tree&)> change;
  std::string reason;
};

const std::vector<Obstacle>& obstacles() {
  static const std::vector<Obstacle> table{
      {"could not be read", [](Tree& tree) { tree.db(2).trouble = "timeout"; }, "its state could not be read: timeout"},
      {"has a veto", [](Tree& tree) { tree.db(2).veto = "is in maintenance"; }, "is in maintenance"},
      {"must not be promoted", [](Tree& tree) { tree.db(2).rule = PromotionRule::must_not; },
       "its promotion rule is must_not"},
      {"does not receive",
       [](Tree& tree) { tree.db(2).state.channels.front().io_thread = topology::ThreadState::stopped; },
       "its IO thread does not run"},
      {"replicates from the replica", [](Tree& tree) { replicate_from(5, tree.db(2)); },
       "replicates from db5:3306 itself"},
      {"replicates from the dead server", [](Tree& tree) { replicate_from(1, tree.db(2)); },
       "replicates from db1:3306, too"},
      {"replicates from elsewhere", [](Tree& tree) { replicate_from(8, tree.db(2)); },
       "is neither the master of db1:3306 nor another replica of it"},
      {"writes no binary log", [](Tree& tree) { tree.db(2).state.log_bin = false; },
       "db5:3306: log_bin is off on db2:3306"},
      {"leaves out what it replicates", [](Tree& tree) { tree.db(2).state.log_replica_updates = false; },
       "db5:3306: log_replica_updates is off on db2:3306"},
      {"has filters", [](Tree& tree) { tree.db(2).state.channels.front().filters = "replicate_do_db=a"; },
       "db5:3306: would miss writes, because db2:3306 has replicate_do_db=a"},
      {"has errant transactions", [](Tree& tree) { tree.db(2).state.received = mysql(all + "," + uuid(2) + ":1"); },
       "db5:3306: would apply errant transactions of db2:3306: " + uuid(2) + ":1"},
      {"is delayed", [](Tree& tree) { tree.db(2).state.channels.front().sql_delay = std::chrono::seconds(60); },
       "db2:3306 is delayed by 60 s"},
      {"is of a later version",
       [](Tree& tree) { tree.db(2).state.version = topology::parse_server_version("8.4.3", "MySQL"); },
       "db5:3306: is MySQL 8.0 and cannot replicate from db2:3306, which is MySQL 8.4"},
      {"logs in a larger format",
       [](Tree& tree) { remeasure(tree.db(5), [](topology::Instance& db) { db.binlog_format = "STATEMENT"; }); },
       "db5:3306: its binlog_format is STATEMENT, that of db2:3306 is ROW"},
      {"is behind", [](Tree& tree) { tree.db(2).state.received = mysql(uuid(9) + ":1-98"); },
       "lacks 2 transactions (" + uuid(9) + ":99-100) that db5:3306 has"},
      {"has purged what is needed",
       [](Tree& tree) {
         tree.db(5).state.executed = mysql(uuid(9) + ":1-50");
         tree.db(2).state.purged = mysql(uuid(9) + ":1-60");
       },
       "db5:3306: db2:3306 cannot continue its replication: it has purged 10 transactions (" + uuid(9) +
           ":51-60) that would be needed"},
  };
  return table;
}

}  // namespace

TEST_CASE("A replica goes to a sibling of its dead source, then to the master") {
  Tree tree;
  CHECK(tree.source() == "db2");
  CHECK(tree.reason(3) == "is as good as db2:3306, which comes first by name");
  CHECK(tree.reason(5) == "is the replica itself");
  CHECK(tree.reason(9) == "is the master of db1:3306; db2:3306 spares it the load");
  for (const auto number : {2, 3, 4}) {
    tree.db(number).state.log_bin = false;
  }
  CHECK(tree.source() == "db9");
  tree.db(9).trouble = "connection refused";
  const auto chosen = tree.choose();
  CHECK(!chosen.source);
  CHECK(chosen.refusal.starts_with("no server can take over db5:3306 from db1:3306; not db2:3306 ("));
  CHECK(chosen.refusal.ends_with("; not db9:3306 (its state could not be read: connection refused)"));
}

TEST_CASE("An obstacle is named, and the next sibling taken") {
  for (const auto& obstacle : obstacles()) {
    INFO(obstacle.name);
    Tree tree;
    obstacle.change(tree);
    CHECK(tree.source() != "db2");
    CHECK(tree.reason(2) == obstacle.reason);
  }
}

TEST_CASE("Among siblings the data center decides, then the promotion rule, then who has more replicas") {
  Tree tree;
  remeasure(tree.db(4), [](topology::Instance& db) { db.replicas = {key("db7")}; });
  CHECK(tree.source() == "db4");
  CHECK(tree.reason(2) == "has fewer replicas than db4:3306");
  tree.db(3).rule = PromotionRule::prefer;
  CHECK(tree.source() == "db3");
  CHECK(tree.reason(2) == "its promotion rule is neutral, that of db3:3306 is prefer");
  for (const auto number : {3, 4}) {
    remeasure(tree.db(number), [](topology::Instance& db) { db.attributes.data_center = "ams"; });
  }
  CHECK(tree.source() == "db2");
  tree.db(2).state.log_bin = false;
  CHECK(tree.source() == "db3");
}

TEST_CASE("A replica's own writes keep it from no source") {
  Tree tree;
  tree.db(5).state.received = tree.db(5).state.executed = mysql(all + "," + uuid(5) + ":1-2");
  CHECK(tree.source() == "db2");
}

TEST_CASE("A master that waits without limit gets no replica of a server that may have replaced it") {
  Tree tree;
  for (const auto number : {2, 3, 4}) {
    tree.db(number).trouble = "timeout";
  }
  auto& role = tree.db(9).state.semi_sync;
  role.master_enabled = role.master_status = true;
  role.master_timeout = topology::endless_semi_sync_timeout;
  tree.db(9).state.read_only = false;
  CHECK(tree.source() == "db9");

  tree.db(5).state.received = tree.db(5).state.executed = mysql(all + "," + uuid(1) + ":1-2");
  CHECK(tree.source().empty());
  CHECK(tree.reason(9).starts_with("its commits wait for a replica, and db1:3306 may have replaced it"));

  SECTION("but a master with a semi-sync replica does") {
    tree.db(2).trouble.clear();
    tree.db(2).state.semi_sync.replica_status = true;
    tree.db(2).state.log_bin = false;
  }
  SECTION("and so does one with a timeout") {
    role.master_timeout = std::chrono::seconds(10);
  }
  CHECK(tree.source() == "db9");
}

TEST_CASE("A replica without a binary log is moved like any other") {
  Tree tree;
  tree.db(5).state.log_bin = tree.db(5).state.log_replica_updates = false;
  remeasure(tree.db(5), [](topology::Instance& db) { db.binlog_format = "STATEMENT"; });
  CHECK(tree.source() == "db2");
}

TEST_CASE("A delayed replica needs what follows the last transaction that it applied") {
  Tree tree;
  tree.db(5).state.executed = mysql(uuid(9) + ":1-10");
  CHECK(tree.source() == "db2");
  for (const auto number : {2, 3, 4}) {
    tree.db(number).state.purged = mysql(uuid(9) + ":1-11");
  }
  CHECK(tree.source() == "db9");
}

TEST_CASE("A MariaDB source must have logged where the replica stands") {
  Tree tree(topology::Flavour::mariadb, "0-9-100");
  tree.db(5).state.received = tree.db(5).state.executed = mariadb("0-9-90");
  CHECK(tree.source() == "db2");

  SECTION("which a server with a new binary log has not") {
    tree.db(2).state.binlog_state = {};
    CHECK(tree.reason(2) ==
          "db5:3306: db2:3306 cannot continue its replication: it has not logged 0-9-90, after which it would have to "
          "continue");
    tree.db(5).state.executed = mariadb("0-9-100");
    CHECK(tree.source() == "db2");
  }
  SECTION("nor one whose transaction of that number is another server's") {
    tree.db(5).state.executed = mariadb("0-8-90");
    CHECK(tree.reason(2) ==
          "db5:3306: db2:3306 cannot continue its replication: it has not logged 0-8-90, after which it would have to "
          "continue");
    tree.db(2).state.binlog_state.add({.domain = 0, .server_id = 8, .sequence = 90});
    CHECK(tree.source() == "db2");
  }
  SECTION("and a master that was a replica once shows that in its binary log only") {
    for (const auto number : {2, 3, 4}) {
      tree.db(number).state.log_bin = false;
    }
    tree.db(9).state.received = tree.db(9).state.executed = mariadb("0-2-50");
    CHECK(tree.source() == "db9");
  }
}

TEST_CASE("The dead server's own transactions are no obstacle, unless the move would delete them") {
  const bool is_mariadb = GENERATE(false, true);
  auto tree = is_mariadb ? Tree(topology::Flavour::mariadb, "0-9-100") : Tree();
  auto& replica = tree.db(5).state;
  replica.received = is_mariadb ? mariadb("0-9-100,5-1-2") : mysql(all + "," + uuid(1) + ":1-2");
  CHECK(tree.source() == "db2");
  CHECK(tree.choose().needed == replica.executed);
  replica.channels.front().sql_thread = topology::ThreadState::stopped;
  CHECK(tree.source().empty());
  replica.executed = replica.received;
  CHECK(tree.source() == "db2");
}

TEST_CASE("A master that has lost its only semi-sync replica gets that one's replica") {
  Tree tree;
  auto& master = tree.db(9).state;
  master.read_only = false;
  master.semi_sync.master_enabled = master.semi_sync.master_status = tree.db(5).state.semi_sync.replica_enabled = true;
  CHECK(tree.source() == "db9");
  tree.db(3).state.semi_sync.replica_status = true;
  CHECK(tree.source() == "db2");
}

TEST_CASE("Replicas without a local source are regrouped below the most advanced of them") {
  Tree tree;
  auto servers = tree.replicas.contenders;
  std::erase_if(servers, [](const Contender& each) { return each.state.key == key("db5"); });
  const auto connecting = [](Contender& db) { db.state.channels.front().io_thread = topology::ThreadState::other; };
  Replicas orphans;
  orphans.add(5, uuid(9) + ":1-90", connecting).add(6, all, connecting).add(7, uuid(9) + ":1-95", connecting);
  const auto sources = [&] {
    std::string names;
    for (const auto& choice : choose_new_sources(tree.replicas.lost, orphans.contenders, servers)) {
      names += choice.source.value().hostname + " ";
    }
    return names;
  };
  CHECK(sources() == "db2 db2 db2 ");
  for (auto& server : servers) {
    remeasure(server, [](topology::Instance& db) { db.attributes.data_center = "ams"; });
  }
  CHECK(sources() == "db6 db2 db6 ");
  orphans.contenders[1].state.received = mysql(all + "," + uuid(6) + ":1");
  CHECK(sources() == "db7 db2 db2 ");
}
