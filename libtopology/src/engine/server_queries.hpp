// Runs a query on a server of an operation.
#pragma once

#include "core/message_text.hpp"
#include "engine/server.hpp"

namespace topology::operations {

[[nodiscard]] inline boost::asio::awaitable<Result<mysql::ResultSet>> select_rows(Server& server,
                                                                                  const std::string& query) {
  return server.ask(&mysql::ServerControl::select, query, std::string());
}

// For a query or answer that may hold a password: an error gives `name` and the server's number, never its text.
[[nodiscard]] inline boost::asio::awaitable<Result<mysql::ResultSet>> rows_of(Server& server, std::string query,
                                                                              std::string name) {
  auto rows = co_await server.ask(&mysql::ServerControl::select, std::move(query), name);
  if (!rows && rows.error().number != 0) {
    co_return Error{rows.error().code, format("{}: {} fails with error {}", server.key(), name, rows.error().number),
                    rows.error().number};
  }
  co_return rows;
}

}  // namespace topology::operations
