// Rewinds that must be refused before any change, even with --force.
#include <fstream>

#include "diverged_pair.hpp"

namespace test {

struct Hazard {
  std::string shared;
  std::string extra;
  std::string reason;
};

// From MySQL 9.6 on, the changes of child rows are logged too.
std::vector<Hazard> cascades() {
  const std::string changes = DivergedPair::some_changes;
  const auto child = [](const std::string& action) {
    return "CREATE DATABASE `other-shop`; USE `other-shop`;"
           "CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES shop.t (u) " +
           action + "); INSERT INTO child VALUES (1), (2)";
  };
  return {{child("ON DELETE SET NULL"), changes.substr(changes.find("DELETE")), "rows of other-shop.child"},
          {child("ON DELETE CASCADE"), "REPLACE INTO t VALUES (2, 2, 'new')", "rows of other-shop.child"},
          {child("ON UPDATE CASCADE"), "UPDATE t SET u = 9 WHERE id = 2", "rows of other-shop.child"},
          {"CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE)",
           "INSERT INTO t VALUES (7, 7, ''); INSERT INTO child VALUES (7); DELETE FROM t WHERE id = 7",
           "rows of shop.child"},
          {"CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE);"
           "SET foreign_key_checks = 0; INSERT INTO child VALUES (7); SET foreign_key_checks = 1",
           "INSERT INTO t VALUES (7, 7, ''); DELETE FROM t WHERE id = 7", "rows of shop.child"}};
}

std::vector<Hazard> hazards() {
  const std::string changes = DivergedPair::some_changes;
  std::vector<Hazard> all{
      {"", changes + "TRUNCATE t", "logged as a statement"},
      {"", "SET binlog_format = MIXED;" + changes, "logged as a statement"},
      {"", "XA START 'x';" + changes + "XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'", "XA"},
      {"", "SET binlog_row_image = MINIMAL;" + changes, "lacks a column"},
      {"ALTER TABLE t ENGINE = MyISAM", changes, "shop.t is not an ordinary InnoDB table"},
      {"CREATE TABLE mysql.own (n INT)", "INSERT INTO mysql.own VALUES (1)", "mysql.own is not an ordinary"},
      {"", "UPDATE t SET s = REPEAT('x', 3200000) WHERE id = 1", "too large for max_allowed_packet"}};
  if (is_mysql) {
    all.push_back({"CREATE TABLE j (d JSON); INSERT INTO j VALUES (JSON_ARRAY(1, REPEAT('x', 999)))",
                   "SET binlog_row_value_options = PARTIAL_JSON; UPDATE j SET d = JSON_SET(d, '$[0]', 2)", "type 39"});
  } else {
    all.push_back({"CREATE TABLE v (n INT) WITH SYSTEM VERSIONING", "INSERT INTO v VALUES (1)", "not an ordinary"});
  }
  if (is_mysql_since({8, 3, 0})) {
    const std::string tagged = "SET gtid_next = 'AUTOMATIC:tag'; UPDATE t SET s = 1; SET gtid_next = AUTOMATIC;";
    all.push_back({"", tagged + changes, "tagged"});
    all.push_back({"", changes + tagged, "tagged"});
  }
  return all;
}

void purge_all_logs(sandbox::Server& server) {
  server.execute("FLUSH LOCAL BINARY LOGS");
  const auto purge = [&] {
    server.execute("PURGE BINARY LOGS TO '" + server.query("SHOW BINARY LOGS").rows.back().front().value() + "'");
    return server.query("SHOW BINARY LOGS").rows.size() == 1;
  };
  REQUIRE(support::wait_until(purge, generous_timeout));
}

TEST_CASE("what the binary log does not fully describe is not rewound") {
  const auto hazard = GENERATE(from_range(hazards()));
  INFO(hazard.extra);
  DivergedPair(hazard.shared, hazard.extra).check_refused(hazard.reason);
}

TEST_CASE("a cascade is rewound only if the binary log has the child rows") {
  const auto hazard = GENERATE(from_range(cascades()));
  INFO(hazard.extra);
  DivergedPair pair(hazard.shared, hazard.extra);
  if (!is_mysql_since({9, 6, 0})) {
    pair.check_refused(hazard.reason);
    return;
  }
  pair.check_rewound();
  if (hazard.reason.ends_with("other-shop.child")) {
    CHECK(pair.old_master.query("SELECT GROUP_CONCAT(p ORDER BY p) FROM `other-shop`.child").scalar() == "1,2");
  }
}

TEST_CASE("a server is not rewound while its state or its master's forbids that") {
  DivergedPair pair("", DivergedPair::some_changes);
  pair.write("SET GLOBAL binlog_row_image = NOBLOB");
  pair.check_refused("binlog_row_image is not FULL");
  pair.write("SET GLOBAL binlog_row_image = FULL; SET sql_log_bin = 0; REVOKE REFERENCES ON *.* FROM recovery");
  pair.check_refused("GRANT REFERENCES ON *.* TO 'recovery'@'%'");
  pair.write("SET sql_log_bin = 0; GRANT REFERENCES ON *.* TO recovery");

  auto client = pair.old_master.connect(sandbox::root_account());
  for (const auto* const each :
       {"SET sql_log_bin = 0", "XA START 'x'", "DELETE FROM shop.t", "XA END 'x'", "XA PREPARE 'x'"}) {
    client.execute(each);
  }
  pair.check_refused("prepared XA transaction");
  client.execute("XA ROLLBACK 'x'");

  pair.cluster.options.is_incomplete = true;
  pair.check_refused("an earlier rebuild has left its data incomplete");
  pair.cluster.options.is_incomplete = false;

  purge_all_logs(pair.successor);
  pair.check_refused(pair.successor.endpoint() + " has purged");
  purge_all_logs(pair.old_master);
  pair.check_refused("purged from its binary logs");
  start_replication(pair.successor, pair.old_master);
  pair.check_refused("relocate or rebuild it first");
  pair.request.value = "flashback";
  pair.check_refused("rewind or copy");
}

TEST_CASE("a damaged binary log is not rewound") {
  DivergedPair pair("", DivergedPair::some_changes);
  const auto name = pair.old_master.query("SHOW BINARY LOGS").rows.back().front().value();
  std::fstream file(pair.old_master.directory() / "data" / name);
  const std::string log(std::istreambuf_iterator<char>(file), {});
  file.seekp(static_cast<std::streamoff>(log.rfind("private"))).put('P').flush();
  pair.check_refused("checksum");
}

void restart_without_flushing(DivergedPair& pair) {
  pair.old_master.restart();
  pair.write(std::string("SET GLOBAL sync_binlog = 0; FLUSH BINARY LOGS;") + DivergedPair::some_changes);
  pair.afterwards("SET GLOBAL sync_binlog = 1");
}

TEST_CASE("a server that does not flush each commit is not rewound after a crash") {
  DivergedPair pair("", "");
  pair.old_master.kill();
  restart_without_flushing(pair);
  pair.check_refused("it has crashed");
}

TEST_CASE("a server that does not flush each commit is rewound after a shutdown", "[.][long]") {
  DivergedPair pair("", "");
  restart_without_flushing(pair);
  pair.check_rewound();
}

}  // namespace test
