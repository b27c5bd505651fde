// Tells the group of this node, and remembers what the others have told.
#include "node/node_registry.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "logging/log.hpp"

namespace orchestrator {

namespace asio = boost::asio;

std::optional<std::uint64_t> common_version(const group::GroupStatus& status,
                                            const std::map<std::string, state::GroupNode>& nodes) {
  std::optional<std::uint64_t> common;
  for (const auto& member : status.members) {
    const auto node = nodes.find(member.name);
    if (!member.heard || node == nodes.end()) {
      return std::nullopt;
    }
    common = std::min(common.value_or(node->second.state_version), node->second.state_version);
  }
  return common;
}

void NodeRegistry::start(state::GroupNode self) {
  self_ = std::move(self);
  task_.start();
}

std::string NodeRegistry::uri_of(const std::string& name) const {
  const auto said = nodes_.find(name);
  return said == nodes_.end() ? std::string() : said->second.uri;
}

std::string NodeRegistry::hostname_of(const std::string& name) const {
  const auto said = nodes_.find(name);
  return said == nodes_.end() ? std::string() : said->second.hostname;
}

asio::awaitable<void> NodeRegistry::synchronize() {
  co_await look();
  const auto said = nodes_.find(self_.name);
  const bool known = said != nodes_.end() && said->second == self_;
  if (!known && group_.status().is_part_of_quorum) {
    std::vector<state::Command> commands;
    commands.emplace_back(state::RecordNode{self_});
    const auto told = co_await state_.apply(std::move(commands));
    if (!told && !task_.is_stopped()) {
      log_warning("the group could not be told where this node serves: {}", told.error().message());
    }
  }
  const auto common = common_version(group_.status(), nodes_);
  if (leads_() && common) {
    co_await raise_version(*common);
  }
  const bool complete = known && nodes_.contains(group_.status().leader_name);
  task_.set_pause(complete ? poll_interval : retry_pause);
}

asio::awaitable<void> NodeRegistry::look() {
  const auto all_nodes = [](state::State& state) { return state.all<state::GroupNode>(); };
  auto nodes = co_await state_.ask(all_nodes);
  if (!nodes) {
    co_return;
  }
  nodes_.clear();
  for (auto& node : *nodes) {
    nodes_.emplace(node.name, std::move(node));
  }
}

asio::awaitable<void> NodeRegistry::raise_version(std::uint64_t version) {
  const auto asked_version = [](state::State& state) { return state.version(); };
  const auto present = co_await state_.ask(asked_version);
  if (!present || version <= static_cast<std::uint64_t>(*present)) {
    co_return;
  }
  std::vector<state::Command> commands;
  commands.emplace_back(state::RaiseVersion{version});
  const auto raised = co_await state_.apply(std::move(commands));
  if (raised) {
    log_info("the group goes to version {} of the state, which all its nodes know", version);
  } else if (!task_.is_stopped()) {
    log_warning("the group could not be taken to version {} of the state: {}", version, raised.error().message());
  }
}

}  // namespace orchestrator
