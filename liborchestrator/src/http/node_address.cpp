// Reads where a node of the group answers HTTP.
#include "http/node_address.hpp"

#include "net/url.hpp"

namespace orchestrator::http {

std::string NodeAddress::authority() const {
  return net::HostPort{host, port}.text();
}

std::optional<NodeAddress> parse_node_address(std::string_view uri) {
  const auto url = net::parse_url(uri);
  // In a URI an IPv6 address always has brackets: RFC 3986, section 3.2.2.
  if (!url || url->scheme == net::Url::Scheme::none || (url->host.contains(':') && !url->authority.starts_with('['))) {
    return std::nullopt;
  }
  NodeAddress address;
  address.scheme = url->scheme == net::Url::Scheme::https ? NodeAddress::Scheme::https : NodeAddress::Scheme::http;
  address.host = url->host;
  address.port = url->port.value_or(url->port_of_scheme());
  return address;
}

}  // namespace orchestrator::http
