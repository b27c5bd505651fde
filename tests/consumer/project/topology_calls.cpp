// The calls of libtopology, to a port where nobody is: each must say so, and nothing else may happen.
#include <chrono>
#include <memory>
#include <topology/discovery.hpp>
#include <topology/failure_detector.hpp>
#include <topology/mysql/session.hpp>
#include <topology/mysql_gtid_set.hpp>

#include "calls.hpp"

namespace {

using topology::InstanceKey;

std::chrono::steady_clock::time_point soon() {
  return std::chrono::steady_clock::now() + std::chrono::seconds(5);
}

boost::asio::awaitable<int> discover(topology::Discovery& discovery) {
  auto seen = co_await discovery.discover({"127.0.0.1", 1});
  int wrong = expect(seen.has_error(), "discover in braces");
  seen = co_await discovery.discover({.hostname = "127.0.0.1", .port = 1});
  wrong += expect(seen.has_error(), "discover with designated initialisers");
  seen = co_await discovery.refresh({"a-host-that-nobody-has-ever-heard-of.example.com", 1});
  wrong += expect(seen.has_error(), "refresh in braces");
  const InstanceKey key{"127.0.0.1", 1};
  auto name = co_await discovery.resolve(key);
  wrong += expect(name.has_value() && *name == key, "resolve by name");
  name = co_await discovery.resolve({key});
  wrong += expect(name.has_value() && *name == key, "resolve a name in braces");
  seen = co_await discovery.discover({key});
  wrong += expect(seen.has_error(), "discover a name in braces");
  discovery.stop();
  co_return wrong;
}

boost::asio::awaitable<int> connect() {
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto end = soon();
  auto session = co_await topology::mysql::Session::connect(
      executor, {{"127.0.0.1", 1}, {"the-account-of-the-orchestrator", "with-a-long-password"}}, end);
  int wrong = expect(session.has_error(), "a session in braces");
  const InstanceKey key{"127.0.0.1", 1};
  session = co_await topology::mysql::Session::connect(
      executor, {.server = key, .credentials = {.user = "root", .password = "with-a-very-long-password"}}, end);
  wrong += expect(session.has_error(), "a session with designated initialisers");
  co_return wrong;
}

boost::asio::awaitable<int> investigate(topology::FailureDetector& detector) {
  const auto judgement = co_await detector.investigate({"127.0.0.1", 1}, soon());
  detector.stop();
  co_return expect(judgement.verdict == topology::FailureVerdict::cannot_judge, "nobody watches it");
}

}  // namespace

int try_topology() {
  const auto executed = topology::MysqlGtidSet::parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5:7");
  int wrong = expect(executed && executed->count() == 6, "a GTID set");
  const auto error = topology::make_error(topology::Errc::timeout, "db1");
  wrong += expect(std::format("{:>9} {} {}", InstanceKey{"db1", 3306}, topology::Flavour::mysql, error) ==
                      " db1:3306 " + std::string(to_string(topology::Flavour::mysql)) + " db1: timed out",
                  "std::format prints a key, an enumerator and an error");
  const auto settings = std::make_shared<topology::mysql::ProbeSettings>();
  {
    boost::asio::io_context context;
    topology::Discovery discovery(context.get_executor(), {}, settings, {});
    wrong += run(context, discover(discovery));
  }
  wrong += run(connect());
  boost::asio::io_context context;
  topology::FailureDetector detector(context.get_executor(), {}, settings, {});
  return wrong + run(context, investigate(detector));
}
