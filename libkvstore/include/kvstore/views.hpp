// What braces become in a call: store.put({"key", "value"}, deadline).
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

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

// One operation of a transaction in braces: {"key", "value"} is a Put; others are named by their type.
class OperationInBraces {
 public:
  OperationInBraces(std::string_view key, std::string_view value, std::optional<Version> expected = std::nullopt)
      : operation_(Put{std::string(key), std::string(value), expected}) {}
  OperationInBraces(std::convertible_to<Operation> auto operation) : operation_(std::move(operation)) {}

  operator Operation() const { return operation_; }

 private:
  Operation operation_;
};

}  // namespace kvstore
