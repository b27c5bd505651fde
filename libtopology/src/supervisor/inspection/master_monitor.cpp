// Keeps the failure detector's verdicts on every node. Only the leader logs them, because the other nodes see the same.
#include "topology/supervisor/master_monitor.hpp"

#include <algorithm>
#include <utility>

#include "policy/fleet_evidence.hpp"
#include "supervisor/inspection/login_trials.hpp"
#include "supervisor/state/log.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using std::chrono::steady_clock;

MasterMonitor::MasterMonitor(asio::any_io_executor executor, const SupervisorPolicy& policy, AskVoters voters,
                             LogSink log)
    : detection_(policy.detection),
      probe_(policy.probe),
      log_(std::move(log)),
      ask_voters_(std::move(voters)),
      detector_(executor, this->policy(), probe_, events(),
                [this](InstanceKey master, mysql::Deadline deadline) {
                  return this->ask_voters(std::move(master), deadline);
                }),
      logins_(std::make_shared<LoginTrials>(std::move(executor), detector_)) {}

asio::awaitable<std::vector<VoterView>> MasterMonitor::ask_voters(InstanceKey master, mysql::Deadline deadline) {
  std::vector<VoterView> views;
  if (listener_ && ask_voters_) {
    views = co_await ask_voters_(std::move(master), deadline);
  }
  co_return views;
}

void MasterMonitor::watch(std::vector<WatchedMaster> masters) {
  const auto is_unwatched = [&](const auto& known) {
    return !std::ranges::contains(masters, known.first, &WatchedMaster::key);
  };
  std::erase_if(judgements_, is_unwatched);
  std::erase_if(lost_only_here_, is_unwatched);
  logins_->watch(masters);
  detector_.watch(std::move(masters));
}

void MasterMonitor::try_logins() {
  logins_->start_due(*probe_, listener_ ? LoginTrials::Frequency::leader : LoginTrials::Frequency::follower);
}

std::vector<RefusedLogin> MasterMonitor::refused_logins() const {
  return logins_->failures();
}

std::vector<InstanceKey> MasterMonitor::unresolved_servers() const {
  return logins_->unresolved();
}

MasterMonitor::ChangedLogins MasterMonitor::take_changed_logins() {
  return logins_->take_changes();
}

bool MasterMonitor::confirm_login(const InstanceKey& server) {
  return logins_->confirm(server);
}

asio::awaitable<void> MasterMonitor::shutdown() {
  co_await detector_.shutdown();
  const auto trials = logins_->tasks();
  co_await trials.join();
}

DetectionPolicy MasterMonitor::policy() const {
  auto policy = detection_;
  if (!listener_) {
    policy.replica_reconnect = ReplicaReconnect::never;
  }
  return policy;
}

void MasterMonitor::watch(const Topology& topology, const SupervisorPolicy& policy) {
  watch(masters_to_watch(topology, policy));
}

void MasterMonitor::reconfigure(const SupervisorPolicy& policy) {
  detection_ = policy.detection;
  probe_ = policy.probe;
  logins_->repeat_soon();
  detector_.reconfigure(this->policy(), probe_);
}

void MasterMonitor::lead(Listener listener) {
  listener_ = std::move(listener);
  for (const auto& [master, judgement] : judgements_) {
    Log(log_).warning({.instance = master.to_string()}, "{}: {}: {}", master.to_string(), to_string(judgement.verdict),
                      judgement.reason);
  }
  detector_.reconfigure(policy(), probe_);
}

void MasterMonitor::follow() {
  listener_.reset();
  detector_.reconfigure(policy(), probe_);
}

bool MasterMonitor::is_dead(const InstanceKey& master) const {
  const auto found = judgements_.find(master);
  return found != judgements_.end() && found->second.verdict == FailureVerdict::dead;
}

std::optional<InstanceKey> MasterMonitor::lost_only_here(std::chrono::seconds since) const {
  for (const auto& [master, begun] : lost_only_here_) {
    if (steady_clock::now() - begun >= since) {
      return master;
    }
  }
  return std::nullopt;
}

void MasterMonitor::judged(const InstanceKey& master, const Judgement& judgement) {
  const bool is_new = judgements_.insert_or_assign(master, judgement).second;
  if (is_new && listener_) {
    logins_->try_all_soon(master);
  }
  if (judgement.verdict == FailureVerdict::only_for_us) {
    lost_only_here_.try_emplace(master, steady_clock::now());
  } else {
    lost_only_here_.erase(master);
  }
  if (listener_) {
    listener_->on_change();
  }
}

DetectionEvents MasterMonitor::events() {
  DetectionEvents events;
  events.on_dead = [this](const DeadMaster& dead) {
    if (listener_) {
      Log(log_).warning({.instance = dead.key.to_string()}, "{} is dead, judged in {}: {}", dead.key.to_string(),
                        milliseconds_text(dead.judged_in), dead.judgement.reason);
    }
    judged(dead.key, dead.judgement);
  };
  events.on_undecided = [this](const MasterJudged& master) {
    if (listener_) {
      Log(log_).warning({.instance = master.key.to_string()}, "{} fails its checks, but is not replaced: {}",
                        master.key.to_string(), master.judgement.reason);
    }
    judged(master.key, master.judgement);
  };
  events.on_proven = [this](const MasterJudged& master) {
    if (is_dead(master.key)) {
      judged(master.key, master.judgement);
    }
  };
  events.on_alive = [this](const InstanceKey& master) {
    judgements_.erase(master);
    lost_only_here_.erase(master);
    if (listener_) {
      Log(log_).info({.instance = master.to_string()}, "{} answers again", master.to_string());
      listener_->on_return(master);
      listener_->on_change();
    }
  };
  events.on_error = Log(log_).failure_handler("failure detection");
  return events;
}

}  // namespace topology::supervisor
