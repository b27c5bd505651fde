// Runs the blocking transport on a pool of threads.
#include "orchestrator/client.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstdlib>
#include <exception>

#include "client/exchange.hpp"
#include "client/leader.hpp"

namespace orchestrator {

struct Client::Impl {
  Impl(const ClientOptions& options, std::vector<client::Endpoint> nodes, client::HttpClient transport)
      : timeout(options.timeout),
        operation_timeout(options.operation_timeout),
        endpoints(std::move(nodes)),
        http(std::move(transport)),
        threads(options.concurrent_calls) {}

  [[nodiscard]] std::chrono::milliseconds timeout_of(const client::ControlRequest& request) const {
    if (request.is_rebuild && operation_timeout == ClientOptions().operation_timeout) return default_rebuild_timeout;
    return request.takes_long ? operation_timeout : timeout;
  }

  client::HttpOutcome ask(const client::Exchange& call, client::HttpClient::Clock::time_point deadline) {
    if (client::HttpClient::Clock::now() >= deadline) return client::HttpFailure{"timed out waiting for other calls"};
    const auto& request = call.request;
    const auto ask_with = [&](client::WithoutLeader fallback) {
      return client::ask_leader(http, endpoints, {deadline, fallback, call.stop}, [&](const client::Endpoint& leader) {
        return client::HttpRequest{leader, request.path_below_api(), request.body, call.stop};
      });
    };
    auto asked = ask_with(client::WithoutLeader::denying_node);
    if (!asked && !request.needs_leader) asked = ask_with(client::WithoutLeader::any_node);
    if (!asked) return client::HttpFailure{asked.error().message};
    if (auto* const failure = std::get_if<client::HttpFailure>(&asked->outcome)) {
      failure->reason.insert(0, display(asked->leader) + ": ");
    }
    return std::move(asked->outcome);
  }

  std::chrono::milliseconds timeout;
  std::chrono::milliseconds operation_timeout;
  std::vector<client::Endpoint> endpoints;
  client::HttpClient http;
  boost::asio::thread_pool threads;
};

ClientOptions ClientOptions::from_environment() {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  return {.urls = variable("ORCHESTRATOR_API"),
          .token = variable("ORCHESTRATOR_TOKEN"),
          .user = variable("ORCHESTRATOR_AUTH_USER"),
          .password = variable("ORCHESTRATOR_AUTH_PASSWORD"),
          .ca_file = variable("ORCHESTRATOR_CA_FILE"),
          .certificate_file = variable("ORCHESTRATOR_CERT_FILE"),
          .key_file = variable("ORCHESTRATOR_KEY_FILE")};
}

ControlResult<std::unique_ptr<Client>> Client::create(const ClientOptions& options) {
  const auto invalid = [](std::string message) {
    return ControlError{ControlErrc::invalid_argument, std::move(message)};
  };
  for (const auto timeout : {options.timeout, options.operation_timeout}) {
    if (timeout.count() <= 0 || timeout > std::chrono::years(1))
      return invalid("a timeout must be positive and at most a year");
  }
  if (options.concurrent_calls < 1 || options.concurrent_calls > 256)
    return invalid("concurrent_calls must be 1 to 256");
  if (!client::is_one_word(options.token)) return invalid("the token must be one word");
  if (options.certificate_file.empty() && !options.key_file.empty()) return invalid("key_file needs certificate_file");
  if (options.urls.empty()) return invalid("urls is empty");
  auto endpoints = client::parse_endpoints(options.urls);
  if (!endpoints) return invalid(endpoints.error().message);
  auto http = client::HttpClient::create({.credentials = {options.user, options.password, "", options.token},
                                          .ca_file = options.ca_file,
                                          .certificate_file = options.certificate_file,
                                          .key_file = options.key_file});
  if (!http) return invalid(http.error().message);
  return std::unique_ptr<Client>(new Client(std::make_unique<Impl>(options, std::move(*endpoints), std::move(*http))));
}

Client::Client(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Client::~Client() {
  impl_->threads.join();
}

void Client::send(std::shared_ptr<client::Exchange> exchange) {
  const auto deadline = client::HttpClient::Clock::now() + impl_->timeout_of(exchange->request);
  boost::asio::post(impl_->threads, [&impl = *impl_, exchange = std::move(exchange), deadline] {
    try {
      exchange->outcome = impl.ask(*exchange, deadline);
    } catch (const std::exception& error) {  // no file descriptor is left, for one
      exchange->outcome = client::HttpFailure{error.what(), client::Delivery::maybe_sent};
    }
  });
}

}  // namespace orchestrator
