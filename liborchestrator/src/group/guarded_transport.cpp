// Checks who is at an address before a request goes there.
#include "group/guarded_transport.hpp"

#include <algorithm>
#include <chrono>

namespace orchestrator::group {

namespace asio = boost::asio;
using namespace consensus;

namespace {

// A node without a group may ask anyone, and forwarding to the leader must not cost a second round trip.
bool needs_check(const NodeIdentity& self, const std::string& address) {
  const auto is_leader_there = [&](const Member& member) {
    return member.id == self.leader && member.address == address;
  };
  return !self.configuration.voters.empty() && std::ranges::none_of(self.configuration.voters, is_leader_there);
}

}  // namespace

std::optional<TimePoint> GuardedTransport::last_heard(const NodeId& peer) const {
  const auto found = last_heard_.find(peer);
  return found == last_heard_.end() ? std::nullopt : std::optional(found->second);
}

void GuardedTransport::set_peers(std::span<const Member> peers) {
  std::map<NodeId, TimePoint> times;
  for (const Member& peer : peers) times[peer.id] = last_heard(peer.id).value_or(runtime_.now());
  last_heard_ = std::move(times);
  inner_->set_peers(peers);
}

void GuardedTransport::on_message(Message message) {
  if (std::holds_alternative<HeartbeatReply>(message.body)) {
    if (const auto peer = last_heard_.find(message.from); peer != last_heard_.end()) peer->second = runtime_.now();
  }
  handler_->on_message(std::move(message));
}

asio::awaitable<Result<std::string>> GuardedTransport::request(std::string address, std::string request,
                                                               Duration timeout) {
  constexpr Duration check_timeout = std::chrono::seconds(3);
  const TimePoint start = runtime_.now();
  if (needs_check(hooks_.identity(), address)) {
    const Duration limit = std::min(timeout, check_timeout);
    const Result<NodeIdentity> other = co_await identify(address, limit);
    if (other) {
      const Relation relation = relation_of(*other, hooks_.identity());
      if (relation != Relation::none && relation != Relation::same_group) {
        co_return make_error(Errc::not_member, address + " belongs to another group");
      }
    } else if (is_outcome_unknown(other.error())) {
      co_return make_error(Errc::timeout, other.error().context);  // the request itself was not sent
    } else {
      co_return other.error();
    }
  }
  const Duration left = timeout - (runtime_.now() - start);
  co_return co_await inner_->request(std::move(address), std::move(request), left);
}

asio::awaitable<Result<std::string>> GuardedTransport::on_request(NodeId from, std::string request) {
  if (const auto caller = decode_identity(request)) {
    if (hooks_.admits && !knows_of(*caller, hooks_.identity())) co_return encode(without_secrets(hooks_.identity()));
    hooks_.on_caller(*caller);
    co_return encode(hooks_.identity());
  }
  if (hooks_.admits) {
    auto asking = hooks_.admits(from);
    if (!co_await std::move(asking)) {
      co_return make_error(
          Errc::connection_failed,
          "the node at " + hooks_.identity().address +
              " admits only nodes that it can reach at an address in its RaftNodes; add this node there, "
              "or run raft-add-peer with this node's address");
    }
  }
  co_return co_await handler_->on_request(std::move(from), std::move(request));
}

}  // namespace orchestrator::group
