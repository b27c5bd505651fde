// Forwards to the vendor's own form.
#include "topology/transaction_set.hpp"

#include <optional>
#include <utility>

namespace topology {
namespace {

// Calls operation(left, right) when both are of one vendor or one is empty; nothing otherwise. The empty set takes the
// form of the other one.
template <class Variant, class Operation>
auto with_common_form(const Variant& left, const Variant& right, Operation operation)
    -> std::optional<decltype(operation(std::declval<const MysqlGtidSet&>(), std::declval<const MysqlGtidSet&>()))> {
  static const MysqlGtidSet no_set;
  static const MariadbGtidPosition no_position;
  const auto* left_set = std::get_if<MysqlGtidSet>(&left);
  const auto* right_set = std::get_if<MysqlGtidSet>(&right);
  if (left_set != nullptr && right_set != nullptr) {
    return operation(*left_set, *right_set);
  }
  const auto* left_position = std::get_if<MariadbGtidPosition>(&left);
  const auto* right_position = std::get_if<MariadbGtidPosition>(&right);
  if (left_position != nullptr && right_position != nullptr) {
    return operation(*left_position, *right_position);
  }
  if (left_set != nullptr && left_set->empty()) {
    return operation(no_position, *right_position);
  }
  if (right_set != nullptr && right_set->empty()) {
    return operation(*left_position, no_position);
  }
  if (left_position != nullptr && left_position->empty()) {
    return operation(no_set, *right_set);
  }
  if (right_position != nullptr && right_position->empty()) {
    return operation(*left_set, no_set);
  }
  return std::nullopt;
}

}  // namespace

Result<TransactionSet> TransactionSet::parse(Flavour flavour, std::string_view text) {
  if (flavour == Flavour::mariadb) {
    auto position = MariadbGtidPosition::parse(text);
    return position ? Result<TransactionSet>(TransactionSet(std::move(*position)))
                    : Result<TransactionSet>(position.error());
  }
  auto set = MysqlGtidSet::parse(text);
  return set ? Result<TransactionSet>(TransactionSet(std::move(*set))) : Result<TransactionSet>(set.error());
}

std::string TransactionSet::to_string() const {
  return std::visit([](const auto& set) { return set.to_string(); }, set_);
}

bool TransactionSet::empty() const noexcept {
  return std::visit([](const auto& set) { return set.empty(); }, set_);
}

std::uint64_t TransactionSet::count() const noexcept {
  return std::visit([](const auto& set) { return set.count(); }, set_);
}

bool TransactionSet::contains(const TransactionSet& other) const {
  const auto found =
      with_common_form(set_, other.set_, [](const auto& left, const auto& right) { return left.contains(right); });
  return found.value_or(false);
}

TransactionSet TransactionSet::united(const TransactionSet& other) const {
  const auto result = with_common_form(
      set_, other.set_, [](const auto& left, const auto& right) { return TransactionSet(left.united(right)); });
  return result.value_or(*this);
}

TransactionSet TransactionSet::subtracted(const TransactionSet& other) const {
  const auto result = with_common_form(
      set_, other.set_, [](const auto& left, const auto& right) { return TransactionSet(left.subtracted(right)); });
  return result.value_or(*this);
}

bool operator==(const TransactionSet& left, const TransactionSet& right) {
  return (left.empty() && right.empty()) || left.set_ == right.set_;
}

}  // namespace topology
