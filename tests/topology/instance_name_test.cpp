// Spellings of names, and how well a text fits one.
#include "topology/detail/instance_name.hpp"

#include <vector>

#include "catch.hpp"

using topology::HostMatch;
using topology::match_host;
using topology::plain_host;
using topology::plain_name;

TEST_CASE("All spellings of a name have one plain form") {
  struct Row {
    std::string written;
    std::string plain;
  };
  for (const auto& [written, plain] : std::vector<Row>{{"db1", "db1"},
                                                       {"DB1.Example.COM", "db1.example.com"},
                                                       {"db1.example.com.", "db1.example.com"},
                                                       {".", "."},
                                                       {"", ""},
                                                       {"10.0.0.1", "10.0.0.1"},
                                                       {"::1", "::1"},
                                                       {"0:0:0:0:0:0:0:1", "::1"},
                                                       {"::0001", "::1"},
                                                       {"2001:DB8::A", "2001:db8::a"},
                                                       {"::ffff:10.0.0.1", "10.0.0.1"},
                                                       {"//DB1", "//db1"},
                                                       {"fe80::1%ETH0", "fe80::1%eth0"}}) {
    CAPTURE(written);
    CHECK(plain_host(written) == plain);
    CHECK(plain_host(plain) == plain);
    CHECK(plain_name({written, 3307}) == topology::InstanceKey{plain, 3307});
  }
}

TEST_CASE("A text fits a host wholly, by its first labels, or as a part") {
  struct Row {
    std::string host;
    std::string text;
    HostMatch match;
  };
  for (const auto& [host, text, match] : std::vector<Row>{{"db1.example", "DB1.example.", HostMatch::whole},
                                                          {"db1.example", "db1", HostMatch::leading_labels},
                                                          {"db1.north.example", "Db1.North", HostMatch::leading_labels},
                                                          {"db10.example", "db1", HostMatch::part},
                                                          {"old-db1.example", "db1", HostMatch::part},
                                                          {"db1.example", "example", HostMatch::part},
                                                          {"db1", "db1.example", HostMatch::none},
                                                          {"db1", "", HostMatch::none},
                                                          {"10.0.0.12", "10.0.0.1", HostMatch::none},
                                                          {"10.0.0.12", "10.0.0", HostMatch::part},
                                                          {"10.0.0.12", "10", HostMatch::part},
                                                          {"::1", "0::1", HostMatch::whole},
                                                          {"2001:db8::11", "2001:db8::1", HostMatch::none}}) {
    CAPTURE(host, text);
    CHECK(match_host(host, text) == match);
  }
}
