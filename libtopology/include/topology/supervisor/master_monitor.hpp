// Watches the masters for as long as the program runs, whoever leads: a new leader knows already who has died.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <unordered_map>
#include <vector>

#include "topology/failure_detector.hpp"
#include "topology/supervisor/log.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

class LoginTrials;

struct RefusedLogin {
  InstanceKey server;
  std::string error;
  bool accepts_previous = false;  // see ProbeSettings::previous_credentials
  bool is_full = false;           // it has reached a connection limit
  bool is_silent = false;         // it answers on an open connection, but not on a new one
  bool has_held_session = false;  // see FailureDetector::held_session()
  std::chrono::steady_clock::time_point tried_at{};
  bool master_accepts = false;  // it is a replica, and its master accepts the login
};

// Confined to one executor, whose last handler it outlives.
class MasterMonitor {
 public:
  using Judgements = std::unordered_map<InstanceKey, Judgement>;

  // The function asks the other voters what they see; only a leader uses it.
  MasterMonitor(boost::asio::any_io_executor executor, const SupervisorPolicy& policy, AskVoters ask_voters,
                LogSink log);
  MasterMonitor(const MasterMonitor&) = delete;
  MasterMonitor& operator=(const MasterMonitor&) = delete;

  struct Listener {
    std::function<void()> on_change;
    std::function<void(const InstanceKey& master)> on_return;  // it answers again; before on_change
  };
  // While this node leads it asks the other voters, may restart a replica's receiver to find out, and tells of changes.
  void lead(Listener listener);
  void follow();
  // All others are let go, with what was seen of them.
  void watch(std::vector<WatchedMaster> masters);
  // The same for every server that has replicas.
  void watch(const Topology& topology, const SupervisorPolicy& policy);
  void reconfigure(const SupervisorPolicy& policy);
  void stop() { detector_.stop(); }
  // Stops it, and returns when its connections are closed. It does not fail.
  [[nodiscard]] boost::asio::awaitable<void> shutdown();

  // Open connections survive a change of the password. Call this every second, and it tries a new login to one server
  // of each cluster within every minute. A leader of up to 60 servers tries each of them every ten seconds.
  void try_logins();
  [[nodiscard]] std::vector<RefusedLogin> refused_logins() const;
  // The servers whose name this node could not resolve at their last trial.
  [[nodiscard]] std::vector<InstanceKey> unresolved_servers() const;
  // The servers whose privileges or answers to a login have changed since the last call, each with its
  // FailoverSettings::grants_hash, or 0 after a failure.
  using ChangedLogins = std::unordered_map<InstanceKey, std::size_t>;
  [[nodiscard]] ChangedLogins take_changed_logins();
  // Whether a watched server has accepted a trial login in the last seconds. If not, it is tried soon.
  [[nodiscard]] bool confirm_login(const InstanceKey& server);

  // Of masters that do not answer as they should; the newest of each.
  [[nodiscard]] const Judgements& judgements() const noexcept { return judgements_; }
  [[nodiscard]] bool is_dead(const InstanceKey& master) const;
  // Its place has been taken: what was seen of it counts no more.
  void forget(const InstanceKey& master) { judgements_.erase(master); }
  // What the other voters see of it; empty while another node leads.
  [[nodiscard]] boost::asio::awaitable<std::vector<VoterView>> ask_voters(InstanceKey master, mysql::Deadline deadline);
  // The master that this node has lost for so long while others still reach it; nothing when there is none.
  [[nodiscard]] std::optional<InstanceKey> lost_only_here(std::chrono::seconds since) const;
  [[nodiscard]] FailureDetector& detector() noexcept { return detector_; }
  [[nodiscard]] const FailureDetector& detector() const noexcept { return detector_; }

 private:
  [[nodiscard]] DetectionPolicy policy() const;
  [[nodiscard]] DetectionEvents events();
  void judged(const InstanceKey& master, const Judgement& judgement);

  DetectionPolicy detection_;
  std::shared_ptr<const mysql::ProbeSettings> probe_;
  LogSink log_;
  AskVoters ask_voters_;
  std::optional<Listener> listener_;  // nothing while another node leads
  Judgements judgements_;
  std::unordered_map<InstanceKey, std::chrono::steady_clock::time_point> lost_only_here_;
  FailureDetector detector_;
  std::shared_ptr<LoginTrials> logins_;
};

}  // namespace topology::supervisor
