// Tests of the ownership of coroutines.
#include "net/tasks.hpp"

#include <boost/asio/this_coro.hpp>
#include <string>
#include <vector>

#include "catch.hpp"
#include "net/gather.hpp"
#include "net/periodic_task.hpp"
#include "run.hpp"

namespace {

namespace asio = boost::asio;
using namespace net_test;
using Messages = std::vector<std::string>;

struct Owner {
  asio::io_context context;
  Messages failures;
  net::Tasks tasks{context.get_executor(), {.on_failure = [this](const auto& text) { failures.push_back(text); }}};

  void join() { run(context, tasks.join()); }
};

asio::awaitable<int> answer_after(std::chrono::milliseconds delay, int answer) {
  asio::steady_timer timer(co_await asio::this_coro::executor, delay);
  co_await timer.async_wait(asio::use_awaitable);
  if (answer < 0) throw std::runtime_error("negative");
  co_return answer;
}

asio::awaitable<void> add_after(std::chrono::milliseconds delay, int value, int& sum) {
  const int answer = co_await answer_after(delay, value);
  sum += answer;
}

asio::awaitable<int> sum_after_join(net::Tasks tasks, const int& sum) {
  co_await tasks.join();
  co_return sum;
}

}  // namespace

TEST_CASE("join waits for every task, and the owner learns of an exception") {
  Owner owner;
  int sum = 0;
  owner.tasks.spawn("first", add_after(1ms, -1, sum));
  owner.tasks.spawn("second", add_after(20ms, 2, sum));
  auto other_waiter = asio::co_spawn(owner.context, sum_after_join(owner.tasks, sum), asio::use_future);
  CHECK(run(owner.context, sum_after_join(owner.tasks, sum)) == 2);
  CHECK(other_waiter.get() == 2);
  CHECK(owner.failures == Messages{"first failed: negative"});
}

TEST_CASE("without a failure handler, the exception of a task is thrown from run") {
  asio::io_context context;
  int sum = 0;
  net::Tasks(context.get_executor()).spawn("task", add_after(0ms, -1, sum));
  CHECK_THROWS_AS(context.run(), std::runtime_error);
}

TEST_CASE("a cancelled task has not failed") {
  Owner owner;
  int sum = 0;
  const auto signal = owner.tasks.spawn_cancellable("task", add_after(1h, 1, sum));
  owner.context.poll();
  signal->emit(asio::cancellation_type::terminal);
  owner.join();
  CHECK(owner.failures.empty());
}

TEST_CASE("a loop that throws is restarted") {
  Owner owner;
  int sum = 0;
  int starts = 0;
  owner.tasks.spawn_loop("loop", [&] { return add_after(0ms, ++starts == 1 ? -1 : 5, sum); });
  owner.join();
  CHECK(sum == 5);
  CHECK(owner.failures == Messages{"loop failed: negative"});
}

TEST_CASE("a periodic task continues after an exception, and finishes its round when stopped") {
  Owner owner;
  int sum = 0;
  int rounds = 0;
  net::PeriodicTask task(owner.tasks, "round", 1ms, [&] {
    if (++rounds == 3) task.stop();
    return add_after(1ms, rounds == 1 ? -1 : 1, sum);
  });
  task.start();
  owner.join();
  CHECK(sum == 2);
  CHECK(owner.failures == Messages{"round failed: negative"});
}

TEST_CASE("gather has no result for a call that throws or is late") {
  Owner owner;
  std::vector<asio::awaitable<int>> calls;
  calls.push_back(answer_after(0ms, -1));
  calls.push_back(answer_after(0ms, 7));
  calls.push_back(answer_after(300ms, 8));
  const net::GatherLimits<int> limits{.is_enough = [](const int& answer) { return answer == 7; }};
  const auto answers = run(owner.context, net::gather(owner.tasks, "call", std::move(calls), limits));
  CHECK(answers == std::vector<std::optional<int>>{std::nullopt, 7, std::nullopt});
  CHECK(owner.failures == Messages{"call failed: negative"});
}

TEST_CASE("run_all forwards or ignores the cancellation of its caller") {
  const auto cancellation = GENERATE(net::Cancellation::forwarded, net::Cancellation::ignored);
  Owner owner;
  int sum = 0;
  std::vector<asio::awaitable<void>> parts;
  parts.push_back(add_after(200ms, 1, sum));
  const auto signal = owner.tasks.spawn_cancellable("all", net::run_all(std::move(parts), cancellation));
  owner.context.poll();
  signal->emit(asio::cancellation_type::terminal);
  owner.join();
  CHECK(sum == (cancellation == net::Cancellation::ignored ? 1 : 0));
}
