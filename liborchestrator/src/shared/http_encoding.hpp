// The encodings in an HTTP request: of its target (RFC 3986) and of basic credentials (RFC 7617).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "orchestrator/text.hpp"

namespace orchestrator {

// Nothing when a '%' is not followed by two hexadecimal digits.
std::optional<std::string> percent_decode(std::string_view text);

// The value of an Authorization header.
std::string basic_authorization(std::string_view user, std::string_view password);

}  // namespace orchestrator
