// What a person copies from a message is taken by the shell as it stands there.
#include "catch.hpp"
#include "topology/text.hpp"

TEST_CASE("A word is quoted where the shell would see more in it") {
  CHECK(topology::shell_word("shop-eu.1:3306") == "shop-eu.1:3306");
  CHECK(topology::shell_word("") == "''");
  CHECK(topology::shell_word("big shop") == "'big shop'");
  CHECK(topology::shell_word("$(reboot); `x`") == "'$(reboot); `x`'");
  CHECK(topology::shell_word("ann's") == R"('ann'\''s')");
}
