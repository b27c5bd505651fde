// Splits rows events into images, and builds events from images. rewind_test.cpp tries the column types on real
// servers.
#include "binlog/rows.hpp"

#include "core/message_text.hpp"

namespace topology::binlog {
namespace {

constexpr std::size_t table_id_bytes = 6;
constexpr std::size_t most_columns = 4096;
constexpr unsigned end_of_statement = 1;
constexpr unsigned no_foreign_key_checks = 2;
constexpr unsigned sql_foreign_keys = 0x10;  // USE_SQL_FOREIGN_KEY_F in the source of MySQL 9.6 and later

// In the order of their event types.
enum class Verb { write, update, erase };

// MYSQL_TYPE_* in the client libraries. The temporal types from before MySQL 5.6 are missing on purpose: a table map
// does not tell their size on MariaDB.
enum class ColumnType : std::uint8_t {
  tinyint = 1,
  smallint = 2,
  integer = 3,
  single_precision = 4,
  double_precision = 5,
  bigint = 8,
  mediumint = 9,
  date = 10,
  year = 13,
  varchar = 15,
  bit = 16,
  timestamp = 17,
  datetime = 18,
  time = 19,
  compressed_blob = 140,
  compressed_varchar = 141,
  vector = 242,
  json = 245,
  decimal = 246,
  enumeration = 247,
  set = 248,
  blob = 252,
  string = 254,
  geometry = 255,
};

Error unsupported(std::string reason) {
  return make_error(Errc::unsupported, std::move(reason));
}

// Nine digits take four bytes, on each side of the point.
std::optional<Column> decimal_column(Cursor& metadata) {
  const auto bytes_for = [](std::size_t digits) { return digits / 9 * 4 + (digits % 9 + 1) / 2; };
  const auto precision = metadata.number(1);
  const auto scale = metadata.number(1);
  return scale > precision ? std::nullopt : std::optional(Column{bytes_for(precision - scale) + bytes_for(scale)});
}

// CHAR, ENUM and SET. Two bits of the real type hold the inverted high bits of the greatest length.
Column string_column(Cursor& metadata) {
  constexpr unsigned high_bits = 0x30;
  const auto real_type = metadata.number(1);
  const auto size = metadata.number(1);
  if (const auto type = static_cast<ColumnType>(real_type);
      type == ColumnType::enumeration || type == ColumnType::set) {
    return {size};
  }
  return {.length_bytes = (real_type & high_bits) == high_bits ? 1U : 2U};
}

std::optional<Column> read_column(ColumnType type, Cursor& metadata) {
  const auto fraction_bytes = [&] { return (metadata.number(1) + 1) / 2; };
  switch (type) {
    case ColumnType::tinyint:
    case ColumnType::year:
      return Column{1};
    case ColumnType::smallint:
      return Column{2};
    case ColumnType::mediumint:
    case ColumnType::date:
      return Column{3};
    case ColumnType::integer:
      return Column{4};
    case ColumnType::bigint:
      return Column{8};
    case ColumnType::single_precision:
    case ColumnType::double_precision:
      return Column{metadata.number(1)};
    case ColumnType::time:
      return Column{3 + fraction_bytes()};
    case ColumnType::timestamp:
      return Column{4 + fraction_bytes()};
    case ColumnType::datetime:
      return Column{5 + fraction_bytes()};
    case ColumnType::bit: {
      const auto odd_bits = metadata.number(1);
      return Column{metadata.number(1) + (odd_bits > 0 ? 1 : 0)};
    }
    case ColumnType::varchar:
    case ColumnType::compressed_varchar:
      return Column{.length_bytes = metadata.number(2) > 255 ? 2U : 1U};
    case ColumnType::blob:
    case ColumnType::compressed_blob:
    case ColumnType::geometry:
    case ColumnType::json:
    case ColumnType::vector:
      return Column{.length_bytes = metadata.number(1)};
    case ColumnType::decimal:
      return decimal_column(metadata);
    case ColumnType::string:
      return string_column(metadata);
    case ColumnType::enumeration:  // logged as strings
    case ColumnType::set:
      break;
  }
  return std::nullopt;
}

std::size_t bitmap_bytes(const TableMap& table) noexcept {
  return (table.columns.size() + 7) / 8;
}

// Sets the unused bits of the last byte, which servers leave undefined.
std::string read_bitmap(Cursor& data, const TableMap& table) {
  std::string bitmap(data.take(bitmap_bytes(table)));
  if (const auto used = table.columns.size() % 8; used != 0 && !bitmap.empty()) {
    bitmap.back() = static_cast<char>(static_cast<unsigned char>(bitmap.back()) | 0xFFU << used);
  }
  return bitmap;
}

// Without its length; nothing for NULL.
std::optional<std::string_view> read_value(Cursor& data, const TableMap& table, std::string_view nulls,
                                           std::size_t index) {
  if ((number_at(nulls, index / 8, 1) >> index % 8 & 1U) != 0) {
    return std::nullopt;
  }
  const auto& column = table.columns[index];
  return data.take(column.fixed_bytes + data.number(column.length_bytes));
}

std::string read_image(Cursor& data, const TableMap& table) {
  auto image = read_bitmap(data, table);
  const auto values = data.rest();
  for (std::size_t index = 0; index < table.columns.size(); ++index) {
    read_value(data, table, image, index);
  }
  image += values.substr(0, values.size() - data.rest().size());
  return image;
}

struct RowsType {
  Type family;
  Verb verb;
};

std::optional<RowsType> rows_type_of(Type type) {
  for (const auto family : {Type::write_rows_v1, Type::write_rows_v2, Type::write_rows_compressed}) {
    if (const int verb = static_cast<int>(type) - static_cast<int>(family); verb >= 0 && verb <= 2) {
      return RowsType{family, static_cast<Verb>(verb)};
    }
  }
  return std::nullopt;
}

// The low bits of the first byte say how many bytes the big-endian size has.
std::optional<std::string> expand_rows(Cursor data, const Decompress& decompress) {
  std::size_t size = 0;
  for (auto count = data.number(1) & 7U; count > 0; --count) {
    size = size << 8U | data.number(1);
  }
  return decompress(LogCompression::zlib, data.rest(), size);
}

Result<std::vector<RowChange>> read_changes(Cursor data, Verb verb, const RowChange& blank) {
  std::vector<RowChange> changes;
  while (!data.rest().empty() && changes.size() < most_rows) {
    auto& change = changes.emplace_back(blank);
    change.before = verb == Verb::write ? "" : read_image(data, *blank.table);
    change.after = verb == Verb::erase ? "" : read_image(data, *blank.table);
  }
  if (data.has_overrun() || !data.rest().empty()) {
    return unsupported(format("a rows event of {} is malformed or too large", blank.table->name));
  }
  return changes;
}

}  // namespace

Result<TableMap> parse_table_map(const Event& event) {
  Cursor body(event.body());
  TableMap table{.id = body.number(table_id_bytes), .body = std::string(event.body())};
  body.take(2);  // flags
  for (auto* const name : {&table.name.schema, &table.name.table}) {
    *name = body.take(body.number(1));
    body.take(1);
  }
  const auto types = body.take(body.packed_number());
  Cursor metadata(body.take(body.packed_number()));
  for (const char byte : types.substr(0, most_columns)) {
    const auto type = static_cast<std::uint8_t>(byte);
    const auto column = read_column(static_cast<ColumnType>(type), metadata);
    if (!column) {
      return unsupported(format("{} has a column of the unsupported type {}", table.name, type));
    }
    table.columns.push_back(*column);
  }
  if (types.empty() || types.size() > most_columns || body.has_overrun() || metadata.has_overrun() ||
      !metadata.rest().empty()) {
    return unsupported("a table map is malformed");
  }
  return table;
}

Result<std::vector<RowChange>> parse_rows(const Event& event, const TableMaps& tables, const Decompress& decompress) {
  const auto type = rows_type_of(event.type());
  if (!type) {
    return unsupported(format("an event has the unsupported type {}, as with statement logging, XA or partial JSON",
                              static_cast<int>(event.type())));
  }
  Cursor body(event.body());
  const auto found = tables.find(body.number(table_id_bytes));
  const auto flags = body.number(2);
  if (type->family == Type::write_rows_v2) {
    body.take(body.number(2) - 2);  // extra data, whose length counts itself
  }
  if (found == tables.end() || body.packed_number() != found->second->columns.size()) {
    return unsupported("a rows event matches no table map");
  }
  const RowChange blank{.table = found->second,
                        .checks_foreign_keys = (flags & no_foreign_key_checks) == 0,
                        .logs_cascades = type->family == Type::write_rows_v2 && (flags & sql_foreign_keys) != 0};
  for (int images = type->verb == Verb::update ? 2 : 1; images > 0; --images) {
    if (read_bitmap(body, *blank.table) != std::string(bitmap_bytes(*blank.table), '\xFF')) {
      return unsupported(format("a row image of {} lacks a column", blank.table->name));
    }
  }
  if (type->family != Type::write_rows_compressed) {
    return read_changes(body, type->verb, blank);
  }
  const auto rows = expand_rows(body, decompress);
  return rows ? read_changes(Cursor(*rows), type->verb, blank) : unsupported("a compressed event cannot be expanded");
}

std::vector<std::size_t> changed_columns(const RowChange& update) {
  const auto& table = *update.table;
  Cursor before(update.before);
  Cursor after(update.after);
  const auto nulls_before = read_bitmap(before, table);
  const auto nulls_after = read_bitmap(after, table);
  std::vector<std::size_t> changed;
  for (std::size_t index = 0; index < table.columns.size(); ++index) {
    if (read_value(before, table, nulls_before, index) != read_value(after, table, nulls_after, index)) {
      changed.push_back(index);
    }
  }
  return changed;
}

std::string without_columns(const TableMap& table, std::string_view image, const std::set<std::size_t>& columns) {
  Cursor data(image);
  const auto nulls = read_bitmap(data, table);
  std::string rest = "-";  // never empty, like an image
  for (std::size_t index = 0; index < table.columns.size(); ++index) {
    const auto value = read_value(data, table, nulls, index);
    if (!columns.contains(index)) {
      rest += value ? format("{}:{}", value->size(), *value) : "-";
    }
  }
  return rest;
}

std::string inverse_events(const RowChange& change, const Event& description, Flavour flavour) {
  const auto& table = *change.table;
  const auto family = flavour == Flavour::mariadb ? Type::write_rows_v1 : Type::write_rows_v2;
  const auto verb = change.after.empty() ? Verb::write : change.before.empty() ? Verb::erase : Verb::update;
  const auto count = table.columns.size();
  auto body = little_endian(table.id, table_id_bytes) + little_endian(end_of_statement | no_foreign_key_checks, 2);
  body += family == Type::write_rows_v2 ? little_endian(2, 2) : "";  // no extra data
  body += count < 251 ? little_endian(count, 1) : '\xFC' + little_endian(count, 2);
  body.append(bitmap_bytes(table) * (verb == Verb::update ? 2 : 1), '\xFF').append(change.after).append(change.before);
  const auto type = static_cast<Type>(static_cast<int>(family) + static_cast<int>(verb));
  return make_event(description, Type::table_map, table.body) + make_event(description, type, body);
}

std::size_t inverse_size(const RowChange& change) noexcept {
  constexpr std::size_t rows_header_bytes = table_id_bytes + 7;
  return 2 * (header_bytes + checksum_bytes + bitmap_bytes(*change.table)) + rows_header_bytes +
         change.table->body.size() + change.before.size() + change.after.size();
}

}  // namespace topology::binlog
