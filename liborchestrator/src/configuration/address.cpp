// Reads host:port texts.
#include "configuration/address.hpp"

#include <utility>

#include "net/url.hpp"

namespace orchestrator {
namespace {

std::optional<HostPort> parse(std::string_view text, const net::HostPortRules& rules) {
  auto parsed = net::parse_host_port(text, rules);
  return parsed ? std::optional(std::move(*parsed)) : std::nullopt;
}

}  // namespace

std::optional<HostPort> parse_listen_address(std::string_view text) {
  return parse(text, {.use = net::HostPortRules::Use::listen});
}

std::optional<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port) {
  return parse(text, {.default_port = default_port});
}

std::string to_text(const HostPort& address) {
  return address.text();
}

bool is_advertised_url(std::string_view text) {
  const auto url = net::parse_url(text);
  return url && url->scheme != net::Url::Scheme::none && url->port && !text.ends_with('/');
}

}  // namespace orchestrator
