// Finds what keeps the node on this host from doing its work, as `orchestrator doctor` does.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/settings.hpp"

namespace orchestrator::doctor {

enum class Grade { good, doubtful, bad };

struct Finding {
  Grade grade = Grade::good;
  std::string subject;  // "disk", "peer orc2:10008" …
  std::string message;
  std::string remedy;  // "" when nothing has to be done
};

using Findings = std::vector<Finding>;

// Examines the disks, certificates, state and peers, and asks the running node about its group, stores and clusters.
// Blocks, for some seconds if peers do not answer. It only creates and removes a file in each folder.
[[nodiscard]] Findings examine(const Settings& settings);

// Examines only what would keep a node from starting. It contacts no node, so another one may still run.
[[nodiscard]] Findings examine_start(const Settings& settings);

// One line for each finding, its remedy below it, and a summary.
[[nodiscard]] std::string report_of(const Findings& findings);
[[nodiscard]] bool is_well(const Findings& findings);  // nothing bad

}  // namespace orchestrator::doctor
