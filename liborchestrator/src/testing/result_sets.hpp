// Converts the answers of simulated servers for the product's decoders.
#pragma once

#include "topology/mysql/result_set.hpp"
#include "world/server.hpp"

namespace orchestrator::simulation {

[[nodiscard]] inline topology::mysql::ResultSet to_result_set(const Table& table) {
  using topology::mysql::ResultSet;
  ResultSet result;
  for (const auto& column : table.columns) result.add_column(column);
  for (const auto& row : table.rows) {
    for (const auto& cell : row) result.add_cell(cell == "NULL" ? ResultSet::Cell() : ResultSet::Cell(cell));
  }
  return result;
}

}  // namespace orchestrator::simulation
