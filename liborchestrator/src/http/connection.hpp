// One client's connection: reads requests in order, has them answered, writes the answers.
#pragma once

#include <poll.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/basic_stream.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/stream_traits.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/ssl/ssl_stream.hpp>
#include <chrono>
#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "http/request_reader.hpp"
#include "http/response_text.hpp"
#include "http/server.hpp"
#include "http/socket_owner.hpp"
#include "http/tls.hpp"

namespace orchestrator::http {

using PlainStream = boost::beast::tcp_stream;
using LocalStream = boost::beast::basic_stream<boost::asio::local::stream_protocol>;
using TlsStream = boost::beast::ssl_stream<boost::beast::tcp_stream>;

// What all connections of a server share.
struct Site {
  ServerOptions options;
  RequestHandler handler;
  std::shared_ptr<boost::asio::ssl::context> tls;
  std::string tls_stamp;  // of the files that were last read
  bool stopping = false;  // no further requests
  mutable std::size_t pending_body_bytes = 0;
  mutable std::size_t pending_answer_bytes = 0;
};

// One request's share of a sum of Site, which must outlive it.
class Reservation {
 public:
  Reservation(std::size_t& sum, std::size_t limit) : sum_(sum), limit_(limit) {}
  ~Reservation() { sum_ -= bytes_; }
  Reservation(const Reservation&) = delete;
  Reservation& operator=(const Reservation&) = delete;

  // At most once. False when there is no room.
  [[nodiscard]] bool take(std::size_t bytes) {
    if (sum_ + bytes > limit_) {
      return false;
    }
    bytes_ = bytes;
    sum_ += bytes;
    return true;
  }

 private:
  std::size_t& sum_;
  std::size_t limit_;
  std::size_t bytes_ = 0;
};

// What the server knows of a connection whatever carries it.
class Connection {
 public:
  virtual ~Connection() = default;
  // Serves the client until either side has enough. The connection must outlive the coroutine.
  virtual boost::asio::awaitable<void> run() = 0;
  virtual void close() noexcept = 0;

  // What a server that stops may do with it.
  enum class Occupation : std::uint8_t {
    fresh,      // it has not asked yet; who has just connected is about to
    busy,       // a request has begun to arrive, or its answer is not yet written
    answering,  // the handler has the request
    idle,       // between requests
  };
  [[nodiscard]] virtual Occupation occupation() noexcept = 0;
  [[nodiscard]] boost::asio::cancellation_signal& cancellation() noexcept { return cancellation_; }

  // Since when the client has owed a request or the rest of one; nothing while the server has the turn. For a
  // connection between requests the time lies in the future at first.
  std::optional<std::chrono::steady_clock::time_point> stalled_since = std::chrono::steady_clock::now();

 protected:
  Occupation occupation_ = Occupation::fresh;

 private:
  boost::asio::cancellation_signal cancellation_;
};

template <class Stream>
class StreamConnection final : public Connection, public std::enable_shared_from_this<StreamConnection<Stream>> {
 public:
  StreamConnection(std::shared_ptr<const Site> site, Stream stream, std::string peer_address)
      : site_(std::move(site)), stream_(std::move(stream)) {
    peer_.address = std::move(peer_address);
    peer_.user = peer_user(lowest().socket());
  }

  boost::asio::awaitable<void> run() override {
    peer_.is_there = [connection = this->weak_from_this()] {
      const auto held = connection.lock();
      return held && held->peer_is_there();
    };
    const bool ready = co_await begin();
    bool more = ready;
    while (more) {
      more = co_await serve_one();
    }
    if (ready) {
      co_await end();
    }
    close();
  }

  void close() noexcept override {
    boost::system::error_code ignored;
    auto& socket = lowest().socket();
    socket.shutdown(boost::asio::socket_base::shutdown_both, ignored);
    lowest().close();
  }

  // What has arrived and was not read yet counts, too.
  [[nodiscard]] Occupation occupation() noexcept override {
    boost::system::error_code ignored;
    const bool has_more = buffer_.size() > 0 || lowest().socket().available(ignored) > 0;
    return occupation_ == Occupation::idle && has_more ? Occupation::busy : occupation_;
  }

 private:
  static constexpr bool is_tls = std::is_same_v<Stream, TlsStream>;
  static constexpr std::size_t piece_bytes = 64 * 1024;
  static constexpr std::chrono::seconds farewell_time{2};
  static constexpr auto as_tuple_ = boost::asio::as_tuple(boost::asio::use_awaitable);

  // What came of reading one request: it, the answer that refuses it, or neither when the connection ended.
  struct Arrival {
    std::optional<Request> request;
    std::optional<Response> refusal;
  };

  [[nodiscard]] const Limits& limits() const noexcept { return site_->options.limits; }
  [[nodiscard]] auto& lowest() noexcept { return boost::beast::get_lowest_layer(stream_); }

  // Also when there are bytes that nobody has read yet. Source: poll(2).
  bool peer_is_there() noexcept {
    pollfd asked{lowest().socket().native_handle(), POLLRDHUP, 0};
    return asked.fd >= 0 && ::poll(&asked, 1, 0) == 0;
  }

  boost::asio::awaitable<bool> begin() {
    if constexpr (is_tls) {
      lowest().expires_after(limits().header_time);
      const auto [code] = co_await stream_.async_handshake(boost::asio::ssl::stream_base::server, as_tuple_);
      if (code) {
        site_->options.log("TLS handshake with " + peer_.address + " failed: " + code.message());
        co_return false;
      }
      peer_.transport = Peer::Transport::tls;
      peer_.organizational_units = organizational_units(stream_.native_handle());
    }
    co_return true;
  }

  // False when the connection is to be closed.
  boost::asio::awaitable<bool> serve_one() {
    const bool arrived = co_await wait_for_request();
    if (!arrived) {
      co_return false;
    }
    occupation_ = Occupation::busy;
    RequestParser parser;
    parser.header_limit(static_cast<std::uint32_t>(limits().header_bytes));
    parser.body_limit(limits().body_bytes);
    Reservation reservation(site_->pending_body_bytes, limits().pending_body_bytes);
    stalled_since = std::chrono::steady_clock::now();
    auto arrival = co_await read_request(parser, reservation);
    if (!arrival.request && !arrival.refusal) {
      co_return false;
    }
    const auto& message = parser.get();
    const auto keep_alive = message.version() < 11 ? KeepAlive::yes_for_http_1_0 : KeepAlive::yes;
    const bool head_only = message.method() == boost::beast::http::verb::head;
    const bool client_stays = message.keep_alive();
    if (arrival.refusal) {
      const auto answer = std::move(*arrival.refusal);
      co_await write(answer, KeepAlive::no, head_only);
      co_await drain();
      co_return false;
    }
    lowest().expires_never();
    auto request = std::move(*arrival.request);
    occupation_ = Occupation::answering;
    stalled_since.reset();
    Request credentials;  // for an event stream
    if (request.headers.find("Authorization") || request.headers.find("Cookie")) {
      credentials = {request.method, request.target, request.path, {}, request.headers, request.host, {}, request.peer};
    }
    auto response = co_await answer_to(std::move(request));
    occupation_ = Occupation::busy;
    Reservation room(site_->pending_answer_bytes, limits().pending_answer_bytes);
    if (response.is_repeatable && response.body.size() > limits().small_answer_bytes &&
        !room.take(std::min(response.body.size(), limits().pending_answer_bytes))) {
      std::string().swap(response.body);  // an assignment would keep the memory
      response =
          text_response(503, "503 other clients have not yet read " +
                                 std::to_string(limits().pending_answer_bytes >> 20U) + " MiB of answers; try again");
      response.headers.add("Retry-After", "1");
    }
    if (site_->options.events && is_event_stream(response) && !head_only) {
      occupation_ = Occupation::idle;
      co_await write_events(response, credentials);
      co_return false;
    }
    const bool stays = client_stays && !site_->stopping;
    const bool written = co_await write(response, stays ? keep_alive : KeepAlive::no, head_only);
    occupation_ = Occupation::idle;
    stalled_since = std::chrono::steady_clock::now() + limits().header_time;
    // A server that began to stop during the write has closed its idle connections already.
    const bool goes_on = written && stays && !site_->stopping;
    co_return goes_on;
  }

  // Waits for a request's first byte, longer between requests than for the first one.
  boost::asio::awaitable<bool> wait_for_request() {
    if (buffer_.size() > 0) {
      co_return true;
    }
    lowest().expires_after(occupation_ == Occupation::idle ? limits().idle_time : limits().header_time);
    const auto space = buffer_.prepare(4096);
    const auto [code, size] = co_await stream_.async_read_some(space, as_tuple_);
    if (code) {
      co_return false;
    }
    buffer_.commit(size);
    co_return true;
  }

  // Nothing when the body may be read.
  std::optional<Response> refusal_of_body(Admission admission, RequestParser& parser, Reservation& reservation) {
    if (admission.refusal) {
      return std::move(admission.refusal);
    }
    const auto most = admission.is_trusted ? limits().body_bytes : limits().small_body_bytes;
    const auto size = parser.content_length().value_or(most);
    if (size > most) {
      return text_response(413, "413 request body too large");
    }
    parser.body_limit(most);
    if (size > limits().small_body_bytes && !reservation.take(size)) {
      return text_response(503, "503 too many request bodies are pending; try again");
    }
    return std::nullopt;
  }

  // The references point into the caller's frame.
  boost::asio::awaitable<Arrival> read_request(RequestParser& parser, Reservation& reservation) {
    Arrival arrival;
    lowest().expires_after(limits().header_time);
    const auto [head_code, head_size] =
        co_await boost::beast::http::async_read_header(stream_, buffer_, parser, as_tuple_);
    arrival.refusal = head_code ? refusal_of_read(head_code, parser) : refusal_of_head(parser, limits());
    if (head_code || arrival.refusal) {
      co_return arrival;
    }
    // Taken now, because Beast adds the fields of a trailer to those of the header, and a proxy that passes trailers on
    // vouches for none of them. RFC 9110, section 6.5.1, forbids to merge them.
    auto request = request_of_head(parser.get(), peer_);
    if (!request) {
      arrival.refusal = text_response(400, "400 bad request: malformed target");
      co_return arrival;
    }
    if (!parser.is_done()) {
      Admission admission{.is_trusted = true};
      if (site_->options.admit) {
        const Request& head = *request;
        admission = co_await site_->options.admit(head);
      }
      arrival.refusal = refusal_of_body(std::move(admission), parser, reservation);
    }
    if (arrival.refusal) {
      co_return arrival;
    }
    lowest().expires_after(limits().body_time);
    if (!parser.is_done() && expects_continue(parser.get())) {
      const auto go_on = boost::asio::buffer(std::string_view("HTTP/1.1 100 Continue\r\n\r\n"));
      co_await boost::asio::async_write(stream_, go_on, as_tuple_);
    }
    const auto [body_code, body_size] = co_await boost::beast::http::async_read(stream_, buffer_, parser, as_tuple_);
    if (body_code) {
      arrival.refusal = refusal_of_read(body_code, parser);
      co_return arrival;
    }
    request->body = std::move(parser.get().body());
    arrival.request = std::move(request);
    co_return arrival;
  }

  boost::asio::awaitable<Response> answer_to(Request request) {
    std::optional<Response> failed;
    try {
      auto response = co_await site_->handler(std::move(request));
      co_return response;
    } catch (const boost::system::system_error&) {
      throw;  // cancelled: the server stops
    } catch (const std::exception& error) {
      site_->options.log(std::string("HTTP handler failed: ") + error.what());
      failed = text_response(500, "500 internal server error");
    }
    co_return std::move(*failed);
  }

  // Writes piece by piece, each within the stall time. False when the client is gone or too slow.
  boost::asio::awaitable<bool> write(const Response& response, KeepAlive keep_alive, bool head_only) {
    const HeadOptions options{keep_alive, site_->options.name, std::chrono::system_clock::now()};
    auto first = response_head(response, options);
    std::string_view rest = head_only ? std::string_view() : std::string_view(response.body);
    const auto with_head = std::min(rest.size(), piece_bytes);
    first += rest.substr(0, with_head);
    rest.remove_prefix(with_head);
    std::string_view piece = first;
    while (!piece.empty()) {
      lowest().expires_after(limits().stall_time);
      const auto bytes = boost::asio::buffer(piece);
      const auto [code, size] = co_await boost::asio::async_write(stream_, bytes, as_tuple_);
      if (code) {
        co_return false;
      }
      piece = rest.substr(0, piece_bytes);
      rest.remove_prefix(piece.size());
    }
    co_return true;
  }

  static bool is_event_stream(const Response& response) {
    return response.status == 200 && response.content_type == "text/event-stream";
  }

  // Until the stream ends, the client is gone, its credentials are no longer valid, or the server stops.
  boost::asio::awaitable<void> write_events(const Response& response, const Request& credentials) {
    const auto more = site_->options.events(response, peer_);
    const HeadOptions options{KeepAlive::no, site_->options.name, std::chrono::system_clock::now(),
                              BodyEnd::with_connection};
    std::optional<std::string> piece = response_head(response, options) + response.body;
    while (piece && !site_->stopping) {
      lowest().expires_after(limits().stall_time);
      const auto bytes = boost::asio::buffer(*piece);
      const auto [code, size] = co_await boost::asio::async_write(stream_, bytes, as_tuple_);
      if (code) {
        co_return;
      }
      lowest().expires_never();
      piece = co_await more();
      if (!credentials.path.empty() && site_->options.admit && !site_->stopping) {
        const auto admission = co_await site_->options.admit(credentials);
        if (admission.refusal) {
          co_return;
        }
      }
    }
  }

  // Takes what the client still sends, for a short time and no more than a few times the largest body, so that closing
  // does not reset the connection before the client has read the answer.
  boost::asio::awaitable<void> drain() {
    boost::system::error_code ignored;
    if constexpr (!is_tls) {
      lowest().socket().shutdown(boost::asio::socket_base::shutdown_send, ignored);
    }
    lowest().expires_after(farewell_time);
    std::string waste(piece_bytes, '\0');
    for (std::size_t taken = 0; taken < 16 * limits().body_bytes;) {
      const auto space = boost::asio::buffer(waste);
      const auto [code, size] = co_await stream_.async_read_some(space, as_tuple_);
      if (code) {
        break;
      }
      taken += size;
    }
  }

  boost::asio::awaitable<void> end() {
    if constexpr (is_tls) {
      lowest().expires_after(farewell_time);
      co_await stream_.async_shutdown(as_tuple_);
    }
    co_return;
  }

  std::shared_ptr<const Site> site_;
  Stream stream_;
  Peer peer_;
  boost::beast::flat_buffer buffer_{128 * 1024};
};

}  // namespace orchestrator::http
