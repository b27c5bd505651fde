// Reads and prints the URLs of orchestrator APIs.
#include "client/endpoint.hpp"

#include <algorithm>

#include "net/host_port.hpp"
#include "shared/ascii.hpp"
#include "shared/http_encoding.hpp"

namespace orchestrator::client {
namespace {

constexpr std::string_view blanks = " \t\r\n";
// Also quotes, which files of container environments keep around values.
constexpr std::string_view around_urls = " \t\r\n,;\"'";

// The URL as it may be shown: without anything up to the last '@'.
ControlError invalid(std::string_view url, std::string_view reason) {
  const auto at = url.rfind('@');
  const std::string shown(at == std::string_view::npos ? url : url.substr(at + 1));
  return ControlError{ControlErrc::invalid_argument, "Invalid API URL '" + shown + "': " + std::string(reason)};
}

std::string normal_base_path(std::string_view path) {
  while (!path.empty() && path.back() == '/') path.remove_suffix(1);
  std::string base(path);
  if (!base.ends_with("/api")) base += "/api";
  return base;
}

// Up to a blank, or to a comma, semicolon or quote that is no part of a password.
std::size_t url_length(std::string_view text) {
  constexpr std::string_view behind_scheme = "://";
  text = text.substr(0, text.find_first_of(blanks));
  const auto own_scheme = text.find(behind_scheme);
  const auto next_scheme = own_scheme == std::string_view::npos ? own_scheme : text.find(behind_scheme, own_scheme + 1);
  const auto password_end = text.substr(0, next_scheme).rfind('@');
  const auto start = password_end == std::string_view::npos ? 0 : password_end;
  return std::min(text.find_first_of(around_urls, start), text.size());
}

}  // namespace

ControlResult<Endpoint> parse_endpoint(std::string_view url) {
  Endpoint endpoint;
  std::string_view rest = url;
  if (const auto colon = rest.find("://"); colon != std::string_view::npos) {
    const std::string scheme = lower_case(rest.substr(0, colon));
    if (scheme != "http" && scheme != "https") return invalid(url, "the scheme must be http or https");
    endpoint.scheme = scheme == "https" ? Scheme::https : Scheme::http;
    rest.remove_prefix(colon + 3);
  }
  const auto slash = rest.find('/');
  std::string_view authority = rest.substr(0, slash);
  const std::string_view path = slash == std::string_view::npos ? std::string_view() : rest.substr(slash);
  if (const auto at = authority.rfind('@'); at != std::string_view::npos) {
    const std::string_view user_information = authority.substr(0, at);
    authority.remove_prefix(at + 1);
    const auto colon = user_information.find(':');
    const auto user = percent_decode(user_information.substr(0, colon));
    const auto password =
        percent_decode(colon == std::string_view::npos ? std::string_view() : user_information.substr(colon + 1));
    if (!user || !password) return invalid(url, "the user or password is not percent-encoded correctly");
    endpoint.user = *user;
    endpoint.password = *password;
  }
  if (path.find_first_of("?#") != std::string_view::npos) return invalid(url, "a query or fragment has no place here");
  const std::uint16_t default_port = endpoint.scheme == Scheme::https ? 443 : 80;
  const auto target = net::parse_host_port(authority, {.default_port = default_port});
  if (!target) return invalid(url, "expected [http[s]://]host[:port][/path]");
  endpoint.host = target->host;
  endpoint.port = target->port;
  endpoint.authority = std::string(authority);
  endpoint.base_path = percent_encode_target(normal_base_path(path));
  return endpoint;
}

ControlResult<std::vector<Endpoint>> parse_endpoints(std::string_view urls) {
  std::vector<Endpoint> endpoints;
  std::size_t at = 0;
  while ((at = urls.find_first_not_of(around_urls, at)) != std::string_view::npos) {
    const auto length = url_length(urls.substr(at));
    auto endpoint = parse_endpoint(urls.substr(at, length));
    if (!endpoint) return endpoint.error();
    endpoints.push_back(std::move(*endpoint));
    at += length;
  }
  if (endpoints.empty())
    return ControlError{ControlErrc::invalid_argument, "No API URL is given; set ORCHESTRATOR_API"};
  return endpoints;
}

std::string display(const Endpoint& endpoint) {
  std::string text = endpoint.scheme == Scheme::https ? "https://" : "http://";
  if (!endpoint.user.empty()) text += percent_encode(endpoint.user) + "@";
  return text + endpoint.authority + endpoint.base_path;
}

}  // namespace orchestrator::client
