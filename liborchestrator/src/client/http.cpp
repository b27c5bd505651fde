// Requests over orchestrator::net, each in a coroutine.
#include "client/http.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <mutex>
#include <span>
#include <thread>

#include "net/http_connection.hpp"
#include "net/json_memory.hpp"
#include "shared/http_encoding.hpp"

namespace orchestrator::client {
namespace {

namespace asio = boost::asio;
using Stage = net::ConnectError::Stage;
using Cause = net::ExchangeError::Cause;

constexpr std::size_t longest_backup = std::uint64_t{2} << 30U;
constexpr std::size_t longest_answer = std::uint64_t{256} << 20U;  // all-instances takes about 3 KB for a server
constexpr std::array retry_pauses{std::chrono::milliseconds(100), std::chrono::milliseconds(200),
                                  std::chrono::milliseconds(500), std::chrono::milliseconds(1000)};
constexpr std::chrono::seconds longest_rest{20};  // a node closes an idle connection after a minute
constexpr std::chrono::seconds liveness_interval{2};
constexpr std::chrono::seconds longest_silence{8};  // of a node's host, which acknowledges keepalive probes

struct Attempt {
  net::HttpServer server;
  net::HttpRequest message;
  HttpOutcome outcome = HttpFailure{"another answer came first", Delivery::maybe_sent};
};

using Connection = std::unique_ptr<net::HttpConnection>;

// A connection belongs to the loop that has made it, so they are kept together.
struct Line {
  asio::io_context loop{1};
  Connection idle;
  std::string origin;
  HttpClient::Clock::time_point used_at;
};

std::string origin_of(const net::HttpServer& server) {
  return (server.tls ? "tls " : "") + server.address.text();
}

net::HttpRequest make_message(const HttpRequest& request, const Credentials& credentials) {
  net::HttpRequest message{.target = request.endpoint.base_path + "/" + request.path};
  message.set("Host", request.endpoint.authority);
  message.set("User-Agent", "orchestrator-client");
  message.set("Accept", "application/json");
  if (!request.body.empty()) {
    message.method = "POST";
    message.body = request.body;
    message.set("Content-Type", "application/json");
  }
  const bool own = !credentials.user.empty();
  const std::string& user = own ? credentials.user : request.endpoint.user;
  const std::string& password = own ? credentials.password : request.endpoint.password;
  if (!user.empty()) message.set("Authorization", basic_authorization(user, password));
  if (!credentials.token.empty()) message.set("Authorization", "Bearer " + credentials.token);
  if (!credentials.header.empty()) {
    const std::size_t colon = credentials.header.find(':');
    std::string_view value = std::string_view(credentials.header).substr(colon + 1);
    value.remove_prefix(std::min(value.find_first_not_of(" \t"), value.size()));
    message.set(credentials.header.substr(0, colon), std::string(value));
  }
  return message;
}

HttpFailure failure_of(const net::ConnectError& error, const std::string& host) {
  const std::string why = error.code.message();
  switch (error.stage) {
    case Stage::resolving:
      if (error.is_timeout()) return {"the name look-up took too long", Delivery::not_sent, true};
      return {"cannot resolve '" + host + "': " + why, Delivery::not_sent,
              error.code == asio::error::host_not_found_try_again};
    case Stage::connecting:
      if (error.is_timeout()) return {"connecting took too long", Delivery::not_sent, true};
      return {why, Delivery::not_sent, error.code != asio::error::access_denied};
    case Stage::securing:
      break;
  }
  if (error.is_timeout()) return {.reason = "TLS: the handshake took too long", .may_pass = true, .is_slow = true};
  const std::string& problem = error.certificate_problem;
  if (problem.empty()) return {"TLS: " + why, Delivery::not_sent};
  return {.reason = "TLS: " + why + " (" + problem + ")", .mismatch = TlsMismatch::untrusted_certificate};
}

std::string reason_of(const net::ExchangeError& error) {
  // A broken pipe explains more than the end of the connection that follows it.
  if (error.not_sent && error.cause != Cause::timed_out) return error.not_sent.message();
  switch (error.cause) {
    case Cause::timed_out:
      return "no answer in time";
    case Cause::ended:
      return "the connection was closed before the answer was complete";
    case Cause::too_long:
      return "the answer is too long";
    case Cause::malformed:
      return "the answer is not HTTP: " + error.code.message();
    case Cause::broken:
      break;
  }
  return error.code.message();
}

// Sends only a handshake, so the certificate need not be checked.
asio::awaitable<bool> accepts_tls(net::HttpServer server, net::Deadline deadline) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  server.check = net::CertificateCheck::none;
  server.tls = net::make_tls_context({.check = server.check}).value();
  net::HttpConnection connection(executor, server);
  const net::Deadline limit = std::min(deadline, HttpClient::Clock::now() + std::chrono::seconds(1));
  const auto unconnected = co_await connection.connect(limit);
  co_return !unconnected;
}

// Uses the idle connection if there is one, and leaves its own there after an answer.
asio::awaitable<void> exchange(Attempt& attempt, Connection& idle, net::Deadline connect_deadline,
                               net::Deadline deadline) {
  auto connection = std::move(idle);
  const bool is_reused = connection != nullptr;
  if (!is_reused) {
    const asio::any_io_executor executor = co_await asio::this_coro::executor;
    connection = std::make_unique<net::HttpConnection>(executor, attempt.server);
    const auto unconnected = co_await connection->connect(connect_deadline);
    if (unconnected) {
      attempt.outcome = failure_of(*unconnected, attempt.server.address.host);
      co_return;
    }
  }
  const auto limit = attempt.message.target.ends_with("/raft-backup") ? longest_backup : longest_answer;
  auto answer = co_await connection->exchange(attempt.message, limit, deadline);
  if (!answer && is_reused && (answer.error().cause == Cause::ended || answer.error().cause == Cause::broken)) {
    attempt.outcome = HttpFailure{reason_of(answer.error()), Delivery::not_sent, true};  // it may be repeated
    co_return;
  }
  // The programs parse the answers themselves.
  if (answer && !net::json_fits_in_memory(answer->body)) {
    attempt.outcome = HttpFailure{net::json_too_dense().message(), Delivery::maybe_sent};
    co_return;
  }
  if (answer) {
    attempt.outcome = HttpAnswer{static_cast<int>(answer->status), std::move(answer->reason), std::move(answer->body)};
    if (connection->is_reusable()) idle = std::move(connection);
    co_return;
  }
  attempt.outcome = HttpFailure{.reason = reason_of(answer.error()),
                                .delivery = Delivery::maybe_sent,
                                .is_slow = answer.error().cause == Cause::timed_out};
  if (attempt.server.tls || answer.error().cause == Cause::timed_out) co_return;
  // A node with UseSSL closes a plain connection without an answer.
  if (co_await accepts_tls(attempt.server, deadline)) {
    attempt.outcome = HttpFailure{"the node requires https", Delivery::maybe_sent, false, TlsMismatch::https_required};
  }
}

// The status of the answer; 0 if there is none in time.
asio::awaitable<int> status_of(Attempt check) {
  Connection unused;
  const auto deadline = HttpClient::Clock::now() + liveness_interval;
  co_await exchange(check, unused, deadline, deadline);
  const auto* const answer = std::get_if<HttpAnswer>(&check.outcome);
  co_return answer == nullptr ? 0 : answer->status;
}

// The host of a frozen process keeps its connections open, so the node is asked. The first check is that of the node.
asio::awaitable<void> await_replacement(std::function<std::vector<Attempt>()> leader_checks) {
  for (asio::steady_timer timer(co_await asio::this_coro::executor);;) {
    timer.expires_after(liveness_interval);
    co_await timer.async_wait(asio::use_awaitable);
    const auto checks = leader_checks();
    if (co_await status_of(checks.front()) != 0) continue;
    for (const auto& other : std::span(checks).subspan(1)) {
      if (co_await status_of(other) == 200) co_return;
    }
  }
}

std::string message_of(const std::exception_ptr& problem) {
  try {
    std::rethrow_exception(problem);
  } catch (const std::exception& exception) {
    return exception.what();
  } catch (...) {
    return "unknown exception";
  }
}

}  // namespace

struct HttpClient::State {
  Credentials credentials;
  net::CertificateCheck check = net::CertificateCheck::required;
  std::shared_ptr<asio::ssl::context> tls;
  std::once_flag tls_is_ready;
  std::string socket_path;
  std::mutex lines_mutex;
  std::vector<std::unique_ptr<Line>> lines;

  // With an open connection to the server, if one is idle.
  std::unique_ptr<Line> take_line(const net::HttpServer& server) {
    const std::scoped_lock lock(lines_mutex);
    const auto now = Clock::now();
    std::erase_if(lines, [&](const auto& line) { return now - line->used_at > longest_rest; });
    const auto found = std::ranges::find(lines, origin_of(server), &Line::origin);
    if (found == lines.end()) return std::make_unique<Line>();
    auto line = std::move(*found);
    lines.erase(found);
    if (!line->idle->is_reusable()) line->idle.reset();
    line->loop.restart();
    return line;
  }

  void keep_line(std::unique_ptr<Line> line) {
    line->origin = origin_of(line->idle->server());
    line->used_at = Clock::now();
    const std::scoped_lock lock(lines_mutex);
    lines.push_back(std::move(line));
  }

  // Reading the system's authorities takes longer than most requests, so it is put off until one of them uses https.
  std::shared_ptr<asio::ssl::context> tls_context() {
    std::call_once(tls_is_ready, [this] {
      if (!tls) tls = net::make_tls_context({.check = check}).value();
    });
    return tls;
  }

  Attempt attempt_of(const HttpRequest& request) {
    const Endpoint& endpoint = request.endpoint;
    net::HttpServer server{.address = {endpoint.host, endpoint.port}, .check = check, .socket_path = socket_path};
    server.vanished_after = longest_silence;
    if (endpoint.scheme == Scheme::https) server.tls = tls_context();
    return {std::move(server), make_message(request, credentials)};
  }

  std::vector<Attempt> leader_checks(const HttpRequest& request) {
    std::vector checks{attempt_of({request.endpoint, "leader-check"})};
    for (const auto& node : request.other_nodes) checks.push_back(attempt_of({node, "leader-check"}));
    return checks;
  }

  // Ends when all requests have their outcome, or one has an answer that is enough.
  std::vector<HttpOutcome> ask(const std::vector<HttpRequest>& requests, net::Deadline connect_deadline,
                               net::Deadline deadline, const std::function<bool(const HttpAnswer&)>& is_enough) {
    std::vector<Attempt> attempts;
    for (const HttpRequest& request : requests) attempts.push_back(attempt_of(request));
    asio::cancellation_signal end_of_watch;
    const bool is_race = attempts.size() > 1;
    // Destroyed first: its coroutines refer to the rest.
    auto line = is_race ? std::make_unique<Line>() : take_line(attempts.front().server);
    if (!requests.front().is_repeatable) line->idle.reset();
    auto& loop = line->loop;
    bool is_replaced = false;
    if (const auto& request = requests.front(); !request.other_nodes.empty()) {
      const auto on_end = [&](const std::exception_ptr& canceled) {
        is_replaced = !canceled;
        if (is_replaced) loop.stop();
      };
      asio::co_spawn(loop, await_replacement([&] { return leader_checks(request); }),
                     asio::bind_cancellation_slot(end_of_watch.slot(), on_end));
    }
    for (Attempt& attempt : attempts) {
      const auto finished = [&](const std::exception_ptr& problem) {
        if (problem) attempt.outcome = HttpFailure{message_of(problem), Delivery::maybe_sent};
        const auto* answer = std::get_if<HttpAnswer>(&attempt.outcome);
        if (is_race && answer != nullptr && is_enough(*answer)) loop.stop();
        end_of_watch.emit(asio::cancellation_type::terminal);
      };
      asio::co_spawn(loop, exchange(attempt, line->idle, connect_deadline, deadline), finished);
    }
    {
      const std::stop_callback on_stop(requests.front().stop, [&loop] { loop.stop(); });
      loop.run();
    }
    if (is_replaced) return {HttpFailure{"it has stopped answering, and another node leads", Delivery::maybe_sent}};
    if (!is_race && line->idle && !requests.front().stop.stop_requested()) keep_line(std::move(line));
    std::vector<HttpOutcome> outcomes;
    for (Attempt& attempt : attempts) outcomes.push_back(std::move(attempt.outcome));
    return outcomes;
  }
};

HttpClient::HttpClient(std::unique_ptr<State> state) : state_(std::move(state)) {}
HttpClient::HttpClient(HttpClient&&) noexcept = default;
HttpClient& HttpClient::operator=(HttpClient&&) noexcept = default;
HttpClient::~HttpClient() = default;

ControlResult<HttpClient> HttpClient::create(const HttpOptions& options) {
  auto state = std::make_unique<State>();
  state->credentials = options.credentials;
  state->socket_path = options.socket_path;
  const bool verifies = options.verifies_certificate;
  if (!verifies) state->check = net::CertificateCheck::none;
  if (options.ca_file.empty() && options.ca_text.empty() && options.certificate_file.empty() &&
      options.key_file.empty()) {
    return HttpClient(std::move(state));
  }
  auto tls = net::make_tls_context({.check = state->check,
                                    .ca_file = verifies ? options.ca_file : std::string(),
                                    .certificate_file = options.certificate_file,
                                    .key_file = options.key_file,
                                    .ca_text = options.ca_text});
  if (!tls) {
    const std::string what = tls.error().file == net::TlsFileError::File::key ? "the private key" : "certificates";
    return ControlError{ControlErrc::invalid_argument,
                        "Cannot read " + what + " from " + tls.error().path + ": " + tls.error().code.message()};
  }
  state->tls = std::move(*tls);
  return HttpClient(std::move(state));
}

HttpOutcome HttpClient::send(const HttpRequest& request, Clock::time_point connect_deadline,
                             Clock::time_point deadline) {
  const auto is_enough = [](const HttpAnswer&) { return true; };
  const auto give_up = std::min(connect_deadline, deadline);
  for (std::size_t tries = 0;; ++tries) {
    HttpOutcome outcome = std::move(state_->ask({request}, give_up, deadline, is_enough).front());
    const auto* failure = std::get_if<HttpFailure>(&outcome);
    if (failure == nullptr || !failure->may_pass || tries == retry_pauses.size()) return outcome;
    const auto next = Clock::now() + retry_pauses[tries];
    if (next >= give_up) return outcome;
    std::this_thread::sleep_until(next);
  }
}

std::vector<HttpOutcome> HttpClient::race(const std::vector<HttpRequest>& requests, Clock::time_point deadline,
                                          const std::function<bool(const HttpAnswer&)>& is_enough) {
  return state_->ask(requests, deadline, deadline, is_enough);
}

}  // namespace orchestrator::client
