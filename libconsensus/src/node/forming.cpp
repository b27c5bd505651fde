// How blank nodes that only know where all of them are make one group, and never two.
#include <algorithm>
#include <utility>

#include "node/running.hpp"

namespace consensus {
namespace {

constexpr Duration question_patience = std::chrono::seconds(1);
constexpr Duration retry_pause = std::chrono::milliseconds(100);

}  // namespace

// Only the first of the list founds, and only when it has seen that nobody of the list has a group or had one: whoever
// is not there may keep what the group acknowledged, and a group that is founded beside it would be a second one
// (docs/develop/decisions/0018).
boost::asio::awaitable<Result<void>> Node::Running::form(std::vector<std::string> nodes, JoinOptions options) {
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  if (blank_ && !std::binary_search(nodes.begin(), nodes.end(), options_.address)) {
    co_return make_error(Errc::invalid_argument, options_.address + " is not among the nodes that form the group");
  }
  is_forming_ = true;
  while (active() && blank_) {
    Census census = co_await count(nodes);
    if (!active()) break;
    if (!census.members.empty()) {
      co_return co_await join(std::move(census.members), options);
    }
    if (nodes.front() == options_.address && census.forming == nodes.size()) {
      co_return co_await bootstrap();
    }
    if (now() >= options.deadline) {
      std::string waits = std::to_string(census.forming) + " of " + std::to_string(nodes.size()) +
                          " nodes are there to form the group; " + nodes.front() + " founds it once all are there";
      for (const std::string& absent : census.missing) waits += "; " + absent;
      co_return make_error(Errc::timeout, std::move(waits));
    }
    const TimePoint next = std::min(options.deadline, now() + retry_pause);
    co_await ports_.runtime.sleep_until(next);
  }
  // Whoever is let in by a group, but not yet as a voter, still wants to be one.
  co_return co_await join(std::move(nodes), options);
}

boost::asio::awaitable<Node::Running::Census> Node::Running::count(std::vector<std::string> nodes) {
  Census census;
  for (const std::string& address : nodes) {
    if (!active()) break;
    if (address == options_.address) {
      ++census.forming;
      continue;
    }
    const NodeRequest request{.body = MembershipQuestion{}, .patience = question_patience};
    const Result<std::string> answer = co_await ask_node(address, request);
    if (!answer) {
      census.missing.push_back(address + ": " + answer.error().message());
      continue;
    }
    const Result<Membership> membership = decode_membership(*answer);
    if (!membership) {
      census.missing.push_back(address + ": " + membership.error().message());
      continue;
    }
    switch (*membership) {
      case Membership::member:
        census.members.push_back(address);
        break;
      case Membership::forming:
        ++census.forming;
        break;
      case Membership::joining:
        census.missing.push_back(address + ": has no group and only joins one");
        break;
    }
  }
  co_return census;
}

}  // namespace consensus
