// Which errant transactions change rows, by the events that SHOW BINLOG EVENTS prints.
#include "policy/errant_events.hpp"

#include "catch.hpp"

namespace {

using topology::Flavour;
using topology::TransactionSet;
using topology::mysql::LogEvent;
using topology::supervisor::ErrantEvents;

// Server 2 has written 0-2-7 and 0-2-9. Up to 0-2-5, it was the master.
ErrantEvents examination() {
  return {Flavour::mariadb,
          TransactionSet::parse(Flavour::mariadb, "0-2-9").value(),
          TransactionSet::parse(Flavour::mariadb, "0-2-5,0-1-10").value(),
          {"app.beat"}};
}

LogEvent event(std::string type, std::string info) {
  return {.type = std::move(type), .info = std::move(info)};
}

TEST_CASE("an errant statement is harmless only if it changes no row, or only a local table") {
  const auto [type, info, changed] = GENERATE(table<std::string, std::string, std::string>({
      {"Query", "FLUSH PRIVILEGES", ""},
      {"Query", "use `app`; analyze table orders", ""},
      {"Query", "use `app`; UPDATE beat SET at = 1", ""},
      {"Query", "use `other`; REPLACE INTO `app`.`beat` (id) VALUES (1)", ""},
      {"Table_map", "table_id: 18 (app.beat)", ""},
      {"Table_map", "table_id: 19 (app.orders)", "the table app.orders"},
      {"Query", "use `other`; UPDATE beat SET at = 1", "the table other.beat"},
      {"Query", "use `app`; UPDATE beat, orders SET orders.n = 0", "its data"},
      {"Query", "use `app`; ANALYZE DELETE FROM orders", "its data"},
      {"Query", "BEGIN NOT ATOMIC DELETE FROM orders; END", "its data"},
      {"Query", "DROP TABLE app.beat", "its data"},
      {"Execute_load_query", "LOAD DATA INFILE 'x' INTO TABLE beat", "its data"},
  }));
  CAPTURE(info);
  auto events = examination();
  REQUIRE(events.take(event("Gtid", "BEGIN GTID 0-2-7 cid=3")));
  CHECK(events.take(event(type, info)) == changed.empty());
  CHECK(events.changed() == changed);
}

TEST_CASE("only the errant transactions are examined, and all of them must be found") {
  auto events = examination();
  CHECK(events.begin_after(std::vector{event("Gtid_list", "[0-2-5,0-1-6]")}));
  CHECK_FALSE(events.begin_after(std::vector{event("Gtid_list", "[0-2-7,0-1-8]")}));
  for (const auto* const gtid : {"GTID 0-2-5", "GTID 0-1-8"}) {
    REQUIRE(events.take(event("Gtid", gtid)));
    CHECK(events.take(event("Query", "DROP TABLE app.orders")));
  }
  CHECK_FALSE(events.has_seen_all());
  REQUIRE(events.take(event("Gtid", "GTID 0-2-9")));
  REQUIRE(events.take(event("Query", "FLUSH STATUS")));
  CHECK_FALSE(events.take(event("Gtid", "GTID 0-1-11")));
  CHECK(events.has_seen_all());
  CHECK(events.changed().empty());
}

}  // namespace
