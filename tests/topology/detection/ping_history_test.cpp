// What is kept of a master's pings.
#include "detection/ping_history.hpp"

#include "catch.hpp"

using namespace std::chrono_literals;
using topology::MasterLastSeen;
using topology::PingHistory;
using topology::SystemTime;

namespace {

const SystemTime start{std::chrono::hours(500'000)};

void add(PingHistory& history, std::chrono::milliseconds after, std::size_t text = 0) {
  MasterLastSeen ping{.at = start + after, .server_id = 1};
  ping.gtid.assign(text, 'x');
  history.add(ping);
}

}  // namespace

TEST_CASE("Of a master's pings the last ten seconds are kept") {
  PingHistory history;
  for (auto after = 0ms; after <= 60s; after += 250ms) add(history, after);
  REQUIRE(history.pings().size() == 41);
  CHECK(history.pings().front().at == start + 50s);
  CHECK(history.pings().back().at == start + 60s);
}

TEST_CASE("Pings that come fast are thinned out, and the newest is always there") {
  PingHistory history;
  for (auto after = 0ms; after <= 60s; after += 10ms) {
    add(history, after);
    REQUIRE(history.pings().back().at == start + after);
    REQUIRE(history.pings().size() <= 52);
  }
  CHECK(history.pings().size() > 45);
}

TEST_CASE("Long GTID sets shorten the history, but for the newest ping") {
  PingHistory history;
  for (auto after = 0s; after <= 9s; after += 1s) add(history, after, 100'000);
  CHECK(history.pings().size() == 2);
  add(history, 10s, 1'000'000);
  CHECK(history.pings().size() == 1);
}

TEST_CASE("Another server at the same address begins a history of its own") {
  PingHistory history;
  add(history, 0s);
  history.add({.at = start + 1s, .server_id = 2});
  REQUIRE(history.pings().size() == 1);
  CHECK(history.pings().front().server_id == 2);
}

TEST_CASE("Commits that a master has lost are remembered, even after it has used their GTIDs again") {
  const bool is_mariadb = GENERATE(false, true);
  const std::string uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  PingHistory history;
  const auto ping = [&](std::chrono::seconds after, int last) {
    const auto set = (is_mariadb ? "0-1-" : uuid + ":1-") + std::to_string(last);
    history.add({.at = start + after, .server_id = 1, .gtid = set, .gtid_binlog_state = is_mariadb ? set : ""});
  };
  ping(0s, 10);
  ping(1s, 20);
  CHECK(history.lost_commits().empty());
  ping(2s, 15);
  ping(60s, 30);
  CHECK(history.lost_commits().to_string() == (is_mariadb ? "0-1-20" : uuid + ":16-20"));
  history.add({.at = start + 61s, .server_id = 2});
  CHECK(history.lost_commits().empty());
}

TEST_CASE("The last ping of a writable master outlasts its restart") {
  PingHistory history;
  add(history, 0s);
  add(history, 1s);
  auto ping = history.pings().back();
  ping.read_only = true;
  for (ping.at = start + 60s; ping.at <= start + 90s; ping.at += 1s) history.add(ping);
  REQUIRE(history.pings().size() == 12);
  CHECK(history.pings().front().at == start + 1s);
}
