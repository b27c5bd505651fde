// Words for each role.
#include "node/service_status.hpp"

#include <fmt/format.h>

namespace orchestrator {
namespace {

std::string role_of(const api::GroupStatus& group) {
  if (group.active_node) {
    return fmt::format("standby: {} has the state's database", group.active_node->hostname);
  }
  switch (group.role) {
    case api::GroupRole::leader:
      return group.peers.size() > 1 ? fmt::format("leader of {} nodes", group.peers.size()) : "leader";
    case api::GroupRole::follower:
      return group.leader.empty() ? "follower, no leader is known" : "follower of " + group.leader;
    case api::GroupRole::candidate:
      return "candidate, there is no leader";
    case api::GroupRole::shutdown:
      return "out of its group";
  }
  return {};
}

}  // namespace

std::string service_status(const api::GroupStatus& group, std::string_view serves_on, std::string_view trouble) {
  auto text = fmt::format("{}; serves on {}", role_of(group), serves_on);
  if (!trouble.empty()) {
    text += fmt::format("; not healthy: {}", trouble);
  }
  return text;
}

}  // namespace orchestrator
