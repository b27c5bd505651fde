// The order in which routine work passes, and what may overtake it.
#include "discovery/turnstile.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <deque>
#include <vector>

#include "catch.hpp"

namespace {

namespace asio = boost::asio;

struct Crowd {
  static constexpr std::size_t per_cycle = 4;
  static constexpr std::size_t size = 1000;

  Crowd() {
    for (std::size_t number = 0; number < size; ++number) {
      timers.emplace_back(loop);
      asio::co_spawn(loop, pass(number), asio::detached);
    }
    while (passed.size() + turnstile.waiting() < size) {
      loop.run_one();
    }
  }

  asio::awaitable<void> pass(std::size_t number) {
    co_await turnstile.pass(timers[number]);
    passed.push_back(number);
  }

  asio::io_context loop;
  topology::Turnstile turnstile{loop.get_executor(), per_cycle};
  std::deque<asio::steady_timer> timers;
  std::vector<std::size_t> passed;
};

}  // namespace

TEST_CASE("All pass a turnstile in their order, and other work waits for only a few") {
  Crowd crowd;
  std::size_t passed_before = Crowd::size;
  asio::post(crowd.loop, [&] { passed_before = crowd.passed.size(); });
  crowd.loop.run();
  CHECK(passed_before <= 2 * Crowd::per_cycle);
  CHECK(crowd.passed.size() == Crowd::size);
  CHECK(std::ranges::is_sorted(crowd.passed));
}

TEST_CASE("Cancelling its timer lets the last in line pass at once, and only once") {
  Crowd crowd;
  crowd.timers.back().cancel();
  crowd.loop.run();
  const auto place = std::ranges::find(crowd.passed, Crowd::size - 1) - crowd.passed.begin();
  CHECK(static_cast<std::size_t>(place) <= 2 * Crowd::per_cycle);
  CHECK(crowd.passed.size() == Crowd::size);
  CHECK(crowd.turnstile.waiting() == 0);
}
