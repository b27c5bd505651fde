// What an HTTP client makes of the answers that servers send.
#include "net/http_connection.hpp"

#include "catch.hpp"
#include "run.hpp"
#include "scripted_server.hpp"

using namespace net_test;
using test::http_answer;
using test::Reply;
using test::ScriptedServer;
using Cause = net::ExchangeError::Cause;
using Outcome = boost::system::result<net::HttpResponse, net::ExchangeError>;

namespace {

// One connection to a server that always answers the same.
struct Conversation {
  explicit Conversation(const std::string& bytes, test::Reply::Then then = test::Reply::Then::keep)
      : server([bytes, then](const std::string&, std::size_t) { return test::Reply{bytes, then}; }),
        connection(context.get_executor(), {.address = *net::parse_host_port(server.address())}) {
    CHECK_FALSE(run(context, connection.connect(in(10s))));
  }
  Outcome ask(const net::HttpRequest& request = {.target = "/", .fields = {{"Host", "x"}}},
              std::chrono::milliseconds patience = 10s, std::size_t max_body_bytes = 1000) {
    return run(context, connection.exchange(request, max_body_bytes, in(patience)));
  }

  boost::asio::io_context context{};
  test::ScriptedServer server;
  net::HttpConnection connection;
};

}  // namespace

TEST_CASE("interim answers are passed over, and the connection stays good for the next request") {
  Conversation talk("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" +
                    test::http_answer("hello"));
  for (int i = 0; i < 2; ++i) {
    const auto response = talk.ask();
    REQUIRE(response.has_value());
    CHECK(response->status == 200);
    CHECK(response->body == "hello");
    CHECK(response->find("link") == nullptr);
    CHECK(talk.connection.is_reusable());
  }
  CHECK(talk.server.connections() == 1);
}

TEST_CASE("the fields of a trailer are no fields of the header") {
  Conversation talk("HTTP/1.1 200 OK\r\nX-A: 1\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\nX-B: 2\r\n\r\n");
  const auto response = talk.ask();
  REQUIRE(response.has_value());
  CHECK(response->body == "hello");
  CHECK(*response->find("x-a") == "1");
  CHECK(response->find("x-b") == nullptr);
}

TEST_CASE("a request leaves with its body and its length, also a long one") {
  Conversation talk(test::http_answer("hello"));
  for (const std::size_t size : {0u, 5u, 100'000u}) {
    const std::string body(size, 'x');
    REQUIRE(talk.ask({.method = "PUT", .target = "/a?b", .fields = {{"Host", "x"}}, .body = body}).has_value());
    CHECK(talk.server.requests().back() ==
          "PUT /a?b HTTP/1.1\r\nHost: x\r\nContent-Length: " + std::to_string(size) + "\r\n\r\n" + body);
  }
}

TEST_CASE("an answer may end with the connection, and half an answer is none") {
  Conversation whole("HTTP/1.1 200 OK\r\n\r\nhello", test::Reply::Then::close);
  const auto response = whole.ask();
  REQUIRE(response.has_value());
  CHECK(response->body == "hello");
  CHECK_FALSE(whole.connection.is_reusable());
  for (const auto* const bytes : {"", "HTTP/1.1 20", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello"}) {
    CAPTURE(bytes);
    Conversation cut(bytes, test::Reply::Then::close);
    CHECK(cut.ask().error().cause == Cause::ended);
  }
}

TEST_CASE("what is too long, no HTTP or never comes is told apart") {
  CHECK(Conversation(test::http_answer(std::string(1001, 'x'))).ask().error().cause == Cause::too_long);
  CHECK(Conversation("HTTP/1.1 200 OK\r\nX: " + std::string(70'000, 'x')).ask().error().cause == Cause::too_long);
  for (const auto* const unfinished : {"1;", "0\r\nX: "}) {
    const auto head = std::string("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n") + unfinished;
    CHECK(Conversation(head + std::string(70'000, 'x')).ask().error().cause == Cause::too_long);
  }
  CHECK(Conversation("SSH-2.0-OpenSSH_9.2\r\n\r\n").ask().error().cause == Cause::malformed);
  CHECK(Conversation("", test::Reply::Then::hang).ask({.target = "/"}, 50ms).error().cause == Cause::timed_out);
}
