// Finds the nearest of a list of words.
#include "client/nearest.hpp"

#include <algorithm>
#include <set>

#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

constexpr std::size_t longest_word = 64;

}  // namespace

std::optional<std::string> nearest(std::string_view word, std::span<const std::string_view> candidates) {
  if (word.empty() || word.size() > longest_word) return std::nullopt;
  std::size_t best = std::max<std::size_t>(2, word.size() / 3) + 1;
  std::optional<std::string> found;
  for (const std::string_view candidate : candidates) {
    const std::size_t distance = edit_distance(word, candidate);
    if (distance < best && distance < candidate.size()) {
      best = distance;
      found = std::string(candidate);
    }
  }
  return found;
}

std::vector<std::string> nearest_names(std::string_view word, std::span<const std::string> names) {
  constexpr std::size_t most_names = 4;
  constexpr std::size_t longest_name = 261;  // a host name and a port
  if (word.size() > longest_name) return {};
  std::size_t best = word.size() < 5 ? 1 : 2;
  std::set<std::string> found;
  for (const std::string_view name : names) {
    const auto host = name.substr(0, name.rfind(':'));
    const auto distance = std::min(
        {edit_distance(word, name), edit_distance(word, host), edit_distance(word, host.substr(0, host.find('.')))});
    if (distance > best) continue;
    if (distance < best) found.clear();
    best = distance;
    found.emplace(name);
  }
  if (found.size() > most_names) return {};
  return {found.begin(), found.end()};
}

}  // namespace orchestrator::client
