// One request on an event loop of its own.
#include "doctor/server_question.hpp"

#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>
#include <exception>
#include <utility>

#include "client/exchange.hpp"
#include "client/fields.hpp"
#include "configuration/address.hpp"
#include "http/url_prefix.hpp"
#include "net/json.hpp"
#include "node/api_settings.hpp"
#include "settings/raft_addresses.hpp"

namespace orchestrator::doctor {

namespace asio = boost::asio;
namespace json = boost::json;
using http::NodeAddress;

namespace {

// Certificates are not verified: that of this machine's server seldom names the loopback address, and other nodes are
// told nothing secret.
http::LeaderAnswer exchange(const Configuration& configuration, const NodeAddress& address, http::Question question,
                            std::chrono::seconds timeout, const std::string& unix_socket = {}) {
  asio::io_context context;
  http::LeaderAnswer answer =
      http::NoAnswer{http::NoAnswer::Outcome::unknown, fmt::format("no answer within {} s", timeout.count())};
  auto options = leader_client_options(configuration);
  options.tls.verification = http::ServerVerification::skipped;
  options.unix_socket = unix_socket;
  auto client = http::LeaderClient::make(context.get_executor(), std::move(options));
  if (!client) {
    return http::NoAnswer{http::NoAnswer::Outcome::not_done, client.error().message()};
  }
  asio::co_spawn(context, http::ask_below_prefix(**client, address, std::move(question), configuration.http.url_prefix),
                 [&](const std::exception_ptr& thrown, http::PrefixedAnswer given) {
                   if (!thrown) answer = std::move(given.answer);
                 });
  context.run_for(timeout);
  return answer;
}

NodeAddress own_address(const Configuration& configuration) {
  NodeAddress address;
  if (!configuration.http.listen_socket.empty()) {
    address.host = "localhost";
    return address;
  }
  address.scheme = configuration.api_tls.use_ssl ? NodeAddress::Scheme::https : NodeAddress::Scheme::http;
  const auto listened = parse_listen_address(configuration.http.listen_address);
  const bool everywhere = !listened || listened->host.empty() || listened->host == "0.0.0.0" || listened->host == "::";
  address.host = everywhere ? "127.0.0.1" : listened->host;
  address.port = listened ? listened->port : std::uint16_t{3000};
  return address;
}

http::Question question_for(const Configuration& configuration, const std::string& path) {
  http::Question question;
  question.target = configuration.http.url_prefix + path;
  question.effect = http::Effect::reads;
  return question;
}

}  // namespace

ServerAnswer ask_server(const Configuration& configuration, const std::string& path, std::chrono::seconds timeout) {
  const auto address = own_address(configuration);
  const auto& socket = configuration.http.listen_socket;
  // A configuration that was copied from another machine may name that machine in ListenAddress.
  auto question = is_local_host(address.host)
                      ? member_question(configuration, path, std::chrono::steady_clock::time_point::max())
                      : question_for(configuration, path);
  const auto answer = exchange(configuration, address, std::move(question), timeout, socket);
  const auto* response = std::get_if<http::Response>(&answer);
  if (response == nullptr) {
    return {0, nullptr,
            fmt::format("no answer at {}: {}", socket.empty() ? address.authority() : socket,
                        std::get<http::NoAnswer>(answer).cause)};
  }
  auto body = net::parse_json(response->body);
  ServerAnswer result{response->status, body ? std::move(*body) : json::value(), ""};
  if (response->status != 200 || !body) {
    const auto message = client::text_at(result.body, "Message");
    result.error = message.empty() ? fmt::format("{} answers {} with status {} and no JSON", address.authority(), path,
                                                 response->status)
                                   : message;
  }
  return result;
}

http::LeaderAnswer ask_other_node(const Configuration& configuration, const NodeAddress& address,
                                  const std::string& path) {
  return exchange(configuration, address, question_for(configuration, path), usual_timeout);
}

void OwnServer::send(std::shared_ptr<client::Exchange> call) {
  const auto answer = ask_server(configuration_, "/api/" + call->request.path_below_api(), timeout_);
  if (answer.body.is_null()) {
    call->outcome = client::HttpFailure{answer.error};
  } else {
    call->outcome = client::HttpAnswer{static_cast<int>(answer.status), "", json::serialize(answer.body)};
  }
}

}  // namespace orchestrator::doctor
