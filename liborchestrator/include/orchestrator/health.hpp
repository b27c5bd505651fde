// The health of a cluster, as `orchestrator-client status` prints it.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/cluster_info.hpp"
#include "topology/enum_names.hpp"
#include "topology/remedy.hpp"
#include "topology/supervisor/members.hpp"

namespace orchestrator {

struct ClusterHealth {
  enum class Level { ok, notice, warning, critical };
  BOOST_DESCRIBE_NESTED_ENUM(Level, ok, notice, warning, critical)
  enum class Answer { unknown, yes, no, not_applicable };
  BOOST_DESCRIBE_NESTED_ENUM(Answer, unknown, yes, no, not_applicable)

  // Kinds, stages, aspects and codes are texts, since a group of a later release may have more of them.

  // An operator's decision that postpones automatic work.
  struct Hold {
    std::string kind{};  // "global-switch", "pause", "downtime", "maintenance" or "drain"
    std::string reason{};
    topology::Action release{};  // ends it

    friend bool operator==(const Hold&, const Hold&) = default;
  };

  // Something that orchestrator is doing, or is going to do.
  struct Work {
    topology::Action action{};
    std::string stage{};  // "running", "due", "held" or "failed"
    std::optional<Hold> hold{};
    std::string description{};  // for people, with the running step or the error

    friend bool operator==(const Work&, const Work&) = default;
  };

  struct Problem {
    Level level = Level::warning;
    std::string aspect{};  // "writes", "endpoints", "replication" …
    std::string code{};
    std::optional<topology::InstanceKey> instance{};
    std::string problem{};
    std::string remedy{};
    // A leader of an earlier release leaves the rest empty.
    std::vector<topology::Action> actions{};  // that the remedy names; see Control::dry_run()
    std::optional<Hold> hold{};               // that this problem reports, or that postpones `work`
    std::optional<Work> work{};               // that would end it
    std::optional<topology::supervisor::MemberStatus::State> member_state{};  // with the codes "instance" and "drained"
    std::optional<std::size_t> cause{};  // of a consequence: an index in `problems`; that problem has no cause
  };

  topology::ClusterInfo cluster{};  // without its id
  Level level = Level::warning;     // of the worst problem
  std::optional<topology::InstanceKey> master{};
  std::optional<topology::InstanceKey> successor{};  // if the master failed now
  Answer takes_writes = Answer::unknown;
  Answer can_fail_over = Answer::unknown;
  Answer can_switch_over = Answer::unknown;
  Answer endpoints_lead_to_master = Answer::unknown;
  std::string durability{};  // "semi-sync", "degraded", "asynchronous" or "unknown"
  // A stopped replica has no known lag, and does not count. To wait for all, check the state of each member.
  std::optional<std::chrono::seconds> max_lag{};
  std::vector<Problem> problems{};                            // the worst first
  std::vector<topology::supervisor::MemberStatus> members{};  // the master first; none from a leader of release 0.4
  std::vector<std::string> origins{};                         // for people: what is set for this cluster, and where
  std::string summary{};                                      // the level and the answers in one line
  std::string protection{};                                   // "none", "active", "suspended", "lost" or "acknowledged"
  std::vector<Work> plan{};                                   // the most urgent first
  std::string possible_loss{};                                // for people: what the death of the master could lose
  std::string durability_mode{};  // the setting Durability: "wait", "lose", or "" if the cluster has none
  std::optional<topology::supervisor::SourceStatus> source{};  // of a standby or a fed cluster
  std::vector<topology::supervisor::GuestStatus> guests{};
  bool survives_crash = false;  // the master would be replaced after a crash; can_fail_over also needs a lost host
  std::optional<topology::supervisor::OtherSiteStatus> other_site{};
};

// In the order of the enumerators.
inline constexpr auto health_level_names = topology::enum_names<ClusterHealth::Level>;
inline constexpr auto health_answer_names = topology::enum_names<ClusterHealth::Answer>;

[[nodiscard]] constexpr std::string_view name_of(ClusterHealth::Level level) {
  return topology::enum_name(level);
}
[[nodiscard]] constexpr std::string_view name_of(ClusterHealth::Answer answer) {
  return topology::enum_name(answer);
}
[[nodiscard]] constexpr std::string_view to_string(ClusterHealth::Level level) {
  return name_of(level);
}
[[nodiscard]] constexpr std::string_view to_string(ClusterHealth::Answer answer) {
  return name_of(answer);
}

}  // namespace orchestrator
