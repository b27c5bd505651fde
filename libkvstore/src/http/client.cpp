// An HTTP client of one server that keeps its connections.
#include "http/client.hpp"

#include <boost/asio/cancellation_type.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <chrono>
#include <utility>

namespace kvstore::http_client {
namespace {

namespace asio = boost::asio;
using asio::awaitable;

using net::ConnectError;
using net::ExchangeError;
using net::HttpConnection;
using net::HttpResponse;

// A cancelled exchange ends like one whose connection broke: the caller shall see the cancellation instead.
awaitable<void> throw_if_cancelled() {
  const auto state = co_await asio::this_coro::cancellation_state;
  if (state.cancelled() != asio::cancellation_type::none) {
    throw boost::system::system_error(asio::error::operation_aborted);
  }
}

Error describe(const ConnectError& error, const std::string& host) {
  const std::string why = error.code.message();
  switch (error.stage) {
    case ConnectError::Stage::resolving:
      if (error.is_timeout()) return make_error(Errc::timeout, "host name '" + host + "' was not looked up in time");
      return make_error(Errc::connection_failed, "host name '" + host + "': " + why);
    case ConnectError::Stage::connecting:
      if (error.is_timeout()) return make_error(Errc::timeout, "not connected in time");
      return make_error(Errc::connection_failed, "cannot connect: " + why);
    case ConnectError::Stage::securing:
      break;
  }
  if (error.is_timeout()) return make_error(Errc::timeout, "no TLS handshake in time");
  if (error.was_cut()) return make_error(Errc::connection_failed, "TLS handshake: " + why);
  const std::string& problem = error.certificate_problem;
  return make_error(Errc::tls_failed, problem.empty() ? "TLS handshake: " + why : "certificate refused: " + problem);
}

std::string text_of(const ExchangeError& error) {
  switch (error.cause) {
    case ExchangeError::Cause::timed_out:
      return "no answer in time";
    case ExchangeError::Cause::ended:
      return "the connection ended before the answer";
    case ExchangeError::Cause::too_long:
      return "the answer is too long";
    case ExchangeError::Cause::broken:
    case ExchangeError::Cause::malformed:
      break;
  }
  return "answer not received: " + error.code.message();
}

// What it means that no complete answer came after a request was sent.
Error describe(const ExchangeError& error, Effect effect) {
  if (net::is_certificate_refusal(error.code)) return make_error(Errc::tls_failed, error.code.message());
  if (effect == Effect::write) return make_error(Errc::outcome_unknown, text_of(error));
  switch (error.cause) {
    case ExchangeError::Cause::timed_out:
      return make_error(Errc::timeout, text_of(error));
    case ExchangeError::Cause::too_long:
      return make_error(Errc::too_large, text_of(error));
    case ExchangeError::Cause::malformed:
      return make_error(Errc::protocol_error, text_of(error));
    case ExchangeError::Cause::ended:
    case ExchangeError::Cause::broken:
      break;
  }
  return make_error(Errc::connection_lost, text_of(error));
}

// One request and how it is to be answered; outlives its coroutines.
struct Exchange {
  const net::HttpRequest& request;
  Effect effect;
  std::size_t max_answer_bytes;
  Deadline deadline;
};

awaitable<Result<HttpResponse>> exchange_on(HttpConnection& connection, const Exchange& wanted) {
  auto response = co_await connection.exchange(wanted.request, wanted.max_answer_bytes, wanted.deadline);
  if (!response) co_return describe(response.error(), wanted.effect);
  co_return std::move(*response);
}

awaitable<Result<HttpResponse>> connect_and_exchange(HttpConnection& connection, const Exchange& wanted) {
  const auto failure = co_await connection.connect(wanted.deadline);
  if (failure) co_return describe(*failure, connection.server().address.host);
  co_return co_await exchange_on(connection, wanted);
}

// Counts one call while it lives, which may be longer than the client does: a call that its execution context abandons
// ends with that.
class CallSlot {
 public:
  CallSlot(std::shared_ptr<std::atomic<std::size_t>> calls, std::size_t most)
      : calls_(std::move(calls)), is_taken_(calls_->fetch_add(1) < most) {}
  CallSlot(const CallSlot&) = delete;
  CallSlot& operator=(const CallSlot&) = delete;
  ~CallSlot() { calls_->fetch_sub(1); }
  [[nodiscard]] bool is_taken() const { return is_taken_; }

 private:
  const std::shared_ptr<std::atomic<std::size_t>> calls_;
  const bool is_taken_;
};

}  // namespace

Client::Client(ClientOptions options)
    : options_(std::move(options)),
      kept_(std::make_shared<KeptConnections>(options_.max_idle_connections)),
      calls_(std::make_shared<std::atomic<std::size_t>>(0)) {}

Client::~Client() {
  kept_->close_all();
}

awaitable<Result<HttpResponse>> Client::exchange(net::HttpRequest request, Effect effect, Deadline deadline) {
  if (std::chrono::steady_clock::now() >= deadline) co_return make_error(Errc::timeout, "not sent");
  const CallSlot slot(calls_, options_.max_calls);
  if (!slot.is_taken()) {
    co_return make_error(Errc::busy, std::to_string(options_.max_calls) + " calls are in flight");
  }
  request.fields.insert(request.fields.begin(), {"Host", options_.server.address.text()});

  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  auto idle = kept_->take(executor);
  if (idle) {
    const Exchange wanted{request, effect, options_.max_answer_bytes, deadline};
    auto work = asio::co_spawn(idle->executor(), exchange_on(*idle, wanted), asio::use_awaitable);
    auto response = co_await std::move(work);
    co_await throw_if_cancelled();
    if (response && idle->is_reusable()) kept_->keep(std::move(idle));
    const bool was_closed = !response && response.error().code == make_error_code(Errc::connection_lost);
    if (!was_closed) co_return response;
  }
  co_return co_await exchange_on_new(request, effect, deadline);
}

awaitable<Result<HttpResponse>> Client::exchange_on_new(const net::HttpRequest& request, Effect effect,
                                                        Deadline deadline) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const asio::any_io_executor strand = asio::make_strand(executor);
  auto connection = std::make_unique<HttpConnection>(strand, options_.server);
  const Exchange wanted{request, effect, options_.max_answer_bytes, deadline};
  auto work = asio::co_spawn(strand, connect_and_exchange(*connection, wanted), asio::use_awaitable);
  auto response = co_await std::move(work);
  co_await throw_if_cancelled();
  if (response && connection->is_reusable()) kept_->keep(std::move(connection));
  co_return response;
}

}  // namespace kvstore::http_client
