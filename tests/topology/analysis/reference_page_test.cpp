// Keeps docs/reference/analysis-codes.md equal to the tables of analysis codes and structure warnings.
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string>

#include "catch.hpp"
#include "topology/analysis_codes.hpp"

namespace {

constexpr std::string_view introduction = R"(# Analysis codes

What `orchestrator` says about an instance: one analysis code, and any number of structure warnings. The API's
`replication-analysis` lists them, and hooks get them as `{failureType}` and `{failureDescription}`.

This page is written from the tables of `libtopology`.

## Terms

| Term | Meaning |
|---|---|
| answers | its last check is valid, or the failure detector has just reached it |
| unreachable | not for this node, but a replica receives from it, it refuses connections with an error number of its own (1040, 1045, 1130 …), or the failure detector has not judged it dead |
| lost | the failure detector has judged it dead; or its last check failed and nothing speaks for its being alive |
| master | replicates from nobody or from a detached (`//host`) master, or is writable and replicates only from servers that are not known instances; not a member of a replication group |
| replica reachable | the replica's own last check is valid |
| replicating | IO thread and SQL thread run |
| receives | the IO thread runs, whatever the SQL thread does |

A lost instance is recovered only if the failure detector has judged it dead or a reachable replica is trying to connect
to it, and if it has been measured before. Otherwise its code starts the detection only.

## Codes

The first match counts. "Detection only" is registered and announced to `OnFailureDetectionProcesses`; nothing is
changed.

| Code | Meaning | Condition | Severity | Starts |
|---|---|---|---|---|
)";

constexpr std::string_view warnings_heading = R"(
## Structure warnings

All that match are listed, beside the code.

| Warning | Meaning | Condition |
|---|---|---|
)";

std::string reference_page() {
  std::string page(introduction);
  const auto cell = [&page](std::string_view text) { page += " " + std::string(text) + " |"; };
  for (const auto& code : topology::analysis_codes()) {
    page += "|";
    cell("`" + std::string(code.name) + "`");
    cell(code.description);
    cell(code.condition);
    cell(to_string(code.severity));
    cell(to_string(code.recovery));
    page += "\n";
  }
  page += warnings_heading;
  for (const auto& warning : topology::structure_warnings()) {
    page += "|";
    cell("`" + std::string(warning.name) + "`");
    cell(warning.description);
    cell(warning.condition);
    page += "\n";
  }
  return page;
}

}  // namespace

TEST_CASE("The reference page says what the tables say") {
  const auto expected = reference_page();
  if (std::getenv("ORCHESTRATOR_WRITE_DOCS") != nullptr) {
    std::ofstream(REFERENCE_PAGE, std::ios::binary) << expected;
  }
  std::ifstream file(REFERENCE_PAGE, std::ios::binary);
  REQUIRE(file);
  const std::string page(std::istreambuf_iterator<char>(file), {});
  INFO("run this test with ORCHESTRATOR_WRITE_DOCS=1 to write the page");
  CHECK(page == expected);
}
