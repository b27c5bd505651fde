// Reports changes as a stream of server-sent events, or in answer to a request that waits.
#include "api/legacy/routes_events.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "api/change_feed.hpp"
#include "api/envelope.hpp"
#include "api/request_values.hpp"
#include "shared/json_writer.hpp"
#include "shared/long_poll.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;
using Clock = std::chrono::steady_clock;
using Sequence = ChangeFeed::Sequence;

constexpr std::size_t most_streams = 128;
constexpr std::chrono::milliseconds pause_between_looks{250};
// A browser that hears nothing for two of these takes what it shows for stale.
constexpr std::chrono::seconds heartbeat{5};
constexpr std::string_view id_field = "Last-Event-ID";

// What all streams of a node share. Ids are "run.sequence", of one start of one node.
struct Streams {
  ChangeFeed feed;
  std::string run;
  std::size_t open = 0;

  // 0, before everything, for ids that this start of this node has not given.
  [[nodiscard]] Sequence sequence_of(std::string_view id) const {
    const auto point = id.rfind('.');
    if (point == std::string_view::npos || id.substr(0, point) != run) {
      return 0;
    }
    const auto sequence = id_of(id.substr(point + 1)).value_or(0);
    return sequence <= feed.latest() ? sequence : 0;
  }
};

class Stream {
 public:
  Stream(std::shared_ptr<Streams> streams, std::function<bool()> client_is_there, Sequence told)
      : streams_(std::move(streams)), client_is_there_(std::move(client_is_there)), told_(told) {
    ++streams_->open;
  }
  ~Stream() { --streams_->open; }
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  static asio::awaitable<std::optional<std::string>> next(std::shared_ptr<Stream> self) {
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer timer(executor);
    while (self->client_is_there_()) {
      const auto now = Clock::now();
      co_await self->streams_->feed.look(now);
      auto text = self->news();
      if (!text.empty()) {
        co_return text;
      }
      timer.expires_after(pause_between_looks);
      co_await timer.async_wait(asio::use_awaitable);
    }
    co_return std::nullopt;
  }

 private:
  // "" when there is nothing to say.
  std::string news() {
    const auto& feed = streams_->feed;
    const auto now = Clock::now();
    const bool has_changed = feed.latest() != told_;
    if (!has_changed && now - spoke_at_ < heartbeat) {
      return {};
    }
    spoke_at_ = now;
    if (!has_changed) {
      return "event: heartbeat\ndata: []\n\n";
    }
    const auto changed = feed.changed_since(told_);
    told_ = feed.latest();
    return "id: " + streams_->run + "." + std::to_string(told_) + "\nevent: change\ndata: " + changed + "\n\n";
  }

  std::shared_ptr<Streams> streams_;
  std::function<bool()> client_is_there_;
  Sequence told_;
  Clock::time_point spoke_at_ = Clock::now();
};

asio::awaitable<http::Response> wait_for_change(std::shared_ptr<Streams> streams, http::RequestContext context) {
  const auto asked = id_of(query_value(context, "wait")).value_or(0);
  const auto deadline = Clock::now() + std::chrono::milliseconds(std::min<std::uint64_t>(asked, longest_wait.count()));
  const auto told = streams->sequence_of(query_value(context, "cursor"));
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor);
  auto& feed = streams->feed;
  co_await feed.look(Clock::now());
  const auto topics = [&feed, told] { return feed.changed_since(told, ChangeFeed::Probes::do_not_count); };
  while (topics() == "[]" && Clock::now() < deadline) {
    timer.expires_at(std::min(deadline, Clock::now() + pause_between_looks));
    co_await timer.async_wait(asio::use_awaitable);
    co_await feed.look(Clock::now());
  }
  JsonWriter out;
  out.begin_object().key("cursor").text(streams->run + "." + std::to_string(feed.latest()));
  co_return json_response(out.key("topics").raw(topics()).end_object().take());
}

// The answer repeats the id from which the stream goes on.
http::Response first_lines(const Streams& streams, const http::RequestContext& context) {
  if (streams.open >= most_streams) {
    auto refusal = http::text_response(503, "503 too many event streams are open on this node");
    refusal.headers.add("Retry-After", "5");
    return refusal;
  }
  const auto field = context.request.headers.find(id_field);
  http::Response response;
  response.content_type = "text/event-stream";
  response.headers.add("Cache-Control", "no-store");
  response.headers.add("X-Accel-Buffering", "no");  // nginx passes each event on at once
  response.headers.add(std::string(id_field), field ? std::string(*field) : query_value(context, "lastEventId"));
  response.body = "retry: 1000\n\n";
  return response;
}

}  // namespace

std::function<http::BodySource(const http::Response&, const http::Peer&)> add_event_routes(
    http::Router& router, const std::shared_ptr<const ApiServices>& services, const std::string& url_prefix) {
  const auto run = services->node.token.substr(0, 16);
  const auto streams = std::make_shared<Streams>(Streams{ChangeFeed(services), run});
  const auto answer = [streams](const http::RequestContext& context) { return first_lines(*streams, context); };
  router.add({url_prefix + "/api/v3/events", http::Access::anyone, http::Effect::reads, http::SyncHandler(answer),
              http::Answers::here});
  router.add({url_prefix + "/api/v3/changes", http::Access::anyone, http::Effect::reads,
              http::AsyncHandler(std::bind_front(wait_for_change, streams))});
  return [streams](const http::Response& response, const http::Peer& peer) -> http::BodySource {
    const auto told = streams->sequence_of(response.headers.find(id_field).value_or(""));
    auto stream = std::make_shared<Stream>(streams, peer.is_there, told);
    return [stream] { return Stream::next(stream); };
  };
}

}  // namespace orchestrator::api
