// Copies a result out of the client library. Both libraries have the same calls for it.
#pragma once

#include <mysql.h>

#include <cstddef>
#include <string_view>

#include "mysql/server_text.hpp"
#include "topology/mysql/result_set.hpp"

namespace topology::mysql {

// MYSQL_FIELD::charsetnr of columns that hold bytes rather than text.
inline constexpr unsigned binary_character_set = 63;

// Text columns become valid UTF-8; binary ones stay as they are. Without rows nobody looks at the columns.
inline ResultSet copy_rows(MYSQL_RES* source) {
  ResultSet result;
  const auto rows = static_cast<std::size_t>(mysql_num_rows(source));
  if (rows == 0) {
    return result;
  }
  const unsigned columns = mysql_num_fields(source);
  const MYSQL_FIELD* fields = mysql_fetch_fields(source);
  std::size_t text_bytes = 0;
  for (unsigned i = 0; i < columns; ++i) {
    text_bytes += fields[i].name_length + fields[i].max_length * rows;
  }
  result.reserve(columns, rows, text_bytes);
  for (unsigned i = 0; i < columns; ++i) {
    result.add_column({fields[i].name, fields[i].name_length});
  }
  while (const MYSQL_ROW row = mysql_fetch_row(source)) {
    const unsigned long* lengths = mysql_fetch_lengths(source);
    for (unsigned i = 0; i < columns; ++i) {
      const auto cell = row[i] == nullptr ? ResultSet::Cell() : ResultSet::Cell(std::string_view(row[i], lengths[i]));
      if (cell && fields[i].charsetnr != binary_character_set && find_invalid_utf8(*cell)) {
        result.add_cell(as_utf8(*cell));
      } else {
        result.add_cell(cell);
      }
    }
  }
  return result;
}

}  // namespace topology::mysql
