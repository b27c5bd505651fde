// A file system that hangs must not stop the event loop.
#include "node/hook_examiner.hpp"

#include <atomic>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <future>

#include "catch.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;

TEST_CASE("a check of the hooks that hangs is given up, is not started twice, and is repeated once it ends") {
  boost::asio::io_context loop;
  std::promise<void> file_system;
  const auto checks = std::make_shared<std::atomic<int>>(0);
  const auto check = [checks, responds = file_system.get_future().share()](const orchestrator::HookList& list) {
    ++*checks;
    responds.wait();
    return list.name + " is missing";
  };
  orchestrator::HookExaminer examiner(loop.get_executor(), check, 50ms);
  const auto examine = [&] {
    auto result = boost::asio::co_spawn(loop, examiner.examine({{.name = "hook"}}), boost::asio::use_future);
    loop.restart();
    loop.run();
    return result.get();
  };
  CHECK_FALSE(examine());
  REQUIRE(support::wait_until([&] { return *checks == 1; }, 20s));
  CHECK_FALSE(examine());
  CHECK(*checks == 1);
  file_system.set_value();
  CHECK(support::wait_until([&] { return examine() == std::vector<std::string>{"hook is missing"} && *checks > 1; },
                            20s));
}
