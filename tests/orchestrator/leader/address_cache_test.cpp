// Which addresses of a master are published.
#include "leader/address_cache.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"

using orchestrator::addresses_for_others;
using orchestrator::HostAddresses;

TEST_CASE("the first address of each kind is taken") {
  CHECK(addresses_for_others("db1", {"10.0.0.1", "2001:db8::1", "10.0.0.2"}) ==
        HostAddresses{.ipv4 = "10.0.0.1", .ipv6 = "2001:db8::1", .loopback = ""});
  CHECK(addresses_for_others("db1", {}) == HostAddresses{});
}

TEST_CASE("a loopback address of another name is left out") {
  CHECK(addresses_for_others("db1", {"127.0.1.1"}) == HostAddresses{.ipv4 = "", .ipv6 = "", .loopback = "127.0.1.1"});
  CHECK(addresses_for_others("db1", {"127.0.1.1", "::1", "10.0.0.1"}).ipv4 == "10.0.0.1");
  CHECK(addresses_for_others("127.0.0.91", {"127.0.0.91"}).ipv4 == "127.0.0.91");
  CHECK(addresses_for_others("::1", {"::1"}).ipv6 == "::1");
  CHECK(addresses_for_others("localhost", {"::1", "127.0.0.1"}).ipv4 == "127.0.0.1");
}

TEST_CASE("a server on this machine is published with the address that reaches the other servers") {
  boost::asio::io_context context;
  CHECK(orchestrator::own_address_toward(context.get_executor(), "127.0.0.91") == "127.0.0.1");
  CHECK(orchestrator::own_address_toward(context.get_executor(), "").empty());
  CHECK(addresses_for_others("db1", {"127.0.1.1"}).is_only_local());
  CHECK_FALSE(addresses_for_others("db1", {"127.0.1.1", "10.0.0.1"}).is_only_local());
  CHECK_FALSE(addresses_for_others("db1", {}).is_only_local());
}
