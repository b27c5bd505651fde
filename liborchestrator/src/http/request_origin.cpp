// Reads what browsers say about the origin of a request.
#include "http/request_origin.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/ip/address.hpp>

#include "http/forwarding.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::http {

bool is_from_browser(const Request& request) {
  const auto agent = request.headers.find("User-Agent").value_or("");
  return (agent.starts_with("Mozilla/") && !agent.contains("PowerShell/")) || request.headers.find("Origin") ||
         request.headers.find("Sec-Fetch-Site");
}

bool may_be_cross_site(const Request& request) {
  return is_from_browser(request) && request.headers.find("Sec-Fetch-Site") != "same-origin";
}

bool is_proxied(const Request& request) {
  constexpr auto fields = std::to_array<std::string_view>({"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host",
                                                           "X-Forwarded-Proto", "X-Real-IP", forwarded_by_field});
  return std::ranges::any_of(fields, [&](std::string_view name) { return request.headers.find(name).has_value(); });
}

std::string_view without_port(std::string_view authority) {
  if (authority.starts_with('[')) {
    return authority.substr(1, authority.find(']') - 1);
  }
  return authority.substr(0, authority.find(':'));
}

bool is_allowed_host(std::string_view host, const std::vector<std::string>& names) {
  if (host.empty()) {
    return true;
  }
  auto name = without_port(host);
  if (name.ends_with('.')) {
    name.remove_suffix(1);
  }
  boost::system::error_code is_no_address;
  boost::asio::ip::make_address(std::string(name), is_no_address);
  const auto matches = [name](std::string_view allowed) {
    return topology::equal_without_case(without_port(allowed), name);
  };
  return !is_no_address || matches("localhost") || std::ranges::any_of(names, matches);
}

}  // namespace orchestrator::http
