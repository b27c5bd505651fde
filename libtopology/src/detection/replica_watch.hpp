// A held connection to a replica, which is asked whether it still receives from its master.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "detection/context.hpp"
#include "detection/receiver_restart.hpp"
#include "detection/replica_memory.hpp"
#include "topology/mysql/session.hpp"

namespace topology {

// Looks now and then as long as nothing is suspected, so that a loss can be told from an old one. Confined to the
// context's executor. Its coroutine keeps it until the look under way has ended.
class ReplicaWatch : public std::enable_shared_from_this<ReplicaWatch> {
 public:
  using Clock = std::chrono::steady_clock;

  // on_answer is called after each look of a suspicion.
  ReplicaWatch(std::shared_ptr<DetectionContext> context, InstanceKey key, InstanceKey master,
               std::function<void()> on_answer);

  void start();
  void retire();
  // The ID and the other names identify the channel from the master. `connect_time` is that of this node.
  void know_master(std::uint32_t server_id, const std::vector<InstanceKey>& other_names, Clock::duration connect_time);

  void begin_suspicion(Clock::time_point began);
  // Lets a replica that waits for its next try connect at once when the master turned out to be alive.
  void end_suspicion(ReplicaReconnect reconnect);
  void ask_anew();
  void look_every(std::chrono::milliseconds interval) noexcept { interval_ = interval; }

  // Its IO thread can be restarted, once per suspicion, without harm.
  [[nodiscard]] bool can_reconnect() const;
  // See FailureDetector::restrict_restarts().
  [[nodiscard]] bool is_held() const;
  void reconnect(Reconnect how);
  // Restarts a receiver that is waiting to retry at the next check, as soon as that is safe.
  void reconnect_if_waiting();
  // A recovery has begun: its threads are no longer touched.
  void leave_alone() noexcept;
  // It was silent or unknown then, or abstained, so its connection to the master is untested.
  [[nodiscard]] bool has_missed_verdict() const noexcept { return has_missed_verdict_; }
  void note_missed_verdict() noexcept { has_missed_verdict_ = true; }
  // It was told to, and its attempt may still succeed.
  [[nodiscard]] bool is_reconnecting() const noexcept;
  // For how long it has been connecting anew; nothing when it was not told to.
  [[nodiscard]] std::optional<Clock::duration> reconnecting_for() const noexcept;

  [[nodiscard]] const InstanceKey& key() const noexcept { return key_; }
  // To the master, when it was last looked at; during a suspicion, before that began.
  [[nodiscard]] bool was_connected() const noexcept {
    return suspected_ ? memory_.was_connected() : memory_.is_connected();
  }
  [[nodiscard]] bool has_just_received() const noexcept { return memory_.has_just_received(age()); }
  [[nodiscard]] bool is_cut_off() const noexcept { return memory_.is_cut_off(); }
  [[nodiscard]] ReplicaTestimony testimony() const;
  [[nodiscard]] bool is_reachable() const noexcept { return memory_.is_reachable(); }

  // The connection is open, here or with a borrower.
  [[nodiscard]] bool holds_session() const noexcept { return session_ || returned_ || !lent_.expired(); }
  // Lends the connection once it has answered another check. Meanwhile the replica counts as silent in a suspicion.
  static boost::asio::awaitable<std::shared_ptr<mysql::Session>> lend_session(std::shared_ptr<ReplicaWatch> self);

 private:
  struct Loan {
    std::unique_ptr<mysql::Session> session{};
    bool is_answered = false;
  };

  static boost::asio::awaitable<void> run(std::shared_ptr<ReplicaWatch> self);
  boost::asio::awaitable<void> look();
  boost::asio::awaitable<void> connect();
  boost::asio::awaitable<void> restart_receiver();
  [[nodiscard]] boost::asio::awaitable<bool> has_lease() const;
  [[nodiscard]] boost::asio::awaitable<bool> confirm_restart();
  boost::asio::awaitable<void> finish_restart();
  void take(const std::vector<ReplicationChannel>& channels, Clock::time_point asked);
  void look_now();
  void fell_silent();
  [[nodiscard]] Clock::duration age() const noexcept;
  [[nodiscard]] Clock::duration connect_limit() const noexcept;

  std::shared_ptr<DetectionContext> context_;
  InstanceKey key_;
  InstanceKey master_;
  Clock::duration master_connect_time_{0};
  Clock::duration connect_time_{0};
  std::uint32_t server_id_ = 0;           // the master's
  std::vector<InstanceKey> other_names_;  // likewise
  std::function<void()> on_answer_;

  std::shared_ptr<const mysql::ProbeSettings> settings_;  // those that the session was made with
  std::unique_ptr<mysql::Session> session_;
  std::weak_ptr<Loan> wanted_loan_;
  std::weak_ptr<mysql::Session> lent_;
  std::unique_ptr<mysql::Session> returned_;  // by a borrower; the next check takes it back
  ServerVersion version_;
  std::optional<ServerIdentity> identity_;
  std::optional<ReplicationChannel> channel_;  // from the master, at the latest look
  InstanceKey name_of_master_;                 // in the last such channel
  ReplicaMemory memory_;

  boost::asio::steady_timer turn_;
  std::chrono::milliseconds interval_;
  std::optional<Clock::time_point> suspected_;
  Clock::time_point fresh_since_{};  // answers to older questions do not count
  std::optional<Clock::time_point> reconnected_;
  std::optional<Reconnect> reconnect_wanted_;
  bool reconnect_if_waiting_ = false;
  bool has_missed_verdict_ = false;
  bool restarting_ = false;
  bool is_receiver_stuck_ = false;  // it did not stop although the server answers, as when it waits for disk space
  // What a restart may have left undone; empty when nothing.
  std::string start_owed_;
  std::string restore_owed_;
  bool wanted_again_ = false;
  bool retired_ = false;
};

}  // namespace topology
