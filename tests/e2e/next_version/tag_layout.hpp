// A field that tags have in the next version: a note. Part of records_layout.cpp of a program that is for tests only.
//
// In that program the value of a tag is "value" or "value;note". The note is an ordinary new field: kept in a column of
// its own, and left out of commands and snapshots of older versions. It needs no member of Tag, so that all files but
// records_layout.cpp are the same in both programs.
#pragma once

inline std::string value_part(const std::string& text) {
  return text.substr(0, text.find(';'));
}
inline std::string note_part(const std::string& text) {
  const auto at = text.find(';');
  return at == std::string::npos ? std::string() : text.substr(at + 1);
}

inline Field<Tag> part(std::uint32_t id, std::string_view name, Value (*get)(const Tag&, int)) {
  const auto append = [](Tag& tag, const Value& value, int) {
    const auto& text = std::get<std::string>(value);
    tag.value = tag.value.empty() ? text : tag.value + ";" + text;
    return std::string();
  };
  return {{id, name, ValueType::text, 1, Role::plain, nullptr}, get, append};
}

template <std::same_as<Tag> R>
Layout<R> describe() {
  const auto value = part(4, "value", [](const R& tag, int) { return Value(value_part(tag.value)); });
  const auto note = part(5, "note", [](const R& tag, int) { return Value(note_part(tag.value)); });
  return {12, "tag", 2, {host<R>(1).key(), port<R>(2).key(), field<&R::name>(3, "name").key(), value, note.since(6)}};
}
