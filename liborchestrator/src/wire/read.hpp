// Reads the types of wire/types.hpp from the JSON of this, an earlier or a later release.
#pragma once

#include <boost/describe/enum_from_string.hpp>
#include <boost/json/value.hpp>
#include <stdexcept>

#include "wire/types.hpp"

namespace orchestrator::wire {

template <class Value>
void read(const boost::json::value& from, Value& value);

template <Described Type>
void read_members(const boost::json::object& from, Type& object) {
  if constexpr (requires { Form<Type>::initial(); }) object = Form<Type>::initial();
  for_each_field<Type>([&](const Field& field, auto member) {
    const auto* const found = from.if_contains(field.key);
    if (found != nullptr && !found->is_null()) {
      wire::read(*found, object.*member);
    } else if (field.absent == Absent::never) {
      throw std::invalid_argument(field.key + " is missing");
    }
  });
}

// A missing key or an unknown name leaves the member's default, which never means that all is well. Throws if the JSON
// has another shape.
template <class Value>
void read(const boost::json::value& from, Value& value) {
  if constexpr (std::is_same_v<Value, std::string>) {
    value = std::string_view(from.as_string());
  } else if constexpr (std::is_same_v<Value, bool>) {
    value = from.as_bool();
  } else if constexpr (std::is_integral_v<Value>) {
    value = from.to_number<Value>();
  } else if constexpr (std::is_enum_v<Value>) {
    value = topology::parse_enum<Value>(from.as_string()).value_or(value);
  } else if constexpr (is_a<Value, std::chrono::duration>) {
    value = Value(from.to_number<typename Value::rep>());
  } else if constexpr (std::is_same_v<Value, std::optional<topology::recovery::CertificateVerdict>>) {
    value = topology::recovery::parse_certificate_verdict(from.as_string());
  } else if constexpr (is_a<Value, std::optional>) {
    wire::read(from, value.emplace(typename Value::value_type{}));
    if constexpr (std::is_same_v<Value, std::optional<topology::InstanceKey>>) {
      if (value->hostname.empty()) value.reset();
    }
  } else if constexpr (is_a<Value, std::vector>) {
    for (const auto& element : from.as_array()) wire::read(element, value.emplace_back());
  } else if constexpr (std::is_same_v<Value, topology::InstanceKey>) {
    wire::read(from.at("Hostname"), value.hostname);
    wire::read(from.at("Port"), value.port);
  } else if constexpr (std::is_same_v<Value, topology::BinlogCoordinates>) {
    if (const auto parsed = topology::parse_binlog_coordinates(from.as_string())) value = *parsed;
  } else if constexpr (std::is_same_v<Value, std::error_code>) {
    auto code = topology::Errc::query_failed;
    boost::describe::enum_from_string(from.as_string().c_str(), code);
    value = from.as_string().empty() ? std::error_code() : make_error_code(code);
  } else if constexpr (std::is_same_v<Value, std::string_view>) {  // Error::refusal, which needs static storage
    const auto* const row =
        std::ranges::find(topology::refusals, std::string_view(from.as_string()), &topology::RefusalRow::name);
    value = row == topology::refusals.end() ? "" : row->name;
  } else {
    read_members(from.as_object(), value);
  }
}

}  // namespace orchestrator::wire
