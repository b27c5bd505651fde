// What braces become in a call: store.put({"key", "value"}, deadline).
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "kvstore/master_layout.hpp"
#include "kvstore/transaction.hpp"

namespace kvstore {

// A view has the members of the aggregate that it stands for, and owns nothing. Its text is copied before the call
// returns.
struct PutView {
  std::string_view key{};
  std::string_view value{};
  std::optional<Version> expected = std::nullopt;
  std::uint64_t flags = 0;

  operator Put() const { return {std::string(key), std::string(value), expected, flags}; }
};

struct DeleteView {
  std::string_view key{};
  std::optional<Version> expected = std::nullopt;

  operator Delete() const { return {std::string(key), expected}; }
};

struct CheckView {
  std::string_view key{};
  Version expected = Version::absent;

  operator Check() const { return {std::string(key), expected}; }
};

struct ClusterMasterView {
  std::string_view alias{};
  std::string_view hostname{};
  std::uint16_t port = 0;
  std::string_view ipv4{};
  std::string_view ipv6{};
  std::uint64_t epoch = 0;

  operator ClusterMaster() const {
    return {std::string(alias), std::string(hostname), port, std::string(ipv4), std::string(ipv6), epoch};
  }
};

// True for a variable, false for a temporary.
template <class Value, class Type>
concept NamedValue = std::is_lvalue_reference_v<Value> && std::convertible_to<Value, Type>;

// One operation of a transaction in braces: {"key", "value"} is a Put; others by name, or as a view.
class OperationInBraces {
 public:
  OperationInBraces(std::string_view key, std::string_view value, std::optional<Version> expected = std::nullopt)
      : operation_(Put{std::string(key), std::string(value), expected}) {}
  OperationInBraces(PutView write) : operation_(Put(write)) {}
  OperationInBraces(DeleteView removal) : operation_(Delete(removal)) {}
  OperationInBraces(CheckView check) : operation_(Check(check)) {}
  template <NamedValue<Operation> Named>
  OperationInBraces(Named&& operation) : operation_(operation) {}

  operator Operation() const { return operation_; }

 private:
  Operation operation_;
};

// Up to sixteen items in braces, each of which may be braces itself.
template <class Value, class Item, class Numbers = std::make_index_sequence<16>>
class ListInBraces;

template <class Value, class Item>
class ListInBraces<Value, Item, std::index_sequence<>> {
 public:
  ListInBraces() = default;
  // Variables: {shop, billing}.
  template <NamedValue<Value>... Named>
    requires(sizeof...(Named) > 0 && !std::convertible_to<Value, Item>)
  ListInBraces(Named&&... named) : values_{named...} {}

  operator std::vector<Value>() const { return values_; }

 protected:
  std::vector<Value> values_;
};

template <class Value, class Item, std::size_t first, std::size_t... others>
class ListInBraces<Value, Item, std::index_sequence<first, others...>>
    : public ListInBraces<Value, Item, std::make_index_sequence<sizeof...(others)>> {
  using Shorter = ListInBraces<Value, Item, std::make_index_sequence<sizeof...(others)>>;
  template <std::size_t>
  using Another = Item;

 public:
  using Shorter::Shorter;
  ListInBraces() = default;
  ListInBraces(Item item, Another<others>... items) {
    this->values_.reserve(1 + sizeof...(others));
    this->values_.push_back(std::move(item));
    (this->values_.push_back(std::move(items)), ...);
  }
};

using TransactionInBraces = ListInBraces<Operation, OperationInBraces>;
using MastersInBraces = ListInBraces<ClusterMaster, ClusterMasterView>;

}  // namespace kvstore
