// Runs the blocking transport on a pool of threads.
#include "orchestrator/client.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstdlib>
#include <exception>

#include "client/exchange.hpp"
#include "client/leader.hpp"
#include "client/results.hpp"
#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"
#include "shared/long_poll.hpp"

namespace orchestrator {
namespace {

bool is_header_line(const std::string& text) {
  return text.contains(':') && text.find_first_of("\r\n") == std::string::npos;
}

Control::Pending<client::HttpAnswer> get_answer(Control& control, client::ControlRequest request) {
  auto outcome = co_await client::Exchange::run(control, request);
  if (const auto* const failure = std::get_if<client::HttpFailure>(&outcome)) co_return error_of(request, *failure);
  co_return std::get<client::HttpAnswer>(std::move(outcome));
}

Control::Pending<std::string> body_of(Control::Pending<client::HttpAnswer> call) {
  CO_TRY_ASSIGN(const auto answer, co_await std::move(call));
  co_return answer.body;
}

}  // namespace

struct Client::Impl {
  using Clock = client::HttpClient::Clock;

  Impl(ClientOptions given, std::vector<client::Endpoint> nodes, client::HttpClient transport)
      : options(std::move(given)),
        endpoints(std::move(nodes)),
        http(std::move(transport)),
        threads(options.concurrent_calls) {}

  [[nodiscard]] Clock::time_point deadline_of(const client::ControlRequest& request) const {
    const bool has_default = options.operation_timeout == ClientOptions().operation_timeout;
    const std::chrono::milliseconds timeout = request.is_rebuild && has_default ? default_rebuild_timeout
                                              : request.takes_long              ? options.operation_timeout
                                                                                : options.timeout;
    return options.deadline.value_or(Clock::now() + timeout + (request.is_long_poll ? longest_wait : timeout.zero()));
  }

  // Sets the call's outcome, and returns the node that it is from.
  std::string ask(client::Exchange& call, Clock::time_point deadline) try {
    const auto& request = call.request;
    if (!options.deadline && Clock::now() >= deadline) {
      call.outcome = client::HttpFailure{"timed out waiting for other calls"};
      return {};
    }
    const client::LeaderSearch search{
        leader_node, deadline, request.needs_leader ? options.without_leader : WithoutLeader::any_node, call.stop};
    if (request.form == client::ControlRequest::Form::leader) {
      const auto leader = find_leader(http, endpoints, search);
      call.outcome = leader ? client::HttpOutcome(client::HttpAnswer{200, "OK", display(*leader)})
                            : client::HttpFailure{leader.error().message};
      return leader ? display(*leader) : "";
    }
    auto asked = ask_leader(http, endpoints, search, [&](const client::Endpoint& leader) {
      return client::HttpRequest{leader,    request.path_below_api(), request.body,
                                 call.stop, !request.changes,         request.has_id};
    });
    call.outcome = asked ? std::move(asked->outcome) : client::HttpFailure{asked.error().message};
    return asked ? display(asked->leader) : "";
  } catch (const std::exception& error) {  // for example, no file descriptor is left
    call.outcome = client::HttpFailure{error.what(), client::Delivery::maybe_sent};
    return {};
  }

  void perform(client::Exchange& call, Clock::time_point deadline) {
    const auto node = ask(call, deadline);
    if (options.trace) options.trace({node, !call.request.body.empty(), call.request.changes, call.outcome});
    if (auto* const failure = std::get_if<client::HttpFailure>(&call.outcome); failure != nullptr && !node.empty()) {
      failure->reason.insert(0, node + ": ");
    }
  }

  const pid_t process = ::getpid();
  ClientOptions options;
  std::vector<client::Endpoint> endpoints;
  client::HttpClient http;
  client::KnownLeader leader_node;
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
  if (!is_one_word(options.token)) return invalid("the token must be one word");
  if (!options.header.empty() && !is_header_line(options.header))
    return invalid("header must be one line, Name: value");
  if (options.certificate_file.empty() && !options.key_file.empty()) return invalid("key_file needs certificate_file");
  TRY_ASSIGN(auto endpoints, client::parse_endpoints(options.urls));
  if (!options.only_node.empty()) {
    const auto node = std::ranges::find(endpoints, options.only_node, client::display);
    if (node == endpoints.end()) return invalid("only_node is not one of the URLs");
    endpoints = {client::Endpoint(*node)};
  }
  TRY_ASSIGN(auto http,
             client::HttpClient::create({.credentials = {options.user, options.password, options.header, options.token},
                                         .socket_path = options.socket_path,
                                         .verifies_certificate = options.verifies_certificate,
                                         .ca_file = options.ca_file,
                                         .certificate_file = options.certificate_file,
                                         .key_file = options.key_file,
                                         .ca_text = options.ca_text}));
  return std::unique_ptr<Client>(new Client(std::make_unique<Impl>(options, std::move(endpoints), std::move(http))));
}

Client::Client(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

// A forked child has none of the threads, so it must not wait for them.
Client::~Client() {
  if (impl_->process != ::getpid()) {
    std::ignore = impl_.release();
    return;
  }
  impl_->threads.join();
}

Control::Pending<std::string> Client::leader() {
  return body_of(get_answer(*this, {.form = client::ControlRequest::Form::leader}));
}

Control::Pending<client::HttpAnswer> Client::get(std::string_view route) {
  return get_answer(*this, {.path = percent_encode_target(route),
                            .changes = true,
                            .takes_long = true,
                            .api = client::ControlRequest::Api::legacy,
                            .has_id = route.contains("report=true") && route.contains("&id=")});
}

void Client::send(std::shared_ptr<client::Exchange> exchange) {
  if (impl_->process != ::getpid()) {
    exchange->outcome = client::HttpFailure{"this Client was created before fork(); create another one in the child"};
    return;
  }
  const auto deadline = impl_->deadline_of(exchange->request);
  boost::asio::post(impl_->threads,
                    [&impl = *impl_, exchange = std::move(exchange), deadline] { impl.perform(*exchange, deadline); });
}

}  // namespace orchestrator
