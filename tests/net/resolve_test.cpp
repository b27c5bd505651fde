// Look-ups that succeed, fail and hang.
#include "net/resolve.hpp"

#include <atomic>
#include <future>

#include "catch.hpp"
#include "run.hpp"
#include "wait_until.hpp"

using namespace net_test;
using boost::asio::ip::make_address;

namespace {

// A name server that does not answer for "hanging" until it is let go.
struct NameServer {
  std::promise<void> answers{};
  std::shared_future<void> answering{answers.get_future()};
  std::shared_ptr<std::atomic<int>> questions = std::make_shared<std::atomic<int>>(0);
  net::Resolver resolver{[hanging = answering, asked = questions](const std::string& host) {
    ++*asked;
    if (host == "hanging") hanging.wait();
    if (host == "unknown") return net::FoundAddresses{boost::asio::error::host_not_found, {}};
    return net::FoundAddresses{{}, {make_address("10.0.0.1"), make_address("fd00::1")}};
  }};
};

}  // namespace

TEST_CASE("a name gives all its addresses, and an address itself without a question") {
  NameServer server;
  const auto found = run(server.resolver.resolve({"db1", 3306}, in(10s)));
  CHECK_FALSE(found.error);
  CHECK(found.endpoints == net::Endpoints{{make_address("10.0.0.1"), 3306}, {make_address("fd00::1"), 3306}});
  CHECK(run(server.resolver.resolve({"unknown", 1}, in(10s))).error == boost::asio::error::host_not_found);
  CHECK(*server.questions == 2);
  CHECK(run(server.resolver.resolve({"::1", 1}, in(0s))).endpoints == net::Endpoints{{make_address("::1"), 1}});
  CHECK(*server.questions == 2);
}

TEST_CASE("a look-up that hangs ends at the deadline, is not begun again, and holds up nothing") {
  NameServer server;
  {
    boost::asio::io_context context;
    for (int i = 0; i < 3; ++i) {
      CHECK(run(context, server.resolver.resolve({"hanging", 1}, in(20ms))).error == boost::asio::error::timed_out);
    }
    CHECK(*server.questions == 1);
    CHECK(run(context, server.resolver.resolve({"db1", 1}, in(10s))).endpoints.size() == 2);
    // A waiter that ends with its execution context.
    boost::asio::co_spawn(context, server.resolver.resolve({"hanging", 1}, in(1h)), [](auto, const auto&) {});
    context.restart();
    context.poll();
  }
  boost::asio::io_context context;
  auto late = boost::asio::co_spawn(context, server.resolver.resolve({"hanging", 7}, in(30s)), boost::asio::use_future);
  context.poll();
  server.answers.set_value();
  context.run_for(30s);
  REQUIRE(late.wait_for(0s) == std::future_status::ready);
  CHECK(late.get().endpoints.size() == 2);
  CHECK(*server.questions == 2);
}

TEST_CASE("a name that was found stays known while the name server errs or hangs, and the newest answer counts") {
  auto answers = std::make_shared<std::promise<void>>();
  const auto questions = std::make_shared<std::atomic<int>>(0);
  net::Resolver resolver([questions, hanging = answers->get_future().share()](const std::string&) {
    switch (++*questions) {
      case 1:
        return net::FoundAddresses{{}, {make_address("10.0.0.1")}};
      case 2:
        return net::FoundAddresses{boost::asio::error::host_not_found, {}};
      default:
        hanging.wait();
        return net::FoundAddresses{{}, {make_address("10.0.0.9")}};
    }
  });
  for (int i = 0; i < 3; ++i) {
    const auto found = run(resolver.resolve({"db1", 1}, in(300ms)));
    CHECK(found.endpoints == net::Endpoints{{make_address("10.0.0.1"), 1}});
    CHECK(found.look_up_error.failed() == (i > 0));
    CHECK((found.look_up_error == boost::asio::error::host_not_found) == (i == 1));
  }
  answers->set_value();
  // The answer came too late for the question, and not for the next one.
  CHECK(support::wait_until(
      [&] {
        return run(resolver.resolve({"db1", 1}, in(10s))).endpoints == net::Endpoints{{make_address("10.0.0.9"), 1}};
      },
      10s));
}

TEST_CASE("a name waits for its turn while very many others hang") {
  std::promise<void> answers;
  net::Resolver resolver([hanging = answers.get_future().share()](const std::string&) {
    hanging.wait();
    return net::FoundAddresses{{}, {make_address("10.0.0.1")}};
  });
  boost::asio::io_context context;
  std::vector<std::future<net::Resolved>> found;
  for (int i = 0; i < 300; ++i) {
    found.push_back(boost::asio::co_spawn(context, resolver.resolve({"db" + std::to_string(i), 1}, in(30s)),
                                          boost::asio::use_future));
  }
  context.poll();
  answers.set_value();
  context.run_for(30s);
  for (auto& each : found) {
    REQUIRE(each.wait_for(0s) == std::future_status::ready);
    CHECK(each.get().endpoints.size() == 1);
  }
}

TEST_CASE("the system knows localhost, and says of a name that does not exist that it is not found") {
  CHECK_FALSE(run(net::resolve({"localhost", 1}, in(20s))).endpoints.empty());
  const auto unknown = run(net::resolve({"no-such-host.invalid", 1}, in(20s)));
  CHECK(unknown.error);
  CHECK(unknown.endpoints.empty());
}
