// Operations with ids, and confirmed dry runs, on a real node.
#include "logged_cluster.hpp"

namespace orchestrator::testing {
namespace {

SwitchoverOptions with_id(std::string id, std::optional<topology::InstanceKey> candidate = std::nullopt) {
  return {.candidate = std::move(candidate), .id = std::move(id)};
}

// Sends the call, and leaves it as a tool does that is canceled. The loop must outlive the operation.
template <class T>
void abandon(boost::asio::io_context& loop, Control::Pending<T> call) {
  boost::asio::co_spawn(loop, std::move(call), [](const std::exception_ptr&, const ControlResult<T>&) {});
  loop.restart();
  loop.poll();
}

}  // namespace

TEST_CASE("A repeated switchover with an id switches once") {
  Cluster cluster(logged({.vendor = GENERATE(Vendor::mysql, Vendor::mariadb)}));
  auto& control = cluster.control();
  boost::asio::io_context loop;
  abandon(loop, control.switchover("shop", with_id("patch-17")));
  const auto joined = must(control.switchover("shop", with_id("patch-17")));
  const auto repeated = must(control.switchover("shop", with_id("patch-17")));
  CHECK(joined.successor == cluster.writable_server());
  CHECK(repeated.successor == joined.successor);
  CHECK(repeated.statements == joined.statements);
  CHECK(must(control.recoveries()).size() == 1);

  const auto found = must(control.operation("patch-17"));
  CHECK(found.state == OperationState::done);
  CHECK(found.instance == cluster.server(1));
  CHECK(found.cluster_alias == "shop");
  CHECK(found.report.value().successor == joined.successor);
  CHECK(must(control.operations("shop")).at(0).id == "patch-17");

  const auto other = error_of(control.switchover("shop", with_id("patch-17", cluster.server(1))));
  CHECK(other.code == ControlErrc::invalid_argument);
  CHECK(error_of(control.switchover("shop", with_id("a b"))).code == ControlErrc::invalid_argument);
  CHECK(error_of(control.operation("patch-18")).code == ControlErrc::not_found);
  CHECK(cluster.writable_server() == joined.successor);
}

TEST_CASE("A refusal can be read later, and leaves its id free") {
  Cluster cluster(logged());
  auto& control = cluster.control();
  must(control.begin_maintenance(cluster.server(2), "ann", "disk"));
  auto move = topology::operations::relocate(cluster.server(2), cluster.server(3));
  move.id = "move";
  const auto refusal = error_of(control.run(move));
  const auto found = must(control.operation("move"));
  CHECK(found.state == OperationState::refused);
  CHECK(found.message == refusal.message);

  must(control.end_maintenance(cluster.server(2)));
  CHECK(must(control.dry_run(move)).end == topology::operations::End::done);
  CHECK(must(control.operation("move")).state == OperationState::refused);
  must(control.run(move));
  CHECK(must(control.follow("move")).state == OperationState::done);
}

TEST_CASE("An operation without an id is listed under one of the leader") {
  Cluster cluster(logged());
  must(cluster.control().run(topology::operations::restart_replica(cluster.server(2))));
  const auto listed = must(cluster.control().operations());
  REQUIRE(listed.size() == 1);
  CHECK(listed[0].name == "restart-replica");
  CHECK_FALSE(must(cluster.control().operation(listed[0].id)).report.value().statements.empty());
}

TEST_CASE("A drain that is repeated with its id returns its first report") {
  Cluster cluster(logged());
  DrainOptions options;
  options.id = "reboot";
  const auto first = must(cluster.control().drain({cluster.server(1)}, options));
  CHECK(first.steps.size() > 1);
  CHECK(must(cluster.control().drain({cluster.server(1)}, options)).steps == first.steps);
  CHECK(must(cluster.control().operation("reboot")).drain_report.value().steps == first.steps);
}

TEST_CASE("A drain is refused if its dry run had no switchover, and it now would have one") {
  Cluster cluster(logged());
  auto& control = cluster.control();
  DrainOptions options;
  options.dry_run = true;
  options.expected_topology = must(control.drain({cluster.server(2)}, options)).topology_version;
  options.dry_run = false;
  must(control.switchover("shop", with_id("", cluster.server(2))));
  CHECK(error_of(control.drain({cluster.server(2)}, options)).code == ControlErrc::refused);
  CHECK(cluster.writable_server() == cluster.server(2));

  cluster.advance(10s);
  options.expected_topology.clear();
  options.dry_run = true;
  options.expected_topology = must(control.drain({cluster.server(2)}, options)).topology_version;
  options.dry_run = false;
  must(control.drain({cluster.server(2)}, options));
  CHECK(cluster.writable_server() != cluster.server(2));
}

TEST_CASE("A confirmed switchover promotes the successor of its dry run") {
  Cluster cluster(logged());
  auto& control = cluster.control();
  SwitchoverOptions options;
  options.dry_run = true;
  const auto shown = must(control.switchover("shop", options));
  const auto other = cluster.server(shown.successor == cluster.server(2) ? 3 : 2);
  must(control.set_promotion_rule(other, topology::PromotionRule::prefer));
  cluster.advance(10s);
  REQUIRE(must(control.switchover("shop", options)).successor == other);
  options.dry_run = false;
  options.expected_topology = shown.topology_version;
  CHECK(must(control.switchover("shop", options)).successor == shown.successor);
}

}  // namespace orchestrator::testing
