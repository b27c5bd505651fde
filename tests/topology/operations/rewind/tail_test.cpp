// Binary logs that a real server does not readily write.
#include "binlog/tail.hpp"

#include "catch.hpp"

namespace topology::binlog {

using namespace std::string_literals;

// A MariaDB log of server 0 with the table a.t (b LONGBLOB). The master has domain 0 up to 5.
struct WrittenLog {
  std::string description = make_event({}, Type::format_description, "\1sum.");
  TailReader reader{{TransactionSet::parse(Flavour::mariadb, "0-0-5").value()}, nullptr};

  WrittenLog() { reader.take(description); }
  void add(Type type, const std::string& body = "") { reader.take(make_event({description}, type, body)); }
  void begin(std::uint64_t sequence, char column_type = '\xFC') {
    add(Type::mariadb_gtid, little_endian(sequence, 12));
    add(Type::table_map, little_endian(1, 8) + "\1a\0\1t\0\1"s + column_type + "\1\4\1");
  }
  void insert(const std::string& images) { add(Type::write_rows_v1, little_endian(1, 8) + "\1\1" + images); }
  std::string refusal() {
    const auto tail = std::move(reader).finish();
    return tail ? "" : tail.error().context;
  }
};

TEST_CASE_METHOD(WrittenLog, "a tail has only finished transactions") {
  begin(6);
  insert("\1");
  SECTION("at the end of the logs") {}
  SECTION("at the end of a file") {
    reader.take(description);
    add(Type::xid);
  }
  SECTION("before the next one") {
    begin(7);
    add(Type::xid);
  }
  CHECK(refusal() == "an extra transaction is unfinished");
}

TEST_CASE_METHOD(WrittenLog, "a tail refuses what it cannot undo") {
  begin(6);
  std::string reason;
  SECTION("a shared transaction") {
    add(Type::xid);
    begin(5);
    reason = "a shared transaction follows";
  }
  SECTION("an old temporal type") {
    add(Type::xid);
    begin(7, '\x0C');
    reason = "a.t has a column of the unsupported type 12";
  }
  SECTION("a value that is longer than its event") {
    insert('\0' + little_endian(4, 4) + "abc");
    reason = "malformed";
  }
  SECTION("too many rows") {
    insert(std::string(most_rows, '\1'));
    insert("\1");
    reason = "exceed";
  }
  SECTION("too many bytes") {
    add(Type::xid);
    description = make_event({}, Type::format_description, "");  // without checksums, which would take long
    reader.take(description);
    begin(7);
    insert('\0' + little_endian(most_tail_bytes, 4) + std::string(most_tail_bytes, 'x'));
    reason = "exceed";
  }
  add(Type::xid);
  CHECK_THAT(refusal(), Catch::Contains(reason));
}

TEST_CASE_METHOD(WrittenLog, "a position is not taken from GTIDs that are out of order") {
  for (const auto sequence : {5U, 4U, 6U}) {
    begin(sequence);
    add(Type::xid);
  }
  CHECK_THAT(refusal(), Catch::Contains("out of order"));
}

TEST_CASE_METHOD(WrittenLog, "a deletion whose cascades are logged has no hidden effects") {
  const unsigned flags = GENERATE(0U, 0x10U);
  begin(6);
  add(static_cast<Type>(static_cast<unsigned>(Type::write_rows_v2) + 2),
      little_endian(1, 6) + little_endian(flags, 2) + little_endian(2, 2) + "\1\1\1");
  add(Type::xid);
  CHECK(std::move(reader).finish().value().tables.begin()->second.has_deletes == (flags == 0));
}

TEST_CASE_METHOD(WrittenLog, "the unused bits of a bitmap do not distinguish rows") {
  begin(6);
  insert("\x01\xFF");
  add(Type::xid);
  CHECK(std::move(reader).finish().value().balance.size() == 1);
}

}  // namespace topology::binlog
