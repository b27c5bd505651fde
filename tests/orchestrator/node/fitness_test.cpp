// When a leader transfers leadership.
#include "node/fitness.hpp"

#include <vector>

#include "catch.hpp"

namespace orchestrator {

TEST_CASE("Leadership moves only to a voter that is strictly better off") {
  const topology::InstanceKey db1{"db1", 3306};
  const std::vector<Fitness> best_first{{true, {}, 0},    {true, {}, 1},    {true, {}, 0, {db1}},
                                        {true, {db1}, 0}, {true, {db1}, 1}, {false, {}, 0}};
  for (std::size_t voter = 0; voter < best_first.size(); ++voter) {
    CHECK(parse_fitness(fitness_json(best_first[voter])) == best_first[voter]);
    for (std::size_t leader = 0; leader < best_first.size(); ++leader) {
      CAPTURE(voter, leader);
      CHECK(why_fitter(best_first[voter], best_first[leader]).empty() == (voter >= leader));
    }
  }
}

TEST_CASE("A voter that has not tried the stores is not better off") {
  CHECK(why_fitter({}, {.lost_stores = 1}).empty());
  CHECK_FALSE(parse_fitness("404 page not found"));
}

}  // namespace orchestrator
