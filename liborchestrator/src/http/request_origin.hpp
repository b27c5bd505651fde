// Detects requests that a foreign web page may have caused.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "http/message.hpp"

namespace orchestrator::http {

// True for a browser's request, unless the browser states that a page of this origin sent it. Over plain HTTP browsers
// send no Sec-Fetch-Site and a page can suppress Referer, so only User-Agent is left to go by.
[[nodiscard]] bool may_be_cross_site(const Request& request);

[[nodiscard]] bool is_from_browser(const Request& request);

// Whether a proxy or another node says that it has passed the request on. The socket is then not the client's.
[[nodiscard]] bool is_proxied(const Request& request);

// Whether a Host header, with or without a port, is one of the names. IP addresses and localhost are always allowed:
// DNS rebinding needs a name in the attacker's zone.
[[nodiscard]] bool is_allowed_host(std::string_view host, const std::vector<std::string>& names);

// "db1" of "db1:3000", "::1" of "[::1]:3000".
[[nodiscard]] std::string_view without_port(std::string_view authority);

}  // namespace orchestrator::http
