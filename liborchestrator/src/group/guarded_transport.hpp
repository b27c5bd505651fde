// The transport of a node, with the exchange of identities added to it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "consensus/runtime.hpp"
#include "consensus/transport.hpp"
#include "group/node_identity.hpp"

namespace orchestrator::group {

// Answers identity requests, keeps the node's own requests away from other groups, and notes when each peer last
// answered. Raft's messages need no guard: the handshake checks the member id that they are meant for. Requests go to
// an address, where a node of another group may listen by now and would admit or remove a member.
class GuardedTransport final : public consensus::Transport, private consensus::TransportHandler {
 public:
  using Admits = std::function<boost::asio::awaitable<bool>(consensus::NodeId caller)>;
  struct Hooks {
    std::function<NodeIdentity()> identity;              // of this node
    std::function<void(const NodeIdentity&)> on_caller;  // must not block
    // Whether a caller's requests are answered; empty for all. With it, only callers that know an id of this group
    // learn the others, because an id admits its holder.
    Admits admits{};
  };

  GuardedTransport(consensus::Runtime& runtime, std::unique_ptr<consensus::Transport> inner, Hooks hooks)
      : runtime_(runtime), inner_(std::move(inner)), hooks_(std::move(hooks)) {}

  // See exchange_identities().
  [[nodiscard]] boost::asio::awaitable<consensus::Result<NodeIdentity>> identify(std::string address,
                                                                                 consensus::Duration timeout) {
    return exchange_identities(*inner_, std::move(address), hooks_.identity(), timeout);
  }
  // When the peer last answered a heartbeat, or else when it became a peer.
  [[nodiscard]] std::optional<consensus::TimePoint> last_heard(const consensus::NodeId& peer) const;

  [[nodiscard]] boost::asio::awaitable<consensus::Result<void>> start(consensus::TransportHandler& handler,
                                                                      consensus::NodeId self) override {
    handler_ = &handler;
    return inner_->start(*this, std::move(self));
  }
  [[nodiscard]] std::string address() const override { return inner_->address(); }
  void set_peers(std::span<const consensus::Member> peers) override;
  void send(consensus::Message message) override { inner_->send(std::move(message)); }
  [[nodiscard]] boost::asio::awaitable<consensus::Result<void>> send_snapshot(
      std::shared_ptr<consensus::SnapshotReader> reader, consensus::Message message,
      std::uint64_t bytes_per_second) override {
    return inner_->send_snapshot(std::move(reader), std::move(message), bytes_per_second);
  }
  // Errc::not_member if a node of another group is there.
  [[nodiscard]] boost::asio::awaitable<consensus::Result<std::string>> request(std::string address, std::string request,
                                                                               consensus::Duration timeout) override;
  [[nodiscard]] boost::asio::awaitable<void> stop() override { return inner_->stop(); }

 private:
  void on_message(consensus::Message message) override;
  void on_peer_lost(const consensus::NodeId& peer) override { handler_->on_peer_lost(peer); }
  boost::asio::awaitable<consensus::Result<std::shared_ptr<consensus::SnapshotReceiver>>> on_snapshot(
      consensus::NodeId from, consensus::SnapshotManifest manifest) override {
    return handler_->on_snapshot(std::move(from), std::move(manifest));
  }
  boost::asio::awaitable<consensus::Result<void>> on_snapshot_complete(
      std::shared_ptr<consensus::SnapshotReceiver> receiver, consensus::Message message) override {
    return handler_->on_snapshot_complete(std::move(receiver), std::move(message));
  }
  boost::asio::awaitable<consensus::Result<std::string>> on_request(consensus::NodeId from,
                                                                    std::string request) override;

  consensus::Runtime& runtime_;
  std::unique_ptr<consensus::Transport> inner_;
  Hooks hooks_;
  consensus::TransportHandler* handler_ = nullptr;
  std::map<consensus::NodeId, consensus::TimePoint> last_heard_;
};

}  // namespace orchestrator::group
