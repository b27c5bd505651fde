// What an examination of this node comes to.
#pragma once

#include <string>
#include <vector>

namespace orchestrator::doctor {

enum class Grade { good, doubtful, bad };

struct Finding {
  Grade grade = Grade::good;
  std::string subject;  // "disk", "peer orc2:10008" …
  std::string message;
  std::string remedy;  // "" when nothing has to be done
};

using Findings = std::vector<Finding>;

// The warning for a check that had to be left out.
[[nodiscard]] Finding not_checked(std::string subject, const std::string& reason, std::string remedy = {});

// One line for each finding, its remedy below it, and a summary.
[[nodiscard]] std::string report_of(const Findings& findings);
[[nodiscard]] bool is_well(const Findings& findings);  // nothing bad

}  // namespace orchestrator::doctor
