// The health verdict on a cluster, and the events of its protection.
#include "catch.hpp"
#include "fleet.hpp"
#include "health/protection_events.hpp"
#include "health/verdict.hpp"

namespace orchestrator::api {
namespace {

using Catch::Matchers::Contains;
using topology::Severity;
using topology::supervisor::ClusterReadiness;
using topology::supervisor::ReadinessPoint;
using topology_test::key;
using Kind = ReadinessPoint::Kind;
using topology::supervisor::MemberStatus;
using topology::supervisor::PlannedAction;

struct JudgedCluster {
  JudgedCluster() {
    fleet.add("db1").add("db2", "db1");
    readiness.cluster.id = "c1";
    readiness.cluster.has_automated_master_recovery = true;
    readiness.cluster.alias = "shop";
    readiness.master = key("db1");
    readiness.successor = key("db2");
    readiness.is_takeover_checked = true;
  }
  void prevent(Kind kind) { readiness.points.push_back({ReadinessPoint::Severity::prevents, kind, {}, "cause"}); }
  void lose_master(unsigned error_number) {
    fleet.check("db1").last_check_valid = false;
    fleet.check("db1").error_number = error_number;
  }
  void add_member(const std::string& name, MemberStatus::State state) {
    readiness.members.push_back({.key = key(name),
                                 .role = name == "db1" ? MemberStatus::Role::master : MemberStatus::Role::replica,
                                 .state = state,
                                 .problem = "is " + std::string(to_string(state)),
                                 .remedy = "a command"});
  }
  std::vector<HealthProblem> causes() {
    auto problems = verdict().problems;
    std::erase_if(problems, [](const HealthProblem& each) { return each.cause.has_value(); });
    return problems;
  }
  HealthVerdict verdict() {
    const auto known = fleet.build();
    const auto findings = topology::analyze(known, evidence, {.include_downtimed = true});
    auto all = facts;
    for (const auto& finding : findings) all.findings.push_back(&finding);
    return judge_health(known, topology_test::cluster(known, "db1"), readiness, all);
  }

  topology_test::Fleet fleet;
  topology::AnalysisEvidence evidence{.now = topology_test::now};
  ClusterReadiness readiness;
  HealthFacts facts{.expects_writes = true, .recorded = Protection::active};
};

}  // namespace

TEST_CASE("every write outage of a protected cluster is critical and has a remedy") {
  JudgedCluster cluster;
  CHECK(summary_of(cluster.verdict()) ==
        "ok; takes writes: yes; can fail over: yes; can switch over: yes; could lose: recent commits (asynchronous)");
  std::string remedy;
  SECTION("read-only") {
    cluster.fleet["db1"].read_only = true;
    remedy = "set-writeable db1:3306";
    SECTION("master") {}
    SECTION("co-masters") {
      topology_test::Fleet::replicate(cluster.fleet["db1"], "db2");
    }
    SECTION("beside a writable replica") {
      cluster.fleet["db2"].read_only = false;
      remedy = "set-read-only db2:3306";
    }
  }
  SECTION("dead") {
    cluster.lose_master(2002);
    cluster.fleet["db2"].channels.front().io_thread = topology::ThreadState::other;
    remedy = "start it";
    SECTION("with a replica") {}
    SECTION("alone") {
      cluster.fleet.remove("db2");
    }
    SECTION("in maintenance") {
      cluster.evidence.maintenances = {key("db1")};
    }
  }
  SECTION("too many connections") {
    cluster.lose_master(1040);
    remedy = "max_connections";
  }
  SECTION("a full disk") {
    cluster.evidence.commit_stalls[key("db1")] = {};
    remedy = "disk";
  }
  SECTION("no semi-sync replica") {
    auto& semi_sync = cluster.fleet["db1"].semi_sync;
    semi_sync.master_enabled = semi_sync.master_status = true;
    semi_sync.master_wait_for_replica_count = 1;
    cluster.evidence.commit_stalls[key("db1")] = {.waits_for_replicas = true};
    remedy = "disable-semi-sync-master";
    SECTION("is connected") {}
    SECTION("runs, although the master still counts one") {
      semi_sync.master_clients = 1;
      cluster.fleet.check("db2").last_check_valid = false;
    }
  }
  const auto verdict = cluster.verdict();
  CHECK_THAT(summary_of(verdict), Contains("critical; takes writes: no") && Contains("switch over: no"));
  CHECK(name_of(verdict.problems.at(0).aspect) == "writes");
  CHECK_THAT(verdict.problems.at(0).remedy.text, Contains(remedy));
}

TEST_CASE("a master whose replicas are receiving is not replaced, and no failover is advised") {
  JudgedCluster cluster;
  auto& stall = cluster.evidence.commit_stalls[key("db1")];
  stall = {.waits_for_replicas = true, .bytes_to_send = 3'150'000};
  const auto problem = cluster.verdict().problems.at(0);
  CHECK_THAT(problem.problem, Contains("takes no writes") && Contains("are receiving") && Contains("3.2 MB"));
  CHECK(problem.remedy.actions.empty());
  const auto is_replaced = [&] {
    const topology::AnalysisPolicy policy{.recovers_stuck_master = [](const topology::Cluster&) { return true; }};
    return topology::analyze(cluster.fleet.build(), cluster.evidence, policy).at(0).is_actionable;
  };
  CHECK_FALSE(is_replaced());
  stall.bytes_to_send.reset();
  CHECK(is_replaced());
}

TEST_CASE("a new leader reports waiting commits while its first probe waits behind them") {
  JudgedCluster cluster;
  cluster.fleet.check("db1") = {};
  cluster.fleet.check("db2").last_check_valid = false;
  CHECK_THAT(summary_of(cluster.verdict()), Contains("takes writes: unknown"));
  cluster.evidence.commit_stalls[key("db1")] = {.waits_for_replicas = true};
  CHECK_THAT(summary_of(cluster.verdict()), Contains("critical; takes writes: no"));
}

TEST_CASE("writes have probably stopped if no node reaches the master, although its replica is still connected") {
  JudgedCluster cluster;
  cluster.lose_master(2002);
  auto& judgement = cluster.evidence.judgements[key("db1")];
  judgement.verdict = topology::FailureVerdict::only_for_us;
  CHECK(cluster.verdict().level() == Severity::warning);
  judgement.is_reached_by_no_node = true;
  const auto problem = cluster.verdict().problems.at(0);
  CHECK(problem.severity == Severity::critical);
  CHECK_THAT(problem.problem, Contains("writes have probably stopped"));
  CHECK(problem.remedy.actions.at(0).operation == "recover");  // which the web interface offers
}

TEST_CASE("no failover is advised for a master that rejects the login") {
  for (const unsigned number : {1044U, 1045U, 1129U, 1130U, 1698U}) {
    CAPTURE(number);
    JudgedCluster cluster;
    cluster.lose_master(number);
    const auto verdict = cluster.verdict();
    const auto& remedy = verdict.problems.at(0).remedy;
    CHECK(remedy.actions.empty());
    CHECK_THAT(remedy.text, Contains(number == 1129 ? "flush-hosts" : "MySQLTopologyUser"));
  }
}

TEST_CASE("what is not a known outage of a protected cluster is not critical") {
  JudgedCluster cluster;
  SECTION("the account is refused") {
    cluster.lose_master(1045);
  }
  SECTION("its replica still receives") {
    cluster.lose_master(2002);
  }
  SECTION("a new leader has not probed it") {
    cluster.fleet.check("db1") = {};
    cluster.prevent(Kind::no_candidate);
  }
  SECTION("nobody expects writes") {
    cluster.fleet["db1"].read_only = true;
    cluster.facts = {};
  }
  CHECK(cluster.verdict().takes_writes != HealthVerdict::Answer::yes);
  CHECK(cluster.verdict().level() < Severity::critical);
}

TEST_CASE("the loss of the only replica is one cause, and its consequences keep their codes") {
  JudgedCluster cluster;
  cluster.fleet.check("db2").last_check_valid = false;
  cluster.add_member("db2", MemberStatus::State::unreachable);
  cluster.prevent(Kind::no_candidate);
  REQUIRE(cluster.causes().size() == 1);
  CHECK(cluster.causes()[0].instance == key("db2"));
  CHECK(cluster.verdict().problems.at(0).code == "protection-lost");
  cluster.readiness.points.push_back({ReadinessPoint::Severity::prevents, Kind::hook, {}, "another cause"});
  CHECK(cluster.causes().size() == 2);
  cluster.readiness.members.push_back({.key = key("db3"), .state = MemberStatus::State::ok});
  CHECK(cluster.causes().at(0).code == "protection-lost");
}

TEST_CASE("a running failover replaces the advice that would disturb it") {
  JudgedCluster cluster;
  cluster.lose_master(2002);
  cluster.fleet["db2"].channels.front().io_thread = topology::ThreadState::stopped;
  cluster.add_member("db1", MemberStatus::State::unreachable);
  cluster.add_member("db2", MemberStatus::State::stopped);
  REQUIRE(cluster.causes().size() == 2);
  CHECK(cluster.causes()[0].remedy.actions == std::vector<topology::Action>{{"recover", key("db1")}});
  cluster.readiness.plan = {
      {.action = {"recover", key("db1")}, .stage = PlannedAction::Stage::running, .progress = "apply"}};
  REQUIRE(cluster.causes().size() == 1);
  CHECK(describe_work(cluster.causes()[0].work.value()) == "the recovery of db1:3306 is running: apply");
  CHECK(cluster.causes()[0].remedy == topology::Remedy());
  CHECK(cluster.verdict().readiness.members.at(1).remedy.empty());
}

TEST_CASE("planned work is shown with the problem that it would end") {
  using enum MemberStatus::State;
  using topology::supervisor::Hold;
  const std::vector<std::pair<MemberStatus::State, PlannedAction>> cases{
      {outside, {{"rejoin", key("db2")}}},
      {outside, {{"relocate", key("db2"), key("db1")}}},
      {diverged, {{"rebuild", key("db2")}}},
      {writable, {{"repair", key("db2")}, Kind::writable_replica}},
      {broken, {{"repair", key("db2")}, Kind::receiver_gave_up}}};
  for (const auto& [state, planned] : cases) {
    JudgedCluster cluster;
    cluster.add_member("db3", state);
    cluster.add_member("db2", state);
    auto& work = cluster.readiness.plan.emplace_back(planned);
    CHECK_FALSE(cluster.causes().at(0).work);
    CHECK(cluster.causes().at(1).work == work);
    work.stage = PlannedAction::Stage::running;
    CHECK(cluster.causes().at(1).remedy.text.empty());
    work.stage = PlannedAction::Stage::held;
    work.hold = Hold{Hold::Kind::pause, "paused", {"resume"}};
    CHECK(client_command(cluster.causes().at(1).hold.value().release) == "orchestrator-client resume shop");
    CHECK(cluster.causes().at(1).remedy.text == "a command");
  }
}

TEST_CASE("a pending fact is neither an alarm nor ready") {
  JudgedCluster cluster;
  cluster.prevent(Kind::durability);
  CHECK(cluster.verdict().level() == Severity::warning);
  cluster.readiness.points.back().is_pending = true;
  CHECK_THAT(summary_of(cluster.verdict()), Contains("notice; takes writes: yes; can fail over: unknown"));
}

TEST_CASE("only a current probe shows that an old master is writable") {
  JudgedCluster cluster;
  cluster.fleet.add("db0");
  const auto known = cluster.fleet.build();
  cluster.facts.former_masters = {&known.node(known.find(key("db0")).value())};
  CHECK(cluster.verdict().level() == Severity::critical);
  cluster.add_member("db0", MemberStatus::State::unknown);
  CHECK(cluster.verdict().level() == Severity::warning);
}

TEST_CASE("endpoints are correct only if every store says so") {
  JudgedCluster cluster;
  cluster.facts.endpoints = {{.store = "consul"}};
  CHECK(name_of(cluster.verdict().endpoints_lead_to_master) == "yes");
  cluster.facts.endpoints.push_back({.store = "etcd", .is_known = false, .error = "timeout"});
  CHECK(name_of(cluster.verdict().endpoints_lead_to_master) == "unknown");
  cluster.facts.endpoints.front().error = "the store has another value";
  CHECK(name_of(cluster.verdict().endpoints_lead_to_master) == "no");
  CHECK(cluster.verdict().level() == Severity::critical);
}

TEST_CASE("protection is lost by a fault, and only suspended by planned work") {
  using enum Protection;
  const std::vector<std::tuple<Protection, std::vector<Kind>, Protection>> cases{
      {none, {}, active},
      {none, {Kind::filter}, none},
      {active, {Kind::filter}, lost},
      {active, {Kind::no_replica}, lost},
      {active, {Kind::hook}, lost},
      {active, {Kind::downtime}, suspended},
      {active, {Kind::global_switch}, suspended},
      {active, {Kind::recent_recovery, Kind::no_replica}, suspended},
      {suspended, {Kind::no_replica}, lost},
      {active, {Kind::recent_recovery, Kind::filter}, lost},
      {lost, {Kind::downtime, Kind::no_candidate}, lost},
      {lost, {}, active},
      {acknowledged, {Kind::no_candidate}, acknowledged},
      {acknowledged, {}, active}};
  for (const auto& [before, points, after] : cases) {
    JudgedCluster cluster;
    cluster.facts.recorded = before;
    for (const auto kind : points) cluster.prevent(kind);
    CAPTURE(name_of(before), points);
    CHECK(name_of(cluster.verdict().protection) == name_of(after));
    CHECK((cluster.verdict().level() == Severity::critical) == (after == lost));
  }
}

TEST_CASE("a change of protection is an event once two checks have seen it") {
  JudgedCluster cluster;
  const FleetHealth well{{cluster.verdict()}, {{"c1", Protection::active}}, {{"c1", cluster.readiness.master}}};
  cluster.prevent(Kind::filter);
  const FleetHealth lost{{cluster.verdict()}, well.records, well.masters};
  const auto known = cluster.fleet.build();
  ProtectionEvents events;
  for (const auto* health : {&lost, &well, &lost}) CHECK(events.check(*health, known).empty());
  CHECK(events.check(lost, known).at(0).type == "protection-lost");
  const FleetHealth forgotten{{}, well.records};
  CHECK(events.check(forgotten, {}).empty());
  CHECK(events.check(forgotten, {}).at(0).protection == Protection::none);
  CHECK(events.check(forgotten, {}).at(0).type == "protection-ended");
}

TEST_CASE("an unprotected cluster that absorbs a protected one inherits the loss, also under a new leader") {
  JudgedCluster cluster;
  cluster.readiness.master = key("db1");
  cluster.readiness.cluster.id = "absorbed";
  FleetHealth health{{cluster.verdict()}, {{"absorbed", Protection::active}}};
  topology_test::Fleet merged;
  merged.add("db0").add("db1", "db0").add("db2", "db1");
  const auto known = merged.build();
  const auto recorded = ProtectionEvents().check(health, known);
  REQUIRE(recorded.size() == 1);
  health.masters.emplace("absorbed", recorded[0].master);
  health.verdicts.clear();
  ProtectionEvents events;
  REQUIRE(events.check(health, known).empty());
  const auto found = events.check(health, known);
  REQUIRE(found.size() == 2);
  CHECK(found[0].cluster.id == known.clusters().front().id);
  CHECK(found[0].protection == Protection::lost);
  CHECK(found[1].type == "protection-ended");
}

}  // namespace orchestrator::api
