// Searches the table of operations.
#include "api/operation_names.hpp"

#include <algorithm>

namespace orchestrator::api {

std::string with_slave(std::string_view name) {
  constexpr std::string_view word = "-replica";
  const auto at = name.find(word);
  const bool has_word = at != std::string_view::npos && !name.substr(at + word.size()).starts_with('t');
  return has_word ? std::string(name).replace(at, word.size(), "-slave") : std::string();
}

const topology::operations::OperationRow* operation_of_route(std::string_view pattern) {
  const auto name = pattern.substr(0, pattern.find('/'));
  const auto& table = topology::operations::table;
  const auto* const found = std::ranges::find_if(table, [name](const auto& row) {
    return name == row.name || name == row.synonym || name == with_slave(row.name) || name == with_slave(row.synonym);
  });
  return name.empty() || found == table.end() ? nullptr : found;
}

}  // namespace orchestrator::api
