// The row changes in binary log events. Only the sizes of values are decoded.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "binlog/event.hpp"

namespace topology::binlog {

using orchestrator::enable_formatter;

struct TableName {
  std::string schema;
  std::string table;

  [[nodiscard]] std::string to_string() const { return schema + "." + table; }
  friend auto operator<=>(const TableName&, const TableName&) = default;
};

// A value has a fixed size, or begins with its length.
struct Column {
  std::size_t fixed_bytes = 0;
  std::size_t length_bytes = 0;
};

struct TableMap {
  std::uint64_t id = 0;
  TableName name{};
  std::vector<Column> columns{};
  std::string body{};  // of its event
};
using TableMaps = std::map<std::uint64_t, std::shared_ptr<const TableMap>>;  // by id

// An image is a bitmap of the NULL columns, followed by the other values. Equal rows have equal images.
struct RowChange {
  std::shared_ptr<const TableMap> table;
  std::string before{};  // "" in an insert
  std::string after{};   // "" in a delete
  bool checks_foreign_keys = true;
  bool logs_cascades = false;  // the changes of child rows have events of their own
};

// Errors of both: Errc::unsupported for whatever is malformed or not known. No error quotes a value.
[[nodiscard]] Result<TableMap> parse_table_map(const Event& event);
// Accepts only rows events with full images, and at most `most_rows` in one.
[[nodiscard]] Result<std::vector<RowChange>> parse_rows(const Event& event, const TableMaps& tables,
                                                        const Decompress& decompress);
inline constexpr std::size_t most_rows = 100'000;

// Of an update; the first column is 0.
[[nodiscard]] std::vector<std::size_t> changed_columns(const RowChange& update);

// A value that is equal for two images of the table if they differ only in these columns.
[[nodiscard]] std::string without_columns(const TableMap& table, std::string_view image,
                                          const std::set<std::size_t>& columns);

// A table map and a rows event, which together undo the change without foreign key checks or actions.
[[nodiscard]] std::string inverse_events(const RowChange& change, const Event& description, Flavour flavour);
// An upper bound for their size.
[[nodiscard]] std::size_t inverse_size(const RowChange& change) noexcept;

}  // namespace topology::binlog
