// What every kind of recovery does in the same way: claim, journal, hooks, the last look, the report.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "engine/operation.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/recovery/ports.hpp"

namespace topology::recovery {

// For a login to a server that is known to live. A server gives up the reverse DNS lookup of a client after two
// timeouts of 5 s.
inline constexpr std::chrono::milliseconds slow_login_timeout{15'000};

// Belongs to one recovery.
class RecoveryContext {
 public:
  using Clock = std::chrono::steady_clock;

  // The caller fills in the report's uid and failed server.
  RecoveryContext(const boost::asio::any_io_executor& executor, Ports ports, const RecoveryOptions& options);

  enum class Start {
    anew,
    resumed,  // another program's recovery
  };
  using Open = std::function<boost::asio::awaitable<void>()>;
  // Claims the cluster and opens the sessions. That changes nothing, so it does not wait for the claim, unless it ends
  // another program's sessions. False, with epoch 0 in the report, when another recovery is in the way.
  [[nodiscard]] boost::asio::awaitable<bool> claim(Start start, Open open);
  // Journals a step before its effect. False, with the reason in the report, when the step must not be taken: nothing
  // could be recorded, or this program may not act any more.
  [[nodiscard]] boost::asio::awaitable<bool> begin(JournalEntry entry) { return begin(std::move(entry), {}); }
  // For Step::save_evidence: with the prior state of these replicas.
  [[nodiscard]] boost::asio::awaitable<bool> begin(JournalEntry entry, std::vector<operations::Server*> replicas);
  // Asked before each change. False for good once another program acts for the cluster.
  [[nodiscard]] boost::asio::awaitable<bool> may_act();
  [[nodiscard]] bool is_left() const noexcept { return is_left_; }
  // The claim stays, and nothing more is changed or undone here: the journal says how to go on.
  void leave_unfinished(std::string reason);
  enum class Consent {
    given,
    given_after_a_while,  // hooks ran: what was known of the servers may be old
    refused,
  };
  [[nodiscard]] boost::asio::awaitable<Consent> ask_hooks(Step step);
  // Whether the failed server is still dead; otherwise the report says that it lives.
  [[nodiscard]] boost::asio::awaitable<bool> is_still_dead() { return is_still_dead(nullptr); }
  // The same, but a server that answers counts as dead if the function gives a reason.
  using WhyUnfit = std::function<boost::asio::awaitable<std::string>()>;
  [[nodiscard]] boost::asio::awaitable<bool> is_still_dead(WhyUnfit why_unfit);
  // Whether the replica answered the detector during the latest of these checks.
  [[nodiscard]] bool is_answering(const InstanceKey& replica) const noexcept;
  // Whether the failed server's host refused connections in the latest of them.
  [[nodiscard]] bool is_refused() const noexcept { return is_refused_; }
  // A failure is only reported.
  [[nodiscard]] boost::asio::awaitable<void> publish(InstanceKey master);
  // Ends the claim, then tells the hooks; nothing of both when another program goes on.
  [[nodiscard]] boost::asio::awaitable<void> finish();

  // Shows the step as running while the result is held.
  [[nodiscard]] Progress::Running show_running(Step step, const InstanceKey& instance, std::string message) const;
  // The line of a step that took from `begun` to now.
  void done(Step step, Clock::time_point begun, const InstanceKey& instance, std::string message);
  void failed(Step step, Clock::time_point begun, const InstanceKey& instance, std::string message);

  RecoveryReport report;
  operations::Operation engine;  // has the sessions, and journals, makes and undoes every change

 private:
  [[nodiscard]] boost::asio::awaitable<void> claim_cluster();
  [[nodiscard]] boost::asio::awaitable<bool> end_claim();
  void add(Step step, Clock::time_point begun, const InstanceKey& instance, std::string message, bool failed);

  Ports ports_;
  std::chrono::milliseconds look_timeout_;
  bool is_left_ = false;
  bool is_refused_ = false;
  std::vector<InstanceKey> answering_;
  Clock::time_point start_ = Clock::now();
};

}  // namespace topology::recovery
