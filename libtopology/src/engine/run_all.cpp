// A parallel group that no cancellation reaches: a change that has been sent to a server is always awaited.
#include "engine/run_all.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/experimental/parallel_group.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <utility>

namespace topology::recovery {

namespace asio = boost::asio;

asio::awaitable<void> run_all(std::vector<asio::awaitable<void>> tasks) {
  if (tasks.empty()) co_return;
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  std::vector<decltype(asio::co_spawn(executor, std::move(tasks.front()), asio::deferred))> started;
  started.reserve(tasks.size());
  for (auto& task : tasks) started.push_back(asio::co_spawn(executor, std::move(task), asio::deferred));
  auto group = asio::experimental::make_parallel_group(std::move(started));
  const asio::experimental::wait_for_all condition;
  auto token = asio::bind_cancellation_slot(asio::cancellation_slot(), asio::use_awaitable);
  const auto results = co_await group.async_wait(condition, token);
  for (const std::exception_ptr& failure : std::get<1>(results)) {
    if (failure) std::rethrow_exception(failure);
  }
}

}  // namespace topology::recovery
