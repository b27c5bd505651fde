// The calls that change servers, to a port where nobody is.
#include <chrono>
#include <topology/mysql/server_control.hpp>

#include "calls.hpp"

namespace {

using topology::InstanceKey;

boost::asio::awaitable<int> change() {
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  const InstanceKey key{"127.0.0.1", 1};
  const auto control = co_await topology::mysql::ServerControl::connect(
      executor, {.server = key, .credentials = {.user = "root", .password = "with-a-very-long-password"}}, end);
  co_return expect(control.has_error(), "a control session in braces");
}

}  // namespace

int try_recovery() {
  return run(change());
}
