// Draws a deployment from a seed, and selects seeds that cover every pair of choices.
#pragma once

#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace deployments {

using Seed = std::uint64_t;
using Random = std::mt19937_64;

// Unlike the standard distributions, this gives the same number with every standard library.
[[nodiscard]] inline std::size_t below(Random& random, std::size_t limit) {
  return random() % limit;
}

// The values of each choice. No two choices have a value in common.
[[nodiscard]] const std::vector<std::vector<std::string_view>>& all_choices();

// One value of each choice. The functions throw std::invalid_argument for a value that no choice has.
class Choices {
 public:
  explicit Choices(Seed seed);

  void set(std::string_view value);
  [[nodiscard]] bool has(std::string_view value) const;
  [[nodiscard]] std::string_view series() const { return values_.front(); }
  [[nodiscard]] bool is_mariadb() const { return series().starts_with("mariadb"); }
  // Whether `setup` prepares the servers, at once or after a start with the Go program's configuration.
  [[nodiscard]] bool runs_setup() const { return !has("go"); }
  [[nodiscard]] bool gets_gtids() const { return has("gtids") || runs_setup(); }
  [[nodiscard]] const std::vector<std::string_view>& values() const { return values_; }
  [[nodiscard]] std::string to_string() const;

 private:
  std::vector<std::string_view> values_;
};

// A few seeds from `first` on, in ascending order, among whose deployments every pair of values occurs.
[[nodiscard]] std::vector<Seed> covering_seeds(Seed first);

}  // namespace deployments
