// The requests of Consul's HTTP API that are used here, to one agent.
#include "consul/agent.hpp"

#include <algorithm>
#include <utility>

#include "http/server.hpp"
#include "net/try.hpp"
#include "net/url.hpp"

namespace kvstore::consul {
namespace {

using boost::asio::awaitable;
using net::HttpResponse;

constexpr std::uint16_t default_port = 8500;
constexpr std::string_view token_header = "X-Consul-Token";
constexpr std::string_view index_header = "X-Consul-Index";

bool is_printable_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > 0x20 && c < 0x7F; });
}

std::string without(std::string text, const std::string& secret) {
  if (secret.empty()) return text;
  for (std::size_t at = 0; (at = text.find(secret, at)) != std::string::npos;) text.replace(at, secret.size(), "***");
  return text;
}

std::string make_name(const net::HttpServer& server, const std::string& datacenter) {
  const std::string address = server.socket_path.empty() ? server.address.text() : "unix://" + server.socket_path;
  return "consul " + address + (datacenter.empty() ? "" : " (" + datacenter + ")");
}

}  // namespace

Result<std::unique_ptr<Agent>> Agent::make(ConsulOptions options) {
  std::string socket_path(net::socket_path_in(options.address));
  auto url = net::parse_url(socket_path.empty() ? options.address : "localhost", net::UrlParts::path);
  if (!url) {
    return make_error(Errc::invalid_argument,
                      "the Consul address is not of the form [http[s]://]host[:port][/path]: " + url.error().reason);
  }
  if (url->scheme != net::Url::Scheme::none) {
    options.scheme = url->scheme == net::Url::Scheme::https ? ConsulScheme::https : ConsulScheme::http;
  }
  if (!is_printable_ascii(options.token)) {
    return make_error(Errc::invalid_argument, "the Consul token has a character that no token has");
  }
  if (!is_printable_ascii(options.datacenter)) {
    return make_error(Errc::invalid_argument, "the Consul datacenter has a character that no datacenter has");
  }
  const auto security =
      options.scheme == ConsulScheme::https ? http_client::Security::tls : http_client::Security::none;
  TRY_ASSIGN(auto server, http_client::make_server(url->address(default_port), security, options.tls));
  server.socket_path = std::move(socket_path);
  http_client::ClientOptions client{std::move(server), options.max_answer_bytes, options.max_idle_connections,
                                    options.max_calls};
  return std::unique_ptr<Agent>(new Agent(std::move(options), std::move(url->path), std::move(client)));
}

Agent::Agent(ConsulOptions options, std::string base_path, http_client::ClientOptions client)
    : options_(std::move(options)),
      base_path_(std::move(base_path)),
      name_(make_name(client.server, options_.datacenter)),
      client_(std::move(client)) {}

net::HttpRequest Agent::make_request(Call call) const {
  if (!options_.datacenter.empty()) call.query.emplace_back("dc", options_.datacenter);
  net::HttpRequest request{.method = std::string(call.method),
                           .target = make_target(base_path_ + std::string(call.path), call.query)};
  request.fields.push_back({"User-Agent", "orchestrator"});
  if (!options_.token.empty()) request.fields.push_back({std::string(token_header), options_.token});
  request.body = std::move(call.body);
  return request;
}

awaitable<Result<HttpResponse>> Agent::ask(Call call, std::string_view what, Deadline deadline) {
  const Effect effect = call.effect;
  auto request = make_request(std::move(call));
  auto response = co_await client_.exchange(std::move(request), effect, deadline);
  if (!response) co_return with_name(response.error(), what);
  const unsigned status = response->status;
  const bool is_missing_key = status == 404 && response->find(index_header) != nullptr;
  if (status == 200 || status == 409 || is_missing_key) co_return response;
  const std::string detail = "HTTP " + std::to_string(status) + " " + one_line(response->body);
  co_return error(errc_of_status(status, effect), what, detail);
}

Error Agent::error(Errc code, std::string_view what, std::string_view detail) const {
  std::string context = name_ + ": " + std::string(what);
  if (!detail.empty()) context += ": " + std::string(detail);
  return make_error(code, without(std::move(context), options_.token));
}

Error Agent::with_name(const Error& inner, std::string_view what) const {
  Error named = error(Errc::protocol_error, what, inner.context);
  named.code = inner.code;
  return named;
}

}  // namespace kvstore::consul
