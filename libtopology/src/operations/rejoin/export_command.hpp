// Words the command that prints the transactions which keep a server from rejoining.
#pragma once

#include "engine/operation.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::operations {

// What the server had before its first transaction that the master lacks.
[[nodiscard]] TransactionSet shared_transactions(const ServerState& server, const ServerState& master);

struct FirstLog {
  std::string file{};        // "" if the logs cannot be listed
  bool is_complete = false;  // else an earlier file, which is purged, may have had such a transaction
};
// The newest binary log before which the server has logged only `shared`; else its oldest.
[[nodiscard]] boost::asio::awaitable<FirstLog> find_first_log(Server& server, TransactionSet shared);

// A sentence to append to a refusal, with a full stop before it; "" if the server's binary logs cannot be listed.
[[nodiscard]] boost::asio::awaitable<std::string> export_advice(Server& server, const Server& master);

}  // namespace topology::operations
