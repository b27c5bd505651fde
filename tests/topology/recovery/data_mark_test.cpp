// Whether a restarted MariaDB master has its own data.
#include "recovery/data_mark.hpp"

#include "catch.hpp"

namespace topology::recovery {
namespace {

TEST_CASE("A backup beside the old binary logs differs from the master in its position or its log sequence number") {
  struct Case {
    const char* name;
    const char* binary_log;
    const char* slave_position;
    std::uint64_t flushed_lsn;
    bool is_replaced;
  };
  const auto each = GENERATE(Case{"its own data", "0-1-10,0-2-50", "0-1-10", 9'000'000, false},
                             Case{"an earlier backup of itself", "0-1-10,0-2-50", "0-1-10", 900'000, true},
                             Case{"a backup of a replica", "0-1-10,0-2-50", "0-2-40", 9'000'000, true},
                             Case{"an interrupted rejoin", "0-1-10,0-2-50", "0-2-50", 9'000'000, false},
                             Case{"its own data, without any write", "0-1-10", "0-1-10", 1'000'100, false},
                             Case{"a backup of the successor of that", "0-1-10", "0-1-10", 9'000'000, true},
                             Case{"a backup after RESET MASTER", "", "0-2-40", 900'000, false});
  CAPTURE(each.name);
  const auto position = [](const char* text) { return TransactionSet::parse(Flavour::mariadb, text).value(); };
  const DataMark last{std::chrono::sys_days(std::chrono::days(1)), 1'000'000, position("0-1-10")};
  DataMark now{last.process, each.flushed_lsn, position(each.slave_position)};
  ServerState server;
  server.binlog_state = MariadbGtidPosition::parse(each.binary_log).value();
  CHECK(describe_replaced_data(server, last, now).empty());
  now.process += std::chrono::hours(1);
  CHECK(describe_replaced_data(server, last, now).empty() != each.is_replaced);
}

TEST_CASE("Copied files are told from upgraded ones, also on a co-master") {
  struct Case {
    const char* name;
    std::int64_t table_created;
    std::int64_t file_written;
    bool is_replaced;
  };
  const auto each = GENERATE(Case{"a crash", 100, 101, false}, Case{"a backup of itself", 100, 90'000, true},
                             Case{"a snapshot of another server", 200, 201, true},
                             Case{"mariadb-upgrade", 90'000, 90'000, false}, Case{"no privilege", 0, 0, false});
  const bool has_source = GENERATE(false, true);
  CAPTURE(each.name, has_source);
  ServerState server;
  server.binlog_state = MariadbGtidPosition::parse("0-1-50").value();
  server.channels.resize(has_source ? 1 : 0);
  const DataMark last{std::chrono::sys_days(std::chrono::days(1)), 1'000, {}, has_source, 100, 101};
  auto now = last;
  now.flushed_lsn = 9'000'000;
  now.slave_position = has_source ? TransactionSet(server.binlog_state) : last.slave_position;
  now.table_created = each.table_created;
  now.file_written = each.file_written;
  CHECK(is_still_valid(last, now) == (now.file_written == last.file_written));
  now.process += std::chrono::hours(2);
  CHECK_FALSE(is_still_valid(last, now));
  CHECK(describe_replaced_data(server, last, now).empty() != each.is_replaced);
}

}  // namespace
}  // namespace topology::recovery
