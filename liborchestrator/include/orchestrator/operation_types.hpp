// What the leader knows of an operation, while it runs and afterward.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/enum_names.hpp"
#include "topology/instance_key.hpp"
#include "topology/operations/request.hpp"
#include "topology/supervisor/drain.hpp"

namespace orchestrator {

enum class OperationState {
  running,  // also while it waits for another one, or for a new leader to resume it
  done,     // parts may have failed; see Report::has_errors()
  refused,  // nothing was changed, and its id may be used again
  failed,
  aborted,
  unknown,  // an election has interrupted a drain, which a repetition continues; also a state of a later release
};
BOOST_DESCRIBE_ENUM(OperationState, running, done, refused, failed, aborted, unknown)

[[nodiscard]] constexpr std::string_view to_string(OperationState state) noexcept {
  return topology::enum_name(state);
}

// A planned operation, or a drain, undrain or retirement.
struct OperationSummary {
  std::string id{};
  std::string name{};  // of the command
  topology::InstanceKey instance{};
  std::string cluster_alias{};  // "" if the cluster is no longer known
  std::string requested_by{};
  std::chrono::sys_seconds begun_at{};
  std::optional<std::chrono::sys_seconds> ended_at{};
  OperationState state = OperationState::unknown;
  std::string message{};                                // once it has ended
  std::vector<topology::recovery::StepReport> steps{};  // while it runs
  // One of these once it has ended, unless it was never attempted. A list has neither.
  std::optional<topology::operations::Report> report{};
  std::optional<topology::supervisor::DrainReport> drain_report{};
};

}  // namespace orchestrator
