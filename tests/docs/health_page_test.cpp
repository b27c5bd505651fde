// Generates the tables of problems in docs/reference/health.md.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "api/group_finding_codes.hpp"
#include "catch.hpp"
#include "generated_page.hpp"
#include "health/problem_codes.hpp"
#include "topology/analysis_codes.hpp"

namespace {

using orchestrator::api::ProblemText;

std::string table_of(std::string_view heading, const std::vector<ProblemText>& codes) {
  auto table = fmt::format("| {} | Meaning | Remedy |\n|---|---|---|\n", heading);
  for (const auto& code : codes) {
    table += fmt::format("| `{}` | {} | {} |\n", code.name, code.meaning, code.remedy);
  }
  return table;
}

std::vector<ProblemText> cluster_problems() {
  const auto& own = orchestrator::api::problem_code::all;
  std::vector<ProblemText> codes(own.begin(), own.end());
  for (const auto& row : topology::supervisor::problem_table()) codes.push_back(row.text);
  std::ranges::sort(codes, {}, &ProblemText::name);
  return codes;
}

template <class Enum>
std::vector<ProblemText> codes_of() {
  std::vector<ProblemText> codes;
  for (const auto name : topology::enum_names<Enum>) {
    codes.push_back(orchestrator::api::problem_code_of(topology::parse_enum<Enum>(name).value()));
  }
  return codes;
}

std::string analysis_table() {
  std::string table = "| Code | Meaning | Level | Starts |\n|---|---|---|---|\n";
  for (const auto& code : topology::analysis_codes()) {
    if (code.code == topology::AnalysisCode::no_problem) continue;
    table += fmt::format("| `{}` | {} | {} | {} |\n", code.name, code.description, to_string(code.severity),
                         to_string(code.recovery));
  }
  return table;
}

std::string warning_table() {
  std::string table = "| Warning | Meaning |\n|---|---|\n";
  for (const auto& warning : topology::structure_warnings()) {
    table += fmt::format("| `{}` | {} |\n", warning.name, warning.description);
  }
  return table;
}

}  // namespace

TEST_CASE("The reference page of health lists every problem with its remedy") {
  check_generated_parts("health.md",
                        {{"problems", table_of("Code", cluster_problems())},
                         {"members", table_of("State", codes_of<topology::supervisor::MemberStatus::State>())},
                         {"group", table_of("Kind", codes_of<orchestrator::api::GroupFinding::Kind>())},
                         {"analysis codes", analysis_table()},
                         {"structure warnings", warning_table()}});
}
