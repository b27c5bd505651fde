// What every Control must do with a master and two replicas.
#pragma once

#include <algorithm>
#include <string>

#include "catch.hpp"
#include "orchestrator/control.hpp"
#include "wait_until.hpp"

namespace control_contract {

using namespace std::chrono_literals;
using orchestrator::blocking;
using orchestrator::Control;
using orchestrator::InstanceSummary;
using topology::InstanceKey;
using topology::operations::Request;

template <class T>
std::string kind_of(Control::Pending<T> call) {
  const auto result = blocking(std::move(call));
  UNSCOPED_INFO(result);
  return result ? "ok" : std::string(name_of(result.error().code));
}

inline bool has_two_replicas(Control& control, const InstanceKey& master) {
  const auto follows = [&](const InstanceSummary& each) { return each.source == master && each.is_replicating; };
  return support::wait_until(
      [&] {
        const auto instances = blocking(control.topology());
        return instances && std::ranges::count_if(*instances, follows) == 2;
      },
      30s, 50ms);
}

// Needs an administrator's rights.
inline void check_administration(Control& control) {
  const auto group = blocking(control.group()).value();
  CHECK(std::ranges::count(group.members, "leader", &orchestrator::GroupSummary::Member::role) == 1);
  CHECK(kind_of(control.add_member(group.leader)) == "ok");
  CHECK_FALSE(blocking(control.backup()).value().empty());

  CHECK(kind_of(control.create_token({.name = "ci", .role = "viewer", .clusters = ""})) == "invalid-argument");
  const auto token = blocking(control.create_token({.name = "ci", .role = "viewer", .clusters = "shop"})).value();
  CHECK_THAT(token.secret, Catch::Contains("_ci_"));
  CHECK(kind_of(control.create_token({.name = "ci", .role = "viewer"})) == "refused");
  CHECK(blocking(control.tokens()).value().at(0).clusters == "shop");
  CHECK(kind_of(control.revoke_token("ci")) == "ok");
  CHECK(kind_of(control.revoke_token("ci")) == "not-found");
}

inline void check_contract(Control& control, const InstanceKey& master, const InstanceKey& one,
                           const InstanceKey& other) {
  CHECK(blocking(control.topology(master.to_string())).value().size() == 3);
  CHECK(blocking(control.readiness(master.to_string())).value().at(0).master == master);
  CHECK(blocking(control.what_if({one})).value().at(0).dead.at(0) == one);
  CHECK(kind_of(control.findings()) == "ok");
  CHECK(blocking(control.explain(master.to_string())).value().candidates.size() == 2);
  CHECK(kind_of(control.explain("nonsense")) == "not-found");
  CHECK(kind_of(control.recovery("nonsense")) == "not-found");
  CHECK(kind_of(control.publish("nonsense")) == "not-found");
  CHECK(kind_of(control.retire_store("nonsense")) == "failed");
  CHECK(kind_of(control.retire_key("nonsense")) == "failed");
  CHECK(blocking(control.proxies()).value().empty());
  CHECK(kind_of(control.topology("nonsense")) == "not-found");
  CHECK(kind_of(control.acknowledge("nonsense", "seen")) == "not-found");
  CHECK(kind_of(control.forget({"127.0.0.1", 0})) == "invalid-argument");
  CHECK(kind_of(control.run(Request("relocat", one, other))) == "invalid-argument");
  CHECK(kind_of(control.tag(one, std::string(2000, 'x'))) == "invalid-argument");
  CHECK(kind_of(control.recover(master)) == "refused");
  CHECK(kind_of(control.run(Request("relocate", one))) == "invalid-argument");
  Request delay("delay-replication", one);
  delay.value = "-5";
  CHECK(kind_of(control.run(delay)) == "invalid-argument");
  CHECK(kind_of(control.stores("nonsense")) == "not-found");
  CHECK(kind_of(control.drain_data_center("nonsense")) == "not-found");
  CHECK(blocking(control.clusters()).value().at(0).count_instances == 3);
  CHECK(blocking(control.check_readiness()).value().at(0).health.value().members.size() == 3);

  const Request move("relocate", one, other);
  CHECK_FALSE(blocking(control.dry_run(move)).value().statements.empty());
  REQUIRE(kind_of(control.begin_maintenance(one, "ann", "disk")) == "ok");
  CHECK(blocking(control.run(move)).error().refusal == "maintenance");
  const auto refused = blocking(control.run(move)).error().report;
  REQUIRE(refused != nullptr);
  CHECK(refused->end == topology::operations::End::refused);
  CHECK(refused->refusal_kind == topology::operations::RefusalKind::busy);
  CHECK(refused->error.refusal == "maintenance");
  CHECK(refused->instance == one);
  CHECK(refused->source == master);
  CHECK(kind_of(control.running()) == "ok");
  CHECK(kind_of(control.end_maintenance(one)) == "ok");

  const auto before = blocking(control.watch("", 10s)).value();
  CHECK(before.has("topology"));
  CHECK(kind_of(control.tag(one, "role=a/b")) == "ok");
  CHECK(
      support::wait_until([&] { return blocking(control.watch(before.cursor, 10s)).value().has("annotations"); }, 10s));
  CHECK(blocking(control.annotations()).value().at(0).tags.at(0) == "role=a/b");
  CHECK(kind_of(control.untag(one, "role")) == "ok");
  CHECK(kind_of(control.begin_downtime(one, "ann", "disk", 1h)) == "ok");
  CHECK(std::ranges::count_if(blocking(control.topology()).value(), &InstanceSummary::is_downtimed) == 1);
  CHECK(kind_of(control.end_downtime(one)) == "ok");
  CHECK(kind_of(control.set_promotion_rule(one, topology::PromotionRule::prefer)) == "ok");
  CHECK(kind_of(control.disable_recoveries()) == "ok");
  CHECK(kind_of(control.enable_recoveries()) == "ok");

  orchestrator::RecoverOptions failover;
  failover.dry_run = true;
  failover.candidate = other;
  CHECK(blocking(control.force_failover(master.to_string(), failover)).value().successor == other);

  orchestrator::SwitchoverOptions plan;
  plan.dry_run = true;
  plan.candidate = other;
  CHECK(kind_of(control.switchover("nonsense", plan)) == "not-found");
  CHECK(kind_of(control.switchover("", plan)) == "invalid-argument");
  plan.allow = {"replication-account"};  // these nodes have none
  plan.expected_master = one.to_string();
  CHECK(kind_of(control.switchover(master.to_string(), plan)) == "refused");
  plan.expected_master = master.to_string();
  CHECK(blocking(control.switchover(one.to_string(), plan)).value().successor == other);
  CHECK(has_two_replicas(control, master));
}

}  // namespace control_contract
