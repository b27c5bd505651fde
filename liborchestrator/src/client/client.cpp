// Runs the blocking transport on a pool of threads.
#include "orchestrator/client.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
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

  client::HttpOutcome ask(const client::ControlRequest& request, client::HttpClient::Clock::time_point deadline) {
    if (client::HttpClient::Clock::now() >= deadline) return client::HttpFailure{"timed out waiting for other calls"};
    const auto make_request = [&](const client::Endpoint& leader) {
      return client::HttpRequest{leader, request.path_below_api(), request.body};
    };
    auto asked = client::ask_leader(http, endpoints, {deadline, client::WithoutLeader::denying_node}, make_request);
    if (!asked && !request.needs_leader) {
      asked = client::ask_leader(http, endpoints, {deadline, client::WithoutLeader::any_node}, make_request);
    }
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
  const auto deadline =
      client::HttpClient::Clock::now() + (exchange->request.takes_long ? impl_->operation_timeout : impl_->timeout);
  boost::asio::post(impl_->threads, [&impl = *impl_, exchange = std::move(exchange), deadline] {
    try {
      exchange->outcome = impl.ask(exchange->request, deadline);
    } catch (const std::exception& error) {  // no file descriptor is left, for one
      exchange->outcome = client::HttpFailure{error.what(), client::Delivery::maybe_sent};
    }
  });
}

}  // namespace orchestrator
