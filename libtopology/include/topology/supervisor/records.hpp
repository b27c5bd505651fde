// What a supervisor's store remembers.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "topology/durability.hpp"
#include "topology/instance.hpp"
#include "topology/promotion_rule.hpp"

namespace topology::supervisor {

// Kept to the microsecond; the epoch itself stands for "not yet" or "never".
using Time = std::chrono::time_point<std::chrono::system_clock, std::chrono::microseconds>;

struct Candidate {
  InstanceKey key{};
  PromotionRule rule = PromotionRule::neutral;
  Time registered_at{};
  Time expires_at{};

  friend bool operator==(const Candidate&, const Candidate&) = default;
};

struct Downtime {
  InstanceKey key{};
  std::string owner{};
  std::string reason{};
  Time begins_at{};
  Time ends_at{};

  friend bool operator==(const Downtime&, const Downtime&) = default;
};

// A lock on an instance; while it is active the instance is left out of failure analysis. Ended ones are kept a while.
struct Maintenance {
  std::uint64_t id = 0;
  InstanceKey key{};
  std::string owner{};
  std::string reason{};
  Time begins_at{};
  Time expires_at{};
  Time ended_at{};
  bool active = false;

  friend bool operator==(const Maintenance&, const Maintenance&) = default;
};

// A failure that was noticed. While it is active, the same failure is not registered again.
struct Detection {
  std::uint64_t id = 0;
  InstanceKey key{};  // of the failed instance
  std::string cluster_id{};
  std::string cluster_name{};
  std::string cluster_alias{};
  std::string analysis{};        // the code
  std::string analysis_entry{};  // all of the analysis, as text that only the caller understands
  bool actionable = false;
  bool active = false;
  Time detected_at{};
  Time ended_at{};  // the active period
  std::string node_hostname{};
  std::string node_token{};

  friend bool operator==(const Detection&, const Detection&) = default;
};

struct Acknowledgement {
  bool given = false;
  Time at{};
  std::string by{};
  std::string comment{};

  friend bool operator==(const Acknowledgement&, const Acknowledgement&) = default;
};

// A recovery and what became of it. The epoch is the index of the command that claimed it.
struct Recovery {
  std::uint64_t id = 0;
  std::string uid{};
  std::uint64_t epoch = 0;
  InstanceKey key{};  // of the failed instance
  std::string cluster_id{};
  std::string cluster_name{};
  std::string cluster_alias{};
  std::string analysis{};
  std::string analysis_entry{};
  std::string type{};           // MasterRecovery, IntermediateMasterRecovery …
  std::string recovery_type{};  // MasterRecoveryGTID, NotMasterRecovery …
  std::string plan{};           // as text that only the caller understands
  std::string certificate{};    // likewise
  Time started_at{};
  Time ended_at{};  // the epoch while it runs
  bool successful = false;
  InstanceKey successor{};
  std::string successor_alias{};
  std::string successor_coordinates{};
  std::vector<InstanceKey> lost_replicas{};
  std::vector<InstanceKey> participants{};
  std::vector<std::string> errors{};
  std::string node_hostname{};
  std::string node_token{};
  std::uint64_t detection_id = 0;
  std::uint64_t related_recovery_id = 0;
  Acknowledgement acknowledgement{};

  [[nodiscard]] bool is_running() const { return ended_at == Time{}; }
  // The rule against flapping: a success that is not acknowledged keeps the next automatic recovery from starting.
  [[nodiscard]] bool blocks_next(Time since) const { return successful && !acknowledgement.given && ended_at > since; }
  friend bool operator==(const Recovery&, const Recovery&) = default;
};

struct RecoveryStep {
  std::string recovery_uid{};
  std::uint64_t id = 0;
  std::uint64_t epoch = 0;
  Time at{};
  std::string name{};     // of the step of the plan; "" for a remark
  std::string phase{};    // as the workflow says it
  std::string message{};  // for people
  std::string record{};   // as text that only the caller understands

  friend bool operator==(const RecoveryStep&, const RecoveryStep&) = default;
};

[[nodiscard]] inline Time stored_now() {
  return std::chrono::time_point_cast<Time::duration>(std::chrono::system_clock::now());
}

// The phase of a step that a recovery waits for; never recorded.
inline constexpr const char* running_phase = "running";
// Likewise, of a line that a running rebuild hook has printed.
inline constexpr const char* output_phase = "output";

// What operators have said of instances. Expired entries may still be in it: the lookups below take the time.
struct Annotations {
  std::map<InstanceKey, Downtime> downtimes;
  std::map<InstanceKey, Candidate> candidates;
  std::map<InstanceKey, Maintenance> maintenances;  // active ones
  // By the cluster's id. They override the policy.
  struct Protection {
    Durability durability = Durability::undeclared;  // else that of the policy
    bool auto_rebuild = false;                       // likewise
    std::string owner{};
    std::optional<std::chrono::seconds> write_alone_after{};  // else that of the policy
    bool manual_rebuild = false;                              // no automatic rebuild, whatever the policy says
    bool auto_rewind = false;  // an exception to manual_rebuild, which is all that earlier releases read
  };
  struct Pause {
    std::string owner{};
    std::string reason{};
    Time ends_at{};
  };
  std::map<std::string, Protection> protections{};
  std::map<std::string, Pause> pauses{};
  std::map<std::string, std::string> unprotected_by{};               // only watched, unless it is also in `protections`
  std::map<InstanceKey, std::map<std::string, std::string>> tags{};  // values by name
};
using AnnotationsPtr = std::shared_ptr<const Annotations>;

// Null when there is none, or none any more.
[[nodiscard]] const Downtime* downtime_of(const Annotations& annotations, const InstanceKey& key,
                                          std::chrono::system_clock::time_point now);

[[nodiscard]] const Maintenance* maintenance_of(const Annotations& annotations, const InstanceKey& key,
                                                std::chrono::system_clock::time_point now);

// What the instance's own query says (DetectPromotionRuleQuery), since the legacy program registers that at every
// probe; else what was registered and has not expired; else neutral. The instance may be null.
[[nodiscard]] PromotionRule promotion_rule_of(const Annotations& annotations, const InstanceKey& key,
                                              const Instance* instance, std::chrono::system_clock::time_point now);

struct Page {
  std::uint64_t skipped = 0;
  std::uint64_t size = std::numeric_limits<std::int64_t>::max();
};

enum class RecoveryStage { any, running, ended };

enum class RecoveryNotice { any, unacknowledged };

struct RecoveryQuery {
  std::optional<std::uint64_t> id{};
  std::optional<std::string> uid{};
  std::optional<std::string> cluster_id{};
  std::optional<std::string> cluster_name{};
  std::optional<std::string> cluster_alias{};
  std::optional<InstanceKey> successor{};
  std::optional<Time> ended_since{};
  RecoveryStage stage = RecoveryStage::any;
  RecoveryNotice notice = RecoveryNotice::any;
  Page page{};
};

}  // namespace topology::supervisor
