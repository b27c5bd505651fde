// A host and a port, as people write them.
#include "net/host_port.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

#include "net/try.hpp"

namespace orchestrator::net {
namespace {

struct Parts {
  std::string_view host;
  std::optional<std::string_view> port;
};
using Split = boost::system::result<Parts, AddressError>;

std::string quoted(std::string_view text) {
  return "'" + std::string(text) + "'";
}

bool is_name(std::string_view text) {
  return std::ranges::all_of(text, [](char c) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    return letter || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_';
  });
}

// With or without a zone, as in "fe80::1%eth0".
bool is_ipv6(std::string_view text) {
  const auto percent = text.find('%');
  const bool has_zone = percent != std::string_view::npos;
  const std::string_view zone = has_zone ? text.substr(percent + 1) : std::string_view();
  in6_addr address{};
  return has_zone != zone.empty() && is_name(zone) &&
         ::inet_pton(AF_INET6, std::string(text.substr(0, percent)).c_str(), &address) == 1;
}

Split split_bracketed(std::string_view text) {
  const auto end = text.find(']');
  if (end == std::string_view::npos) return AddressError{"a bracket is not closed"};
  const auto host = text.substr(1, end - 1);
  const auto rest = text.substr(end + 1);
  if (!is_ipv6(host)) return AddressError{quoted(host) + " is not an IPv6 address"};
  if (rest.empty()) return Parts{host, std::nullopt};
  if (!rest.starts_with(':')) return AddressError{"only a port may follow the bracket"};
  return Parts{host, rest.substr(1)};
}

Split split(std::string_view text) {
  if (text.starts_with('[')) return split_bracketed(text);
  const auto colon = text.find(':');
  if (colon == std::string_view::npos) return Parts{text, std::nullopt};
  if (text.find(':', colon + 1) == std::string_view::npos) return Parts{text.substr(0, colon), text.substr(colon + 1)};
  if (!is_ipv6(text)) return AddressError{"it has more than one colon and is not an IPv6 address"};
  return Parts{text, std::nullopt};
}

}  // namespace

std::string HostPort::text() const {
  const bool needs_brackets = host.contains(':');
  return (needs_brackets ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

boost::system::result<HostPort, AddressError> parse_host_port(std::string_view text, const HostPortRules& rules) {
  const bool for_listening = rules.use == HostPortRules::Use::listen;
  TRY_ASSIGN(const auto parts, split(text));
  const auto [host, port] = parts;
  const bool is_literal = host.contains(':');
  if (host.empty() && !for_listening) return AddressError{"it has no host"};
  if (!is_literal && !is_name(host)) return AddressError{quoted(host) + " is not the name of a host"};
  HostPort parsed{std::string(host), 0};
  if (!port) {
    if (rules.default_port) {
      parsed.port = *rules.default_port;
      return parsed;
    }
    // "::1:3000" is an address as a whole.
    const bool lacks_brackets = is_literal && !text.starts_with('[');
    return AddressError{lacks_brackets ? "an IPv6 address with a port needs brackets, as in [::1]:3000"
                                       : "it has no port"};
  }
  const char* const end = port->data() + port->size();
  const auto [rest, error] = std::from_chars(port->data(), port->data() + port->size(), parsed.port);
  if (error != std::errc() || rest != end || (parsed.port == 0 && !for_listening)) {
    return AddressError{quoted(*port) + " is not a port from " + (for_listening ? "0" : "1") + " to 65535"};
  }
  return parsed;
}

}  // namespace orchestrator::net
