// Text for logs, shells and stored records.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "topology/check_status.hpp"

namespace topology {

// Line feeds, escape sequences for terminals and bytes that are no UTF-8 become \n, \x1b and \xff; all else stays.
[[nodiscard]] std::string log_text(std::string_view text);

// The text as one word for a POSIX shell, quoted only where it must be: an alias may contain anything.
[[nodiscard]] std::string shell_word(std::string_view text);

// Offset of the first byte that is not part of well-formed UTF-8 (RFC 3629: no overlong forms, no surrogates).
[[nodiscard]] std::optional<std::size_t> find_invalid_utf8(std::string_view text);

// "2026-11-24T05:35:00.123456789Z", Go's time.Time; "0001-01-01T00:00:00Z" for the zero time.
[[nodiscard]] std::string rfc3339(SystemTime time);

// "2026-11-24 05:35:00" in UTC; "" for the zero time, which means never.
[[nodiscard]] std::string timestamp(SystemTime time);

}  // namespace topology
