// What braces become in a call: discovery.discover({"db1", 3306}).
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "topology/instance_key.hpp"

namespace topology {

// A view has the members of the aggregate that it stands for, and owns nothing. Its text is copied before the call
// returns.
struct InstanceKeyView {
  std::string_view hostname{};
  std::uint16_t port = 0;

  operator InstanceKey() const { return {std::string(hostname), port}; }
};

// A key that is a member of a larger view: a variable, or {"db1", 3306}.
class MemberKey {
 public:
  MemberKey() = default;
  MemberKey(const InstanceKey& key) : key_{key.hostname, key.port} {}
  MemberKey(InstanceKeyView key) : key_(key) {}
  MemberKey(std::string_view hostname, std::uint16_t port) : key_{hostname, port} {}

  operator InstanceKey() const { return key_; }

 private:
  InstanceKeyView key_;
};

// A member of a view that is neither text nor a number: refers to a variable, a function or a lambda that lives as long
// as the call, and becomes a Value when the view does.
template <class Value>
class Borrowed {
 public:
  Borrowed() = default;
  template <class Lent>
    requires(!std::same_as<std::remove_cvref_t<Lent>, Borrowed> && std::convertible_to<Lent, Value>)
  Borrowed(Lent&& lent) : copy_(copy<std::remove_reference_t<Lent>>) {
    if constexpr (std::is_function_v<std::remove_reference_t<Lent>>) {
      lent_ = reinterpret_cast<const void*>(&lent);
    } else {
      lent_ = std::addressof(lent);
    }
  }

  [[nodiscard]] Value value_or(Value other) const { return copy_ == nullptr ? std::move(other) : copy_(lent_); }

 private:
  template <class Lent>
  static Value copy(const void* lent) {
    if constexpr (std::is_function_v<Lent>) {
      return reinterpret_cast<Lent*>(const_cast<void*>(lent));
    } else {
      return *static_cast<const Lent*>(lent);
    }
  }

  const void* lent_ = nullptr;
  Value (*copy_)(const void*) = nullptr;
};

}  // namespace topology
