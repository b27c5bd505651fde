// Spellings of host names (RFC 4343: letters in any case; RFC 1034: a dot at the end) and of IPv6 addresses (RFC 4291).
#include "topology/detail/instance_name.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "topology/detail/ascii.hpp"

namespace topology {
namespace {

// "" when the text is no IPv6 address.
std::string shortest_address(const std::string& text) {
  in6_addr address{};
  if (text.contains('\0') || inet_pton(AF_INET6, text.c_str(), &address) != 1) {
    return {};
  }
  std::array<char, INET6_ADDRSTRLEN> shortest{};
  const bool is_mapped = IN6_IS_ADDR_V4MAPPED(&address);
  constexpr std::size_t mapped_prefix = 12;
  const auto* bytes = reinterpret_cast<const char*>(&address) + (is_mapped ? mapped_prefix : 0);
  inet_ntop(is_mapped ? AF_INET : AF_INET6, bytes, shortest.data(), shortest.size());
  return shortest.data();
}

}  // namespace

std::string plain_host(std::string_view host) {
  std::string plain(host);
  if (plain.contains(':')) {
    if (auto address = shortest_address(plain); !address.empty()) {
      return address;
    }
  }
  plain = lower_case(plain);
  if (plain.size() > 1 && plain.ends_with('.')) {
    plain.pop_back();
  }
  return plain;
}

InstanceKey plain_name(const InstanceKey& key) {
  return {plain_host(key.hostname), key.port};
}

HostMatch match_host(std::string_view host, std::string_view text) {
  const auto known = plain_host(host);
  const auto wanted = plain_host(text);
  if (known == wanted) {
    return HostMatch::whole;
  }
  if (wanted.empty() || is_ip_address(wanted)) {
    return HostMatch::none;
  }
  const auto at = known.find(wanted);
  const bool ends_a_label = at == 0 && known[wanted.size()] == '.' && !is_ip_address(known);
  if (ends_a_label) {
    return HostMatch::leading_labels;
  }
  return at == std::string::npos ? HostMatch::none : HostMatch::part;
}

}  // namespace topology
