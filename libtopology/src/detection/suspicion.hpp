// What has come in about a master since it was last known to be well.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <vector>

#include "topology/failure_judgement.hpp"
#include "topology/observation.hpp"

namespace topology {

// Ends when the master answers or is no longer watched; coroutines that gather evidence then stop by themselves.
struct Suspicion {
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds first_evidence_lifetime{5000};

  // Decides how much time logins get, and when replicas are made to reconnect.
  enum class Cause {
    ping_unanswered,  // an open connection is silent, which slow logins cannot explain
    host_responded,   // it closed the connection, or showed life; if it had died, its replicas would notice
    no_connection,    // a login failed, or a replica has shown that only this node has lost it
  };

  Cause cause = Cause::no_connection;
  Clock::time_point opened = Clock::now();
  Clock::time_point began{};  // the first sign, or when doubt began again
  SystemTime began_at{};
  std::chrono::milliseconds evidence_lifetime = first_evidence_lifetime;  // of a proof that the master lives
  bool connection_ended = false;
  std::chrono::milliseconds voters_timeout{250};  // grows while no voter answers within it
  std::vector<ContactAttempt> attempts;
  std::vector<VoterView> voters;
  Clock::time_point fresh_since{};                                // evidence that was asked for earlier does not count
  Clock::time_point timed_out_attempt{};                          // when the newest attempt that timed out began
  std::shared_ptr<boost::asio::ip::tcp::socket> greeting_socket;  // while a greeting is awaited
  Judgement judgement;
  std::optional<FailureVerdict> reported;  // to the events
  bool was_unreached = false;              // Judgement::is_reached_by_no_node of that report
  std::ptrdiff_t held_replicas = 0;        // at the last judgement
  bool was_dead = false;                   // reported so at least once
  bool was_proven = false;                 // likewise, since it was last reported dead
  bool was_refused = false;
  bool tried_after_return = false;  // it was dead, and a replica reached it again
  bool over = false;

  void end() {
    over = true;
    if (greeting_socket) {
      boost::system::error_code ignored;
      greeting_socket->close(ignored);
    }
  }
  [[nodiscard]] bool is_newest_attempt(Contact contact) const noexcept {
    return !attempts.empty() && attempts.back().contact == contact;
  }
  [[nodiscard]] std::chrono::milliseconds age() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began);
  }
};

}  // namespace topology
