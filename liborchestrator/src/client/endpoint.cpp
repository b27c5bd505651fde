// Reads and prints the URLs of orchestrator APIs.
#include "client/endpoint.hpp"

#include "net/try.hpp"
#include "net/url.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

ControlError invalid(std::string_view url, const std::string& reason) {
  return ControlError{ControlErrc::invalid_argument, "Invalid API URL '" + net::without_login(url) + "': " + reason};
}

}  // namespace

ControlResult<Endpoint> parse_endpoint(std::string_view url) {
  const auto parts = net::parse_url(url, net::UrlParts::login);
  if (!parts) return invalid(url, parts.error().reason);
  Endpoint endpoint;
  if (const auto& login = parts->login) {
    const auto colon = login->find(':');
    const auto user = net::percent_decode(login->substr(0, colon));
    const auto password = net::percent_decode(colon == std::string::npos ? "" : login->substr(colon + 1));
    if (!user || !password) return invalid(url, "the user or password is not percent-encoded correctly");
    endpoint.user = *user;
    endpoint.password = *password;
  }
  endpoint.scheme = parts->scheme == net::Url::Scheme::https ? Scheme::https : Scheme::http;
  endpoint.host = parts->host;
  endpoint.port = parts->port.value_or(parts->port_of_scheme());
  endpoint.authority = parts->authority;
  endpoint.base_path = percent_encode_target(parts->path.ends_with("/api") ? parts->path : parts->path + "/api");
  return endpoint;
}

ControlResult<std::vector<Endpoint>> parse_endpoints(std::string_view urls) {
  std::vector<Endpoint> endpoints;
  for (const auto url : net::split_urls(urls)) {
    TRY_ASSIGN(auto endpoint, parse_endpoint(url));
    endpoints.push_back(std::move(endpoint));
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
