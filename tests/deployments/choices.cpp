// The table of choices, and a greedy search for a covering set of seeds.
#include "choices.hpp"

#include <algorithm>
#include <ranges>
#include <stdexcept>

namespace deployments {
namespace {

std::size_t choice_of(std::string_view value) {
  const auto& choices = all_choices();
  const auto found =
      std::ranges::find_if(choices, [&](const auto& values) { return std::ranges::contains(values, value); });
  if (found == choices.end()) throw std::invalid_argument("no choice has the value " + std::string(value));
  return static_cast<std::size_t>(found - choices.begin());
}

// Numbers the pairs of values, for a table that the search can test quickly.
std::vector<std::size_t> pairs_of(const Choices& choices, const std::vector<std::string_view>& all_values) {
  std::vector<std::size_t> earlier;
  std::vector<std::size_t> pairs;
  for (const auto value : choices.values()) {
    const auto number = static_cast<std::size_t>(std::ranges::find(all_values, value) - all_values.begin());
    for (const auto other : earlier) pairs.push_back(other * all_values.size() + number);
    earlier.push_back(number);
  }
  return pairs;
}

}  // namespace

const std::vector<std::vector<std::string_view>>& all_choices() {
  static const std::vector<std::vector<std::string_view>> choices{
      {"mariadb-10.11", "mariadb-11.8", "mysql-8.0", "mysql-8.4", "mysql-9.7"},
      {"pair", "three", "three-and-one", "two-sites"},
      {"setup", "go", "go-then-setup"},
      {"one-node", "three-nodes"},
      {"report-host", "no-report-host"},
      {"tls", "no-tls"},
      {"stock-flushing", "relaxed-flushing", "safe-flushing"},
      {"gtids", "no-gtids"},
      {"skip-name-resolve", "name-resolve"},
      {"other-plugin", "default-plugin"},
      {"memory-table", "no-memory-table"},
      {"events", "no-events"},
      {"large-statements", "small-statements"},
      {"log-reader", "no-log-reader"},
      {"delayed", "excluded"},              // the fourth server of three-and-one
      {"copied-standby", "empty-standby"},  // the second of two-sites
  };
  return choices;
}

Choices::Choices(Seed seed) {
  Random random(seed);
  for (const auto& values : all_choices()) values_.push_back(values.at(below(random, values.size())));
  // sources.md requires GTIDs.
  if (has("two-sites") && !gets_gtids()) set("gtids");
  // The single node of `setup` listens only on its own host, so it cannot be paired.
  if (has("two-sites") && has("setup")) set("three-nodes");
  // Only `setup` prepares copies.
  if (has("two-sites") && !runs_setup()) set("copied-standby");
}

void Choices::set(std::string_view value) {
  const auto choice = choice_of(value);
  values_.at(choice) = *std::ranges::find(all_choices().at(choice), value);
}

bool Choices::has(std::string_view value) const {
  return values_.at(choice_of(value)) == value;
}

std::string Choices::to_string() const {
  return values_ | std::views::join_with(' ') | std::ranges::to<std::string>();
}

std::vector<Seed> covering_seeds(Seed first) {
  constexpr Seed candidates = 3000;
  const auto all_values = all_choices() | std::views::join | std::ranges::to<std::vector>();
  std::vector<std::vector<std::size_t>> pairs;
  for (Seed seed = first; seed < first + candidates; ++seed) pairs.push_back(pairs_of(Choices(seed), all_values));

  std::vector<char> is_missing(all_values.size() * all_values.size(), 1);
  const auto gain = [&](const std::vector<std::size_t>& these) {
    std::size_t count = 0;
    for (const auto pair : these) count += is_missing[pair] != 0 ? 1 : 0;
    return count;
  };
  std::vector<Seed> seeds;
  while (true) {
    const auto gains = pairs | std::views::transform(gain) | std::ranges::to<std::vector>();
    const auto best = static_cast<std::size_t>(std::ranges::max_element(gains) - gains.begin());
    if (gains[best] == 0) break;
    seeds.push_back(first + best);
    for (const auto pair : pairs[best]) is_missing[pair] = 0;
  }
  std::ranges::sort(seeds);
  return seeds;
}

}  // namespace deployments
