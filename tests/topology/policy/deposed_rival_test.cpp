// How long an old master counts as replaced.
#include "catch.hpp"
#include "fleet.hpp"
#include "policy/deposed_master.hpp"

namespace topology::supervisor {
namespace {

using topology_test::Fleet;
using topology_test::key;

// db2 has taken the place of db1, which is back with db3, a replica that the recovery did not reach.
Fleet after_recovery() {
  Fleet fleet;
  fleet.add("db1").add("db2").add("db3", "db1").add("db4", "db2");
  fleet["db1"].read_only = fleet["db2"].read_only = false;
  return fleet;
}

DeposedMaster replaced_ago(std::chrono::hours age) {
  return {.key = key("db1"), .successor = key("db2"), .second_writer_since = topology_test::now - age};
}

bool is_replaced(Fleet& fleet, DeposedMaster master = replaced_ago(std::chrono::hours(1))) {
  master.update_second_writer(fleet.build());
  return master.second_writer_since.has_value();
}

}  // namespace

TEST_CASE("An old master that is back with a replica does not count again while its successor serves") {
  auto fleet = after_recovery();
  CHECK(is_replaced(fleet));
  SECTION("nor before the successor was looked at") {
    fleet.check("db2").last_checked = {};
    fleet.check("db2").last_check_valid = false;
    CHECK(is_replaced(fleet));
  }
}

TEST_CASE("Somebody has made the old master the master again when its successor replicates from it") {
  auto fleet = after_recovery();
  Fleet::replicate(fleet["db2"], "db1");
  CHECK_FALSE(is_replaced(fleet));
}

TEST_CASE("A new leader replaces an old master that was made the master again and has failed") {
  auto fleet = after_recovery();
  auto master = replaced_ago(std::chrono::hours(1));
  master.is_settled = true;
  fleet.check("db1").last_check_valid = false;
  CHECK(is_replaced(fleet, master));
  Fleet::replicate(fleet["db2"], "db1");
  CHECK_FALSE(is_replaced(fleet, master));
  fleet.check("db2").last_seen -= std::chrono::hours(2);  // from before its promotion
  CHECK(is_replaced(fleet, master));
}

TEST_CASE("An old master counts again only when it has served alone for ten seconds without a break") {
  auto fleet = after_recovery();
  auto master = replaced_ago(std::chrono::hours(1));
  const auto is_replaced_after = [&](int seconds) {
    fleet.check("db1").last_seen += std::chrono::seconds(seconds);
    master.update_second_writer(fleet.build());
    return master.second_writer_since.has_value();
  };
  fleet.check("db2").last_check_valid = false;
  CHECK(is_replaced_after(0));
  CHECK(is_replaced_after(9));
  SECTION("its successor is gone") {
    CHECK_FALSE(is_replaced_after(1));
  }
  SECTION("its successor is read-only") {
    fleet.check("db2").last_check_valid = fleet["db2"].read_only = true;
    CHECK_FALSE(is_replaced_after(1));
  }
  SECTION("its successor has answered in between") {
    fleet.check("db2").last_check_valid = true;
    CHECK(is_replaced_after(1));
    fleet.check("db2").last_check_valid = false;
    CHECK(is_replaced_after(1));
  }
  SECTION("its successor follows a third master") {
    fleet.add("db5");
    fleet["db5"].read_only = false;
    Fleet::replicate(fleet["db2"], "db5");
    CHECK(is_replaced_after(60));
  }
}

TEST_CASE("An old master that takes no writes is nobody's rival any more") {
  auto fleet = after_recovery();
  fleet["db1"].read_only = true;
  CHECK_FALSE(is_replaced(fleet));
}

TEST_CASE("Another server at the address of an old master counts as that master for a day") {
  const auto age = std::chrono::hours(GENERATE(23, 25));
  auto fleet = after_recovery();
  auto master = replaced_ago(age);
  master.identity = identity_of(fleet["db1"]);
  CHECK(is_replaced(fleet, master));
  fleet["db1"].server_id += 100;
  fleet["db1"].server_uuid = "rebuilt";
  CHECK(is_replaced(fleet, master) == (age < std::chrono::hours(24)));
}

}  // namespace topology::supervisor
