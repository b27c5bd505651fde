// The nodes of an in-process network and what is on its way between them.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "async/tasks.hpp"
#include "consensus/memory_transport.hpp"
#include "wire/hello.hpp"

namespace consensus::memory {

// One started transport.
struct Endpoint : std::enable_shared_from_this<Endpoint> {
  Endpoint(Runtime& of_node, MemoryTransportOptions given)
      : runtime(of_node), options(std::move(given)), tasks(of_node.executor()) {}

  Runtime& runtime;
  MemoryTransportOptions options;
  NodeId self{};  // known when started
  async::Tasks tasks;
  TransportHandler* handler = nullptr;      // while it is up
  std::map<NodeId, std::string> peers{};    // and their addresses
  std::map<NodeId, std::string> callers{};  // whoever has sent something, and where they are
  std::set<NodeId> reported{};              // as lost, and not reached since
  std::uint64_t newest_snapshot = 0;        // that somebody has begun to send here; ends the one before
  // What the newest snapshot goes into. Here and not with the sender, because it ends with this process.
  std::shared_ptr<SnapshotReceiver> receiver{};

  [[nodiscard]] bool is_up() const noexcept { return handler != nullptr; }
  [[nodiscard]] std::optional<std::string> address_of(const NodeId& member) const;
  // Tells the handler, once until the peer has been reached or heard again.
  void lose(const NodeId& peer);
};

class Network : public std::enable_shared_from_this<Network> {
 public:
  Network(Runtime& runtime, NetworkPolicy& policy)
      : runtime_(runtime), executor_(runtime.executor()), policy_(policy) {}

  [[nodiscard]] Result<void> attach(const std::shared_ptr<Endpoint>& endpoint);
  // The others are told as far as the policy lets the news through.
  void detach(Endpoint& endpoint);
  // Null if nobody is there.
  [[nodiscard]] std::shared_ptr<Endpoint> node_at(const std::string& address) const;

  void send(Endpoint& from, const Message& message);
  // Does it at that time; things due at the same time in the order of the calls.
  void at(TimePoint due, std::function<void()> action);
  void after(Duration delay, std::function<void()> action);
  // For Alarm.
  using Ticket = std::pair<TimePoint, std::uint64_t>;
  [[nodiscard]] Ticket set_alarm(Duration delay, std::function<void()> action);
  void cancel_alarm(const Ticket& ticket);
  [[nodiscard]] Passage step(const NodeId& from, const NodeId& to) { return policy_.step(from, to); }

 private:
  struct Planned {
    std::function<void()> action;
    std::shared_ptr<boost::asio::cancellation_signal> sleeper;  // of an alarm: ends the coroutine that waits for it
  };
  using Plan = std::map<Ticket, Planned>;

  Plan::iterator plan(TimePoint due, std::function<void()> action);
  boost::asio::awaitable<void> wake_at(std::shared_ptr<Network> self, TimePoint due);
  void run_due();
  void arrive(const std::weak_ptr<Endpoint>& from, const std::string& address,
              const std::shared_ptr<const std::string>& bytes);
  // The sender learns that its connection was refused or reset.
  void bounce(const std::weak_ptr<Endpoint>& from, const NodeId& peer);

  Runtime& runtime_;
  boost::asio::any_io_executor executor_;  // may be used when the runtime has ended
  net::Tasks deliveries_{executor_};
  NetworkPolicy& policy_;
  std::map<std::string, std::shared_ptr<Endpoint>> endpoints_;
  Plan pending_;
  std::uint64_t sequence_ = 0;
};

// Does something later unless it ends before. Lives in a coroutine; nothing of it is left when that has gone on.
class Alarm {
 public:
  Alarm(std::shared_ptr<Network> network, Duration delay, std::function<void()> action)
      : network_(std::move(network)), ticket_(network_->set_alarm(delay, std::move(action))) {}
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;
  ~Alarm() { network_->cancel_alarm(ticket_); }

 private:
  std::shared_ptr<Network> network_;
  Network::Ticket ticket_;
};

}  // namespace consensus::memory
