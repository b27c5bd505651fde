// A refusal, a lost request, a lost reply and a crash at every change of an operation, on the model.
#include "modeled_cluster.hpp"

using namespace topology;
using namespace topology::operations;
using namespace topology::operations::modeled;

namespace {

void try_every_fault(const Variation& variation, const Request& request) {
  CAPTURE(request.operation, variation.is_mariadb, variation.by_gtid, variation.semi_sync, variation.servers);
  Modeled undisturbed(variation);
  const auto before = undisturbed.settings();
  const auto whole = undisturbed.run(request);
  INFO(whole.message);
  REQUIRE(whole.end == End::done);
  const auto after = undisturbed.settings();
  for (int at = 0; at < undisturbed.changes; ++at) {
    // Fault::none stands for a crash.
    for (const auto fault : {Fault::refused, Fault::not_arrived, Fault::reply_lost, Fault::none}) {
      Modeled cluster(variation);
      cluster.faulty_change = at;
      cluster.fault = [fault](const InstanceKey&, const mysql::Change&) { return fault; };
      cluster.crash_after(fault == Fault::none ? at : 1000);
      auto report = cluster.run(request);
      CHECK_THAT(cluster.journal, !Catch::Contains("secret"));
      if (report.end == End::unfinished) {
        cluster.ports.may_act = {};
        report = cluster.resume();
      }
      const auto now = cluster.settings();
      CAPTURE(at, fault, to_string(report.end), report.message, before, after, now);
      CHECK(cluster.journal.empty());
      CHECK(cluster.writable() == std::vector{cluster.published});
      if (cluster.published != db(0)) {
        CHECK((now == after || (report.end == End::partial && fault == Fault::refused)));
      } else if (report.end == End::done) {
        CHECK(now == after);
      } else if (report.end == End::partial || fault == Fault::none) {
        CHECK((now == before || now == after || fault == Fault::refused));
      } else {
        CHECK(now == before);
      }
    }
  }
}

const Request switchover("graceful-master-takeover-auto", db(0), db(1));

bool opens(const mysql::Change& change) {
  const auto* access = std::get_if<mysql::SetWriteAccess>(&change);
  return access != nullptr && access->access == mysql::WriteAccess::writable;
}

}  // namespace

TEST_CASE("A takeover leaves one writable server whichever change fails") {
  const bool is_mariadb = GENERATE(false, true);
  const bool by_gtid = GENERATE(true, false);
  try_every_fault({is_mariadb, by_gtid, false, 3}, switchover);
  try_every_fault({is_mariadb, by_gtid, true, 3}, switchover);
  try_every_fault({is_mariadb, by_gtid, true, 2}, switchover);
}

TEST_CASE("A move and a change of one server are made or undone whichever change fails") {
  const bool is_mariadb = GENERATE(false, true);
  const bool by_gtid = GENERATE(true, false);
  Request delay("delay-replication", db(1));
  delay.value = "60";
  for (const auto& request : {Request("relocate", db(2), db(1)), delay, Request("disable-semi-sync-replica", db(1)),
                              Request("restart-replica", db(1)), Request("detach-replica", db(1))}) {
    try_every_fault({is_mariadb, by_gtid, true, 3}, request);
  }
}

TEST_CASE("The old master stays read-only until a candidate that may be writable is recorded") {
  Modeled cluster({});
  cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change& change) {
    if (auto& candidate = cluster.model->servers.at(db(1)); key == db(1) && opens(change)) {
      cluster.model->apply(candidate, change);
      candidate.is_dead = true;
    }
    return Fault::none;
  };
  CHECK(cluster.run(switchover).end == End::unfinished);
  CHECK(cluster.writable() == std::vector{db(1)});
  cluster.model->servers.at(db(1)).is_dead = false;
  CHECK(cluster.resume().end == End::done);
  CHECK(cluster.writable() == std::vector{db(1)});
}

TEST_CASE("A resumed takeover reports its old master as fenced only if it has read that") {
  const std::string old_master = GENERATE("read-only", "writable", "dead");
  CAPTURE(old_master);
  Modeled cluster({});
  std::vector<InstanceKey> fenced;
  cluster.ports.on_fenced = [&](const InstanceKey& server) { fenced.push_back(server); };
  auto& candidate = cluster.model->servers.at(db(1));
  cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change& change) {
    if (key == db(1) && opens(change)) {
      cluster.model->apply(candidate, change);
      candidate.is_dead = true;
    }
    return Fault::none;
  };
  REQUIRE(cluster.run(switchover).end == End::unfinished);
  candidate.is_dead = false;
  auto& master = cluster.model->servers.at(db(0));
  master.is_dead = old_master == "dead";
  master.state.read_only = master.state.super_read_only = old_master == "read-only";
  cluster.resume();
  REQUIRE(cluster.published == db(1));
  CHECK(fenced == std::vector(old_master == "read-only" ? 1 : 0, db(0)));
}

TEST_CASE("The old master stays read-only while a replica of the lost candidate lives and cannot be read") {
  Modeled cluster({.semi_sync = true});
  cluster.ports.record = [](const Report&) { return answer(Result<void>()); };
  bool is_unreadable = false;
  cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change& change) {
    if (auto& candidate = cluster.model->servers.at(db(1)); key == db(1) && opens(change)) {
      cluster.model->apply(candidate, change);
      candidate.is_dead = is_unreadable = true;
      cluster.model->servers.at(db(2)).sessions.clear();
      cluster.model->servers.at(db(2)).state.uptime = 1h;  // it has not restarted
    }
    return key == db(2) && is_unreadable ? Fault::refused : Fault::none;  // to end its earlier session
  };
  CHECK(cluster.run(switchover).end == End::unfinished);
  CHECK(cluster.writable() == std::vector{db(1)});
  is_unreadable = false;
  cluster.model->servers.at(db(0)).state.uptime = 1h;
  CHECK(cluster.resume().end != End::unfinished);
  CHECK_FALSE(cluster.model->servers.at(db(0)).state.read_only);
}

TEST_CASE("The semi-sync replicas of a lost candidate are stopped before its writes are ruled out") {
  const bool is_mariadb = GENERATE(false, true);
  const int servers = GENERATE(2, 3);
  const bool has_written = GENERATE(false, true);
  const bool is_resumed = GENERATE(false, true);
  CAPTURE(is_mariadb, servers, has_written, is_resumed);
  Modeled cluster({.is_mariadb = is_mariadb, .semi_sync = true, .servers = servers});
  const auto semi_sync_replica = db(servers == 2 ? 0 : 2);
  auto& candidate = cluster.model->servers.at(db(1));
  auto& channels = cluster.model->servers.at(semi_sync_replica).state.channels;
  const auto acknowledges = [&] {
    return !channels.empty() && channels.front().source == db(1) && is_started(channels.front().io_thread);
  };
  bool is_recorded = false;
  cluster.ports.record = [&](const Report&) {
    is_recorded = true;
    return answer(Result<void>());
  };
  cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change& change) {
    CHECK_FALSE((is_recorded && acknowledges()));
    if (key == db(1) && opens(change)) {
      cluster.model->apply(candidate, change);
      candidate.is_dead = true;
    } else if (has_written && candidate.is_dead && acknowledges()) {
      channels.front().read_coordinates = {"db1.000001", 1000};
    }
    return Fault::none;
  };
  if (is_resumed) {
    cluster.ports.may_act = [&] { return answer(!candidate.is_dead); };
    REQUIRE(cluster.run(switchover).end == End::unfinished);
    cluster.ports.may_act = {};
    cluster.model->servers.at(db(0)).state.uptime = 1h;  // it has not restarted
    cluster.discover();
  }
  const auto report = is_resumed ? cluster.resume() : cluster.run(switchover);
  INFO(report.message);
  CHECK(report.end == (has_written ? End::unfinished : End::partial));
  if (has_written) {
    REQUIRE(cluster.writable() == std::vector{db(1)});
    candidate.is_dead = false;
    cluster.model->before_change = {};
    CHECK(cluster.resume().end == End::done);
  }
  CHECK(acknowledges() == has_written);
  CHECK(cluster.model->servers.at(db(0)).state.read_only == has_written);
}

TEST_CASE("A takeover whose undo has begun is never finished") {
  Modeled cluster({});
  const auto before = cluster.settings();
  std::string journal;
  cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change& change) {
    journal = cluster.journal;
    return key == db(1) && opens(change) ? Fault::refused : Fault::none;
  };
  REQUIRE(cluster.run(switchover).end == End::undone);
  // As if the journal had not been ended, and the candidate had applied a write made after its master was read.
  cluster.journal = journal;
  auto& executed = cluster.model->servers.at(db(1)).state.executed;
  executed = TransactionSet::parse(Flavour::mysql, "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-10").value();
  CHECK(cluster.resume().end == End::undone);
  CHECK(cluster.settings() == before);
}
