// The order of a master's possible successors, for failovers, takeovers and their predictions.
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>

#include "candidates.hpp"

namespace topology::recovery {

// How long writes may wait for a replica that is preferred to one that is ready.
inline constexpr std::chrono::seconds tolerated_wait{3};

// The smaller is better; members in the order in which they decide. The four after the standing estimate the time until
// it can take writes.
struct Rank {
  Standing standing = Standing::candidate;
  bool is_blocked = false;
  std::chrono::seconds lag{0};  // if more than tolerated_wait
  bool is_slow = false;
  std::uint64_t far_behind = 0;  // transactions to receive and apply first, if more than catch_up_limit
  PromotionRule rule = PromotionRule::neutral;
  bool lacks_semi_sync = false;  // the source plugin, which the lost master used
  std::size_t lost_followers = 0;
  bool lacks_some = false;  // that another one has
  bool other_data_center = false;
  bool other_environment = false;
  bool has_new_logs = false;
  std::uint64_t backlog = 0;
  InstanceKey key;

  friend auto operator<=>(const Rank&, const Rank&) = default;
};

// Refers to what it was made from, which must outlive it.
class Ranking {
 public:
  // Complete is what the best of the candidates has.
  Ranking(const LostMaster& lost, const ChoicePolicy& policy, const TransactionSet& complete)
      : lost_(lost), policy_(policy), complete_(complete) {}

  [[nodiscard]] Rank rank(const AssessedCandidate& candidate) const;
  // What the better one has before the other.
  [[nodiscard]] std::string explain(const AssessedCandidate& worse, const AssessedCandidate& better) const;

 private:
  const LostMaster& lost_;
  const ChoicePolicy& policy_;
  const TransactionSet& complete_;
};

}  // namespace topology::recovery
