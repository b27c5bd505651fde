// What a channel says of frames when it is closed at the wrong moment.
#include "tcp/channel.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "async/tasks.hpp"
#include "catch.hpp"
#include "event_loop.hpp"

namespace consensus_test {
namespace {

using namespace consensus;
using namespace std::chrono_literals;
namespace asio = boost::asio;
using Tcp = asio::ip::tcp;

TEST_CASE("a frame that the system has taken is written, even if the channel is closed before anybody hears of it") {
  test::Loop loop;
  Tcp::acceptor acceptor(loop.context(), Tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  Tcp::socket near(loop.context());
  near.connect(acceptor.local_endpoint());
  Tcp::socket far = acceptor.accept();
  async::Tasks tasks(loop.context().get_executor());
  const auto channel = std::make_shared<tcp::Channel>(tasks, std::move(near), 1000);

  const wire::EncodedFrame frame = wire::make_frame(wire::FrameKind::request, "once");
  const auto written = loop.start(channel->write(frame));
  // Behind the write, and before the news of its end.
  asio::post(loop.context(), [&] { channel->close(make_error(Errc::timeout, "no answer in time")); });
  REQUIRE(loop.wait_until([&] { return written->has_value(); }));
  CHECK((*written)->has_value());
  std::string arrived(frame.size(), '\0');
  CHECK(asio::read(far, asio::buffer(arrived)) == frame.size());
  CHECK(arrived == frame.joined());

  // The same question, asked again, has nothing to send with.
  const auto late = loop.run(channel->write(frame));
  REQUIRE_FALSE(late.has_value());
  CHECK(late.error().code == Errc::timeout);
}

}  // namespace
}  // namespace consensus_test
