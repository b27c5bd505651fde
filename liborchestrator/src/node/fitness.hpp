// What keeps a node from doing a leader's work, and whether another node would do it better.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "topology/instance_key.hpp"

namespace orchestrator {

inline constexpr std::string_view fitness_path = "/api/node-fitness";

struct Fitness {
  bool can_write = true;                               // its log and its state
  std::set<topology::InstanceKey> lost_servers{};      // see FailureDetector::lost_servers()
  std::optional<std::size_t> lost_stores{};            // publishing targets; nothing until they have been tried
  std::set<topology::InstanceKey> refusing_servers{};  // that refuse its login, at most one of each cluster

  friend bool operator==(const Fitness&, const Fitness&) = default;
};

[[nodiscard]] std::string fitness_json(const Fitness& fitness);
// Nothing for any other text, such as the answer of an earlier release.
[[nodiscard]] std::optional<Fitness> parse_fitness(std::string_view text);

// Why the voter should lead instead; "" if it should not. The lost servers of each are only those that the other one
// reaches, and the leader has more refusing servers only if the voter has logged in to one of them. The order is
// strict, so leadership does not return while nothing changes. Pure.
[[nodiscard]] std::string why_fitter(const Fitness& voter, const Fitness& leader);

}  // namespace orchestrator
