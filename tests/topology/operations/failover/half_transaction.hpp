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

enum class Compression { off, on };  // binlog_transaction_compression of MySQL 8.0.20

// The transaction fills the new table app.big. Frozen replicas get only what the sockets' buffers hold; `interrupt`
// must keep the master from sending more.
inline void send_half_a_transaction(sandbox::Server& master, const std::vector<sandbox::Server*>& replicas,
                                    const std::function<void()>& interrupt,
                                    Compression compression = Compression::off) {
  using namespace std::chrono_literals;
  master.execute("CREATE TABLE app.big (id INT PRIMARY KEY, data BLOB)");
  // A parallel applier updates its position only at checkpoints (MySQL manual, replica_checkpoint_period).
  const auto is_at_end = [](sandbox::Server* replica) {
    if (replica->query("SHOW TABLES IN app LIKE 'big'").empty()) return false;
    const auto status = sandbox::replication_status(*replica);
    const std::string word = replica->flavour() == sandbox::Flavour::mysql ? "Source" : "Master";
    return status.text("Exec_" + word + "_Log_Pos") == status.text("Read_" + word + "_Log_Pos");
  };
  REQUIRE(support::wait_until([&] { return std::ranges::all_of(replicas, is_at_end); }, 20s));
  auto client = master.connect(sandbox::root_account());
  std::string value = "REPEAT('x', 60000)";
  if (compression == Compression::on) {
    client.execute("SET binlog_transaction_compression = ON, block_encryption_mode = 'aes-128-cbc'");
    value = "AES_ENCRYPT(" + value + ", 'key', RANDOM_BYTES(16))";  // which does not shrink
  }
  client.execute("BEGIN");
  for (int id = 1; id <= 600; ++id) {
    client.execute("INSERT INTO app.big VALUES (" + std::to_string(id) + ", " + value + ")");
  }
  std::ranges::for_each(replicas, &sandbox::Server::freeze);
  client.execute("COMMIT");
  // The master reads a compressed transaction completely before it sends any of it.
  const std::string state = compression == Compression::on ? "= 'Sending to client'" : "NOT LIKE '%has sent all%'";
  const auto is_stuck = [&] {
    const auto sending = master.query(
        "SELECT COUNT(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%' AND state " + state);
    return sending.scalar() == std::to_string(replicas.size());
  };
  REQUIRE(support::wait_until(is_stuck, 20s));
  interrupt();
  std::ranges::for_each(replicas, &sandbox::Server::thaw);
}

}  // namespace test
