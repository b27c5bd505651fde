// What connects to this node: accepting, the handshake, and messages, snapshots and requests that come in.
#include "tcp/server.hpp"

#include <chrono>
#include <utility>

#include "net/as_result.hpp"
#include "net/resolve.hpp"
#include "net/try.hpp"
#include "tcp/address.hpp"
#include "tcp/snapshot_stream.hpp"
#include "tcp/tls.hpp"
#include "wire/message_codec.hpp"

namespace consensus::tcp {
namespace {

namespace asio = boost::asio;
using asio::awaitable;
using asio::ip::tcp;
using boost::system::error_code;

using net::as_result;
// After accept() failed, which it does when there are no more file descriptors.
constexpr Duration accept_pause = std::chrono::milliseconds(100);
// A caller keeps a connection for its next request no longer than that.
constexpr Duration max_idle_time = std::chrono::seconds(60);
constexpr Duration answer_write_time = std::chrono::seconds(30);

Error listen_error(const std::string& address, const error_code& error) {
  return make_error(Errc::connection_failed, "cannot listen at " + address + ": " + error.message());
}

awaitable<Result<tcp::endpoint>> first_endpoint(Address address, Duration timeout) {
  const std::string host = address.host;
  const net::Deadline deadline = std::chrono::steady_clock::now() + timeout;
  const auto resolved = co_await net::resolve(std::move(address), deadline);
  if (!resolved.error) co_return resolved.endpoints.front();
  co_return make_error(Errc::timeout, "host name '" + host + "' is not found: " + resolved.error.message());
}

// The other side went or was cut off already; there is nothing to tell it.
bool is_departure(const Error& error) {
  return error.code == Errc::connection_failed || error.code == Errc::stopped || error.code == Errc::timeout;
}

}  // namespace

Server::Server(std::shared_ptr<Hub> hub, std::function<void(const Member&)> on_caller)
    : hub_(std::move(hub)),
      on_caller_(std::move(on_caller)),
      acceptor_(hub_->tasks.executor()),
      pause_(hub_->tasks.executor()),
      registration_(hub_->tasks, *this) {}

awaitable<Result<void>> Server::listen() {
  CO_TRY_ASSIGN(const auto address, parse_address(hub_->options.listen));
  auto finding = hub_->tasks.call(first_endpoint(address, hub_->options.connect_timeout));
  CO_TRY_ASSIGN(const auto found, co_await std::move(finding));
  const tcp::endpoint& endpoint = found;
  const std::string text = address.text();
  error_code error;
  acceptor_.open(endpoint.protocol(), error);
  if (error) co_return listen_error(text, error);
  acceptor_.set_option(tcp::acceptor::reuse_address(true), error);
  acceptor_.bind(endpoint, error);
  if (error) co_return listen_error(text, error);
  acceptor_.listen(asio::socket_base::max_listen_connections, error);
  if (error) co_return listen_error(text, error);
  const auto self = shared_from_this();
  hub_->tasks.spawn("listener", accept(self), self);
  co_return Result<void>();
}

std::string Server::address() const {
  error_code ignored;
  const tcp::endpoint endpoint = acceptor_.local_endpoint(ignored);
  return Address{endpoint.address().to_string(), endpoint.port()}.text();
}

std::optional<std::string> Server::caller_address(const NodeId& member) const {
  const auto caller = callers_.find(member);
  if (caller == callers_.end()) return std::nullopt;
  return caller->second.address;
}

void Server::close(const Error&) {
  error_code ignored;
  acceptor_.close(ignored);
  pause_.wake();
}

awaitable<void> Server::accept(std::shared_ptr<Server> self) {
  while (acceptor_.is_open()) {
    auto [error, socket] = co_await acceptor_.async_accept(as_result);
    if (hub_->tasks.is_closed()) co_return;
    if (error) {
      co_await pause_.wait_for(accept_pause);
      continue;
    }
    if (connections_ >= hub_->options.max_connections) {
      hub_->last_refusal = make_error(Errc::overloaded, "too many connections");
      continue;
    }
    error_code ignored;
    std::string from = socket.remote_endpoint(ignored).address().to_string();
    auto channel = hub_->make_channel(std::move(socket), wire::max_hello_size);
    hub_->tasks.spawn("incoming connection", serve(self, std::move(channel), std::move(from)), self);
  }
}

awaitable<void> Server::serve(std::shared_ptr<Server> self, ChannelPtr channel, std::string from) {
  const Counted connection(self->connections_);
  auto hello = co_await meet(channel);
  Result<void> result;
  if (hello) {
    result = co_await serve_purpose(channel, std::move(*hello));
  } else {
    result = hello.error();
  }
  if (!result && !is_departure(result.error())) {
    auto turning_away = turn_away(channel, std::move(from), result.error());
    co_await std::move(turning_away);
  }
  channel->close(make_error(Errc::stopped, "served"));
}

awaitable<Result<wire::Hello>> Server::meet(ChannelPtr channel) {
  channel->tune(hub_->options.vanished_after);
  channel->expires_after(hub_->options.connect_timeout, "no handshake in time");
  if (hub_->options.tls) {
    CO_TRY_ASSIGN(auto context, make_tls_context(*hub_->options.tls));
    CO_TRY(co_await channel->secure(std::move(context), TlsRole::server));
  }
  CO_TRY_ASSIGN(auto frame, co_await channel->read());
  if (frame.kind != wire::FrameKind::hello) co_return make_error(Errc::malformed, "a connection without a hello");
  auto hello = wire::decode_hello(frame.content);
  if (!hello) co_return hello.error();
  const bool hides = hub_->options.hides_incarnation && hello->to != hub_->self;
  const std::string& id = hub_->self.name();  // "name/incarnation"
  const NodeId shown(hides ? id.substr(0, id.rfind('/')) : id);
  CO_TRY_ASSIGN(const auto welcome, wire::answer(*hello, hub_->options.group, shown));
  if (hides && hello->purpose != wire::Purpose::requests) {
    co_return make_error(Errc::incompatible, "messages and snapshots must name the member that they are for");
  }
  if (hub_->options.tls) {
    CO_TRY(verify_member(channel->tls(), *hub_->options.tls, hello->from));
  }
  auto welcoming = channel->write(wire::encode(welcome));
  CO_TRY(co_await std::move(welcoming));
  channel->expires_never();
  co_return hello;
}

awaitable<Result<void>> Server::serve_purpose(ChannelPtr channel, wire::Hello hello) {
  const bool for_requests = hello.purpose == wire::Purpose::requests;
  channel->allow(for_requests ? hub_->options.max_request_bytes : hub_->options.max_message_bytes);
  switch (hello.purpose) {
    case wire::Purpose::messages:
      return receive_messages(std::move(channel), std::move(hello));
    case wire::Purpose::snapshot:
      return receive_snapshot_alone(std::move(channel), std::move(hello));
    case wire::Purpose::requests:
      break;
  }
  return answer_requests(std::move(channel), std::move(hello));
}

awaitable<void> Server::turn_away(ChannelPtr channel, std::string from, Error error) {
  hub_->last_refusal = error;
  hub_->tell(from, error);
  // Without TLS there is nobody to whom it could be told.
  if (error.code == Errc::tls_failed && channel->tls() != nullptr && !SSL_is_init_finished(channel->tls())) co_return;
  auto writing = channel->write_last(wire::encode(error));
  co_await std::move(writing);
}

awaitable<Result<void>> Server::receive_messages(ChannelPtr channel, wire::Hello hello) {
  Caller& caller = callers_[hello.from];
  if (caller.channel) caller.channel->close(make_error(Errc::stopped, "replaced by a newer connection"));
  caller.channel = channel;
  caller.address = hello.address;
  on_caller_({hello.from, hello.address});
  Result<void> result;
  for (bool is_open = true; is_open && result;) {
    auto frame = channel->next();
    if (!frame) {
      result = frame.error();
    } else if (channel->reason()) {
      result = *channel->reason();
    } else if (!*frame) {
      result = co_await channel->fill();
    } else if ((*frame)->kind == wire::FrameKind::goodbye) {
      is_open = false;
    } else {
      result = take_message(**frame, hello.from);
    }
  }
  leave(channel, hello.from, result);
  co_return result;
}

Result<void> Server::take_message(const wire::Frame& frame, const NodeId& from) {
  if (frame.kind != wire::FrameKind::message) return make_error(Errc::malformed, "a frame that is no message");
  TRY_ASSIGN(auto message, wire::decode_message(frame.content, frame.owner));
  if (message.from != from || message.to != hub_->self) {
    return make_error(Errc::incompatible, "a message from '" + message.from.name() + "' to '" + message.to.name() +
                                              "' on a connection from '" + from.name() + "'");
  }
  if (hub_->handler != nullptr) hub_->handler->on_message(std::move(message));
  return {};
}

void Server::leave(const ChannelPtr& channel, const NodeId& from, const Result<void>& why) {
  const auto caller = callers_.find(from);
  if (caller == callers_.end() || caller->second.channel != channel) return;
  callers_.erase(caller);
  const bool was_cut = !why && why.error().code == Errc::connection_failed;
  if (was_cut && hub_->handler != nullptr) hub_->handler->on_peer_lost(from);
}

awaitable<Result<void>> Server::answer_requests(ChannelPtr channel, wire::Hello hello) {
  for (;;) {
    channel->expires_after(max_idle_time, "idle");
    CO_TRY_ASSIGN(auto frame, co_await channel->read());
    if (frame.kind != wire::FrameKind::request) co_return make_error(Errc::malformed, "a frame that is no request");
    channel->expires_never();
    auto answer = co_await answer_request(std::move(frame), hello.from);
    channel->expires_after(answer_write_time, "the answer is not taken");
    CO_TRY(co_await channel->write(std::move(answer)));
  }
}

awaitable<wire::EncodedFrame> Server::answer_request(wire::Frame frame, NodeId from) {
  if (hub_->handler == nullptr) co_return wire::encode(make_error(Errc::stopped, hub_->self.name()));
  if (requests_ >= hub_->options.max_requests) {
    const std::string context = std::to_string(requests_) + " requests are being answered";
    co_return wire::encode(make_error(Errc::overloaded, context));
  }
  const Counted request(requests_);
  std::string content(frame.content);
  auto calling = hub_->tasks.call(hub_->handler->on_request(std::move(from), std::move(content)));
  auto answer = co_await std::move(calling);
  if (!answer) co_return wire::encode(answer.error());
  if (answer->size() > hub_->options.max_request_bytes) {
    const std::string context = "an answer of " + std::to_string(answer->size()) + " bytes is too long";
    co_return wire::encode(make_error(Errc::invalid_argument, context));
  }
  wire::FrameWriter writer(wire::FrameKind::answer);
  writer.payload(Payload(std::move(*answer)));
  co_return writer.finish();
}

awaitable<Result<void>> Server::receive_snapshot_alone(ChannelPtr channel, wire::Hello hello) {
  const auto mine = std::make_shared<Reception>(hub_->tasks.executor(), channel);
  const auto former = std::exchange(reception_, mine);
  if (former) {
    former->channel->close(make_error(Errc::stopped, "replaced by a newer snapshot"));
    while (!former->is_over) {
      co_await former->ended.wait();
    }
  }
  auto received = co_await receive_snapshot(hub_, channel, hello.from);
  mine->is_over = true;
  mine->ended.wake();
  if (reception_ == mine) reception_.reset();
  co_return received;
}

}  // namespace consensus::tcp
