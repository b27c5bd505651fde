// The stream of changes over a real connection.
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "../orchestrator/http/running_server.hpp"
#include "api/legacy/routes_events.hpp"
#include "api_fixture.hpp"
#include "catch.hpp"

using namespace orchestrator;
using Catch::Matchers::Contains;

namespace {

// Serves nothing but events.
class EventServer {
 public:
  ApiFixture fixture;

  [[nodiscard]] std::uint16_t port() const { return server_->port(); }
  RunningServer& server() { return *server_; }

  EventServer() {
    http::Router router;
    http::ServerOptions options;
    options.events = api::add_event_routes(router, services_, "");
    application_ =
        std::make_unique<http::Application>(std::move(router), http::AuthenticationPolicy{}, http::ApplicationHooks{});
    server_ = std::make_unique<RunningServer>(
        std::move(options), [this](http::Request request) { return application_->handle(std::move(request)); });
  }

 private:
  std::shared_ptr<const api::ApiServices> services_ = std::make_shared<const api::ApiServices>(
      api::ApiServices{.fleet = fixture.fleet,
                       .masters = fixture.submission,
                       .control = fixture.control,
                       .operators = fixture.operators,
                       .queue = fixture.queue,
                       .node = {"node1", "run1", "0.1.0", "http", "memory", {}},
                       .group = [this] { return fixture.group; },
                       .recoveries = fixture.recoveries,
                       .readiness = fixture.readiness,
                       .operations = *fixture.operations});
  std::unique_ptr<http::Application> application_;
  std::unique_ptr<RunningServer> server_;
};

// Reads a stream line by line; no wait is longer than ten seconds.
class Listener {
 public:
  explicit Listener(std::uint16_t port, const std::string& last_id = "") : stream_("127.0.0.1", std::to_string(port)) {
    stream_.expires_after(std::chrono::seconds(10));
    const auto field = last_id.empty() ? "" : "Last-Event-ID: " + last_id + "\r\n";
    stream_ << "GET /api/v3/events HTTP/1.1\r\nHost: test\r\n" + field + "\r\n" << std::flush;
  }

  // Up to an empty line or the end.
  std::string paragraph() {
    std::string text;
    for (std::string line; std::getline(stream_, line) && !line.empty() && line != "\r";) {
      text += line + "\n";
    }
    return text;
  }
  // The data of the next event that tells a change; notes its id.
  std::string change() {
    std::string text;
    do {
      text = paragraph();
    } while (!text.empty() && text.find("event: change") == std::string::npos);
    const auto at = text.find("data: ");
    id = text.substr(0, text.find('\n'));
    return at == std::string::npos ? "the stream has ended" : text.substr(at + 6, text.find('\n', at) - at - 6);
  }

  std::string id;  // "id: run1.5"

 private:
  boost::asio::ip::tcp::iostream stream_;
};

constexpr auto all_topics =
    R"(["topology","findings","recoveries","annotations","group","stores","audit","progress","state"])";

}  // namespace

TEST_CASE("a stream tells what changes, as long as the client listens") {
  EventServer events;
  Listener listener(events.port());
  const auto head = listener.paragraph();
  CHECK_THAT(head, Contains("200 OK") && Contains("Content-Type: text/event-stream") && !Contains("Content-Length"));
  CHECK(listener.change() == all_topics);
  events.server().run([&] { events.fixture.group.leader = "node2:10008"; });
  CHECK(listener.change() == R"(["group"])");
}

TEST_CASE("who comes back hears what he has missed, and a stranger everything") {
  EventServer events;
  std::string id;
  {
    Listener listener(events.port());
    listener.change();
    id = listener.id.substr(4);
  }
  events.server().run([&] { events.fixture.group.leader = "node2:10008"; });
  CHECK(Listener(events.port(), id).change() == R"(["group"])");
  for (const std::string stranger : {"run0.3", "run1.999", "run1.", "nonsense"}) {
    CAPTURE(stranger);
    CHECK(Listener(events.port(), stranger).change() == all_topics);
  }
}

TEST_CASE("a server that stops does not wait for its streams") {
  EventServer events;
  Listener listener(events.port());
  CHECK(listener.change() == all_topics);
  const auto stopped = events.server().stop(std::chrono::minutes(1), std::chrono::minutes(1));
  CHECK(stopped.wait_for(std::chrono::seconds(20)) == std::future_status::ready);
  CHECK(listener.change() == "the stream has ended");
}

TEST_CASE("the number of streams is bounded") {
  EventServer events;
  std::vector<std::unique_ptr<Listener>> listeners;
  for (int number = 0; number < 128; ++number) {
    listeners.push_back(std::make_unique<Listener>(events.port()));
    REQUIRE(listeners.back()->change() == all_topics);
  }
  CHECK_THAT(Listener(events.port()).paragraph(), Contains("503 Service Unavailable") && Contains("Retry-After"));
}
