// The URLs that all libraries and programs accept.
#include "net/url.hpp"

#include <string>

#include "catch.hpp"

TEST_CASE("a URL is read with or without its scheme, in any case") {
  const auto whole = net::parse_url("HTTPS://ann:p@ss@[::1]:8443/a/b//", net::UrlParts::login).value();
  CHECK(whole.scheme == net::Url::Scheme::https);
  CHECK(whole.login == "ann:p@ss");
  CHECK(whole.authority == "[::1]:8443");
  CHECK(whole.address(1) == net::HostPort{"::1", 8443});
  CHECK(whole.path == "/a/b");
  const auto bare = net::parse_url("db_1.example/").value();
  CHECK(bare.scheme == net::Url::Scheme::none);
  CHECK(bare.address(2379) == net::HostPort{"db_1.example", 2379});
}

TEST_CASE("a URL is refused without repeating its password") {
  for (const auto* text : {"", "http://", "ftp://h", "h:0", "h/a?b", "u:secret@h", "http://u:secret/x@h"}) {
    CAPTURE(text);
    const auto url = net::parse_url(text, net::UrlParts::path);
    REQUIRE(url.has_error());
    CHECK_THAT(url.error().reason, !Catch::Matchers::Contains("secret"));
  }
  CHECK(net::parse_url("h/path").has_error());
}

TEST_CASE("percent codes of either case are decoded, and incomplete ones are refused") {
  CHECK(net::percent_decode("%2f%2F%c3%BC+") == "//\xc3\xbc+");
  for (const auto* text : {"%", "%4", "%g0", "%0g", "%-1", "%+1"}) CHECK_FALSE(net::percent_decode(text));
  std::string every_byte;
  for (int byte = 0; byte < 256; ++byte) every_byte += static_cast<char>(byte);
  CHECK(net::percent_decode(net::percent_encode(every_byte, "/")) == every_byte);
}
