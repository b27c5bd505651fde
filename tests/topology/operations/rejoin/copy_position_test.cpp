// When the gtid_slave_pos of a MariaDB server without a source can be trusted.
#include "recovery/copy_position.hpp"

#include "catch.hpp"

using topology::MariadbGtidPosition;

TEST_CASE("a position counts only if the server cannot have later transactions") {
  using enum topology::recovery::CopyPosition;
  struct Case {
    const char* name;
    const char* logged;
    const char* slave_position;
    topology::recovery::CopyPosition expected;
    // The server has the id 1. Server 2 has been the master since 0-1-10.
    const char* source_logged = "0-1-10,0-2-20";
    const char* source_slave_position = "0-1-10";
  };
  const auto each = GENERATE(values<Case>({
      {"a copy of the master", "", "0-1-10", unknown},
      {"a copy of an earlier master", "", "0-3-4", unknown},
      {"a copy of a master that never was a replica", "", "", unknown, "0-2-20", ""},
      {"a copy of a master that has succeeded itself", "", "0-2-15", unknown, "0-2-20", "0-2-15"},
      {"a copy of a master with a domain of its own", "", "0-1-10", unknown, "0-1-10,2-2-5"},
      {"a copy beside the binary log of the old data", "0-1-5", "0-1-10", unknown},
      {"a copy of the master, attached to a replica", "", "0-1-10", unknown, "0-1-10,0-3-20", "0-3-20"},
      {"a copy of a master that has not written", "", "0-1-10", proved, "0-1-10"},
      {"a copy of a replica", "", "0-2-15", proved},
      {"an old master", "0-3-4,0-1-10", "0-3-4", proved},
      {"an old master whose successor has a domain of its own", "0-1-10", "", proved, "0-1-10,2-2-5"},
      {"an old master that began as a copy", "0-1-10", "0-3-4,7-7-7", proved, "0-2-20,7-7-7"},
      {"a replica that was reset", "0-1-8", "0-1-8", proved},
      {"a copy of the master beside the log of a replica", "0-1-10,0-2-15", "0-1-10", behind_log},
      {"a copy of a replica beside a longer log", "0-1-10,0-2-15", "0-2-12", behind_log},
      {"a copy of the master beside the log of the old master", "0-1-10", "0-1-10", at_promotion},
      {"the same, with a domain for each master", "0-1-10", "0-1-10", at_promotion, "0-1-10,2-2-5"},
      {"the same, one master later", "0-1-10", "0-1-10", at_promotion, "0-1-10,0-3-15,0-2-20", "0-3-15"},
      {"an old master that has succeeded itself", "0-1-10", "0-1-4", proved},
      {"an old master on which a client replayed a log", "0-1-9,0-7-10", "", proved, "0-1-9,0-7-10,0-2-20", "0-7-10"},
  }));
  CAPTURE(each.name);
  const auto parsed = [](const char* text) { return MariadbGtidPosition::parse(text).value(); };
  topology::ServerState server;
  server.server_id = 1;
  server.binlog_state = parsed(each.logged);
  topology::ServerState source;
  source.server_id = 2;
  source.binlog_state = parsed(each.source_logged);
  const topology::recovery::SlavePositions positions{parsed(each.slave_position), parsed(each.source_slave_position)};
  CHECK(topology::recovery::judge_position(server, source, positions) == each.expected);
}

TEST_CASE("a master between an old master and its source is seen in the source's binary log") {
  const auto is_only_writer = [](const char* source_logged) {
    topology::ServerState server;
    server.server_id = 1;
    server.binlog_state = MariadbGtidPosition::parse("0-1-10").value();
    topology::ServerState source;
    source.server_id = 2;
    source.binlog_state = MariadbGtidPosition::parse(source_logged).value();
    return topology::recovery::is_only_later_writer(source, server);
  };
  CHECK(is_only_writer("0-1-10,0-2-20"));
  CHECK(is_only_writer("0-3-4,0-1-10,2-2-5"));
  CHECK_FALSE(is_only_writer("0-1-10,0-3-15,0-2-20"));
  CHECK_FALSE(is_only_writer("0-1-10,3-3-1"));
}
