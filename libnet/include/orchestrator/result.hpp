// The result type and the error category from which each library makes its own.
#pragma once

#include <boost/system/result.hpp>
#include <concepts>
#include <cstddef>
#include <ostream>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace orchestrator {

// A value or an error. Ignoring it is a compiler warning.
template <class Value, class Error>
class [[nodiscard]] BasicResult : public boost::system::result<Value, Error> {
 public:
  using boost::system::result<Value, Error>::result;

  // Boost refuses a value that could also be the first member of an error, such as a text.
  template <std::convertible_to<Value> From>
    requires(std::constructible_from<Error, From> && !std::convertible_to<From, Error>)
  BasicResult(From&& value)
      : boost::system::result<Value, Error>(boost::system::in_place_value, std::forward<From>(value)) {}

  // For tests and logs. The value need not be printable.
  friend std::ostream& operator<<(std::ostream& out, const BasicResult& result)
    requires requires(const Error& error) { out << error; }
  {
    return result.has_value() ? out << "a value" : out << result.error();
  }
};

// The messages belong to the codes from 1 on, because std::error_code takes 0 for success.
class NamedErrorCategory final : public std::error_category {
 public:
  constexpr NamedErrorCategory(const char* name, std::span<const std::string_view> messages) noexcept
      : name_(name), messages_(messages) {}

  [[nodiscard]] const char* name() const noexcept override { return name_; }
  [[nodiscard]] std::string message(int value) const override {
    const auto index = static_cast<std::size_t>(value) - 1;
    return index < messages_.size() ? std::string(messages_[index]) : "unknown error " + std::to_string(value);
  }

 private:
  const char* name_;
  std::span<const std::string_view> messages_;
};

}  // namespace orchestrator
