// Scheduled events follow the master, on real servers.
#include "operated_cluster.hpp"

using namespace test;

namespace {

constexpr std::string_view takeover = "graceful-master-takeover-auto";

// The enabled event has a name and a body that are not ASCII, and was created over a latin1 connection.
OperatedCluster& with_events(std::string_view shape) {
  auto& cluster = arranged(shape);
  auto session = cluster[0].connect(sandbox::root_account());
  session.execute("SET NAMES latin1");
  session.execute("CREATE DATABASE jobs");
  session.execute("CREATE EVENT jobs.`caf\xe9` ON SCHEDULE EVERY 1 DAY DO SET @a = '\xe9'");
  session.execute("CREATE EVENT jobs.no ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = 1");
  session.execute("SET GLOBAL event_scheduler = ON");
  for (std::size_t at = 0; at < shape.size(); ++at) {
    cluster.cleanups[&cluster[at]] = {"DROP DATABASE IF EXISTS jobs", "SET GLOBAL event_scheduler = OFF"};
  }
  cluster.check_data();
  return cluster;
}

void grant_events(OperatedCluster& cluster) {
  const auto dry = cluster.loop.run(
      topology::operations::dry_run(cluster.request(takeover, 0), cluster.snapshot(), cluster.options));
  REQUIRE(dry.end == End::refused);
  if (is_mysql_before(cluster[0].programs(), 8, 0)) {
    cluster.grant("EVENT");
  } else {
    cluster.grant_as_told(dry.message);
    cluster.grant(is_mysql ? "SYSTEM_USER" : "SUPER");
  }
}

std::string enabled_on(sandbox::Server& server) {
  return server
      .query(
          "SELECT GROUP_CONCAT(HEX(EVENT_NAME), ' ', DEFINER, ' ', CHARACTER_SET_CLIENT, ' ', COLLATION_CONNECTION) "
          "FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'")
      .scalar();
}

}  // namespace

TEST_CASE("A takeover moves exactly the enabled events, unchanged, and stops no replica that lacks them") {
  auto& cluster = with_events("-00");
  grant_events(cluster);
  OperatedCluster::unlogged(cluster[1], "DROP DATABASE jobs");
  cluster[2].execute("SET GLOBAL event_scheduler = OFF");
  OperatedCluster::unlogged(cluster[2], "ALTER EVENT jobs.no ENABLE");
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "--allow events");
  cluster.must(takeover, 0);
  cluster.check_data();
  CHECK(enabled_on(cluster[0]).empty());
  CHECK(enabled_on(cluster[2]) == "636166C3A9 root@% latin1 latin1_swedish_ci");
  CHECK(cluster[2].query("SELECT @@event_scheduler").scalar() == "ON");
}

TEST_CASE("The events of a former master are disabled when it becomes a replica") {
  auto& cluster = with_events("-00");
  grant_events(cluster);
  cluster.expect(End::refused, cluster.request("attach-replica", 0, 1U), "is writable");
  cluster.must("set-read-only", 0);
  cluster.must("relocate", 2, 1U);
  cluster.must("reset-replica", 1);
  cluster.must("set-writeable", 1);
  cluster.master = 1;
  auto attach = cluster.request("attach-replica", 0, 1U);
  attach.siblings = {cluster.key(2)};
  CHECK(cluster.expect(End::done, attach).warnings.empty());
  CHECK(enabled_on(cluster[0]).empty());
  CHECK(cluster.probe(0)->super_read_only == is_mysql);
  cluster.check_data();
  cluster.must(takeover, 1, 0U);  // so nothing errant was logged
}

#ifndef TEST_WITH_MYSQL

TEST_CASE("An account that cannot skip the binary log moves events only if every server has them") {
  auto& cluster = with_events("-00");
  cluster.grant("EVENT, SET USER");
  cluster[1].execute("SET GLOBAL event_scheduler = ON");
  cluster.must(takeover, 0, 1U);
  cluster.check_data();
  CHECK(enabled_on(cluster[1]) == "636166C3A9 root@% latin1 latin1_swedish_ci");
  OperatedCluster::unlogged(cluster[2], "DROP DATABASE jobs");
  cluster.expect(End::refused, cluster.request(takeover, 1, 0U), "BINLOG ADMIN");
}

#endif
