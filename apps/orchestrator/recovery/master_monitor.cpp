// Only the leader's log tells of what is seen: the others see the same.
#include "recovery/master_monitor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "logging/log.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/recovery_policies.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using topology::FailureVerdict;
using topology::InstanceKey;

MasterMonitor::MasterMonitor(asio::any_io_executor executor, const Configuration& configuration,
                             topology::AskVoters voters)
    : configuration_(configuration),
      ask_voters_(std::move(voters)),
      detector_(std::move(executor), policy(), probe_settings(configuration), events(),
                [this](InstanceKey master, topology::mysql::Deadline deadline) {
                  return this->ask_voters(std::move(master), deadline);
                }) {}

asio::awaitable<std::vector<topology::VoterView>> MasterMonitor::ask_voters(InstanceKey master,
                                                                            topology::mysql::Deadline deadline) {
  std::vector<topology::VoterView> views;
  if (listener_ && ask_voters_) {
    views = co_await ask_voters_(std::move(master), deadline);
  }
  co_return views;
}

void MasterMonitor::watch(std::vector<topology::WatchedMaster> masters) {
  const auto is_let_go = [&](const auto& known) {
    return std::ranges::find(masters, known.first, &topology::WatchedMaster::key) == masters.end();
  };
  std::erase_if(judgements_, is_let_go);
  std::erase_if(lost_only_here_, is_let_go);
  detector_.watch(std::move(masters));
}

topology::DetectionPolicy MasterMonitor::policy() const {
  auto policy = detection_policy(configuration_);
  if (!listener_) {
    policy.replica_reconnect = topology::ReplicaReconnect::never;
  }
  return policy;
}

void MasterMonitor::reconfigure() {
  detector_.reconfigure(policy(), probe_settings(configuration_));
}

void MasterMonitor::lead(Listener listener) {
  listener_ = std::move(listener);
  for (const auto& [master, judgement] : judgements_) {
    log_warning({.instance = master.to_string()}, "{}: {}: {}", master.to_string(), to_string(judgement.verdict),
                judgement.reason);
  }
  reconfigure();
}

void MasterMonitor::follow() {
  listener_.reset();
  reconfigure();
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

void MasterMonitor::judged(const InstanceKey& master, const topology::Judgement& judgement) {
  judgements_[master] = judgement;
  if (judgement.verdict == FailureVerdict::only_for_us) {
    lost_only_here_.try_emplace(master, steady_clock::now());
  } else {
    lost_only_here_.erase(master);
  }
  if (listener_) {
    listener_->on_change();
  }
}

topology::DetectionEvents MasterMonitor::events() {
  topology::DetectionEvents events;
  events.on_dead = [this](const topology::DeadMaster& dead) {
    if (listener_) {
      log_warning({.instance = dead.key.to_string()}, "{} is dead, judged in {:.1f} ms: {}", dead.key.to_string(),
                  static_cast<double>(dead.judged_in.count()) / 1000, dead.judgement.reason);
    }
    judged(dead.key, dead.judgement);
  };
  events.on_undecided = [this](const topology::MasterJudged& master) {
    if (listener_) {
      log_warning({.instance = master.key.to_string()}, "{} does not answer as it should, and is not replaced: {}",
                  master.key.to_string(), master.judgement.reason);
    }
    judged(master.key, master.judgement);
  };
  events.on_proven = [this](const topology::MasterJudged& master) {
    if (is_dead(master.key)) {
      judged(master.key, master.judgement);
    }
  };
  events.on_alive = [this](const InstanceKey& master) {
    judgements_.erase(master);
    lost_only_here_.erase(master);
    if (listener_) {
      log_info({.instance = master.to_string()}, "{} answers again", master.to_string());
      listener_->on_return(master);
      listener_->on_change();
    }
  };
  return events;
}

}  // namespace orchestrator
