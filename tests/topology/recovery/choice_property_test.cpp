// Holds for any replicas: made at random from a seed that a failure prints.
#include <algorithm>
#include <random>

#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;
using topology::PromotionRule;
using topology::recovery::Verdict;

namespace {

using Random = std::mt19937_64;

int pick(Random& random, int first, int last) {
  return std::uniform_int_distribution<int>(first, last)(random);
}

bool one_in(Random& random, int number) {
  return pick(random, 1, number) == 1;
}

void change_at_random(Random& random, Contender& db) {
  db.rule = static_cast<PromotionRule>(pick(random, 0, 4));
  db.veto = one_in(random, 8) ? "is in maintenance" : "";
  db.trouble = one_in(random, 12) ? "timeout" : "";
  db.second_choice = one_in(random, 8) ? "a backup runs on it" : "";
  db.state.log_bin = !one_in(random, 12);
  db.state.channels.front().sql_delay = std::chrono::seconds(one_in(random, 10) ? 60 : 0);
  if (one_in(random, 6)) {
    db.state.version = topology::parse_server_version("8.4.3", "MySQL");
  }
  if (one_in(random, 4)) {
    remeasure(db, [](topology::Instance& instance) { instance.attributes.data_center = "ams"; });
  }
}

Replicas random_mysql(Random& random) {
  Replicas replicas;
  const auto set = [&random](int slack) {
    return uuid(1) + ":1-" + std::to_string(100 - pick(random, 0, slack)) + "," + uuid(9) + ":1-" +
           std::to_string(one_in(random, 20) ? 4 : 5);
  };
  replicas.master_had(set(8));
  for (auto number = 2; number <= pick(random, 2, 9); ++number) {
    auto received = set(5) + (one_in(random, 10) ? "," + uuid(number) + ":1" : "");
    replicas.add(number, one_in(random, 15) ? "" : received, [&random](Contender& db) {
      change_at_random(random, db);
      db.state.purged = mysql(uuid(1) + ":1-" + std::to_string(pick(random, 1, 97)));
    });
  }
  return replicas;
}

Replicas random_mariadb(Random& random) {
  Replicas replicas(topology::Flavour::mariadb);
  const auto position = [&random](int slack) {
    return "0-1-" + std::to_string(100 - pick(random, 0, slack)) + (one_in(random, 3) ? ",5-9-3" : "");
  };
  replicas.master_had(position(8));
  for (auto number = 2; number <= pick(random, 2, 9); ++number) {
    replicas.add(number, one_in(random, 15) ? "" : position(5), [&random, number](Contender& db) {
      change_at_random(random, db);
      if (one_in(random, 10)) {
        db.state.binlog_state.add({.domain = 0, .server_id = static_cast<std::uint32_t>(number), .sequence = 101});
      }
    });
  }
  return replicas;
}

const Contender& contender(const Replicas& replicas, const InstanceKey& wanted) {
  return *std::find_if(replicas.contenders.begin(), replicas.contenders.end(),
                       [&wanted](const Contender& each) { return each.state.key == wanted; });
}

void check_successor(const Replicas& replicas, const Choice& choice) {
  const auto& successor = contender(replicas, *choice.successor);
  CHECK(successor.veto.empty());
  CHECK(successor.trouble.empty());
  CHECK(successor.rule != PromotionRule::must_not);
  CHECK(successor.state.log_bin);
  auto result = successor.state.received;
  if (choice.catch_up_from) {
    const auto& source = contender(replicas, *choice.catch_up_from).state;
    CHECK(source.log_bin);
    CHECK(result.contains(source.purged));
    result = result.united(source.received);
  }
  // Nothing that a living replica has received from the master is discarded.
  for (const auto& verdict : choice.verdicts) {
    const auto& other = contender(replicas, verdict.key);
    if (other.trouble.empty()) {
      INFO(verdict.key.to_string());
      // Of the domain 5 nobody misses anything.
      const auto* position = other.state.received.mariadb();
      const auto zero = position == nullptr ? std::nullopt : position->domain(0);
      const auto* gtids = other.state.received.mysql();
      const std::vector not_of_master{other.state.server_uuid, uuid(9)};
      CHECK((!zero || result.contains(mariadb(zero->to_string()))));
      CHECK((gtids == nullptr || result.contains(topology::TransactionSet(gtids->without_uuids(not_of_master)))));
    }
  }
}

}  // namespace

TEST_CASE("For any replicas the choice is allowed, complete and the same in any order") {
  auto chosen = 0;
  auto caught_up = 0;
  for (std::uint64_t seed = 1; seed <= 4000; ++seed) {
    INFO("seed " << seed);
    Random random(seed);
    auto replicas = seed % 2 == 0 ? random_mysql(random) : random_mariadb(random);
    const auto choice = replicas.choose();
    CHECK(choice.verdicts.size() == replicas.contenders.size());
    CHECK(choice.successor.has_value() == choice.refusal.empty());
    for (const auto& verdict : choice.verdicts) {
      CHECK(!verdict.reason.empty());
      CHECK((verdict.verdict == Verdict::successor) == (verdict.key == choice.successor));
    }
    if (choice.successor) {
      ++chosen;
      caught_up += choice.catch_up_from ? 1 : 0;
      check_successor(replicas, choice);
    }
    std::shuffle(replicas.contenders.begin(), replicas.contenders.end(), random);
    CHECK(replicas.choose() == choice);
  }
  // The random replicas are worth something.
  CHECK(chosen > 2000);
  CHECK(caught_up > 200);
}

// Without any word of an operator, some failover tools were stuck for good.
TEST_CASE("Whatever is wrong with the data of all replicas, an operator can have one promoted") {
  auto refused = 0;
  for (std::uint64_t seed = 1; seed <= 4000; ++seed) {
    INFO("seed " << seed);
    Random random(seed);
    auto replicas = seed % 2 == 0 ? random_mysql(random) : random_mariadb(random);
    if (replicas.choose().successor) {
      continue;
    }
    ++refused;
    replicas.policy.accept_any_loss = true;
    const auto can_take_over = [](const Contender& db) {
      return db.trouble.empty() && db.veto.empty() && db.rule != PromotionRule::must_not && db.state.log_bin &&
             !db.state.received.empty();
    };
    const auto is_taken = [&replicas](const Contender& db) {
      replicas.policy.requested = db.state.key;
      return replicas.choose().successor == db.state.key;
    };
    const auto contenders = replicas.contenders;
    CHECK(std::any_of(contenders.begin(), contenders.end(), is_taken) ==
          std::any_of(contenders.begin(), contenders.end(), can_take_over));
  }
  CHECK(refused > 100);
}
