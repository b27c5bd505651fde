// Listens, keeps the connections, and stops in order.
#include "http/server.hpp"

#include <linux/filter.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <ranges>
#include <unordered_map>
#include <utility>

#include "http/connection.hpp"
#include "http/listener.hpp"
#include "http/tls.hpp"
#include "net/try.hpp"

namespace orchestrator::http {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using asio::local::stream_protocol;
using boost::system::error_code;

constexpr auto as_tuple_token = asio::as_tuple(asio::use_awaitable);
constexpr std::chrono::milliseconds pause_after_failed_accept{100};
constexpr std::chrono::seconds time_to_abandon{1};
// Who has connected just before the server stops has sent his request by then, also from a machine that has too much to
// do.
constexpr std::chrono::milliseconds time_for_first_request{1000};

std::string address_text(const tcp::endpoint& endpoint) {
  const auto address = endpoint.address();
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).to_string() + ":" +
           std::to_string(endpoint.port());
  }
  const auto host = address.to_string();
  return (address.is_v6() ? "[" + host + "]" : host) + ":" + std::to_string(endpoint.port());
}

// From now on the kernel drops who wants to connect (a packet without ACK), and lets those end who have begun: nobody
// connects between the last accept and the close, which would reset him. He asks again after a second, and is refused.
void let_no_more_in(tcp::acceptor& acceptor) noexcept {
  constexpr std::uint32_t flags_at = 13;
  constexpr std::uint32_t ack = 0x10;
  std::array<::sock_filter, 4> program = {{
      BPF_STMT(BPF_LD | BPF_B | BPF_ABS, flags_at),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, ack, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, 0xffffffffU),
      BPF_STMT(BPF_RET | BPF_K, 0U),
  }};
  const ::sock_fprog filter{static_cast<unsigned short>(program.size()), program.data()};
  // Where it is not possible, a moment remains.
  static_cast<void>(::setsockopt(acceptor.native_handle(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter));
}

std::string stamp_of(const TlsOptions& tls) {
  return stamp_of_files({tls.certificate_file, tls.private_key_file, tls.ca_file});
}

// Tells a client that there is no room, without waiting for him.
template <class Socket>
void turn_away(Socket socket, const std::string& server_name) {
  error_code ignored;
  const auto response = text_response(503, "503 too many connections");
  const HeadOptions options{KeepAlive::no, server_name, std::chrono::system_clock::now()};
  const auto text = response_head(response, options) + response.body;
  socket.non_blocking(true, ignored);
  socket.write_some(asio::buffer(text), ignored);
  socket.shutdown(asio::socket_base::shutdown_send, ignored);
}

}  // namespace

class Server::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(asio::any_io_executor executor, std::shared_ptr<Site> site)
      : executor_(std::move(executor)), site_(std::move(site)), pause_(executor_), drained_(executor_) {}

  Result<std::uint16_t> listen() {
    const auto& options = site_->options;
    if (!options.unix_socket.empty()) {
      TRY_ASSIGN(auto acceptor, listen_unix(executor_, options.unix_socket, options.unix_socket_access));
      local_.emplace(std::move(acceptor));
      begin_to_accept(*local_);
      return std::uint16_t{0};
    }
    TRY_ASSIGN(auto acceptor, listen_tcp(executor_, options.address));
    tcp_.emplace(std::move(acceptor));
    endpoint_ = tcp_->local_endpoint();
    begin_to_accept(*tcp_);
    return endpoint_.port();
  }

  void stop_accepting() noexcept {
    site_->stopping = true;
    error_code ignored;
    pause_.cancel();
    if (tcp_ && tcp_->is_open()) {
      let_no_more_in(*tcp_);
      accept_waiting(*tcp_);
      tcp_->close(ignored);
    }
    if (local_ && local_->is_open()) {
      accept_waiting(*local_);
      local_->close(ignored);
      ::unlink(site_->options.unix_socket.c_str());
    }
  }

  void close_all(Connection::Occupation occupation) {
    const auto held = connections_;  // closing may end a connection
    for (const auto& connection : held | std::views::values) {
      if (connection->occupation() == occupation) {
        connection->close();
      }
    }
  }

  void cut() {
    is_cut_ = true;
    drained_.cancel();
    close_all();
  }

  void close_all() {
    const auto held = connections_;  // closing may end a connection
    for (const auto& connection : held | std::views::values) {
      connection->close();
      connection->cancellation().emit(asio::cancellation_type::terminal);
    }
  }

  asio::awaitable<void> wait_until_drained(std::chrono::milliseconds limit) {
    if (!is_drained() && !is_cut_) {
      drained_.expires_after(limit);
      co_await drained_.async_wait(as_tuple_token);
    }
  }

  // What was closed has still to find out.
  asio::awaitable<void> wait_until_abandoned() {
    if (!is_drained()) {
      drained_.expires_after(time_to_abandon);
      co_await drained_.async_wait(as_tuple_token);
    }
  }

  [[nodiscard]] const tcp::endpoint& endpoint() const noexcept { return endpoint_; }
  [[nodiscard]] const ServerOptions& options() const noexcept { return site_->options; }
  [[nodiscard]] std::size_t connections() const noexcept { return connections_.size(); }

 private:
  // Also whoever was accepted just before the listener was closed is still to come in.
  [[nodiscard]] bool is_drained() const noexcept { return connections_.empty() && acceptors_ == 0; }

  template <class Acceptor>
  void begin_to_accept(Acceptor& acceptor) {
    ++acceptors_;
    asio::co_spawn(executor_, accept_all(shared_from_this(), acceptor),
                   [self = shared_from_this()](const std::exception_ptr&) {
                     --self->acceptors_;
                     if (self->is_drained()) {
                       self->drained_.cancel();
                     }
                   });
  }

  template <class Acceptor>
  static asio::awaitable<void> accept_all(std::shared_ptr<Impl> self, Acceptor& acceptor) {
    while (!self->site_->stopping) {
      auto accepted = co_await acceptor.async_accept(as_tuple_token);
      auto& [code, socket] = accepted;
      if (self->is_cut_) {
        co_return;
      }
      if (!code) {
        try {
          self->welcome(std::move(socket));
        } catch (const std::exception& error) {  // one connection must not end the listener
          self->site_->options.log(std::string("cannot accept an HTTP connection: ") + error.what());
        }
      } else if (!acceptor.is_open()) {
        co_return;
      } else if (code != asio::error::connection_aborted) {
        // Out of file descriptors, as a rule: trying again at once would only burn the processor.
        self->site_->options.log("cannot accept an HTTP connection: " + code.message());
        self->pause_.expires_after(pause_after_failed_accept);
        co_await self->pause_.async_wait(as_tuple_token);
      }
    }
  }

  // For their clients, those who wait have connected: closing the listener would reset them.
  template <class Acceptor>
  void accept_waiting(Acceptor& acceptor) {
    error_code code;
    acceptor.non_blocking(true, code);
    while (!code) {
      auto socket = acceptor.accept(code);
      if (!code) {
        welcome(std::move(socket));
      }
    }
  }

  // Closes the connection that has been stalled longest if there is no room, so that stalled clients cannot keep
  // health checks and operators out.
  bool make_room() {
    if (connections_.size() < site_->options.limits.connections) {
      return true;
    }
    const auto now = std::chrono::steady_clock::now();
    if (now >= next_warning_) {
      next_warning_ = now + std::chrono::minutes(1);
      site_->options.log("the limit of " + std::to_string(site_->options.limits.connections) +
                         " HTTP connections is reached; closing stalled ones to admit new ones");
    }
    Connection* oldest = nullptr;
    auto since = now;
    for (const auto& [pointer, connection] : connections_) {
      if (pointer->stalled_since && *pointer->stalled_since <= since) {
        since = *pointer->stalled_since;
        oldest = pointer;
      }
    }
    if (oldest != nullptr) {
      oldest->stalled_since.reset();
      oldest->close();
    }
    return oldest != nullptr;
  }

  void reload_certificates() {
    const auto& tls = *site_->options.tls;
    auto stamp = stamp_of(tls);
    if (stamp == site_->tls_stamp) {
      return;
    }
    site_->tls_stamp = std::move(stamp);
    auto context = make_tls_context(tls);
    if (context) {
      site_->tls = std::move(*context);
    } else {
      site_->options.log("cannot reload the HTTPS certificate: " + context.error().message() +
                         "; keeping the previous one");
    }
  }

  void welcome(tcp::socket socket) {
    error_code code;
    const auto peer = socket.remote_endpoint(code);
    if (code) {
      return;  // gone already
    }
    socket.set_option(tcp::no_delay(true), code);
    if (!make_room()) {
      if (!site_->tls) {
        turn_away(std::move(socket), site_->options.name);
      }
      return;
    }
    if (site_->tls) {
      reload_certificates();
      launch(std::make_shared<StreamConnection<TlsStream>>(site_, TlsStream(std::move(socket), *site_->tls),
                                                           address_text(peer)));
    } else {
      launch(
          std::make_shared<StreamConnection<PlainStream>>(site_, PlainStream(std::move(socket)), address_text(peer)));
    }
  }

  void welcome(stream_protocol::socket socket) {
    if (!make_room()) {
      turn_away(std::move(socket), site_->options.name);
      return;
    }
    launch(std::make_shared<StreamConnection<LocalStream>>(site_, LocalStream(std::move(socket)), std::string()));
  }

  void launch(const std::shared_ptr<Connection>& connection) {
    auto* pointer = connection.get();
    connections_.emplace(pointer, connection);
    // The TLS context outlives its connections, also when it is replaced.
    auto ended = [self = shared_from_this(), connection, tls = site_->tls](const std::exception_ptr&) {
      connection->close();
      self->connections_.erase(connection.get());
      if (self->is_drained()) {
        self->drained_.cancel();
      }
    };
    asio::co_spawn(executor_, pointer->run(),
                   asio::bind_cancellation_slot(pointer->cancellation().slot(), std::move(ended)));
  }

  asio::any_io_executor executor_;
  std::shared_ptr<Site> site_;
  asio::steady_timer pause_;
  asio::steady_timer drained_;
  std::optional<tcp::acceptor> tcp_;
  std::optional<stream_protocol::acceptor> local_;
  tcp::endpoint endpoint_;
  std::chrono::steady_clock::time_point next_warning_;
  bool is_cut_ = false;
  int acceptors_ = 0;  // that still accept
  std::unordered_map<Connection*, std::shared_ptr<Connection>> connections_;
};

Result<std::unique_ptr<Server>> Server::start(asio::any_io_executor executor, ServerOptions options,
                                              RequestHandler handler) {
  auto site = std::make_shared<Site>();
  if (options.tls && options.unix_socket.empty()) {
    site->tls_stamp = stamp_of(*options.tls);
    TRY_ASSIGN(auto context, make_tls_context(*options.tls));
    site->tls = std::move(context);
  }
  site->options = std::move(options);
  site->handler = std::move(handler);
  auto impl = std::make_shared<Impl>(std::move(executor), std::move(site));
  TRY(impl->listen());
  return std::unique_ptr<Server>(new Server(std::move(impl)));
}

Server::~Server() {
  impl_->stop_accepting();
  impl_->cut();
}

std::uint16_t Server::port() const noexcept {
  return impl_->endpoint().port();
}

std::string Server::description() const {
  if (!impl_->options().unix_socket.empty()) {
    return "unix:" + impl_->options().unix_socket;
  }
  const auto endpoint = impl_->endpoint();
  const bool everywhere = endpoint.address().is_unspecified();
  const auto where = everywhere ? ":" + std::to_string(endpoint.port()) : address_text(endpoint);
  return (impl_->options().tls ? "https://" : "http://") + where;
}

std::size_t Server::connections() const noexcept {
  return impl_->connections();
}

void Server::refuse() {
  impl_->stop_accepting();
  impl_->close_all(Connection::Occupation::idle);
}

void Server::cut() {
  impl_->stop_accepting();
  impl_->cut();
}

asio::awaitable<void> Server::stop(StopTimes times) {
  const auto impl = impl_;
  refuse();
  co_await impl->wait_until_drained(std::min(times.grace, time_for_first_request));
  impl->close_all(Connection::Occupation::fresh);
  co_await impl->wait_until_drained(times.grace);
  impl->close_all(Connection::Occupation::busy);
  co_await impl->wait_until_drained(times.patience);
  impl->close_all();
  co_await impl->wait_until_abandoned();
}

}  // namespace orchestrator::http
