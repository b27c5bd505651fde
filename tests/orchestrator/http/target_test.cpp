// Reading of request targets.
#include "http/target.hpp"

#include "catch.hpp"
#include "shared/http_encoding.hpp"

using orchestrator::http::parse_target;

TEST_CASE("a target is split into a path and a decoded query") {
  const auto target = parse_target("/api/search?s=a%20b+c&empty=&flag&s=second");
  REQUIRE(target);
  CHECK(target->path == "/api/search");
  CHECK(target->query.at("s") == "a b c");
  CHECK(target->query.at("empty").empty());
  CHECK(target->query.at("flag").empty());
  CHECK(target->query.size() == 3);
}

TEST_CASE("a path keeps its percent codes, so that it can still be split") {
  CHECK(parse_target("/api/instance/a%2Fb/1")->path == "/api/instance/a%2Fb/1");
  CHECK(parse_target("/api/instance/[::1]/3306")->path == "/api/instance/[::1]/3306");
}

TEST_CASE("the absolute form is reduced to its path") {
  CHECK(parse_target("http://proxy.example.com/api/health")->path == "/api/health");
  CHECK(parse_target("HTTP://proxy.example.com")->path == "/");
}

TEST_CASE("the text of a target is kept as it came") {
  CHECK(parse_target("/a%20b+c?x=%41&&y#part")->text == "/a%20b+c?x=%41&&y");
  CHECK(parse_target("http://proxy.example.com/a%2F?x")->text == "/a%2F?x");
}

TEST_CASE("malformed targets are refused") {
  for (const auto* text : {"", "*", "api/health", "proxy:443", "/a%", "/a%2", "/a%zz", "/%"}) {
    CAPTURE(text);
    CHECK_FALSE(parse_target(text));
  }
}

TEST_CASE("a malformed pair in a query costs only itself") {
  const auto target = parse_target("/x?a=%zz&b=1");
  REQUIRE(target);
  CHECK(target->query.count("a") == 0);
  CHECK(target->query.at("b") == "1");
}
