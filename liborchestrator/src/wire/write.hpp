// Writes the types of wire/types.hpp as JSON.
#pragma once

#include <boost/describe/enum_to_string.hpp>

#include "shared/json_writer.hpp"
#include "wire/types.hpp"

namespace orchestrator::wire {

template <class Value>
void write(api::JsonWriter& out, const Value& value);

template <class Value>
[[nodiscard]] bool is_absent(const Value& value) {
  if constexpr (is_a<Value, std::optional>) {
    return !value;
  } else if constexpr (std::is_same_v<Value, topology::InstanceKey>) {
    return value == Value();
  } else {
    return false;
  }
}

// Into an object that is open.
template <Described Type>
void write_members(api::JsonWriter& out, const Type& object) {
  for_each_field<Type>([&](const Field& field, auto member) {
    if (field.absent == Absent::never || !is_absent(object.*member)) {
      wire::write(out.key(field.key), object.*member);
    } else if (field.absent != Absent::omitted) {
      out.key(field.key).raw(field.absent == Absent::null ? "null" : R"("")");
    }
  });
  std::apply([&](const auto&... each) { (wire::write(out.key(each.key), each.value_of(object)), ...); },
             Form<Type>::derived);
}

template <class Value>
void write(api::JsonWriter& out, const Value& value) {
  if constexpr (std::is_convertible_v<Value, std::string_view>) {
    out.text(value);
  } else if constexpr (std::is_same_v<Value, bool>) {
    out.boolean(value);
  } else if constexpr (std::is_integral_v<Value>) {
    out.number(value);
  } else if constexpr (std::is_enum_v<Value>) {
    out.text(to_string(value));
  } else if constexpr (is_a<Value, std::chrono::duration>) {
    out.number(value.count());
  } else if constexpr (is_a<Value, std::optional>) {
    wire::write(out, value.value());
  } else if constexpr (is_a<Value, std::vector>) {
    out.begin_array();
    for (const auto& element : value) wire::write(out, element);
    out.end_array();
  } else if constexpr (std::is_same_v<Value, topology::InstanceKey>) {
    out.begin_object().key("Hostname").text(value.hostname).key("Port").number(value.port).end_object();
  } else if constexpr (std::is_same_v<Value, topology::BinlogCoordinates>) {
    out.text(value.file.empty() ? "" : value.to_string());
  } else if constexpr (std::is_same_v<Value, std::error_code>) {
    // An error of a store or a hook has another category.
    const auto code = static_cast<topology::Errc>(value.category() == topology::error_category() ? value.value() : 0);
    out.text(value ? boost::describe::enum_to_string(code, "query_failed") : "");
  } else {
    write_members(out.begin_object(), value);
    out.end_object();
  }
}

template <class Value>
[[nodiscard]] std::string json_of(const Value& value) {
  api::JsonWriter out;
  wire::write(out, value);
  return out.take();
}

}  // namespace orchestrator::wire
