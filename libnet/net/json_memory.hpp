// Tells how much memory a JSON text needs, before it is parsed.
#pragma once

#include <boost/system/error_code.hpp>
#include <cstddef>
#include <string_view>

#include "net/namespace.hpp"

namespace orchestrator::net {

// The answers of stores and nodes need two to four times their size; a list of digits needs 36 times.
[[nodiscard]] constexpr std::size_t json_memory_limit(std::size_t text_bytes) {
  return (std::size_t{16} << 20U) + 4 * text_bytes;
}

// Whether the values that Boost.JSON would make of the text stay within json_memory_limit(). Does not validate the
// text.
[[nodiscard]] bool json_fits_in_memory(std::string_view text);

// The error for a text that does not fit.
[[nodiscard]] boost::system::error_code json_too_dense();

}  // namespace orchestrator::net
