// Adds the token, waits after a 429, and turns a Status into an error.
#include "kubernetes/api_client.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <fstream>
#include <iomanip>
#include <utility>

#include "http/server.hpp"
#include "net/json.hpp"
#include "net/try.hpp"
#include "net/url.hpp"
#include "one_line.hpp"

namespace kvstore::kubernetes {
namespace {

namespace asio = boost::asio;
namespace json = boost::json;
using http_client::Effect;
using std::chrono::steady_clock;

constexpr std::size_t max_answer_bytes = std::size_t{64} * 1024 * 1024;
constexpr int max_token_bytes = 64 * 1024;
constexpr std::chrono::minutes token_lifetime{1};

std::chrono::seconds retry_after(const net::HttpResponse& response) {
  int seconds = 1;
  if (const std::string* text = response.find("Retry-After")) {
    std::from_chars(text->data(), text->data() + text->size(), seconds);
  }
  return std::chrono::seconds(std::max(seconds, 1));
}

Errc code_of(unsigned status, Effect effect) {
  if (status == 401 || status == 403) return Errc::access_denied;
  if (status == 404) return Errc::not_found;
  if (status == 409 || status == 410) return Errc::conflict;
  if (status == 413) return Errc::too_large;
  if (status == 429) return Errc::busy;
  if (status >= 400 && status < 500) return Errc::invalid_argument;
  if (effect == Effect::write) return Errc::outcome_unknown;
  return status >= 500 ? Errc::store_failed : Errc::protocol_error;
}

Result<json::value> decode_answer(const net::HttpResponse& response, const net::HttpRequest& request, Effect effect) {
  const bool is_success = response.status == 200 || response.status == 201;
  const bool is_watch = is_success && request.is_enough;
  if (is_watch && response.body.empty()) return json::value();
  const std::string_view body = response.body;
  auto parsed = net::parse_json(is_watch ? body.substr(0, body.find('\n')) : body);
  if (is_success && parsed.error() == net::json_too_dense()) {
    return make_error(effect == Effect::write ? Errc::outcome_unknown : Errc::too_large, parsed.error().message());
  }
  json::value answer = parsed ? std::move(*parsed) : json::value();
  if (is_success && answer.is_object()) return answer;
  const std::string message = text_at(answer, "/message");
  return make_error(code_of(response.status, effect),
                    "status " + std::to_string(response.status) + ": " + one_line(message.empty() ? body : message));
}

}  // namespace

std::string text_at(const json::value& object, std::string_view pointer) {
  boost::system::error_code error;
  const json::value* found = object.find_pointer(pointer, error);
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : std::string();
}

Result<std::unique_ptr<ApiClient>> ApiClient::make(const KubernetesOptions& options) {
  const auto url = net::parse_url(options.address);
  if (!url) {
    return make_error(Errc::invalid_argument, "Kubernetes address '" + one_line(net::without_login(options.address)) +
                                                  "' is not [https://]host[:port]: " + url.error().reason);
  }
  const bool is_plain = url->scheme == net::Url::Scheme::http;
  const auto security = is_plain ? http_client::Security::none : http_client::Security::tls;
  TRY_ASSIGN(auto server, http_client::make_server(url->address(is_plain ? 80 : 443), security, options.tls));
  return std::make_unique<ApiClient>(std::move(server), is_plain ? "" : options.token_file);
}

ApiClient::ApiClient(net::HttpServer server, std::string token_file)
    : address_(server.address.text()),
      token_file_(std::move(token_file)),
      client_({std::move(server), max_answer_bytes}) {}

// Blocks for one small file, which the kubelet keeps in memory.
Result<std::string> ApiClient::token(Token wanted) {
  const std::scoped_lock lock(mutex_);
  if (token_file_.empty() || (wanted == Token::cached && steady_clock::now() < token_expiry_)) return token_;
  std::string word;
  std::ifstream(token_file_) >> std::setw(max_token_bytes) >> word;
  if (!word.empty() && std::ranges::all_of(word, [](char letter) { return letter > ' ' && letter < '\x7f'; })) {
    token_ = std::move(word);
    token_expiry_ = steady_clock::now() + token_lifetime;
  }
  if (token_.empty()) return make_error(Errc::access_denied, "no token can be read from " + token_file_);
  return token_;
}

asio::awaitable<Result<json::value>> ApiClient::call(net::HttpRequest request, Effect effect, Deadline deadline) {
  const auto executor = co_await asio::this_coro::executor;
  request.set("User-Agent", "orchestrator");
  request.set("Accept", "application/json");
  request.set("Content-Type", "application/json");
  while (true) {
    CO_TRY_ASSIGN(const auto bearer, token(Token::cached));
    if (!bearer.empty()) request.set("Authorization", "Bearer " + bearer);
    CO_TRY_ASSIGN(const auto response, co_await client_.exchange(request, effect, deadline));
    if (response.status == 401) {
      if (const auto fresh = token(Token::fresh); fresh && *fresh != bearer) continue;
    }
    const auto retry_at = steady_clock::now() + retry_after(response);
    if (response.status != 429 || retry_at >= deadline) co_return decode_answer(response, request, effect);
    asio::steady_timer pause(executor, retry_at);
    co_await pause.async_wait(asio::use_awaitable);
  }
}

}  // namespace kvstore::kubernetes
