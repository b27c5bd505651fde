// Makes the request that a Client would send.
#include "node/own_request.hpp"

#include <unistd.h>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "client/leader.hpp"
#include "http/target.hpp"
#include "net/as_result.hpp"
#include "shared/http_encoding.hpp"

namespace orchestrator {
namespace {

http::Request own_request(const client::ControlRequest& asked, const Configuration& configuration,
                          const std::string& token) {
  // Control encodes each part of the path, so it can be parsed.
  auto target =
      http::parse_target(configuration.http.url_prefix + "/api/" + asked.path_below_api()).value_or(http::Target());
  http::Request request;
  request.method = asked.body.empty() ? http::Method::get : http::Method::post;
  request.target = std::move(target.text);
  request.path = std::move(target.path);
  request.query = std::move(target.query);
  request.body = asked.body;
  request.peer.organizational_units = configuration.api_tls.valid_ous;
  request.peer.user = ::geteuid();
  request.headers.add("Content-Type", "application/json");
  if (const auto& account = configuration.authentication; !token.empty()) {
    request.headers.add("Authorization", "Bearer " + token);
  } else if (!account.user.empty()) {
    request.headers.add("Authorization", basic_authorization(account.user, account.password.reveal()));
  }
  return request;
}

}  // namespace

boost::asio::awaitable<void> answer_own_request(http::Application& application, const Configuration& configuration,
                                                std::string token, std::shared_ptr<client::Exchange> exchange) {
  constexpr unsigned nothing_was_done = 503;
  const auto give_up = std::chrono::steady_clock::now() + client::election_limit;
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  while (true) {
    auto request = own_request(exchange->request, configuration, token);
    exchange->outcome = client::HttpFailure{"the node has stopped during the call", client::Delivery::maybe_sent};
    auto response = co_await application.handle(std::move(request));
    exchange->outcome = client::HttpAnswer{static_cast<int>(response.status), "", std::move(response.body)};
    pause.expires_after(client::election_pause);
    if (response.status != nothing_was_done || pause.expiry() >= give_up) co_return;
    co_await pause.async_wait(net::as_result);
  }
}

}  // namespace orchestrator
