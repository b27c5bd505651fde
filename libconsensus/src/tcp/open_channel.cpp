// Makes a connection to another node.
#include <algorithm>
#include <chrono>

#include "net/connect.hpp"
#include "net/try.hpp"
#include "tcp/address.hpp"
#include "tcp/hub.hpp"
#include "tcp/tls.hpp"

namespace consensus::tcp {
namespace {

namespace asio = boost::asio;
using asio::awaitable;

Error with_address(const std::string& address, Error error) {
  error.context = address + ": " + error.context;
  return error;
}

// Errors: Errc::timeout when there is no address or nothing answers, Errc::connection_failed.
awaitable<Result<std::shared_ptr<Channel::Socket>>> reach(Address address, Duration timeout) {
  const std::string host = address.host;
  const net::Deadline deadline = std::chrono::steady_clock::now() + timeout;
  auto connected = co_await net::connect(std::move(address), deadline);
  if (connected.socket) co_return std::make_shared<Channel::Socket>(std::move(*connected.socket));
  const bool is_late = connected.error == asio::error::timed_out;
  const std::string why = connected.error.message();
  if (connected.stage == net::ConnectStage::resolving) {
    const std::string problem = is_late ? "was not looked up in time" : "is not found: " + why;
    co_return make_error(Errc::timeout, "host name '" + host + "' " + problem);
  }
  co_return is_late ? make_error(Errc::timeout, "not connected in time") : make_error(Errc::connection_failed, why);
}

// The TLS handshake, if there is one.
awaitable<Result<void>> secure(Hub& hub, Channel& channel, const NodeId& member) {
  if (!hub.options.tls) co_return Result<void>();
  CO_TRY_ASSIGN(auto context, make_tls_context(*hub.options.tls));
  auto secured = co_await channel.secure(std::move(context), TlsRole::client);
  if (!secured || member.empty()) co_return secured;
  co_return verify_member(channel.tls(), *hub.options.tls, member);
}

Result<wire::Welcome> read_welcome(const wire::Frame& frame, const NodeId& member) {
  if (frame.kind == wire::FrameKind::refusal) return wire::decode_error(frame.content);
  if (frame.kind != wire::FrameKind::welcome) return make_error(Errc::malformed, "something else instead of a welcome");
  auto welcome = wire::decode_welcome(frame.content);
  if (!welcome) return welcome;
  const bool is_known_version = welcome->version >= wire::min_version && welcome->version <= wire::max_version;
  if (!is_known_version) {
    return make_error(Errc::incompatible, "protocol version " + std::to_string(welcome->version) + " was chosen");
  }
  if (!member.empty() && welcome->from != member) {
    return make_error(Errc::incompatible, "'" + welcome->from.name() + "' answers instead of '" + member.name() + "'");
  }
  return welcome;
}

awaitable<Result<void>> greet(Hub& hub, Channel& channel, const Destination& destination,
                              const std::string& own_address) {
  wire::Hello hello;
  hello.purpose = destination.purpose;
  hello.group = hub.options.group;
  hello.from = hub.self;
  hello.address = own_address;
  hello.to = destination.member;
  auto writing = channel.write(wire::encode(hello));
  auto written = co_await std::move(writing);
  // A refusal may have come before everything was sent.
  if (!written && channel.reason()) co_return written;
  CO_TRY_ASSIGN(auto frame, co_await channel.read());
  CO_TRY_ASSIGN(auto welcome, read_welcome(frame, destination.member));
  // Whoever is there must be who its certificate says.
  if (!hub.options.tls || !destination.member.empty()) co_return Result<void>();
  co_return verify_member(channel.tls(), *hub.options.tls, welcome.from);
}

}  // namespace

awaitable<Result<std::shared_ptr<Channel>>> open_channel(std::shared_ptr<Hub> hub, Destination destination,
                                                         Duration timeout) {
  if (hub->tasks.is_closed()) co_return make_error(Errc::stopped, destination.address);
  const auto address = parse_address(destination.address);
  // To the caller it is like any address where nobody is: others can be asked, and the member's may change.
  if (!address) co_return make_error(Errc::connection_failed, address.error().context);
  const Duration limit = std::min(timeout, hub->options.connect_timeout);
  const TimePoint start = hub->runtime.now();
  auto reaching = hub->tasks.call(reach(*address, limit));
  auto socket = co_await std::move(reaching);
  if (hub->tasks.is_closed()) co_return make_error(Errc::stopped, destination.address);
  if (!socket) co_return with_address(destination.address, socket.error());

  const auto channel = hub->make_channel(std::move(**socket), wire::max_hello_size);
  channel->expires_after(std::max(Duration::zero(), limit - (hub->runtime.now() - start)), "not connected in time");
  channel->tune(hub->options.vanished_after);
  auto secured = co_await secure(*hub, *channel, destination.member);
  if (!secured) co_return with_address(destination.address, secured.error());
  auto greeted = co_await greet(*hub, *channel, destination, hub->options.address);
  if (!greeted) co_return with_address(destination.address, greeted.error());
  channel->expires_never();
  const bool for_requests = destination.purpose == wire::Purpose::requests;
  channel->allow(for_requests ? hub->options.max_request_bytes : hub->options.max_message_bytes);
  co_return channel;
}

}  // namespace consensus::tcp
