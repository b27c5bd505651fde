// The seeds of the long run cover every pair of choices.
#include "choices.hpp"

#include <algorithm>
#include <stdexcept>

#include "catch.hpp"

namespace {

using deployments::Choices;

TEST_CASE("The covering seeds have every pair of values of different choices") {
  const auto seeds = deployments::covering_seeds(1);
  const auto& choices = deployments::all_choices();
  std::string missing;
  for (auto one = choices.begin(); one != choices.end(); ++one) {
    for (auto other = one + 1; other != choices.end(); ++other) {
      for (const auto first : *one) {
        for (const auto second : *other) {
          const auto has_both = [&](auto seed) { return Choices(seed).has(first) && Choices(seed).has(second); };
          if (std::ranges::none_of(seeds, has_both)) missing += std::string(first) + "+" + std::string(second) + " ";
        }
      }
    }
  }
  CHECK(missing == "");
  CHECK(seeds.size() < 30);
}

TEST_CASE("A value that no choice has is refused") {
  CHECK_THROWS_AS(Choices(1).has("mysql-5.0"), std::invalid_argument);
}

}  // namespace
