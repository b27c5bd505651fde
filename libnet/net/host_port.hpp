// A host and a port, as people write them.
#pragma once

#include <boost/system/result.hpp>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "net/namespace.hpp"

namespace orchestrator::net {

struct HostPort {
  std::string host{};  // a name or an IP address, without brackets
  std::uint16_t port = 0;

  // "host:port", an IPv6 address in brackets.
  [[nodiscard]] std::string text() const;
  friend bool operator==(const HostPort&, const HostPort&) = default;
};

struct HostPortRules {
  // listen: no host means every local address, port 0 any free port.
  enum class Use { connect, listen } use = Use::connect;
  // For a text without a port; when there is none, the text must have one.
  std::optional<std::uint16_t> default_port{};
};

// What is wrong with a text, without repeating it as a whole.
struct AddressError {
  std::string reason;
};

// Boost.System calls it when the value of a failed result is read.
[[noreturn]] inline void throw_exception_from_error(const AddressError& error, const boost::source_location&) {
  throw std::runtime_error(error.reason);
}

// Reads "host:port" and "[ipv6]:port"; with a default port "host", "[ipv6]" and "ipv6" too. A name may end with the dot
// that keeps search domains away.
[[nodiscard]] boost::system::result<HostPort, AddressError> parse_host_port(std::string_view text,
                                                                            const HostPortRules& rules = {});

}  // namespace orchestrator::net
