// Every cell of the table of holds, and the page that is generated from it.
#include "policy/holds.hpp"

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "catch.hpp"
#include "core/message_text.hpp"
#include "fleet.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/own_settings.hpp"

namespace topology::supervisor {

namespace {

using topology_test::key;

// db2 replicates from db1.
struct HeldCluster {
  HeldCluster() {
    follow_operators(policy, [this] { return said; });
  }

  void downtime(const char* server, const char* reason = "restore") const {
    said->downtimes[key(server)] = {key(server), "dba", reason, {}, ends_at};
  }
  void maintain(const char* server) const {
    said->maintenances[key(server)] = {.key = key(server), .expires_at = ends_at, .active = true};
  }
  [[nodiscard]] Intent intent() const { return intent_at(key("db2"), view, policy); }
  [[nodiscard]] const ClusterId& id() const { return view.topology->clusters().front().id; }

  // What is held on db2. Each hold must name the command that ends it.
  [[nodiscard]] std::vector<Activity> held_until(const Action& release) const {
    std::vector<Activity> held;
    for (const auto& rule : hold_rules()) {
      REQUIRE(&hold_rule(rule.activity) == &rule);
      if (const auto hold = hold_on(rule.activity, key("db2"), intent())) {
        CHECK(hold->release == release);
        held.push_back(rule.activity);
      }
    }
    return held;
  }

  Time ends_at = stored_now() + std::chrono::hours(1);
  std::shared_ptr<Annotations> said = std::make_shared<Annotations>();
  std::shared_ptr<MemberNotes> notes = std::make_shared<MemberNotes>();
  FleetView view{
      .topology = std::make_shared<const Topology>(topology_test::Fleet().add("db1").add("db2", "db1").build()),
      .annotations = said,
      .now = stored_now(),
      .notes = notes};
  SupervisorPolicy policy;
};

TEST_CASE_METHOD(HeldCluster, "Each decision of an operator holds exactly its activities") {
  using enum Activity;
  CHECK(held_until({}).empty());
  SECTION("the global switch") {
    view.are_recoveries_disabled = true;
    CHECK(held_until({"enable-global-recoveries"}) == std::vector{recovery, receiver_test, quarantine, completion,
                                                                  release, replica_move, rejoin, repair, rebuild,
                                                                  reader_move});
  }
  SECTION("a pause") {
    said->pauses[id()] = {"dba", "migration", ends_at};
    CHECK(held_until({"resume"}) == std::vector{recovery, receiver_test, completion, release, replica_move, rejoin,
                                                repair, rebuild, reader_move});
  }
  SECTION("a downtime, until it expires") {
    downtime("db2");
    CHECK(held_until({"end-downtime", key("db2")}) ==
          std::vector{recovery, completion, replica_move, rejoin, repair, rebuild});
    view.now = ends_at + std::chrono::seconds(1);
    CHECK(held_until({}).empty());
  }
  SECTION("a downtime of the master") {
    downtime("db1");
    CHECK(held_until({"end-downtime", key("db1")}) == std::vector{release, repair});
  }
  SECTION("maintenance") {
    maintain("db2");
    CHECK(held_until({"end-maintenance", key("db2")}) == std::vector{recovery, receiver_test, reconnection, quarantine,
                                                                     completion, release, replica_move, rejoin, repair,
                                                                     rebuild, reader_move});
  }
  SECTION("maintenance of the master") {
    maintain("db1");
    CHECK(held_until({"end-maintenance", key("db1")}) == std::vector{release, repair});
  }
  SECTION("a drain, with and without its downtime") {
    (*notes)[key("db2")].drain.emplace();
    CHECK(held_until({"undrain", key("db2")}) == std::vector{completion, repair, rebuild});
    downtime("db2", "drain");
    CHECK(held_until({"undrain", key("db2")}) == std::vector{completion, repair, rebuild});
  }
  SECTION("neither a promoted server's drain nor a recovery's own downtime") {
    (*notes)[key("db1")].drain.emplace();
    downtime("db2", lost_in_recovery);
    CHECK(held_until({}).empty());
  }
}

TEST_CASE_METHOD(HeldCluster, "protect overrides AutoRebuild in both directions") {
  const bool is_configured = GENERATE(false, true);
  policy.operations.save_directory = "saved";
  policy.rebuilds = [is_configured](const Cluster&) { return is_configured; };
  follow_operators(policy, [this] { return said; });
  said->protections[id()] = {};
  CHECK(intent().rebuilds == is_configured);
  said->protections[id()] = {.auto_rebuild = !is_configured, .manual_rebuild = is_configured};
  CHECK(intent().rebuilds == !is_configured);
}

TEST_CASE_METHOD(HeldCluster, "a permission to rewind is none to copy, and protect overrides it") {
  policy.operations.save_directory = "saved";
  policy.rewinds = [](const Cluster&) { return true; };
  follow_operators(policy, [this] { return said; });
  CHECK((intent().rebuilds && intent().rewinds_only));
  said->protections[id()] = {.manual_rebuild = true};
  CHECK_FALSE(intent().rebuilds);
  said->protections[id()] = {.auto_rebuild = true};
  CHECK_FALSE(intent().rewinds_only);
}

TEST_CASE("The reference page has the table of holds") {
  const auto cell = [](HoldRule::Scope scope) {
    return std::array{"", "server", "master", "server or master"}.at(static_cast<std::size_t>(scope));
  };
  std::string table =
      "| Automatic action | Global switch | Pause | Downtime of | Maintenance of | Drain of "
      "|\n|---|---|---|---|---|---|";
  for (const auto& rule : hold_rules()) {
    table += format("\n| {} | {} | {} | {} | {} | {} |", rule.description, rule.global_switch ? "holds" : "",
                    rule.pause ? "holds" : "", cell(rule.downtime), cell(rule.maintenance), cell(rule.drain));
  }
  std::ostringstream file;
  file << std::ifstream(HOLDS_PAGE).rdbuf();
  auto page = file.str();
  const auto start = page.find("| Automatic action");
  REQUIRE(start != std::string::npos);
  page.replace(start, page.find("\n\n", start) - start, table);
  if (std::getenv("ORCHESTRATOR_WRITE_DOCS") != nullptr) {
    std::ofstream(HOLDS_PAGE) << page;
  } else {
    INFO("run ./dev docs to write the page");
    CHECK(file.str() == page);
  }
}

}  // namespace

}  // namespace topology::supervisor
