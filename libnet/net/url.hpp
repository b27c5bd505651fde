// The URLs of HTTP servers, as people write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/host_port.hpp"

namespace orchestrator::net {

struct Url {
  enum class Scheme { none, http, https } scheme = Scheme::none;
  std::optional<std::string> login{};  // "user[:password]", still encoded
  std::string authority{};             // "host[:port]", as written
  std::string host{};
  std::optional<std::uint16_t> port{};
  std::string path{};  // without the slashes at its end

  [[nodiscard]] HostPort address(std::uint16_t default_port) const { return {host, port.value_or(default_port)}; }
  [[nodiscard]] std::uint16_t port_of_scheme() const { return scheme == Scheme::https ? 443 : 80; }
};

// The last part that a URL may have; it may also have those before it.
enum class UrlParts { address, path, login };

// Reads "[http[s]://][login@]host[:port][/path]", with the scheme in any case. Unlike RFC 3986, it needs no scheme, and
// a password can contain '@'. An error does not repeat the login.
[[nodiscard]] boost::system::result<Url, AddressError> parse_url(std::string_view text,
                                                                 UrlParts allowed = UrlParts::address);

[[nodiscard]] bool has_scheme(std::string_view text);

// For messages: the text after its last '@'.
[[nodiscard]] inline std::string without_login(std::string_view text) {
  return std::string(text.substr(text.rfind('@') + 1));
}

// The path in "unix://PATH"; empty for any other text.
[[nodiscard]] std::string_view socket_path_in(std::string_view text);

// Splits a list at blanks, and at the commas, semicolons and quotes that are not in a password.
[[nodiscard]] std::vector<std::string_view> split_urls(std::string_view list);

// Every byte becomes %XX, except the unreserved characters of RFC 3986 and those that are kept.
[[nodiscard]] std::string percent_encode(std::string_view text, std::string_view kept);
// Nothing if a '%' is not followed by two hexadecimal digits.
[[nodiscard]] std::optional<std::string> percent_decode(std::string_view text);

}  // namespace orchestrator::net
