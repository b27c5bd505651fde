// Why a call of Control has no result.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <ostream>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "orchestrator/detail/result_exception.hpp"
#include "orchestrator/formatter.hpp"
#include "orchestrator/result.hpp"

namespace topology::operations {
struct Report;
}

namespace orchestrator {

enum class ControlErrc {
  // Nothing was changed:
  invalid_argument,  // a value is missing or malformed
  not_found,         // no such instance or cluster is known
  access_denied,     // the credentials are wrong or insufficient, or the node has ReadOnly set
  unavailable,       // no leader can be reached; the call may be repeated
  refused,           // a check forbids it
  // It was attempted:
  failed,           // without success; the message says what that has left
  outcome_unknown,  // it may have taken effect, or still may; look at the topology before repeating it
};

// The values of "kind" in the errors of /api/v3, in the order of the enumerators.
inline constexpr auto control_error_names = std::to_array<std::string_view>(
    {"invalid-argument", "not-found", "access-denied", "unavailable", "refused", "failed", "outcome-unknown"});

[[nodiscard]] constexpr std::string_view name_of(ControlErrc code) {
  return control_error_names.at(static_cast<std::size_t>(code));
}

[[nodiscard]] constexpr std::string_view to_string(ControlErrc code) {
  return name_of(code);
}

[[nodiscard]] inline std::error_code make_error_code(ControlErrc code) noexcept {
  static const NamedErrorCategory category("orchestrator.control", control_error_names);
  return {static_cast<int>(code) + 1, category};
}

// ControlError::refusal of a call that needs a later state version than the group has reached.
inline constexpr std::string_view incomplete_upgrade = "incomplete-upgrade";

struct ControlError {
  ControlErrc code = ControlErrc::failed;
  std::string message{};             // never contains a secret
  std::string refusal{};             // of a refused operation: its name in topology/refusal.hpp
  std::vector<std::string> steps{};  // of a drain or undrain: those that were begun
  std::vector<std::string> warnings{};
  // Of an operation that the leader has checked or attempted, else null. It has the steps, and what refuses a rejoin.
  std::shared_ptr<const topology::operations::Report> report{};

  [[nodiscard]] bool is_retryable() const noexcept { return code == ControlErrc::unavailable; }
  [[nodiscard]] bool is_outcome_unknown() const noexcept { return code == ControlErrc::outcome_unknown; }
  [[nodiscard]] std::error_code error_code() const noexcept { return make_error_code(code); }
  friend bool is_retryable(const ControlError& error) noexcept { return error.is_retryable(); }
  friend bool is_outcome_unknown(const ControlError& error) noexcept { return error.is_outcome_unknown(); }

  friend bool operator==(const ControlError&, const ControlError&) = default;
  friend std::ostream& operator<<(std::ostream& out, const ControlError& error) {
    return out << name_of(error.code) << ": " << error.message;
  }
  // Makes ControlResult::value() throw std::system_error.
  [[noreturn]] friend void throw_exception_from_error(const ControlError& error, const boost::source_location&) {
    throw detail::ResultException(error.error_code(), std::string(name_of(error.code)) + ": " + error.message);
  }
};

template <class T>
using ControlResult = BasicResult<T, ControlError>;

}  // namespace orchestrator

template <>
struct std::is_error_code_enum<orchestrator::ControlErrc> : std::true_type {};
