// The binary form of rows.
#include "state/layout.hpp"

#include <fmt/format.h>

#include <utility>

#include "net/try.hpp"
#include "state/bytes.hpp"
#include "topology/text.hpp"

namespace orchestrator::state {
namespace {

std::string_view problem_of_text(const FieldText& field, std::string_view text) {
  if (topology::find_invalid_utf8(text)) return "is not UTF-8";
  if (text.size() > longest_text) return "is longer than 4 MiB";
  return field.is_required() || field.in_key() ? problem_of_key_text(text) : "";
}

Error malformed(const LayoutText& layout) {
  return make_error(Errc::invalid_argument, fmt::format("{}: malformed", layout.name));
}

Cell default_of(ValueType type) {
  return type == ValueType::number ? Cell(std::int64_t{0}) : Cell(std::string_view());
}

bool is_default(const Cell& cell) {
  const auto* text = std::get_if<std::string_view>(&cell);
  return text != nullptr ? text->empty() : std::get<std::int64_t>(cell) == 0;
}

}  // namespace

Error field_error(const LayoutText& layout, const FieldText& field, std::string_view problem) {
  if (field.type == ValueType::record)
    return make_error(Errc::invalid_argument, fmt::format("{}: {}", layout.name, problem));
  return make_error(Errc::invalid_argument, fmt::format("{}: {} {}", layout.name, field.name, problem));
}

std::string encode_values(const LayoutText& layout, std::span<const Value> values, int version) {
  std::string bytes;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (is_default(values[i]) || layout.fields[i].since > version) continue;
    append_number(bytes, layout.fields[i].id);
    if (const auto* text = std::get_if<std::string>(&values[i])) {
      append_text(bytes, *text);
    } else {
      std::string number;
      append_number(number, zigzag(std::get<std::int64_t>(values[i])));
      append_text(bytes, number);
    }
  }
  return bytes;
}

namespace {

// The fields of a row, one after the other.
class FieldReader {
 public:
  explicit FieldReader(std::string_view bytes) : reader_(bytes) { go_on(); }
  // Of the present one; 0 after the last, and when it is malformed.
  [[nodiscard]] std::uint64_t id() const { return id_; }
  [[nodiscard]] std::string_view content() const { return content_; }
  void go_on() {
    const auto before = std::exchange(id_, 0);
    if (reader_.at_end()) return;
    const auto id = reader_.number();
    content_ = reader_.text();
    is_malformed_ = !reader_.ok() || id <= before;
    if (!is_malformed_) id_ = id;
  }
  [[nodiscard]] bool is_malformed() const { return is_malformed_; }

 private:
  ByteReader reader_;
  std::uint64_t id_ = 0;
  std::string_view content_;
  bool is_malformed_ = false;
};

}  // namespace

Result<void> CellReader::read(const LayoutText& layout, std::string_view bytes, int version) {
  FieldReader fields(bytes);
  const FieldText* missing = nullptr;
  for (const auto& field : layout.fields) {
    while (fields.id() != 0 && fields.id() < field.id) fields.go_on();
    if (fields.id() != field.id || field.since > version) {
      cells_.push_back(default_of(field.type));
    } else if (field.type != ValueType::number) {
      cells_.emplace_back(fields.content());
      fields.go_on();
    } else {
      const auto [number, used] = leading_number(fields.content());
      if (used == 0 || used != fields.content().size()) return field_error(layout, field, "is not a number");
      cells_.emplace_back(unzigzag(number));
      fields.go_on();
    }
    if (field.is_required() && field.since <= version && missing == nullptr && is_default(cells_.back())) {
      missing = &field;
    }
  }
  while (fields.id() != 0) fields.go_on();
  if (fields.is_malformed()) return malformed(layout);
  if (missing == nullptr) return {};
  return make_error(Errc::invalid_argument, fmt::format("{}: {} is missing", layout.name, missing->name));
}

Result<std::vector<Value>> decode_values(const LayoutText& layout, std::string_view bytes, int version) {
  CellReader reader;
  TRY(reader.read(layout, bytes, version));
  for (std::size_t i = 0; i < layout.fields.size(); ++i) {
    const auto& field = layout.fields[i];
    if (field.type != ValueType::text) continue;
    const auto problem = problem_of_text(field, std::get<std::string_view>(reader.cells()[i]));
    if (!problem.empty()) return field_error(layout, field, problem);
  }
  return values_of(reader.cells());
}

}  // namespace orchestrator::state
