// A way to a server that can be cut while the server lives.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <cstdint>
#include <list>
#include <memory>

#include "topology/instance_key.hpp"

namespace test {

// Relays connections on the given event loop until it is cut: then nobody listens there any more.
class CutProxy {
 public:
  CutProxy(boost::asio::io_context& context, std::uint16_t target)
      : context_(context), target_(boost::asio::ip::address_v4::loopback(), target) {
    accept();
  }

  [[nodiscard]] topology::InstanceKey key() const { return {"127.0.0.1", port_}; }

  // From now on new connections go there, as when an address moves; open ones are ended.
  void lead_to(std::uint16_t target) {
    target_.port(target);
    end_connections();
  }

  // New connections wait so long for their greeting; open ones are as fast as ever.
  void delay_logins(std::chrono::milliseconds delay) { login_delay_ = delay; }

  // What a client sends over a new connection takes so long to arrive.
  void delay_requests(std::chrono::milliseconds delay) { request_delay_ = delay; }

  // New connections are refused, open ones go on.
  void refuse() { acceptor_.close(); }

  void cut() {
    acceptor_.close();
    end_connections();
  }

 private:
  using Tcp = boost::asio::ip::tcp;

  struct Ends {
    explicit Ends(boost::asio::io_context& context) : client(context), server(context), delay(context) {}
    void close() {
      boost::system::error_code ignored;
      client.close(ignored);
      server.close(ignored);
    }
    Tcp::socket client;
    Tcp::socket server;
    boost::asio::steady_timer delay;
    std::chrono::milliseconds request_delay{0};
    std::array<char, 16384> up{};
    std::array<char, 16384> down{};
  };
  using EndsPtr = std::shared_ptr<Ends>;

  void end_connections() {
    for (const auto& ends : open_) {
      if (const auto still_open = ends.lock()) {
        still_open->close();
      }
    }
  }

  void accept() {
    const auto ends = std::make_shared<Ends>(context_);
    acceptor_.async_accept(ends->client, [this, ends](boost::system::error_code error) {
      if (error) {
        return;
      }
      open_.push_back(ends);
      ends->request_delay = request_delay_;
      ends->delay.expires_after(login_delay_);
      ends->server.async_connect(target_, [ends](boost::system::error_code failed) {
        if (failed) {
          return ends->close();
        }
        relay(ends, ends->client, ends->server, ends->up);
        ends->delay.async_wait([ends](auto) { relay(ends, ends->server, ends->client, ends->down); });
      });
      accept();
    });
  }

  static void relay(const EndsPtr& ends, Tcp::socket& from, Tcp::socket& to, std::array<char, 16384>& bytes) {
    from.async_read_some(boost::asio::buffer(bytes), [=, &from, &to, &bytes](auto error, std::size_t size) {
      if (error) {
        return ends->close();
      }
      const auto delay = std::make_shared<boost::asio::steady_timer>(
          to.get_executor(), &to == &ends->server ? ends->request_delay : std::chrono::milliseconds(0));
      delay->async_wait([delay, ends, size, &from, &to, &bytes](auto) {
        boost::asio::async_write(to, boost::asio::buffer(bytes.data(), size),
                                 [=, &from, &to, &bytes](auto failed, auto) {
                                   if (failed) {
                                     return ends->close();
                                   }
                                   relay(ends, from, to, bytes);
                                 });
      });
    });
  }

  boost::asio::io_context& context_;
  Tcp::endpoint target_;
  Tcp::acceptor acceptor_{context_, Tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0)};
  std::uint16_t port_ = acceptor_.local_endpoint().port();
  std::list<std::weak_ptr<Ends>> open_;
  std::chrono::milliseconds login_delay_{0};
  std::chrono::milliseconds request_delay_{0};
};

}  // namespace test
