// Functions with which an embedding program supplements the configuration.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "topology/hook_moment.hpp"
#include "topology/mysql/connect_options.hpp"
#include "topology/promotion_rule.hpp"

namespace orchestrator {

// Each may be empty. They are called on the node's thread and must not block, so answer from a cache. Give every voter
// the same ones; health names a voter that has others than the leader.
struct NodePorts {
  // Returns the reason for its failure, or "". An exception is a failure.
  using Hook = std::function<boost::asio::awaitable<std::string>(topology::HookValues)>;

  // Asked for each new connection. Without a value, or after an exception, the configured account is used.
  std::function<std::optional<topology::mysql::Credentials>(const topology::InstanceKey&)> credentials{};
  // Asked at each probe. A value overrides DetectPromotionRuleQuery and registered rules; an exception gives none.
  std::function<std::optional<topology::PromotionRule>(const topology::InstanceKey&)> promotion_rule{};
  // Each counts as the first command of its moment: it has the same time limit, after which it is canceled, and its
  // failure has the same effect. Rebuilds and rescues take commands only.
  std::map<topology::HookMoment, Hook> hooks{};
};

}  // namespace orchestrator
