// Requests to whichever member of an etcd cluster answers.
#include "etcd/gateway.hpp"

#include <utility>

#include "http/server.hpp"
#include "net/try.hpp"
#include "net/url.hpp"

namespace kvstore::etcd {
namespace {

using boost::asio::awaitable;

constexpr std::uint16_t default_port = 2379;

Result<net::HttpServer> make_server(const std::string& endpoint, const TlsOptions& tls) {
  const auto url = net::parse_url(endpoint);
  if (!url) {
    return make_error(Errc::invalid_argument,
                      "etcd endpoint '" + net::without_login(endpoint) +
                          "' is not of the form [http[s]://]host[:port]: " + url.error().reason);
  }
  const auto security =
      url->scheme == net::Url::Scheme::https ? http_client::Security::tls : http_client::Security::none;
  return http_client::make_server(url->address(default_port), security, tls);
}

// Whether another member may do what this one did not. Every code but outcome_unknown says that nothing was written.
bool is_members_own_trouble(const Error& error) {
  return is_retryable(error) && !is_conflict(error);
}

Error about(const std::string& where, std::string_view what, const Error& error) {
  const std::string context = where + ": " + std::string(what);
  return {error.code, error.context.empty() ? context : context + ": " + error.context};
}

Deadline half_way_to(Deadline deadline) {
  const auto now = std::chrono::steady_clock::now();
  return now + (deadline - now) / 2;
}

}  // namespace

Result<std::unique_ptr<Gateway>> Gateway::make(EtcdOptions options) {
  if (options.endpoints.empty()) return make_error(Errc::invalid_argument, "etcd has no endpoint");
  std::vector<Member> members;
  for (const std::string& endpoint : options.endpoints) {
    TRY_ASSIGN(auto server, make_server(endpoint, options.tls));
    std::string name = server.address.text();
    http_client::ClientOptions client{std::move(server), options.max_answer_bytes, options.max_idle_connections,
                                      options.max_calls};
    members.push_back({std::move(name), std::make_unique<http_client::Client>(std::move(client))});
  }
  return std::unique_ptr<Gateway>(new Gateway(std::move(options), std::move(members)));
}

Gateway::Gateway(EtcdOptions options, std::vector<Member> members)
    : options_(std::move(options)), members_(std::move(members)), name_([this] {
        std::string name = "etcd ";
        for (const Member& member : members_) name += (&member == &members_.front() ? "" : ",") + member.name;
        return name;
      }()) {}

awaitable<Result<std::string>> Gateway::ask(Call call, std::string_view what, Deadline deadline) {
  constexpr int logins = 2;  // with the token at hand, then with a new one
  for (int login = 0; login < logins; ++login) {
    const auto known = token();
    std::string current = known.value_or("");
    if (!known && !options_.user.empty()) {
      auto fresh = co_await log_in(deadline);
      if (!fresh) co_return with_name(fresh.error(), what);
      current = std::move(*fresh);
    }
    auto answer = co_await ask_members(call, std::move(current), deadline);
    if (answer.body) co_return std::move(answer.body);
    const bool may_log_in = answer.is_token_stale && !options_.user.empty();
    if (!may_log_in || login + 1 == logins) co_return about("etcd " + answer.member, what, answer.body.error());
    set_token(std::nullopt);
  }
  co_return make_error(Errc::access_denied, name_);
}

awaitable<Gateway::Answer> Gateway::ask_members(const Call& call, std::string token, Deadline deadline) {
  Answer answer{"", make_error(Errc::timeout, "not sent")};
  const std::size_t first = current_;
  const std::size_t tries = call.is_enough ? 1 : members_.size();
  for (std::size_t i = 0; i < tries; ++i) {
    const std::size_t index = (first + i) % members_.size();
    const Deadline share = i + 1 < tries ? half_way_to(deadline) : deadline;
    auto next = co_await ask_member(members_[index], call, token, share);
    answer = std::move(next);
    if (answer.body) current_ = index;
    if (answer.body || !answer.may_ask_another) break;
  }
  // The next call begins with another member than the one that left this one in doubt.
  if (!answer.body && is_outcome_unknown(answer.body.error())) current_ = (current_ + 1) % members_.size();
  co_return answer;
}

awaitable<Gateway::Answer> Gateway::ask_member(const Member& member, const Call& call, std::string token,
                                               Deadline deadline) {
  net::HttpRequest request{.method = "POST", .target = "/v3/" + std::string(call.path), .body = call.body};
  request.fields.push_back({"User-Agent", "orchestrator"});
  request.fields.push_back({"Content-Type", "application/json"});
  if (!token.empty()) request.fields.push_back({"Authorization", std::move(token)});
  request.is_enough = call.is_enough;
  auto response = co_await member.client->exchange(std::move(request), call.effect, deadline);
  if (response && response->status == 200) co_return Answer{member.name, std::move(response->body)};
  Answer answer{member.name, make_error(Errc::protocol_error, "")};
  if (response) {
    Refusal refusal = decode_refusal(response->status, response->body, call.effect);
    answer.is_token_stale = refusal.is_token_stale;
    answer.is_authentication_off = refusal.is_authentication_off;
    answer.body = make_error(refusal.code, std::move(refusal.text));
  } else {
    answer.body = response.error();
  }
  answer.may_ask_another = is_members_own_trouble(answer.body.error());
  co_return answer;
}

// Tokens are known to every member. Source: etcd's documentation, "Authentication design".
awaitable<Result<std::string>> Gateway::log_in(Deadline deadline) {
  Call call{.path = "auth/authenticate", .body = encode_login(options_.user, options_.password)};
  std::string no_token;
  auto answer = co_await ask_members(call, std::move(no_token), deadline);
  if (answer.is_authentication_off) {
    set_token("");
    co_return std::string();
  }
  if (!answer.body) {
    Error error = answer.body.error();
    error.context = "login of user " + options_.user + ": " + error.context;
    co_return error;
  }
  auto fresh = decode_token(*answer.body);
  if (fresh) set_token(*fresh);
  co_return fresh;
}

std::optional<std::string> Gateway::token() const {
  const std::scoped_lock lock(mutex_);
  return token_;
}

void Gateway::set_token(std::optional<std::string> token) {
  const std::scoped_lock lock(mutex_);
  token_ = std::move(token);
}

Error Gateway::with_name(const Error& error, std::string_view what) const {
  return about("etcd " + members_[current_].name, what, error);
}

}  // namespace kvstore::etcd
