// What the nodes of the group have said of themselves: where they serve, and in which version.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "group/state_client.hpp"
#include "state/records.hpp"

namespace orchestrator {

// The highest version of the state that the program of every member knows, as the leader sees it. Nothing while a
// member, a learner included, is not heard of or has not said what it knows: it may come back with another program.
[[nodiscard]] std::optional<std::uint64_t> common_version(const group::GroupStatus& status,
                                                          const std::map<std::string, state::GroupNode>& nodes);

// Confined to one executor; the group and the state outlive it, and it outlives the executor's last handler. Once
// started it tells the group of this node whenever the group does not know it, looks up what the others have said, and,
// while this node leads, takes the group to the version that all nodes know.
class NodeRegistry {
 public:
  NodeRegistry(boost::asio::any_io_executor executor, StateClient& state, const group::Group& group,
               std::function<bool()> leads)
      : executor_(executor), state_(state), group_(group), leads_(std::move(leads)), timer_(executor) {}
  NodeRegistry(const NodeRegistry&) = delete;
  NodeRegistry& operator=(const NodeRegistry&) = delete;

  void start(state::GroupNode self);
  void stop();
  // As the node with that name has said it; "" until then.
  [[nodiscard]] std::string uri_of(const std::string& name) const;
  [[nodiscard]] std::string hostname_of(const std::string& name) const;
  // Lets the group use what came with that version, if it does not yet. For a leader.
  [[nodiscard]] boost::asio::awaitable<void> raise_version(std::uint64_t version);

 private:
  boost::asio::awaitable<void> run(state::GroupNode self);
  boost::asio::awaitable<void> look();

  boost::asio::any_io_executor executor_;
  StateClient& state_;
  const group::Group& group_;
  std::function<bool()> leads_;
  boost::asio::steady_timer timer_;
  bool stopping_ = false;
  std::map<std::string, state::GroupNode> nodes_;  // by name
};

}  // namespace orchestrator
