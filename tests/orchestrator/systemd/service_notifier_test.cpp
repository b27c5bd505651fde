// What the service manager is told, on a real socket.
#include "systemd/service_notifier.hpp"

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdlib>
#include <string>

#include "catch.hpp"
#include "notify_listener.hpp"

using namespace orchestrator;
using namespace std::chrono_literals;

namespace {

std::string unused_address() {
  static int number = 0;
  return "@orchestrator-test-" + std::to_string(::getpid()) + "-" + std::to_string(++number);
}

struct Service {
  explicit Service(const std::string& address, std::chrono::microseconds watchdog = 30ms)
      : notifier(context.get_executor(), {address, watchdog}, [this] { return status; }) {}

  boost::asio::io_context context;
  std::string status = "leader";
  ServiceNotifier notifier;
};

}  // namespace

TEST_CASE("A server that starts, serves, reads its configuration again and stops says each") {
  const auto address = unused_address();
  NotifyListener manager(address);
  Service service(address);
  service.notifier.start();
  CHECK(manager.heard("WATCHDOG=1"));
  CHECK(manager.heard("EXTEND_TIMEOUT_USEC=30000000"));
  CHECK_FALSE(manager.heard("READY=1"));

  service.notifier.on_ready();
  CHECK(manager.messages().back() == "READY=1\nWATCHDOG=1\nSTATUS=leader\n");

  service.notifier.on_reloading();
  CHECK(manager.heard("RELOADING=1"));
  service.notifier.on_ready();
  CHECK(manager.times_heard("READY=1") == 2);

  service.notifier.on_stopping();
  CHECK(manager.heard("STOPPING=1"));
  service.notifier.on_ready();  // of a reload that ends meanwhile
  CHECK(manager.times_heard("READY=1") == 2);
}

TEST_CASE("The event loop feeds the watchdog, and only while it runs") {
  const auto address = unused_address();
  NotifyListener manager(address);
  Service service(address, 90ms);
  service.notifier.start();
  service.notifier.on_ready();
  manager.forget();
  CHECK(manager.messages().empty());  // nothing runs
  service.context.run_for(200ms);
  CHECK(manager.times_heard("WATCHDOG=1") >= 3);
  CHECK_FALSE(manager.heard("STATUS=leader"));  // is known

  service.status = "follower of a\nREADY=1";
  service.context.run_for(50ms);
  CHECK(manager.heard("STATUS=follower of a READY=1"));
  service.notifier.stop();
  CHECK(service.context.run() > 0);  // ends
}

TEST_CASE("What nobody received is said when somebody listens") {
  const auto address = unused_address();
  Service service(address);
  service.notifier.start();
  service.notifier.on_ready();
  NotifyListener manager(address);
  service.context.run_for(100ms);
  CHECK(manager.times_heard("READY=1") == 1);
  CHECK(manager.times_heard("STATUS=leader") == 1);
}

TEST_CASE("Why a server cannot start stays its status") {
  const auto address = unused_address();
  NotifyListener manager(address);
  Service service(address);
  service.notifier.start();
  service.notifier.on_failed("port 3000 is in use");
  service.notifier.on_stopping();
  CHECK(manager.times_heard("STATUS=cannot start: port 3000 is in use") == 1);
}

TEST_CASE("Without a service manager nothing happens") {
  Service service("");
  service.notifier.start();
  service.notifier.on_ready();
  CHECK(service.context.run() == 0);
}

TEST_CASE("The settings are taken out of the environment, for this process only") {
  ::setenv("NOTIFY_SOCKET", "/run/systemd/notify", 1);
  ::setenv("WATCHDOG_USEC", "30000000", 1);
  ::setenv("WATCHDOG_PID", std::to_string(::getpid()).c_str(), 1);
  const auto settings = take_notify_settings();
  CHECK(settings.address == "/run/systemd/notify");
  CHECK(settings.watchdog == 30s);
  CHECK(std::getenv("NOTIFY_SOCKET") == nullptr);
  CHECK(std::getenv("WATCHDOG_USEC") == nullptr);
  CHECK(take_notify_settings().address.empty());

  ::setenv("WATCHDOG_USEC", "30000000", 1);
  ::setenv("WATCHDOG_PID", "1", 1);
  CHECK(take_notify_settings().watchdog == 0s);
}
