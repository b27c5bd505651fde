// What the nodes of the group have said of themselves: where they serve, and in which version.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "group/state_client.hpp"
#include "logging/logged_tasks.hpp"
#include "net/periodic_task.hpp"
#include "state/records.hpp"

namespace orchestrator {

// The highest version of the state that the program of every member knows, as the leader sees it. Nothing while a
// member, a learner included, is not heard of or has not said what it knows: it may come back with another program.
[[nodiscard]] std::optional<std::uint64_t> common_version(const group::GroupStatus& status,
                                                          const std::map<std::string, state::GroupNode>& nodes);

// A row of the state's key_value table lets the node at an address join for an hour.
[[nodiscard]] state::KeyValue invitation(const std::string& address);

// Confined to one executor; the group and the state outlive it, and it outlives the executor's last handler. Once
// started it tells the group of this node whenever the group does not know it, looks up what the others have said, and,
// while this node leads, takes the group to the version that all nodes know.
class NodeRegistry {
 public:
  NodeRegistry(const boost::asio::any_io_executor& executor, StateClient& state, group::Group& group,
               std::function<bool()> leads)
      : state_(state),
        group_(group),
        leads_(std::move(leads)),
        task_(logged_tasks(executor), "the registration of this node", poll_interval,
              [this] { return synchronize(); }) {}

  void start(state::GroupNode self);
  void stop() { task_.stop(); }
  // As the node with that name has said it; "" until then.
  [[nodiscard]] std::string uri_of(const std::string& name) const;
  [[nodiscard]] std::string hostname_of(const std::string& name) const;
  // Lets the group use what came with that version, if it does not yet. For a leader.
  [[nodiscard]] boost::asio::awaitable<void> raise_version(std::uint64_t version);

 private:
  // How often a node looks up what the others have said of themselves, and how often it tries to tell its own.
  static constexpr std::chrono::milliseconds poll_interval{1000};
  static constexpr std::chrono::milliseconds retry_pause{100};

  boost::asio::awaitable<void> synchronize();
  boost::asio::awaitable<void> look();
  boost::asio::awaitable<void> read_invitations();

  StateClient& state_;
  group::Group& group_;
  std::function<bool()> leads_;
  net::PeriodicTask task_;
  state::GroupNode self_;
  std::map<std::string, state::GroupNode> nodes_;  // by name
};

}  // namespace orchestrator
