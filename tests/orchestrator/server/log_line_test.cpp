// Lines of the log as text and as JSON, whatever servers and users put into them.
#include "server/log_line.hpp"

#include <spdlog/async.h>
#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <future>
#include <sstream>

#include "catch.hpp"
#include "logging/log.hpp"
#include "server/dropped_lines_sink.hpp"

using namespace orchestrator;

namespace {

// What the default logger writes meanwhile.
template <class Function>
std::string logged(LogFormat format, Function function) {
  std::ostringstream stream;
  const auto before = spdlog::default_logger();
  auto logger = std::make_shared<spdlog::logger>("test", std::make_shared<spdlog::sinks::ostream_sink_st>(stream));
  logger->set_formatter(make_log_formatter(format, "node\"1"));
  spdlog::set_default_logger(logger);
  const LogScope scope(make_log_sink(logger, format, "node\"1"));
  function();
  spdlog::set_default_logger(before);
  return stream.str();
}

boost::json::object object_of(const std::string& line) {
  REQUIRE(line.ends_with('\n'));
  REQUIRE(line.find('\n') == line.size() - 1);
  return boost::json::parse(line).as_object();
}

}  // namespace

TEST_CASE("a line of JSON has the time, the level, the text and the node") {
  const auto line = object_of(logged(LogFormat::json, [] { spdlog::warn("{} is away", "db1:3306"); }));
  CHECK(line.size() == 4);
  CHECK(line.at("level") == "warning");
  CHECK(line.at("msg") == "db1:3306 is away");
  CHECK(line.at("node") == "node\"1");
  CHECK(to_json({.text = "x"}, "n",
                std::chrono::system_clock::time_point(std::chrono::milliseconds(1'700'000'000'042))) ==
        R"({"ts":"2023-11-14T22:13:20.042Z","level":"info","msg":"x","node":"n"})");
}

TEST_CASE("fields are members of the object, and no part of the text") {
  const LogFields fields{.cluster = "shop", .instance = "db1:3306", .recovery_uid = "a:1"};
  const auto write = [&] { orchestrator::log(LogLevel::error, fields, "db1:3306 cannot be promoted"); };
  const auto line = object_of(logged(LogFormat::json, write));
  CHECK(line.size() == 7);
  CHECK(line.at("msg") == "db1:3306 cannot be promoted");
  CHECK(line.at("cluster") == "shop");
  CHECK(line.at("instance") == "db1:3306");
  CHECK(line.at("recovery_uid") == "a:1");
  CHECK_THAT(logged(LogFormat::text, write), Catch::EndsWith(" error db1:3306 cannot be promoted\n"));
  const auto without = object_of(logged(LogFormat::json, [] { log_info({.instance = "db1:3306"}, "seen"); }));
  CHECK(without.size() == 5);
}

TEST_CASE("what a server wrote stays inside its text") {
  const std::string text = "no\n2026-01-01 00:00:00 info all is well\t\x1b[2J \"quoted\", \xff and ü";
  const auto write = [&] { log_warning({.cluster = "a\",\"level\":\"info"}, "{}", text); };
  const auto line = object_of(logged(LogFormat::json, write));
  CHECK(line.at("level") == "warning");
  CHECK(line.at("cluster") == "a\",\"level\":\"info");
  CHECK(line.at("msg") == "no\n2026-01-01 00:00:00 info all is well\t\x1b[2J \"quoted\", \xef\xbf\xbd and ü");
  CHECK_THAT(logged(LogFormat::text, write),
             Catch::EndsWith("warning no\\n2026-01-01 00:00:00 info all is well\\t\\x1b[2J \"quoted\", \\xff and ü\n"));
}

TEST_CASE("the log reports how many lines a full queue has dropped") {
  std::ostringstream stream;
  {
    std::promise<void> logged_all;
    const auto stall = [done = logged_all.get_future().share()] { done.wait(); };
    const auto pool = std::make_shared<spdlog::details::thread_pool>(4, 1, stall);
    const std::vector<spdlog::sink_ptr> sinks{std::make_shared<spdlog::sinks::ostream_sink_st>(stream)};
    const auto logger = std::make_shared<spdlog::async_logger>("test", std::make_shared<DroppedLinesSink>(sinks, *pool),
                                                               pool, spdlog::async_overflow_policy::overrun_oldest);
    logger->set_pattern("%l %v");
    for (int line = 1; line <= 100; ++line) logger->info("line {}", line);
    logged_all.set_value();
  }
  CHECK(stream.str() ==
        "info line 97\n"
        "warning 96 log lines were dropped, because they arrived faster than they could be written\n"
        "info line 98\ninfo line 99\ninfo line 100\n");
}
