// Rewinds that must restore every row.
#include <random>

#include "diverged_pair.hpp"

namespace test {

// Each ? stands for a small number, so that the statements meet each other's rows.
std::string random_transactions(unsigned seed) {
  const std::vector<std::string> statements{"INSERT INTO t VALUES (?, ?, REPEAT('x', ? * ?))",
                                            "REPLACE INTO t VALUES (?, ?, NULL), (?, ?, '?')",
                                            "INSERT INTO t VALUES (?, ?, '') ON DUPLICATE KEY UPDATE s = 'again ?'",
                                            "UPDATE t SET id = id + 1 WHERE id > ? ORDER BY id DESC",
                                            "UPDATE t SET u = NULL WHERE id = ?",
                                            "DELETE FROM t WHERE u = ?",
                                            "INSERT INTO keyless VALUES (? % 4, 'a'), (? % 4, 'A'), (?, NULL)",
                                            "UPDATE keyless SET x = x + 1 LIMIT ?",
                                            "DELETE FROM keyless LIMIT 2",
                                            "UPDATE t, keyless SET s = 'joined ?', x = x - 1 WHERE x = id",
                                            "SAVEPOINT p",
                                            "ROLLBACK TO p",
                                            "COMMIT; BEGIN; SAVEPOINT p",
                                            "COMMIT; BEGIN; SAVEPOINT p"};
  std::mt19937 random(seed);
  std::string text = "BEGIN; SAVEPOINT p;";
  for (int count = 0; count < 120; ++count) {
    for (const char letter : statements[random() % statements.size()] + ";") {
      text += letter == '?' ? std::to_string(1 + random() % 24) : std::string(1, letter);
    }
  }
  return text + "COMMIT;";
}

void rewind_random_transactions(unsigned seed) {
  CAPTURE(seed);
  DivergedPair pair("CREATE TABLE keyless (x INT, y VARCHAR(5));" + random_transactions(~seed),
                    random_transactions(seed));
  REQUIRE(DivergedPair::contents_of(pair.old_master) != DivergedPair::contents_of(pair.successor));
  pair.check_rewound();
}

TEST_CASE("random transactions are rewound") {
  rewind_random_transactions(1);
}

TEST_CASE("random transactions are rewound, with many seeds", "[.][long]") {
  rewind_random_transactions(GENERATE(range(2U, 102U)));
}

TEST_CASE("every column type is rewound") {
  std::map<std::string, std::string> samples{{"TINYINT", "-1"},
                                             {"SMALLINT", "2"},
                                             {"MEDIUMINT", "-3"},
                                             {"BIGINT UNSIGNED", "~0"},
                                             {"FLOAT", "1.1e-20"},
                                             {"DOUBLE", "PI()"},
                                             {"DECIMAL(65, 30)", "-1 / 3"},
                                             {"DECIMAL(8, 1)", "1.5"},
                                             {"BIT(13)", "4097"},
                                             {"BIT(64)", "5"},
                                             {"DATE", "'0000-00-00'"},
                                             {"YEAR", "2020"},
                                             {"TIME(3)", "'-10:00:00.5'"},
                                             {"DATETIME(6) ON UPDATE NOW(6)", "NOW(6)"},
                                             {"TIMESTAMP(1) NULL", "NOW(1)"},
                                             {"CHAR(3)", "'a '"},
                                             {"CHAR(255) CHARSET utf8mb4", "0xF09F9880"},
                                             {"BINARY(4)", "0x0020"},
                                             {"VARCHAR(255) CHARSET latin1", "0xE9"},
                                             {"VARCHAR(999) CHARSET utf16", "'z '"},
                                             {"TINYBLOB", "''"},
                                             {"MEDIUMTEXT", "REPEAT('x', 70000)"},
                                             {"ENUM('a', 'b')", "'neither'"},
                                             {"SET('a', 'b')", "'a,b'"},
                                             {"JSON", "JSON_OBJECT('a', 2.50)"},
                                             {"GEOMETRY", "POINT(1, 2)"}};
  if (!is_mysql) {
    samples.insert({{"INET6", "'::1'"},
                    {"TEXT COMPRESSED", "REPEAT('ab', 999)"},
                    {"VARCHAR(255) COMPRESSED", "REPEAT('a', 200)"}});
  }
  if (is_mysql_since({9, 0, 0})) samples.emplace("VECTOR(2)", "TO_VECTOR('[1, 2]')");
  while (samples.size() < 300) samples.emplace("INT DEFAULT " + std::to_string(samples.size()), "NULL");
  std::string columns;
  std::string values;
  for (const auto& [type, value] : samples) {
    columns += ", c" + std::to_string(columns.size()) + " " + type;
    values += ", " + value;
  }
  const auto row = [&](const std::string& id) { return "REPLACE INTO wide VALUES (" + id + values + ");"; };
  DivergedPair(
      "SET sql_mode = ''; CREATE TABLE wide (id INT PRIMARY KEY" + columns + ");" + row("1") + row("2") +
          "INSERT INTO wide (id) VALUES (3)",
      "SET sql_mode = ''; DELETE FROM wide WHERE id = 1; UPDATE wide SET id = 9 WHERE id = 2;" + row("3") + row("4"))
      .check_rewound();
}

TEST_CASE("triggers, partitions and foreign keys that have not acted do not prevent a rewind") {
  DivergedPair(
      "CREATE TABLE `it's` (n INT) PARTITION BY HASH (n) PARTITIONS 3;"
      "CREATE TRIGGER noted AFTER UPDATE ON t FOR EACH ROW INSERT INTO `it's` VALUES (NEW.id);"
      "CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE ON UPDATE CASCADE);"
      "INSERT INTO child VALUES (1), (2); SET sql_mode = NO_AUTO_VALUE_ON_ZERO; INSERT INTO t VALUES (0, 0, '')",
      "UPDATE t SET s = 'new'; INSERT INTO t VALUES (7, 7, ''); INSERT INTO child VALUES (7);"
      "DELETE FROM child WHERE p = 1; UPDATE `it's` SET n = n + 1; SET foreign_key_checks = 0; DELETE FROM t")
      .check_rewound();
}

TEST_CASE("statements that change no rows, and a new parent, do not prevent a rewind") {
  DivergedPair(
      "CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE ON UPDATE CASCADE);"
      "INSERT INTO child VALUES (1)",
      "FLUSH PRIVILEGES; INSERT INTO t VALUES (7, 7, ''); analyze table t; FLUSH SLOW LOGS")
      .check_rewound();
}

TEST_CASE("a virtual column that depends on the time zone does not fail the verification") {
  DivergedPair(
      "CREATE TABLE visits (id INT PRIMARY KEY, seen TIMESTAMP NULL, day DATE AS (DATE(seen)) VIRTUAL);"
      "INSERT INTO visits (id, seen) VALUES (1, '2020-01-01 23:00')",
      "SET time_zone = '+09:00'; INSERT INTO visits (id, seen) VALUES (2, '2020-01-02 01:00');"
      "DELETE FROM visits WHERE id = 1")
      .check_rewound();
}

TEST_CASE("a history with a tagged GTID needs a privilege, which is checked first") {
  if (!is_mysql_since({8, 3, 0})) return;
  DivergedPair pair("SET gtid_next = 'AUTOMATIC:tag'; UPDATE t SET s = 1", DivergedPair::some_changes);
  pair.write("SET sql_log_bin = 0; REVOKE TRANSACTION_GTID_TAG ON *.* FROM recovery");
  pair.check_refused("GRANT TRANSACTION_GTID_TAG ON *.* TO");
  pair.write("SET sql_log_bin = 0; GRANT TRANSACTION_GTID_TAG ON *.* TO recovery");
  pair.check_rewound();
}

TEST_CASE("a rewind reads several files, with compression and without checksums") {
  const std::string compress =
      is_mysql ? "SET binlog_transaction_compression = ON;" : "SET GLOBAL log_bin_compress = ON;";
  DivergedPair pair(
      "", compress + "UPDATE t SET s = REPEAT('q', 5000); FLUSH ENGINE LOGS; SET GLOBAL binlog_checksum = NONE;" +
              DivergedPair::some_changes);
  pair.afterwards("SET GLOBAL binlog_checksum = CRC32");
  if (!is_mysql) pair.afterwards("SET GLOBAL log_bin_compress = OFF");
  const auto decompress = std::exchange(pair.cluster.options.decompress, nullptr);
  pair.check_refused("cannot be expanded");
  pair.cluster.options.decompress = decompress;
  pair.check_rewound();
}

TEST_CASE("a rewind keeps the GTIDs of all domains and earlier masters") {
  if (is_mysql) return;
  DivergedPair(
      "SET server_id = 900; UPDATE t SET s = 1; SET server_id = 800; UPDATE t SET s = 2;"
      "SET gtid_domain_id = 5; UPDATE t SET s = 3",
      "UPDATE t SET s = 4; SET gtid_domain_id = 5; UPDATE t SET s = 5; SET gtid_domain_id = 6; DELETE FROM t")
      .check_rewound();
}

TEST_CASE("an undo may be larger than max_allowed_packet, and waits for no semi-sync replica") {
  DivergedPair pair("", "UPDATE t SET s = REPEAT('x', 1500000)");
  pair.write(is_mysql ? "SET GLOBAL rpl_semi_sync_source_enabled = 1" : "SET GLOBAL rpl_semi_sync_master_enabled = 1");
  pair.check_rewound();
}

TEST_CASE("a replica with an errant transaction is rewound, after a dry run that changes nothing") {
  DivergedPair pair("", DivergedPair::some_changes);
  pair.check_rewound();
  auto& cluster = pair.cluster;
  cluster.options.rewind.reset();
  cluster.options.is_incomplete = false;
  pair.check_refused("it has no extra transactions");
  pair.write(DivergedPair::some_changes);
  const auto before = DivergedPair::gtids_on(pair.old_master);
  pair.request.value.clear();
  const auto dry = cluster.loop.run(dry_run(pair.request, cluster.snapshot(), cluster.options));
  CHECK_THAT(dry.message, Catch::Contains("would be rewound"));
  CHECK_THAT(dry.tree, Catch::Contains("+ " + pair.old_master.endpoint()));
  CHECK(DivergedPair::gtids_on(pair.old_master) == before);
  pair.request.accept_data_loss = false;
  pair.check_refused("would destroy transactions");
  pair.request.accept_data_loss = true;
  pair.check_rewound();
}

}  // namespace test
