// The encodings in an HTTP request: of its target (RFC 3986) and of basic credentials (RFC 7617).
#pragma once

#include <string>
#include <string_view>

#include "orchestrator/detail/text.hpp"

namespace orchestrator {

// The value of an Authorization header.
std::string basic_authorization(std::string_view user, std::string_view password);

}  // namespace orchestrator
