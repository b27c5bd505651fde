// What a person copies from a message is taken by the shell as it stands there.
#include "catch.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

TEST_CASE("A word is quoted where the shell would see more in it") {
  CHECK(topology::shell_word("shop-eu.1:3306") == "shop-eu.1:3306");
  CHECK(topology::shell_word("") == "''");
  CHECK(topology::shell_word("big shop") == "'big shop'");
  CHECK(topology::shell_word("$(reboot); `x`") == "'$(reboot); `x`'");
  CHECK(topology::shell_word("ann's") == R"('ann'\''s')");
}

TEST_CASE("Every value in a command is one word") {
  using topology::shell_command;
  CHECK(shell_command("tag -i {} --tag {}", "$(id):3306", "a=`id`; {}") == "tag -i '$(id):3306' --tag 'a=`id`; {}'");
  CHECK(shell_command("--key {} -- {}", "-x y", "-z") == "--key='-x y' -- -z");
  CHECK(shell_command("--apply now {}", "-x") == "--apply now -x");
  CHECK(shell_command("status") == "status");
  const topology::Action action{.operation = "relocate", .instance = {"$(id)", 1}, .destination = {{"-;id", 2}}};
  CHECK(topology::client_command(action) == "orchestrator-client relocate '$(id):1' --destination='-;id:2'");
}
