// The URLs of HTTP servers, as people write them.
#include "net/url.hpp"

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <boost/beast/core/string.hpp>
#include <charconv>
#include <iterator>

namespace orchestrator::net {
namespace {

constexpr std::string_view after_scheme = "://";
constexpr auto nowhere = std::string_view::npos;

}  // namespace

boost::system::result<Url, AddressError> parse_url(std::string_view text, UrlParts allowed) {
  Url url;
  if (const auto end = text.find(after_scheme); end != nowhere) {
    const bool is_tls = boost::beast::iequals(text.substr(0, end), "https");
    if (!is_tls && !boost::beast::iequals(text.substr(0, end), "http")) {
      return AddressError{"the scheme must be http or https"};
    }
    url.scheme = is_tls ? Url::Scheme::https : Url::Scheme::http;
    text.remove_prefix(end + after_scheme.size());
  }
  while (text.ends_with('/')) text.remove_suffix(1);
  auto authority = text.substr(0, text.find('/'));
  url.path = text.substr(authority.size());
  if (const auto at = authority.rfind('@'); at != nowhere) {
    url.login = authority.substr(0, at);
    authority.remove_prefix(at + 1);
  }
  if (url.login && allowed < UrlParts::login) return AddressError{"it cannot have a user"};
  if (!url.path.empty() && allowed < UrlParts::path) return AddressError{"it cannot have a path"};
  if (url.path.find_first_of("?#") != nowhere) return AddressError{"it cannot have a query or a fragment"};
  auto address = parse_host_port(authority, {.default_port = 0});
  if (!address) {
    // What was taken for the host or the port may be a part of a password with a slash.
    return url.path.find('@') == nowhere ? address.error() : AddressError{"write a slash in a password as %2F"};
  }
  url.authority = authority;
  url.host = std::move(address->host);
  if (address->port != 0) url.port = address->port;
  return url;
}

bool has_scheme(std::string_view text) {
  return text.find(after_scheme) != nowhere;
}

std::string_view socket_path_in(std::string_view text) {
  constexpr std::string_view scheme = "unix://";
  return text.starts_with(scheme) ? text.substr(scheme.size()) : std::string_view();
}

std::vector<std::string_view> split_urls(std::string_view list) {
  // The environment files of containers keep the quotes around a value.
  constexpr std::string_view separators = " \t\r\n,;\"'";
  std::vector<std::string_view> urls;
  for (auto start = list.find_first_not_of(separators); start != nowhere; start = list.find_first_not_of(separators)) {
    list.remove_prefix(start);
    const auto word = list.substr(0, list.find_first_of(" \t\r\n"));
    const auto own_scheme = word.find(after_scheme);
    const auto next_scheme = own_scheme == nowhere ? nowhere : word.find(after_scheme, own_scheme + 1);
    const auto password_end = word.substr(0, next_scheme).rfind('@');
    urls.push_back(word.substr(0, word.find_first_of(separators, password_end == nowhere ? 0 : password_end)));
    list.remove_prefix(urls.back().size());
  }
  return urls;
}

std::string percent_encode(std::string_view text, std::string_view kept) {
  constexpr std::string_view unreserved = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~";
  std::string encoded;
  for (const char& letter : text) {
    const bool is_kept = unreserved.find(letter) != nowhere || kept.find(letter) != nowhere;
    encoded += is_kept ? letter : '%';
    if (!is_kept) boost::algorithm::hex(&letter, &letter + 1, std::back_inserter(encoded));
  }
  return encoded;
}

std::optional<std::string> percent_decode(std::string_view text) {
  std::string decoded;
  for (auto at = text.find('%'); at != nowhere; at = text.find('%')) {
    const auto digits = text.substr(at + 1, 2);
    unsigned char byte = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16).ptr - digits.data() != 2) {
      return std::nullopt;
    }
    decoded.append(text.substr(0, at)).push_back(static_cast<char>(byte));
    text.remove_prefix(at + 3);
  }
  return decoded.append(text);
}

}  // namespace orchestrator::net
