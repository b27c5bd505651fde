// A server that answers the client as a test says, once for each connection.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "scripted_server.hpp"
#include "wait_until.hpp"

namespace client_test {

// The whole bytes of an answer; empty closes the connection unanswered, nothing holds it open.
using Reply = std::optional<std::string>;
using Answering = std::function<Reply(const std::string& target)>;

inline std::string reply(const std::string& status_line, std::string_view body, const std::string& headers = {}) {
  return test::http_answer(std::string(body), status_line,
                           "Content-Type: application/json; charset=UTF-8\r\n" + headers);
}
inline std::string json(std::string_view body) {
  return reply("200 OK", body);
}

class HttpServer : public test::ScriptedServer {
 public:
  explicit HttpServer(Answering answering, const test::Certificate* own = nullptr,
                      const test::Certificate* client = nullptr)
      : ScriptedServer(
            [answering = std::move(answering)](const std::string& request, std::size_t /*number*/) {
              const auto start = request.find(' ') + 1;
              const auto answer = answering(request.substr(start, request.find(' ', start) - start));
              return test::Reply{answer.value_or(""), answer ? test::Reply::Then::close : test::Reply::Then::hang};
            },
            own, client) {}

  [[nodiscard]] bool wait_for_request() const {
    return support::wait_until([this] { return !requests().empty(); }, std::chrono::seconds(10));
  }
};

// A port of 127.0.0.1 that is bound and does not listen, so that every connection is refused.
class ClosedPort {
 public:
  [[nodiscard]] std::string url() const {
    return "http://127.0.0.1:" + std::to_string(socket_.local_endpoint().port());
  }

 private:
  boost::asio::io_context context_;
  boost::asio::ip::tcp::socket socket_{context_, {boost::asio::ip::address_v4::loopback(), 0}};
};

}  // namespace client_test
