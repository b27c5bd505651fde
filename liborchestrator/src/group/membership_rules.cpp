// The rules for sole voters and for silent ones.
#include "group/membership_rules.hpp"

#include <algorithm>

namespace orchestrator::group {

bool must_give_way(const NodeIdentity& self, const NodeIdentity& foreign, const std::string& address,
                   const ConfiguredAddresses& configured) {
  if (self.configuration.voters.size() != 1) return false;
  const bool is_told_to_join = std::ranges::contains(configured.join, address);
  return is_told_to_join || foreign.configuration.voters.size() > 1 || foreign.address < self.address;
}

std::optional<std::string> replaced_voter(const std::vector<GroupMember>& members, const RemovalPolicy& policy) {
  const bool is_size_known = policy.full_size != 0 || policy.configured_size > 1;
  if (policy.silent_for == milliseconds::zero() || !is_size_known) return std::nullopt;
  const std::uint64_t odd_size = policy.full_size > 2 ? (policy.full_size - 1) | 1U : policy.full_size;
  std::uint64_t heard = 0;
  std::optional<std::string> silent;
  for (const GroupMember& member : members) {
    if (member.kind != GroupMember::Kind::voter) continue;
    if (member.heard) {
      ++heard;
    } else if (member.silent_for >= policy.silent_for) {
      silent = member.name;
    }
  }
  return heard >= std::max(odd_size, policy.configured_size) ? silent : std::nullopt;
}

}  // namespace orchestrator::group
