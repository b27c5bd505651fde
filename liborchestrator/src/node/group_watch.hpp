// Checks that every other member answers at its HTTP address, and logs what is wrong with the group.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "api/group_findings.hpp"
#include "configuration/configuration.hpp"
#include "http/leader_client.hpp"
#include "logging/logged_tasks.hpp"
#include "net/periodic_task.hpp"
#include "node/node_health.hpp"

namespace orchestrator {

// Asks each member for its raft-status once a second. The leader's answer also tells a follower which members are in
// contact, which Raft does not. Confined to one executor, whose last handler it outlives; what it refers to outlives
// it.
class GroupWatch {
 public:
  GroupWatch(const boost::asio::any_io_executor& executor, const Configuration& configuration,
             const group::Group& group, NodeHealth& health)
      : configuration_(configuration),
        group_(group),
        health_(health),
        task_(logged_tasks(executor), "the check of the group's members", std::chrono::seconds(1),
              [this] { return check(); }) {}

  void start() { task_.start(); }
  void stop() { task_.stop(); }

 private:
  struct Link {
    std::unique_ptr<http::LeaderClient> client;
    bool is_busy = false;
    int failures = 0;  // in a row
  };

  boost::asio::awaitable<void> check();
  void ask_members(const api::GroupStatus& status);
  boost::asio::awaitable<void> ask(std::shared_ptr<Link> link, api::MemberStatus member);
  void log(const api::GroupReport& report);

  const Configuration& configuration_;
  const group::Group& group_;
  NodeHealth& health_;
  net::PeriodicTask task_;
  std::map<std::string, std::shared_ptr<Link>> links_;                   // by the member's name
  std::map<std::pair<api::GroupFinding::Kind, std::string>, int> ages_;  // of findings, in rounds
};

}  // namespace orchestrator
