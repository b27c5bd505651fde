// Lets std::format print the keys, sets, enumerations and errors of the libraries.
#pragma once

#include <format>
#include <sstream>
#include <string_view>

namespace orchestrator {

// A namespace gives its types a formatter with a using-declaration of this function, which is never called.
void enable_formatter(const auto&);

template <class Value>
concept HasTextForm = requires(const Value& value) { value.to_string(); } || requires(const Value& value) {
  value.error_code();
} || (std::is_enum_v<Value> && requires(Value value) { to_string(value); });

}  // namespace orchestrator

// A program's own specialization for one of these types takes precedence.
template <orchestrator::HasTextForm Value>
  requires requires(const Value& value) { enable_formatter(value); }
struct std::formatter<Value> : std::formatter<std::string_view> {  // NOLINT(*-std-namespace-modification): our types
  template <class Context>
  typename Context::iterator format(const Value& value, Context& context) const {
    if constexpr (std::is_enum_v<Value>) {
      return std::formatter<std::string_view>::format(to_string(value), context);
    } else if constexpr (requires { value.to_string(); }) {
      return std::formatter<std::string_view>::format(value.to_string(), context);
    } else {
      return std::formatter<std::string_view>::format((std::ostringstream() << value).view(), context);
    }
  }
};
