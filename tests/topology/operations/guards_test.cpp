// Each safety rule refuses by its name, and an undo leaves an operator's change alone; on the model.
#include "modeled_cluster.hpp"

using namespace topology;
using namespace topology::operations;
using namespace topology::operations::modeled;

namespace {

const Request switchover("graceful-master-takeover-auto", db(0), db(1));

ServerState& state_of(Modeled& cluster, int number) {
  return cluster.model->servers.at(db(number)).state;
}

void commit_on(ServerState& state, const std::string& mariadb_gtid, const std::string& mysql_gtid) {
  const auto set =
      TransactionSet::parse(state.version.flavour, state.version.is_mariadb() ? mariadb_gtid : mysql_gtid).value();
  state.executed = state.received = state.executed.united(set);
  state.binlog_state = state.version.is_mariadb() ? *state.executed.mariadb() : MariadbGtidPosition();
}

void write_on_replica(Modeled& cluster) {
  commit_on(state_of(cluster, 1), "5-2-1", "aaaaaaaa-71ca-11e1-9e33-c80aa9429562:1");
}

void promote_by_hand(Modeled& cluster, int number) {
  state_of(cluster, number).channels.clear();
  state_of(cluster, number).read_only = false;
}

struct Guarded {
  std::string refusal;
  std::function<void(Modeled&)> prepare;
  std::vector<Request> requests;
};

std::vector<Guarded> guarded_requests() {
  const Request relocate("relocate", db(2), db(1));
  const Request relocate_all("relocate-replicas", db(0), db(1));
  const auto add_channel = [](Modeled& cluster) {
    auto& feed = state_of(cluster, 0).channels.emplace_back(state_of(cluster, 1).channels.front());
    feed.name = "feed";
    feed.source = db(9);
    feed.source_server_id = 10;
  };
  return {
      {"errant-transactions",
       write_on_replica,
       {relocate, relocate_all, switchover, {"make-co-master", db(1)}, {"take-siblings", db(1)}}},
      {"other-cluster",
       [](Modeled& cluster) {
         promote_by_hand(cluster, 1);
         state_of(cluster, 0).semi_sync = {};
       },
       {relocate}},
      {"second-writer", [](Modeled& cluster) { promote_by_hand(cluster, 2); }, {switchover}},
      {"fenced",
       [](Modeled& cluster) {
         state_of(cluster, 0).read_only = true;
         cluster.discover();
         auto successor = cluster.model->servers.at(db(0));  // it takes writes, and has not been discovered
         successor.state.key = db(9);
         successor.state.server_id = 99;
         successor.state.read_only = false;
         cluster.model->servers.emplace(db(9), std::move(successor));
         cluster.options().fenced = {{db(0), db(9)}};
       },
       {switchover, {"set-writeable", db(0)}, {"set-writeable", db(1)}}},
      {"semi-sync",
       [](Modeled& cluster) { state_of(cluster, 1).semi_sync.replica_enabled = false; },
       {relocate, relocate_all, {"stop-replica", db(2)}, {"reset-replica", db(2)}, {"detach-replica", db(2)}}},
      {"semi-sync", [](Modeled& cluster) { state_of(cluster, 1).lacks_semi_sync_source = true; }, {switchover}},
      {"outside-channel", add_channel, {switchover}},
      {"locked",
       [](Modeled& cluster) { cluster.model->servers.at(db(1)).lock_holder = 7; },
       {switchover, {"reset-replica", db(1)}, {"restart-replica", db(1)}}},
      {"locked",
       [](Modeled& cluster) { state_of(cluster, 1).transaction_read_only = true; },
       {switchover, {"restart-replica", db(1)}, {"relocate", db(1), db(2)}}},
      {"until-condition",
       [](Modeled& cluster) { state_of(cluster, 2).channels.front().has_until_condition = true; },
       {relocate, {"restart-replica", db(2)}}},
      {"maintenance",
       [](Modeled& cluster) {
         cluster.options().maintenance = [](const InstanceKey& key) { return key == db(2) ? "dba: backup" : ""; };
       },
       {relocate, relocate_all}},
  };
}

// Interrupts the request before the first change at which the condition holds.
void interrupt(Modeled& cluster, const Request& request, const std::function<bool()>& condition) {
  for (auto& [key, server] : cluster.model->servers) {
    server.state.uptime = 1h;
  }
  cluster.ports.may_act = [&] { return answer(!condition()); };
  REQUIRE(cluster.run(request).end == End::unfinished);
  cluster.ports.may_act = {};
}

}  // namespace

TEST_CASE("A refusal has a name, changes nothing, and is overridden by that name alone") {
  const bool is_mariadb = GENERATE(false, true);
  for (const auto& [name, prepare, requests] : guarded_requests()) {
    for (auto request : requests) {
      CAPTURE(is_mariadb, name, request.operation);
      Modeled cluster({.is_mariadb = is_mariadb, .semi_sync = true});
      cluster.model->before_change = {};
      prepare(cluster);
      cluster.model->replicate();
      for (const auto& row : refusals) {
        if (row.can_be_allowed() && row.name != name) {
          request.allow.emplace_back(row.name);
        }
      }
      const auto refused = cluster.run(request);
      CHECK(refused.error.refusal == name);
      CHECK(refused.statements.empty());
      CHECK_THAT(refused.message, Catch::Contains("--allow " + name));
      request.allow = {name};
      const auto allowed = cluster.run(request);
      INFO(allowed.message);
      CHECK(allowed.end == End::done);
    }
  }
}

TEST_CASE("The filters of every channel between the master and a destination are compared") {
  const int destination = GENERATE(2, 3);
  Modeled cluster({.is_mariadb = GENERATE(false, true), .servers = 4});
  cluster.model->before_change = {};
  REQUIRE(cluster.run({"relocate", db(3), db(2)}).end == End::done);
  auto& relay = state_of(cluster, 2);
  const auto unfiltered = relay.channels.front();
  relay.channels.front().filters = "replicate_do_db=a";
  SECTION("a replica without read_only") {
    relay.read_only = false;
  }
  SECTION("a stopped replica without read_only") {
    relay.read_only = false;
    relay.channels.front().io_thread = relay.channels.front().sql_thread = ThreadState::stopped;
  }
  SECTION("a replica whose first channel comes from outside") {
    relay.channels.front().name = "main";
    relay.channels.insert(relay.channels.begin(), unfiltered)->source = db(9);
    relay.channels.front().source_server_id = 10;
  }
  cluster.discover();
  CHECK(cluster.run({"relocate", db(1), db(destination)}).error.refusal == "replication-filters");
}

TEST_CASE("A replica does not leave the filters of a source without read_only") {
  Modeled cluster({.is_mariadb = GENERATE(false, true), .servers = 4});
  cluster.model->before_change = {};
  REQUIRE(cluster.run({"relocate", db(3), db(2)}).end == End::done);
  state_of(cluster, 2).read_only = false;
  state_of(cluster, 2).channels.front().filters = "replicate_do_db=a";
  cluster.discover();
  CHECK(cluster.run({"relocate", db(3), db(GENERATE(0, 1))}).error.refusal == "replication-filters");
}

TEST_CASE("A refused start says how to keep the relay log of a stopped MariaDB replica") {
  Modeled cluster({.is_mariadb = true});
  auto& replica = state_of(cluster, 1);
  auto& channel = replica.channels.front();
  channel.io_thread = channel.sql_thread = ThreadState::stopped;
  channel.retrieved_gtid_set = "0-1-99";
  channel.relay_coordinates = {"relay.000002", 1089};
  replica.received = TransactionSet::parse(replica.version.flavour, channel.retrieved_gtid_set).value();
  cluster.model->servers.at(db(0)).is_dead = true;
  CHECK_THAT(cluster.run({"start-replica", db(1)}).message,
             Catch::Contains("RELAY_LOG_FILE = 'relay.000002', RELAY_LOG_POS = 1089"));
}

TEST_CASE("The filters of a master's channel from outside do not prevent a move") {
  Modeled cluster({.is_mariadb = GENERATE(false, true)});
  auto& feed = state_of(cluster, 0).channels.emplace_back(state_of(cluster, 1).channels.front());
  feed.name = "feed";
  feed.source = db(9);
  feed.source_server_id = 10;
  feed.filters = "replicate_do_db=a";
  state_of(cluster, 0).log_replica_updates = GENERATE(false, true);
  for (const int destination : {1, 0}) {
    cluster.discover();
    const auto report = cluster.run({"relocate", db(2), db(destination)});
    INFO(report.message);
    CHECK(report.end == End::done);
  }
  state_of(cluster, 1).channels.front().filters = feed.filters;
  cluster.discover();
  CHECK(cluster.run({"relocate", db(2), db(1)}).error.refusal == "replication-filters");
}

TEST_CASE("A move leaves another channel alone that had failed before") {
  Modeled cluster({.is_mariadb = GENERATE(false, true), .semi_sync = true, .servers = 4});
  cluster.model->before_change = {};
  auto& channels = state_of(cluster, 2).channels;
  auto feed = channels.front();
  feed.name = "feed";
  feed.source = db(3);
  feed.source_server_id = 4;
  feed.io_thread = ThreadState::stopped;
  feed.last_io_errno = 1593;
  channels.push_back(feed);
  cluster.discover();
  const auto report = cluster.run({"repoint", db(2)});
  INFO(report.message);
  CHECK(report.end == End::done);
  for (const auto& statement : report.statements) {
    CHECK_THAT(statement.text, !Catch::Contains("feed"));
  }
}

TEST_CASE("Disabling the last semi-sync replica gives a warning") {
  Modeled cluster({.semi_sync = true});
  CHECK(cluster.run({"disable-semi-sync-replica", db(1)}).warnings.empty());
  const auto report = cluster.run({"disable-semi-sync-replica", db(2)});
  CHECK(report.end == End::done);
  CHECK_THAT(report.warnings.at(0), Catch::EndsWith("become asynchronous"));
}

TEST_CASE("A locked replica is moved only if its applier need not stop") {
  const bool is_mariadb = GENERATE(false, true);
  Modeled cluster({.is_mariadb = is_mariadb});
  cluster.model->servers.at(db(2)).lock_holder = 7;
  cluster.run(GENERATE(Request("relocate", db(2), db(1)), Request(switchover)));
  CHECK(state_of(cluster, 2).channels.front().source == db(is_mariadb ? 0 : 1));
  CHECK(state_of(cluster, 2).channels.front().is_replicating());
}

TEST_CASE("An unknown name cannot be allowed, and neither can a loss") {
  Modeled cluster({});
  auto request = switchover;
  request.allow = {GENERATE("errant", "relay-log", "cycle")};
  CHECK(cluster.run(request).error.code == Errc::invalid_argument);
  CHECK(cluster.changes == 0);
}

TEST_CASE("An automatic choice avoids a replica with errant transactions") {
  Modeled cluster({.is_mariadb = GENERATE(false, true)});
  write_on_replica(cluster);
  Request request(GENERATE("graceful-master-takeover-auto", "regroup-replicas"), db(0));
  request.force = GENERATE(false, true);
  const auto report = cluster.run(request);
  INFO(report.message);
  CHECK(report.end == End::done);
  CHECK(report.successor == db(2));
}

TEST_CASE("A replica of a dead master may be moved below its successor") {
  Modeled cluster({.is_mariadb = GENERATE(false, true)});
  cluster.model->before_change = {};
  cluster.model->servers.at(db(0)).is_dead = true;
  promote_by_hand(cluster, 1);
  write_on_replica(cluster);
  const auto report = cluster.run({"relocate", db(2), db(1)});
  INFO(report.message);
  CHECK(report.end == End::done);
}

TEST_CASE("An interrupted takeover is abandoned when an operator has made a replica writable") {
  Modeled cluster({.is_mariadb = GENERATE(false, true), .semi_sync = GENERATE(false, true)});
  interrupt(cluster, switchover, [&] { return cluster.writable().empty(); });
  const int chosen = GENERATE(1, 2);
  state_of(cluster, chosen).read_only = false;
  const auto before = cluster.settings();
  const auto report = cluster.resume();
  CHECK(report.error.refusal == "second-writer");
  CHECK(report.successor == db(chosen));
  CHECK(cluster.settings() == before);
  CHECK(cluster.journal.empty());
}

TEST_CASE("An interrupted takeover is undone when a replica has only restarted without read_only") {
  Modeled cluster({.servers = 4});
  interrupt(cluster, switchover, [&] { return cluster.writable().empty(); });
  cluster.model->before_change = {};
  state_of(cluster, 3).read_only = false;
  state_of(cluster, 3).uptime = 0s;
  CHECK(cluster.resume().end == End::undone);
  CHECK_FALSE(state_of(cluster, 0).read_only);
}

TEST_CASE("An interrupted move leaves a replica where an operator has put it") {
  Modeled cluster({.is_mariadb = GENERATE(false, true), .by_gtid = GENERATE(true, false), .servers = 4});
  auto& channel = state_of(cluster, 2).channels.front();
  interrupt(cluster, {"relocate", db(2), db(1)}, [&] { return channel.source == db(1); });
  if (channel.uses_gtid()) {
    channel.source = db(3);
  } else {
    channel.sql_thread = ThreadState::running;  // so the journaled coordinates are outdated
  }
  const auto before = cluster.settings();
  CHECK(cluster.resume().end == End::partial);
  CHECK(cluster.settings() == before);
  CHECK(cluster.journal.empty());
}

TEST_CASE("A sibling that a takeover has left stopped is restarted later") {
  Modeled cluster({.is_mariadb = GENERATE(false, true), .servers = 4});
  auto& sibling = cluster.model->servers.at(db(3));
  cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change&) {
    if (key == db(3)) {
      cluster.model->apply(sibling, mysql::StopThreads());
      sibling.is_dead = true;
    }
    return Fault::none;
  };
  REQUIRE(cluster.run(switchover).is_promoted);
  CHECK(summarize(cluster.journal).value().servers == std::vector{db(3)});
  cluster.model->before_change = {};
  sibling.is_dead = false;
  cluster.resume();
  CHECK(sibling.state.channels.front().is_replicating());
  CHECK(cluster.writable() == std::vector{db(1)});
}
