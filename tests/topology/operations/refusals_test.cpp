// Typed requests, and the reasons for which they are refused.
#include "modeled_cluster.hpp"

using namespace topology;
using namespace topology::operations;
using namespace topology::operations::modeled;

TEST_CASE("Default options and a null topology are refused as arguments") {
  test::Loop loop;
  const auto empty = std::make_shared<const Topology>();
  const auto request = relocate(db(2), db(1));
  Options usable;
  usable.connect_options = [](const InstanceKey&) { return mysql::ConnectOptions(); };
  for (const auto& report : {loop.run(run(request, empty, {}, {})), loop.run(dry_run(request, empty, {})),
                             loop.run(resume("", empty, {}, {})), loop.run(run(request, nullptr, usable, {})),
                             loop.run(dry_run(request, nullptr, usable))}) {
    CHECK(report.end == End::refused);
    CHECK(report.refusal_kind == RefusalKind::argument);
    CHECK(report.error.code == Errc::invalid_argument);
  }
  const auto damaged = loop.run(resume("not a journal", empty, usable, {}));
  CHECK(damaged.refusal_kind == RefusalKind::argument);
  CHECK(damaged.error.code == Errc::parse_error);
}

TEST_CASE("A malformed request is refused as an argument") {
  Modeled cluster({});
  const auto request =
      GENERATE(Request("relocat", db(2), db(1)), Request("delay-replication", db(2)), Request("relocate", db(2)),
               relocate(db(2), {}), stop_replica({}), delay(db(2), std::chrono::seconds(-1)));
  CAPTURE(request.operation);
  const auto report = cluster.run(request);
  CHECK(report.refusal_kind == RefusalKind::argument);
  CHECK(report.error.code == Errc::invalid_argument);
  CHECK(report.error.refusal == "precondition");
  CHECK(cluster.changes == 0);
}

TEST_CASE("An impossible move and a dead server are different refusals") {
  Modeled cluster({});
  cluster.ports.handle = nullptr;
  CHECK(cluster.run(relocate(db(2), db(1))).refusal_kind == RefusalKind::none);
  cluster.discover();
  const auto cycle = cluster.run(relocate(db(1), db(2)));
  CHECK(cycle.refusal_kind == RefusalKind::unsafe);
  CHECK(cycle.error.code == Errc::unsafe);
  CHECK(cycle.error.refusal == "cycle");

  cluster.model->servers.at(db(2)).is_dead = true;
  const auto dead = cluster.run(stop_replica(db(2)));
  CHECK(dead.refusal_kind == RefusalKind::unreachable);
  CHECK(is_retryable(dead.error));
}

TEST_CASE("Each request function names an operation that accepts its arguments") {
  Modeled cluster({});
  const auto request =
      GENERATE(takeover(db(0)), takeover(db(0), db(2)), relocate(db(2), db(1)), relocate_replicas(db(0), db(1)),
               regroup_replicas(db(0)), start_replica(db(1)), stop_replica(db(1)), restart_replica(db(1)),
               set_read_only(db(0)), set_writable(db(0)), delay(db(1), std::chrono::hours(1)));
  const auto report = cluster.run(request);
  INFO(request.operation << ": " << report.message);
  CHECK(report.end == End::done);
  CHECK(find_operation(attach_replica(db(1), db(0)).operation)->kind == Kind::rejoin);
}

TEST_CASE("A master that was read before its replica has the replica's transactions, whichever is added first") {
  const bool is_mariadb = GENERATE(false, true);
  const bool is_master_first = GENERATE(false, true);
  const Modeled seen({.is_mariadb = is_mariadb, .servers = 2});
  auto master = seen.model->servers.at(db(0));
  auto replica = seen.model->servers.at(db(1));
  master.is_real = replica.is_real = true;
  const std::string later = is_mariadb ? "0-1-10" : "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-10";
  replica.state.executed = replica.state.received = TransactionSet::parse(replica.state.version.flavour, later).value();
  replica.state.channels.front().retrieved_gtid_set =
      later + (is_mariadb ? "" : ",ffffffff-71ca-11e1-9e33-c80aa9429562:1");  // from an earlier source
  replica.state.channels.front().read_coordinates.position += 100;

  mysql::ServerModel model;
  model.add(is_master_first ? master : replica);
  model.add(is_master_first ? replica : master);
  CHECK(model.servers.at(db(0)).state.executed.to_string() == later);
  CHECK(model.servers.at(db(0)).log_position == replica.state.channels.front().read_coordinates);
}

TEST_CASE("A dry run finds the source of a moved replica by its full name, despite the former source's server id") {
  const topology::InstanceKey successor{"db2", 3306};
  topology::ReplicationChannel channel;
  channel.source = {"db2.example.test", 3306};
  channel.source_server_id = 1;
  topology::mysql::ServerModel model;
  model.servers[{"db1", 3306}].state.server_id = 1;
  model.servers[successor].source_name = channel.source;
  CHECK(model.source_key(channel) == successor);
}
