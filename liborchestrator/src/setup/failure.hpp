// The errors of setup, which are sentences for its user.
#pragma once

#include <fmt/format.h>

#include "orchestrator/setup.hpp"

namespace orchestrator::setup {

using topology::InstanceKey;
using topology::Result;

template <class... Values>
[[nodiscard]] topology::Error failure(fmt::format_string<Values...> text, Values&&... values) {
  return topology::make_error(topology::Errc::invalid_argument, fmt::format(text, std::forward<Values>(values)...));
}

}  // namespace orchestrator::setup
