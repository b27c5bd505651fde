// Tells the group of this node, and remembers what the others have told.
#include "node/node_registry.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "logging/log.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::string_view invitation_rows = "invited-node/";

std::int64_t seconds_from_now(std::chrono::seconds time) {
  return std::chrono::system_clock::to_time_t(std::chrono::system_clock::now() + time);
}

}  // namespace

state::KeyValue invitation(const std::string& address) {
  return {std::string(invitation_rows) + address, std::to_string(seconds_from_now(std::chrono::hours(1)))};
}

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
  if (!group_.admits_anybody()) co_await read_invitations();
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

// An invitation is used once, so that a node that was removed cannot return with it.
asio::awaitable<void> NodeRegistry::read_invitations() {
  const auto all_rows = [](state::State& state) { return state.all<state::KeyValue>(); };
  const auto rows = co_await state_.ask(all_rows);
  if (!rows) {
    co_return;
  }
  const auto members = group_.status().members;
  std::vector<std::string> addresses;
  std::vector<state::Command> ended;
  for (const auto& row : *rows) {
    if (!row.key.starts_with(invitation_rows)) continue;
    auto address = row.key.substr(invitation_rows.size());
    if (parse_number<std::int64_t>(row.value) < seconds_from_now({}) ||
        std::ranges::count(members, address, &group::GroupMember::address) > 0) {
      ended.emplace_back(state::DeleteKeyValue{row.key});
    } else {
      addresses.push_back(std::move(address));
    }
  }
  co_await group_.invite(std::move(addresses));
  if (!ended.empty() && leads_()) {
    [[maybe_unused]] const auto deleted = co_await state_.apply(std::move(ended));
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
