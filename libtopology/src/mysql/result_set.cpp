// Storage of result sets and access to their cells.
#include "topology/mysql/result_set.hpp"

#include <algorithm>
#include <limits>

#include "mysql/server_text.hpp"
#include "topology/detail/ascii.hpp"

namespace topology::mysql {
namespace {

constexpr std::uint32_t null_offset = std::numeric_limits<std::uint32_t>::max();

}  // namespace

std::optional<std::string_view> Row::get(std::string_view column) const noexcept {
  const auto index = set_->find_column(column, next_column_);
  if (!index) {
    return std::nullopt;
  }
  next_column_ = *index + 1;
  return get(*index);
}

std::optional<std::string_view> Row::get(std::size_t column) const noexcept {
  if (column >= set_->columns_.size()) {
    return std::nullopt;
  }
  const auto piece = set_->cells_[index_ * set_->columns_.size() + column];
  return piece.offset == null_offset ? std::nullopt : std::optional(set_->view(piece));
}

bool Row::flag(std::string_view column) const noexcept {
  const auto value = text(column);
  return value == "1" || equal_without_case(value, "on") || equal_without_case(value, "yes") ||
         equal_without_case(value, "true");
}

ResultSet::ResultSet(std::initializer_list<std::string_view> columns) {
  columns_.reserve(columns.size());
  for (const auto name : columns) {
    add_column(name);
  }
}

void ResultSet::reserve(std::size_t columns, std::size_t rows, std::size_t text_bytes) {
  columns_.reserve(columns);
  cells_.reserve(columns * rows);
  text_.reserve(text_bytes);
}

void ResultSet::add_column(std::string_view name) {
  columns_.push_back(store(name));
}

void ResultSet::add_row(std::initializer_list<Cell> cells) {
  for (const auto& cell : cells) {
    add_cell(cell);
  }
}

void ResultSet::add_cell(Cell cell) {
  cells_.push_back(store(cell));
}

std::optional<std::size_t> ResultSet::find_column(std::string_view name, std::size_t start) const noexcept {
  const auto matches = [&](const Piece& each) {
    return each.size == name.size() && (view(each) == name || equal_without_case(view(each), name));
  };
  const auto middle = columns_.begin() + static_cast<std::ptrdiff_t>(start % std::max<std::size_t>(1, columns_.size()));
  if (const auto later = std::find_if(middle, columns_.end(), matches); later != columns_.end()) {
    return later - columns_.begin();
  }
  const auto earlier = std::find_if(columns_.begin(), middle, matches);
  return earlier == middle ? std::nullopt : std::optional<std::size_t>(earlier - columns_.begin());
}

ResultSet as_utf8(ResultSet rows) {
  const auto columns = rows.column_count();
  const auto cells = rows.size() * columns;
  const auto cell = [&](std::size_t index) { return rows.row(index / columns).get(index % columns); };
  std::size_t valid = 0;
  while (valid < cells && !find_invalid_utf8(cell(valid).value_or(""))) {
    ++valid;
  }
  if (valid == cells) {
    return rows;
  }
  ResultSet repaired;
  for (std::size_t column = 0; column < columns; ++column) {
    repaired.add_column(rows.column_name(column));
  }
  for (std::size_t index = 0; index < cells; ++index) {
    const auto value = cell(index);
    repaired.add_cell(value ? ResultSet::Cell(as_utf8(*value)) : std::nullopt);
  }
  return repaired;
}

ResultSet::Piece ResultSet::store(Cell cell) {
  if (!cell) {
    return {null_offset, 0};
  }
  const Piece piece{static_cast<std::uint32_t>(text_.size()), static_cast<std::uint32_t>(cell->size())};
  text_.append(*cell);
  return piece;
}

}  // namespace topology::mysql
