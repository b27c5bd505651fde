// Tells an online schema change whether it may copy its next chunk of rows.
#pragma once

#include <chrono>
#include <orchestrator/control.hpp>
#include <string>
#include <utility>
#include <variant>

class SchemaChangeGate {
 public:
  enum class Decision {
    proceed,
    throttle,  // ask again later
    restart,   // the master has changed, so the tool's session and position are void
  };

  // Create it before the tool connects to the master.
  SchemaChangeGate(orchestrator::Control& group, std::string cluster, std::chrono::seconds max_lag)
      : group_(group),
        cluster_(std::move(cluster)),
        max_lag_(max_lag),
        revision_(orchestrator::blocking(group_.events("", {}, cluster_)).value().revision) {}

  // An error of the group throttles. The revision makes sure that no change of the master is missed meanwhile.
  Decision check() {
    using Answer = orchestrator::ClusterHealth::Answer;
    const auto health = orchestrator::blocking(group_.health(cluster_));
    for (bool has_more = true; has_more && !has_master_changed_;) {
      const auto found = orchestrator::blocking(group_.events(revision_, {}, cluster_));
      if (!found && found.error().is_retryable()) return Decision::throttle;
      for (const auto& event : found.value().events) {
        has_master_changed_ |= std::holds_alternative<orchestrator::MasterChanged>(event.what);
      }
      revision_ = found->revision;
      has_more = !found->events.empty();
    }
    if (has_master_changed_) return Decision::restart;
    const bool is_sound = health && health->front().takes_writes == Answer::yes &&
                          health->front().can_fail_over == Answer::yes && health->front().max_lag &&
                          *health->front().max_lag <= max_lag_;
    return is_sound ? Decision::proceed : Decision::throttle;
  }

 private:
  orchestrator::Control& group_;
  std::string cluster_;
  std::chrono::seconds max_lag_;
  std::string revision_;
  bool has_master_changed_ = false;
};
