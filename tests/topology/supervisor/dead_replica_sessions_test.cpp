// Which dump sessions are ended for an absent replica.
#include "catch.hpp"
#include "supervisor/inspection/master_checks.hpp"

namespace topology::supervisor {

TEST_CASE("An absent replica's session is found by its address, or else by exclusion") {
  const AbsentReplicas absent{.hosts = {"db2", "192.0.2.2"}, .users = {"repl"}, .present_hosts = {"db3", "192.0.2.3"}};
  const auto ended_beside = [&](std::string_view own_address) {
    mysql::ResultSet sessions;
    sessions.add_column("USER");
    sessions.add_column("HOST");
    for (const auto cell : std::initializer_list<std::string_view>{"repl", "192.0.2.3:5000", "backup", "10.9.0.7:5000",
                                                                   "repl", "10.9.0.4:5000", "repl", own_address}) {
      sessions.add_cell(cell);
    }
    return rows_to_end(sessions, absent);
  };
  CHECK(ended_beside("192.0.2.2:5000") == std::vector<std::size_t>{3});
  CHECK(ended_beside("10.9.0.2:5000") == std::vector<std::size_t>{2, 3});
}

}  // namespace topology::supervisor
