// One connection of an HTTP/1.1 client, in the clear or with TLS.
#include "net/http_connection.hpp"

#include <sys/socket.h>

#include <array>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/basic_stream.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cerrno>
#include <utility>

#include "net/as_result.hpp"

namespace orchestrator::net {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using asio::awaitable;
using asio::ip::tcp;
using boost::system::error_code;
using Stream = beast::basic_stream<asio::generic::stream_protocol>;
using Parser = http::response_parser<http::string_body>;
using Cause = ExchangeError::Cause;

constexpr std::uint32_t max_header_bytes = 64 * 1024;
constexpr std::size_t piece_bytes = 64 * 1024;
// A body up to this size leaves in one piece with the header.
constexpr std::size_t small_body_bytes = 16 * 1024;

bool is_timeout(const error_code& error) {
  return error == beast::error::timeout || error == asio::error::timed_out;
}

// Header and, if it is small, body. A request without a body says so where a body could be expected: RFC 9110, section
// 8.6.
std::string first_piece(const HttpRequest& request) {
  std::string text = request.method + " " + request.target + " HTTP/1.1\r\n";
  for (const HttpField& field : request.fields) text += field.name + ": " + field.value + "\r\n";
  if (!request.body.empty() || request.method == "POST" || request.method == "PUT") {
    text += "Content-Length: " + std::to_string(request.body.size()) + "\r\n";
  }
  text += "\r\n";
  if (request.body.size() <= small_body_bytes) text += request.body;
  return text;
}

Cause cause_of(const error_code& error) {
  if (is_timeout(error)) return Cause::timed_out;
  if (error == http::error::end_of_stream || error == http::error::partial_message || error == asio::error::eof ||
      error == asio::ssl::error::stream_truncated) {
    return Cause::ended;
  }
  if (error == http::error::body_limit || error == http::error::header_limit) return Cause::too_long;
  return error.category() == http::make_error_code(http::error::bad_version).category() ? Cause::malformed
                                                                                        : Cause::broken;
}

HttpResponse response_of(const Parser::value_type& head) {
  HttpResponse response{.status = head.result_int(), .reason = std::string(head.reason())};
  for (const auto& field : head) {
    response.fields.push_back({std::string(field.name_string()), std::string(field.value())});
  }
  return response;
}

}  // namespace

void HttpRequest::set(std::string name, std::string value) {
  std::erase_if(fields, [&name](const HttpField& field) { return beast::iequals(field.name, name); });
  fields.push_back({std::move(name), std::move(value)});
}

const std::string* HttpResponse::find(std::string_view name) const noexcept {
  for (const HttpField& field : fields) {
    if (beast::iequals(field.name, name)) return &field.value;
  }
  return nullptr;
}

bool ConnectError::is_timeout() const noexcept {
  return code == asio::error::timed_out;
}

bool ConnectError::was_cut() const noexcept {
  return stage == Stage::securing && (code == asio::error::eof || code == asio::error::connection_reset ||
                                      code == asio::ssl::error::stream_truncated);
}

struct HttpConnection::Impl {
  Impl(asio::any_io_executor on, HttpServer to) : executor(std::move(on)), server(std::move(to)) {}

  awaitable<std::optional<ConnectError>> open(Deadline deadline);
  awaitable<std::optional<ConnectError>> secure();
  awaitable<error_code> send(const HttpRequest& request);
  awaitable<error_code> receive_more();
  template <class IsEnough>
  awaitable<error_code> receive_until(Parser& parser, IsEnough is_enough);
  awaitable<boost::system::result<HttpResponse, error_code>> receive(const HttpRequest& request,
                                                                     std::size_t max_body_bytes);

  const asio::any_io_executor executor;
  const HttpServer server;
  std::optional<Stream> socket;                   // once connected
  std::optional<asio::ssl::stream<Stream&>> tls;  // over it
  beast::flat_buffer received;
  bool is_kept_alive = false;
};

awaitable<std::optional<ConnectError>> HttpConnection::Impl::open(Deadline deadline) {
  if (!server.socket_path.empty()) {
    if (server.socket_path.size() >= sizeof(sockaddr_un::sun_path)) {
      co_return ConnectError{ConnectStage::connecting, asio::error::name_too_long};
    }
    // Never waits: a full backlog is an error at once. Source: connect(2), EAGAIN.
    const asio::local::stream_protocol::endpoint path(server.socket_path);
    socket.emplace(executor);
    const auto [error] = co_await socket->socket().async_connect(path, as_result);
    if (error) co_return ConnectError{ConnectStage::connecting, error};
    co_return std::nullopt;
  }
  HostPort address = server.address;
  constexpr auto if_gone = IfNameIsGone::fail;
  auto connected = co_await net::connect(std::move(address), deadline, if_gone);
  if (connected.error) co_return ConnectError{connected.stage, connected.error};
  error_code ignored;  // the option only saves time
  connected.socket->set_option(tcp::no_delay(true), ignored);
  if (server.vanished_after.count() > 0) watch_for_vanished_host(*connected.socket, server.vanished_after);
  socket.emplace(Stream::socket_type(std::move(*connected.socket)));
  co_return std::nullopt;
}

awaitable<std::optional<ConnectError>> HttpConnection::Impl::secure() {
  ConnectError failure{ConnectError::Stage::securing};
  tls.emplace(*socket, *server.tls);
  SSL* const session = tls->native_handle();
  const std::string& name = server.certificate_name.empty() ? server.address.host : server.certificate_name;
  if (!expect_server(session, name, server.check)) {
    failure.code = asio::error::invalid_argument;
    failure.certificate_problem = "'" + name + "' cannot be the name of a server";
    co_return failure;
  }
  const auto role = asio::ssl::stream_base::client;
  const auto [error] = co_await tls->async_handshake(role, as_result);
  if (!error) co_return std::nullopt;
  failure.code = is_timeout(error) ? error_code(asio::error::timed_out) : error;
  failure.certificate_problem = certificate_problem(session);
  co_return failure;
}

awaitable<error_code> HttpConnection::Impl::send(const HttpRequest& request) {
  const std::string first = first_piece(request);
  const bool is_all = request.body.size() <= small_body_bytes;
  const std::array<asio::const_buffer, 2> pieces{asio::buffer(first),
                                                 is_all ? asio::const_buffer() : asio::buffer(request.body)};
  error_code error;
  if (tls) {
    const auto [failed, size] = co_await asio::async_write(*tls, pieces, as_result);
    error = failed;
  } else {
    const auto [failed, size] = co_await asio::async_write(*socket, pieces, as_result);
    error = failed;
  }
  co_return error;
}

awaitable<error_code> HttpConnection::Impl::receive_more() {
  const auto space = received.prepare(piece_bytes);
  error_code error;
  std::size_t size = 0;
  if (tls) {
    const auto [failed, count] = co_await tls->async_read_some(space, as_result);
    error = failed;
    size = count;
  } else {
    const auto [failed, count] = co_await socket->async_read_some(space, as_result);
    error = failed;
    size = count;
  }
  received.commit(size);
  co_return error;
}

template <class IsEnough>
awaitable<error_code> HttpConnection::Impl::receive_until(Parser& parser, IsEnough is_enough) {
  while (!is_enough(parser)) {
    error_code error = http::error::need_more;
    const std::size_t used = received.size() > 0 ? parser.put(received.data(), error) : 0;
    received.consume(used);
    // What was used may be enough, though the parser wants more.
    if (!error || (error == http::error::need_more && used > 0)) continue;
    if (error != http::error::need_more) co_return error;
    // Beast does not limit the first line of a chunk, or a trailer.
    if (received.size() > max_header_bytes) co_return error_code(http::error::header_limit);
    error = co_await receive_more();
    // The end of the connection may be that of the answer.
    if (error == asio::error::eof && parser.got_some()) {
      parser.put_eof(error);
    } else if (error == asio::error::eof) {
      error = http::error::end_of_stream;
    }
    if (error) co_return error;
  }
  co_return error_code();
}

awaitable<boost::system::result<HttpResponse, error_code>> HttpConnection::Impl::receive(const HttpRequest& request,
                                                                                         std::size_t max_body_bytes) {
  const auto is_header_done = [](const Parser& parser) { return parser.is_header_done(); };
  const auto is_done = [&request](const Parser& parser) {
    return parser.is_done() || (request.is_enough && request.is_enough(parser.get().body()));
  };
  std::optional<Parser> parser;
  HttpResponse response;
  // Interim answers, of which there may be any number; the deadline bounds them. 101 is final for who did not ask for
  // another protocol.
  while (response.status < 200 && response.status != 101) {
    parser.emplace();
    parser->header_limit(max_header_bytes);
    parser->body_limit(max_body_bytes);
    parser->skip(request.method == "HEAD");
    const auto error = co_await receive_until(*parser, is_header_done);
    if (error) co_return error;
    // Taken now, because Beast adds the fields of a trailer to those of the header.
    response = response_of(parser->get());
  }
  const bool server_stays = parser->keep_alive();
  parser->eager(true);
  const auto error = co_await receive_until(*parser, is_done);
  if (error) co_return error;
  is_kept_alive = server_stays && parser->is_done() && received.size() == 0;
  response.body = std::move(parser->get().body());
  co_return response;
}

HttpConnection::HttpConnection(const asio::any_io_executor& executor, HttpServer server)
    : impl_(std::make_unique<Impl>(executor, std::move(server))) {}

HttpConnection::~HttpConnection() = default;

asio::any_io_executor HttpConnection::executor() const {
  return impl_->executor;
}

const HttpServer& HttpConnection::server() const noexcept {
  return impl_->server;
}

awaitable<std::optional<ConnectError>> HttpConnection::connect(Deadline deadline) {
  Impl& impl = *impl_;
  auto failure = co_await impl.open(deadline);
  if (failure || !impl.server.tls) co_return failure;
  impl.socket->expires_at(deadline);
  failure = co_await impl.secure();
  impl.socket->expires_never();
  co_return failure;
}

awaitable<boost::system::result<HttpResponse, ExchangeError>> HttpConnection::exchange(const HttpRequest& request,
                                                                                       std::size_t max_body_bytes,
                                                                                       Deadline deadline) {
  Impl& impl = *impl_;
  impl.is_kept_alive = false;
  impl.socket->expires_at(deadline);
  const auto not_sent = co_await impl.send(request);
  if (is_timeout(not_sent)) co_return ExchangeError{Cause::timed_out, not_sent, not_sent};
  // A server may refuse a request, for example a long one, before it has read all of it: look for its answer even when
  // not everything could be sent.
  auto response = co_await impl.receive(request, max_body_bytes);
  if (!response) co_return ExchangeError{cause_of(response.error()), response.error(), not_sent};
  if (not_sent) impl.is_kept_alive = false;
  impl.socket->expires_never();
  co_return std::move(*response);
}

bool HttpConnection::is_reusable() {
  if (!impl_->is_kept_alive || !impl_->socket->socket().is_open()) return false;
  char byte = 0;
  const ssize_t waiting = ::recv(impl_->socket->socket().native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return waiting < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
}

void HttpConnection::close() noexcept {
  if (!impl_->socket) return;
  error_code ignored;
  impl_->socket->socket().shutdown(tcp::socket::shutdown_both, ignored);
  impl_->socket->close();
}

}  // namespace orchestrator::net
