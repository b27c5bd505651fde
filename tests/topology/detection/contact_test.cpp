// Which connections outlive a change of the settings.
#include "detection/contact.hpp"

#include "catch.hpp"

TEST_CASE("Connections stay while account and TLS stay") {
  const topology::InstanceKey server{"db1", 3306};
  topology::mysql::ProbeSettings one;
  auto other = one;
  other.connect_timeout = std::chrono::seconds(9);
  CHECK(one.has_same_login(other, server));
  other.credentials.password = "new";
  CHECK_FALSE(one.has_same_login(other, server));
  other = one;
  other.tls.mode = topology::mysql::TlsMode::required;
  CHECK_FALSE(one.has_same_login(other, server));
}
