// The server as systemd starts it.
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <string>

#include "catch.hpp"
#include "notify_listener.hpp"
#include "running_server.hpp"
#include "text.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;

TEST_CASE("the service manager hears of start, role, life, reload and end") {
  e2e::RunningServer server;
  const auto address = (server.directory() / "notify").string();
  NotifyListener manager(address);
  server.start({"/usr/bin/env", "NOTIFY_SOCKET=" + address, "WATCHDOG_USEC=300000"});
  const auto hears = [&](const std::string& line) {
    return support::wait_until([&] { return manager.heard(line); }, 10s);
  };
  CHECK(hears("READY=1"));
  CHECK(hears("STATUS=leader; serves on http://127.0.0.1:" + std::to_string(server.port())));
  manager.forget();
  CHECK(support::wait_until([&] { return manager.times_heard("WATCHDOG=1") >= 3; }, 10s));

  server.signal(SIGHUP);
  CHECK(hears("RELOADING=1"));
  CHECK(hears("READY=1"));
  server.write_configuration("{ no JSON");
  manager.forget();
  server.signal(SIGHUP);
  CHECK(hears("READY=1"));  // with the configuration that it has
  CHECK(server.get("lb-check").status == 200);
  CHECK(server.stop() == 0);
  CHECK(manager.heard("STOPPING=1"));
}

TEST_CASE("a server that cannot start says why, with the key and what to do") {
  e2e::RunningServer server(e2e::Settings{{"SQLite3DataFile", R"("/nonexistent/folder/state.sqlite3")"}});
  const auto address = (server.directory() / "notify").string();
  NotifyListener manager(address);
  const auto result =
      e2e::run({.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string(), "http"},
                .environment = {{"NOTIFY_SOCKET", address}}});
  CHECK(result.exit_status == 1);
  const std::string wanted =
      "SQLite3DataFile: the directory /nonexistent/folder does not exist; to make it: install -d";
  CHECK(e2e::contains(result.errors, wanted));
  CHECK_FALSE(manager.heard("READY=1"));
  std::string all;
  for (const auto& message : manager.messages()) all += message;
  CHECK(e2e::contains(all, "STATUS=cannot start: "));
  CHECK(e2e::contains(all, wanted));

  const auto checked = e2e::run(
      {.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string(), "check-config"},
       .environment = {}});
  CHECK(checked.exit_status == 0);
  CHECK(e2e::contains(checked.output, "warning: " + wanted));
}

TEST_CASE("a server starts although its parent has left SIGCHLD ignored") {
  e2e::RunningServer server;
  server.start({"/usr/bin/env", "--ignore-signal=CHLD"});
  CHECK(server.stop() == 0);
}
