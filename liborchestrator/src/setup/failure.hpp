// The errors of setup, which are sentences for its user.
#pragma once

#include <fmt/format.h>

#include <array>

#include "orchestrator/setup.hpp"

namespace orchestrator::setup {

using topology::InstanceKey;
using topology::Result;

template <class... Values>
[[nodiscard]] topology::Error failure(fmt::format_string<Values...> text, Values&&... values) {
  return topology::make_error(topology::Errc::invalid_argument, fmt::format(text, std::forward<Values>(values)...));
}

// Keeps the code of the cause, which tells a program whether to try again.
template <class... Values>
[[nodiscard]] topology::Error failure_from(const topology::Error& cause, fmt::format_string<Values...> text,
                                           Values&&... values) {
  return {cause.code, fmt::format(text, std::forward<Values>(values)...)};
}

[[nodiscard]] inline topology::Error as_failure(const ControlError& error) {
  using topology::Errc;
  // In the order of ControlErrc.
  constexpr std::array<Errc, control_error_names.size()> codes{
      Errc::invalid_argument, Errc::invalid_argument, Errc::access_denied,  Errc::connection_failed,
      Errc::unsafe,           Errc::query_failed,     Errc::connection_lost};
  return topology::make_error(codes.at(static_cast<std::size_t>(error.code)), error.message);
}

}  // namespace orchestrator::setup
