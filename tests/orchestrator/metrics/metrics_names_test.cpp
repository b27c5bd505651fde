// Dashboard, alert rules and manual name the metrics that the program serves.
#include <fstream>
#include <iterator>
#include <regex>
#include <set>
#include <string>

#include "catch.hpp"
#include "counted_once.hpp"

namespace {

using Names = std::set<std::string>;

std::string text_of(const std::string& file) {
  std::ifstream stream(std::string(ORCHESTRATOR_DOCS) + "/" + file);
  std::string text((std::istreambuf_iterator<char>(stream)), std::istreambuf_iterator<char>());
  REQUIRE_FALSE(text.empty());
  return text;
}

Names matches(const std::string& text, const std::string& pattern) {
  Names names;
  const std::regex expression(pattern);
  for (std::sregex_iterator match(text.begin(), text.end(), expression), end; match != end; ++match) {
    names.insert((*match)[1]);
  }
  return names;
}

Names served() {
  orchestrator::Metrics metrics("");
  count_once(metrics);
  orchestrator::NodeFigures node;
  node.instances = {{.server = "db1:3306", .cluster = "shop", .is_reachable = true, .lag_seconds = 0}};
  node.failure_tolerance = 1;
  node.group_findings = {{"no-leader", 0}};
  node.stores = {{.store = "consul", .is_in_sync = true}};
  node.credentials = {{.kind = "token", .name = "deploy", .expires_at = {}}};
  node.recoveries.health = {{.cluster = "shop",
                             .level = 3,
                             .problems = {{{"writes", "critical"}, 1}},
                             .source_lag = std::chrono::seconds(0),
                             .guest_lags = {{"db4:3306", std::chrono::seconds(0)}}}};
  return matches(metrics.text(node), "# TYPE ([a-z_]+) ");
}

// A histogram is asked for by the names of its parts.
std::string family(const std::string& name, const Names& families) {
  for (const std::string part : {"_bucket", "_sum", "_count"}) {
    const auto whole = name.ends_with(part) ? name.substr(0, name.size() - part.size()) : "";
    if (families.contains(whole)) return whole;
  }
  return name;
}

// Whether a rule of this severity selects the value of the label.
bool raises_alert(const std::string& severity, const std::string& label, std::string_view value) {
  const auto rules = text_of("monitoring/alerts.yml");
  for (auto at = rules.find("- alert:"); at != std::string::npos; at = rules.find("- alert:", at + 1)) {
    const auto rule = rules.substr(at, rules.find("annotations:", at) - at);
    if (rule.find("severity: " + severity) == std::string::npos) continue;
    for (const auto& pattern : matches(rule, label + "=~?\"([^\"]+)")) {
      if (std::regex_match(std::string(value), std::regex(pattern))) return true;
    }
  }
  return false;
}

}  // namespace

TEST_CASE("the dashboard and the alert rules ask for what there is") {
  const auto families = served();
  for (const std::string file : {"monitoring/alerts.yml", "monitoring/dashboard.json"}) {
    const auto names = matches(text_of(file), "\\b((?:orchestrator|process)_[a-z_]+)");
    CHECK(names.size() > 10);
    for (const auto& name : names) {
      CAPTURE(file, name);
      CHECK(families.contains(family(name, families)));
    }
  }
}

TEST_CASE("the manual lists every metric, and no other") {
  CHECK(matches(text_of("reference/metrics.md"), "\n\\| `((?:orchestrator|process)_[a-z_]+)") == served());
}

TEST_CASE("the manual explains every alert") {
  const auto alerts = matches(text_of("monitoring/alerts.yml"), "alert: ([A-Za-z]+)");
  CHECK(matches(text_of("reference/metrics.md"), "\n\\| (Orchestrator[A-Za-z]+) ") == alerts);
}

TEST_CASE("every analysis code raises an alert of its severity") {
  using topology::Severity;
  for (const auto& row : topology::analysis_codes()) {
    CAPTURE(row.name);
    // Nothing can be recovered, but a master is dead.
    const auto severity =
        row.code == topology::AnalysisCode::dead_master_without_replicas ? Severity::critical : row.severity;
    CHECK(raises_alert("critical", "code", row.name) == (severity == Severity::critical));
    CHECK(raises_alert("warning", "code", row.name) == (severity == Severity::warning));
  }
}
