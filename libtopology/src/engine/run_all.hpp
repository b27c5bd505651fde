// Runs several coroutines at the same time and waits for all of them.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <utility>
#include <vector>

namespace topology::recovery {

// They run on the caller's executor, which must run one handler at a time. Returns when the last one has ended, even
// if the caller is cancelled, and then throws the first exception of a task.
boost::asio::awaitable<void> run_all(std::vector<boost::asio::awaitable<void>> tasks);

// The same for a member function of each.
template <class Item>
boost::asio::awaitable<void> for_all(const std::vector<std::unique_ptr<Item>>& items,
                                     boost::asio::awaitable<void> (Item::*function)()) {
  std::vector<boost::asio::awaitable<void>> tasks;
  tasks.reserve(items.size());
  for (const auto& item : items) {
    tasks.push_back((item.get()->*function)());
  }
  return run_all(std::move(tasks));
}

}  // namespace topology::recovery
