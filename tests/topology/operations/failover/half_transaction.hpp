// Leaves replicas with the beginning of a transaction.
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "sandbox/topology.hpp"
#include "wait_until.hpp"

namespace test {

// The transaction fills the new table app.big. Frozen replicas get only what the sockets' buffers hold; `interrupt`
// must keep the master from sending more.
inline void send_half_a_transaction(sandbox::Server& master, const std::vector<sandbox::Server*>& replicas,
                                    const std::function<void()>& interrupt) {
  using namespace std::chrono_literals;
  master.execute("CREATE TABLE app.big (id INT PRIMARY KEY, data BLOB)");
  const auto has_table = [](sandbox::Server* replica) {
    return !replica->query("SHOW TABLES IN app LIKE 'big'").empty();
  };
  REQUIRE(support::wait_until([&] { return std::ranges::all_of(replicas, has_table); }, 20s));
  auto client = master.connect(sandbox::root_account());
  client.execute("BEGIN");
  for (int id = 1; id <= 600; ++id) {
    client.execute("INSERT INTO app.big VALUES (" + std::to_string(id) + ", REPEAT('x', 60000))");
  }
  std::ranges::for_each(replicas, &sandbox::Server::freeze);
  client.execute("COMMIT");
  const auto is_stuck = [&] {
    const auto sending = master.query(
        "SELECT COUNT(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%' AND state NOT LIKE "
        "'%has sent all%'");
    return sending.scalar() == std::to_string(replicas.size());
  };
  REQUIRE(support::wait_until(is_stuck, 20s));
  interrupt();
  std::ranges::for_each(replicas, &sandbox::Server::thaw);
}

}  // namespace test
