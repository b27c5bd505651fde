// Each condition of the verdict, with its neighbour.
#include "topology/recovery/certificate.hpp"

#include <functional>

#include "catch.hpp"
#include "replicas.hpp"
#include "topology/detail/certificate_json.hpp"
#include "topology/durability.hpp"

using namespace topology_test;
using namespace std::chrono_literals;
using topology::MasterLastSeen;
using topology::SystemTime;
using topology::recovery::Certificate;
using topology::recovery::CertificateEvidence;
using topology::recovery::CertificateVerdict;
using topology::recovery::certify;
using topology::recovery::EndedMaster;
using topology::recovery::settle;

namespace {

// The first ping; the fifth and last came a second later.
const SystemTime start{std::chrono::hours(500'000)};
constexpr std::size_t pings = 5;
const SystemTime last_ping = start + (pings - 1) * 250ms;

std::string own(int count) {
  return uuid(1) + ":1-" + std::to_string(count);
}

MasterLastSeen ping(std::size_t number) {
  MasterLastSeen ping;
  ping.at = start + number * 250ms;
  ping.server_id = 1;
  ping.gtid = own(96 + static_cast<int>(number));
  ping.semi_sync.available = ping.semi_sync.master_enabled = ping.semi_sync.master_status = true;
  ping.semi_sync.wait_point = "AFTER_SYNC";
  ping.semi_sync.master_timeout = 10s;
  ping.semi_sync.master_wait_for_replica_count = 1;
  ping.semi_sync.master_clients = 2;
  ping.waits_without_replicas = ping.orders_commits = true;
  ping.waiting_sessions = 0;
  ping.acknowledged = 500 + number;
  return ping;
}

// db2 and db3 acknowledged what db1 wrote, db4 replicated without semi-sync. db1 died after its transaction 100 had
// been seen and 103 been received; all three were frozen, and db2 was promoted.
CertificateEvidence evidence() {
  Replicas replicas;
  for (int number = 2; number <= 4; ++number) {
    replicas.add(number, own(103), [number](Contender& db) {
      db.state.uptime = 1h;
      db.state.semi_sync.replica_status = number < 4;
      remeasure(db, [number](auto& instance) { instance.semi_sync.replica_status = number < 4; });
    });
  }
  CertificateEvidence evidence;
  evidence.lost = replicas.lost;
  for (std::size_t number = 0; number < pings; ++number) {
    evidence.lost.pings.answered.push_back(ping(number));
  }
  evidence.lost.pings.receivers = {key("db2"), key("db3"), key("db4")};
  evidence.before = evidence.after = replicas.contenders;
  evidence.frozen = {key("db2"), key("db3"), key("db4")};
  evidence.judged_at = last_ping + 300ms;
  evidence.after_at = last_ping + 310ms;
  evidence.successor = key("db2");
  evidence.successor_set = mysql(own(103));
  return evidence;
}

MasterLastSeen& last(CertificateEvidence& evidence) {
  return evidence.lost.pings.answered.back();
}

void each_ping(CertificateEvidence& evidence, const std::function<void(MasterLastSeen&)>& change) {
  for (auto& ping : evidence.lost.pings.answered) {
    change(ping);
  }
}

void somebody_waits(CertificateEvidence& evidence) {
  each_ping(evidence, [](auto& ping) { ping.waiting_sessions = 1; });
}

void nobody_is_acknowledged(CertificateEvidence& evidence) {
  somebody_waits(evidence);
  each_ping(evidence, [](auto& ping) { ping.acknowledged = 500; });
}

// db2, db3, db4
topology::ServerState& after(CertificateEvidence& evidence, int number) {
  return evidence.after.at(static_cast<std::size_t>(number) - 2).state;
}

struct Case {
  std::string what;
  std::function<void(CertificateEvidence&)> change;
  std::string gap;  // part of the reason; "" when nothing was lost
};

const std::vector<Case> settings{
    {"all is well", [](auto&) {}, ""},
    {"semi-sync is off", [](auto& e) { last(e).semi_sync.master_enabled = false; }, "semi-sync was off"},
    {"it has fallen back", [](auto& e) { last(e).semi_sync.master_status = false; }, "had fallen back"},
    {"it had fallen back and is well again",
     [](auto& e) { e.lost.pings.answered.front().semi_sync.master_status = false; }, ""},
    {"it waits after the commit", [](auto& e) { last(e).semi_sync.wait_point = "AFTER_COMMIT"; }, "not AFTER_SYNC"},
    {"it does not wait alone", [](auto& e) { last(e).waits_without_replicas = false; }, "too few semi-sync replicas"},
};

const std::vector<Case> times{
    {"nobody waits at the last ping, until just before the timeout",
     [](auto& e) {
       e.judged_at = last_ping + 10s - 1ms;
       e.after_at = last_ping + 10s;
     },
     ""},
    {"the same at the timeout", [](auto& e) { e.judged_at = last_ping + 10s; }, "timeout of 10000 ms"},
    {"somebody waits at every ping, and there is progress", somebody_waits, ""},
    {"somebody waits at every ping, without progress", nobody_is_acknowledged, "timeout of 10000 ms"},
    {"progress says nothing when commits overtake each other",
     [](auto& e) {
       somebody_waits(e);
       each_ping(e, [](auto& ping) { ping.orders_commits = false; });
     },
     "timeout of 10000 ms"},
    {"without progress since an idle ping that is young enough",
     [](auto& e) {
       nobody_is_acknowledged(e);
       e.lost.pings.answered.front().waiting_sessions = 0;
       each_ping(e, [](auto& ping) { ping.semi_sync.master_timeout = 1301ms; });
     },
     ""},
    {"without progress since an idle ping that is too old",
     [](auto& e) {
       nobody_is_acknowledged(e);
       e.lost.pings.answered.front().waiting_sessions = 0;
       each_ping(e, [](auto& ping) { ping.semi_sync.master_timeout = 1300ms; });
     },
     "timeout of 1300 ms"},
    {"a timeout of centuries", [](auto& e) { last(e).semi_sync.master_timeout = std::chrono::milliseconds::max(); },
     ""},
    {"the clock was set back", [](auto& e) { e.judged_at = last_ping - 1ms; }, "clock was set back"},
};

const std::vector<Case> replicas{
    {"one of two is not frozen", [](auto& e) { e.frozen = {key("db2"), key("db4")}; },
     "1 semi-sync replica (db3:3306) could not be frozen"},
    {"one of two is not frozen, and both were needed",
     [](auto& e) {
       e.frozen = {key("db2"), key("db4")};
       last(e).semi_sync.master_wait_for_replica_count = 2;
     },
     ""},
    {"one cannot be read", [](auto& e) { e.before[1].trouble = e.after[1].trouble = "timeout"; }, "(db3:3306)"},
    {"one without semi-sync is not frozen", [](auto& e) { e.frozen = {key("db2"), key("db3")}; }, ""},
    {"the master had one that nobody knows", [](auto& e) { last(e).semi_sync.master_clients = 3; },
     "1 semi-sync replica could not be frozen"},
    {"one was not connected, so that the master had another one",
     [](auto& e) { e.lost.pings.receivers = {key("db2"), key("db4")}; }, "1 semi-sync replica could not be frozen"},
    {"one runs since a second before the last ping", [](auto& e) { after(e, 3).uptime = 2s; }, ""},
    {"one may have been started after it", [](auto& e) { after(e, 3).uptime = 1s; }, "db3:3306 has restarted"},
    {"one without semi-sync has restarted", [](auto& e) { after(e, 4).uptime = 0s; }, ""},
    {"one lost what it had received", [](auto& e) { after(e, 3).received = mysql(own(102)); }, "no longer has all"},
    {"one was reset before the recovery read it",
     [](auto& e) {
       auto& channel = e.before[1].state.channels.front();
       channel.io_thread = topology::ThreadState::other;
       channel.retrieved_gtid_set.clear();
       channel.relay_coordinates = {"relay.000001", 4};
     },
     "db3:3306 has lost its relay log"},
    {"one is on record with more than it has now", [](auto& e) { e.lost.holders.baseline = mysql(own(104)); },
     "lacks commits"},
    {"one has more than the successor", [](auto& e) { after(e, 3).received = mysql(own(104)); },
     "db2:3306 lacks 1 transaction (" + uuid(1) + ":104) that db3:3306 had received"},
    {"two have not applied it, and so were not frozen",
     [](auto& e) {
       after(e, 2).received = after(e, 3).received = mysql(own(105));
       e.frozen = {key("db4")};
     },
     "lacks 2 transactions (" + uuid(1) +
         ":104-105) that db2:3306 and db3:3306 had received and that the failover gave up"},
    {"one has a transaction of its own", [](auto& e) { after(e, 3).received = mysql(own(103) + "," + uuid(3) + ":1"); },
     ""},
};

void check(const std::vector<Case>& cases) {
  for (const auto& each : cases) {
    INFO(each.what);
    auto changed = evidence();
    each.change(changed);
    const auto certificate = certify(changed);
    INFO(certificate.reason);
    CHECK(certificate.verdict == (each.gap.empty() ? CertificateVerdict::lossless : CertificateVerdict::bounded));
    CHECK(certificate.reason.find(each.gap) != std::string::npos);
    CHECK(!certificate.reason.empty());
    CHECK(certificate.survived_before == last_ping);
    CHECK(certificate.provisional_until.has_value() == each.gap.empty());
  }
}

}  // namespace

TEST_CASE("Nothing is lost only if the master was set to wait for its replicas") {
  check(settings);
}

TEST_CASE("Nothing is lost only if no commit can have waited until the timeout") {
  check(times);
}

TEST_CASE("Nothing is lost only if enough replicas are frozen, remember all, and have no more than the successor") {
  check(replicas);
}

TEST_CASE("What is certain is bounded by the newest ping whose transactions the successor has") {
  auto changed = evidence();
  for (auto& replica : changed.after) {
    replica.state.received = mysql(own(98));
  }
  changed.before = changed.after;
  changed.successor_set = mysql(own(98));
  const auto certificate = certify(changed);
  CHECK(certificate.verdict == CertificateVerdict::bounded);
  CHECK(certificate.survived_before == start + 500ms);
  CHECK(certificate.missing == mysql(uuid(1) + ":99-100"));
  CHECK(certificate.reason ==
        "db2:3306 lacks 2 transactions (" + uuid(1) + ":99-100) that db1:3306 had when it last " + "answered");
}

TEST_CASE("Without anything to compare with, nothing is certain") {
  auto changed = evidence();
  SECTION("the successor is behind every ping") {
    changed.successor_set = mysql(own(90));
    const auto certificate = certify(changed);
    CHECK(certificate.verdict == CertificateVerdict::unknown);
    CHECK(certificate.missing == mysql(uuid(1) + ":91-103"));
    CHECK(certificate.reason.find("lacks 10 transactions") != std::string::npos);
  }
  SECTION("there was no ping") {
    changed.lost.pings = {};
    CHECK(certify(changed).reason == "nothing is known of the last seconds of db1:3306");
  }
  SECTION("there are no GTIDs") {
    auto instance = *changed.lost.instance;
    instance.gtid_mode = "OFF_PERMISSIVE";
    changed.lost.instance = std::make_shared<const topology::Instance>(instance);
    CHECK(certify(changed).reason.find("no GTIDs") != std::string::npos);
  }
  CHECK(certify(changed).verdict == CertificateVerdict::unknown);
  CHECK(!certify(changed).survived_before);
}

TEST_CASE("On MariaDB a replica's own domain is not held against the successor, the master's domains are") {
  Replicas replicas(topology::Flavour::mariadb);
  replicas.master_had("0-1-100,0-9-3");
  for (int number = 2; number <= 3; ++number) {
    replicas.add(number, "0-1-103," + std::to_string(number) + "-" + std::to_string(number) + "-7", [](Contender& db) {
      db.state.uptime = 1h;
      db.state.semi_sync.replica_status = true;
      db.harmless = db.state.executed;
    });
  }
  auto changed = evidence();
  changed.lost.instance = replicas.lost.instance;
  changed.lost.last_seen = replicas.lost.last_seen;
  each_ping(changed, [](auto& ping) { ping.gtid_binlog_state = "0-9-3,0-1-100"; });
  changed.before = changed.after = replicas.contenders;
  changed.successor_set = mariadb("0-1-103,2-2-7");
  CHECK(certify(changed).verdict == CertificateVerdict::lossless);
  auto unexamined = changed;
  unexamined.before.front().harmless = unexamined.after.front().harmless = {};
  CHECK(certify(unexamined).verdict == CertificateVerdict::unknown);
  after(changed, 3).received = mariadb("0-1-104,3-3-7");
  const auto certificate = certify(changed);
  CHECK(certificate.verdict == CertificateVerdict::bounded);
  CHECK(certificate.missing == mariadb("0-1-104"));
}

TEST_CASE("A provisional certificate is settled when the old master has ended") {
  const auto provisional = certify(evidence());
  REQUIRE(provisional.provisional_until == last_ping + 10s);
  const auto has_nothing_more = settle(provisional, {last_ping + 1h, mysql(own(103))});
  CHECK(has_nothing_more.verdict == CertificateVerdict::lossless);
  CHECK(!has_nothing_more.provisional_until);
  const auto in_time = settle(provisional, {last_ping + 10s - 1ms, mysql(own(105))});
  CHECK(in_time.verdict == CertificateVerdict::lossless);
  CHECK(in_time.missing == mysql(uuid(1) + ":104-105"));
  const auto too_late = settle(provisional, {last_ping + 10s, mysql(own(105))});
  CHECK(too_late.verdict == CertificateVerdict::bounded);
  CHECK(too_late.survived_before == last_ping);
  CHECK(settle(too_late, {last_ping, mysql(own(200))}) == too_late);
}

TEST_CASE("An old master that has bypassed semi-sync may have acknowledged its extra transactions") {
  auto seen = evidence();
  seen.lost.pings.answered.back().semi_sync.master_no_transactions = 7;
  const auto stored = topology::recovery::read_certificate(certificate_json(certify(seen))).value();
  const auto verdict = [&](int transactions, std::uint64_t count) {
    return to_string(
        settle(stored, {.at = last_ping + 1s, .transactions = mysql(own(transactions)), .bypass_count = count})
            .verdict);
  };
  CHECK(verdict(105, 7) == "LOSSLESS");
  CHECK(verdict(105, 8) == "BOUNDED");
  CHECK(verdict(105, 0) == "BOUNDED");  // FLUSH STATUS
  CHECK(verdict(103, 8) == "LOSSLESS");
}

TEST_CASE("A shutdown of MySQL may have acknowledged the commits that waited") {
  auto seen = evidence();
  auto& ping = seen.lost.pings.answered.back();
  ping.precedes_shutdown = true;
  const auto down = confirm_down(certify(seen), last_ping + 1s);
  topology::recovery::EndedMaster ended{last_ping + 1s, mysql(own(103)), topology::recovery::Restart::read_only};
  ended.may_have_shut_down = true;
  CHECK(settle(down, ended).verdict == CertificateVerdict::lossless);
  ended.transactions = mysql(own(104));
  CHECK(settle(down, ended).verdict == CertificateVerdict::bounded);
  ping.unacknowledged_for = 250ms;
  CHECK(certify(seen).verdict == CertificateVerdict::bounded);
}

TEST_CASE("A provisional certificate expires, unless the old master is proved to be down in time") {
  const auto provisional = certify(evidence());
  const auto until = last_ping + 10s;
  CHECK(certificate_at(provisional, until - 1ms) == provisional);
  CHECK(certificate_at(provisional, until).verdict == CertificateVerdict::bounded);
  CHECK(certificate_at(provisional, until).survived_before == last_ping);
  CHECK(confirm_down(provisional, until) == provisional);
  const auto down = confirm_down(provisional, until - 1ms);
  CHECK(certificate_at(down, until + 24h).verdict == CertificateVerdict::lossless);
  const auto doubted = doubt_down(down, until + 1h);
  CHECK(certificate_at(doubted, until + 1h).verdict == CertificateVerdict::bounded);
  const auto settled = settle(doubted, {until + 2h, mysql(own(103)), topology::recovery::Restart::unobserved});
  CHECK(certificate_at(doubt_down(settled, until + 3h), until + 3h).verdict == CertificateVerdict::lossless);
}

TEST_CASE("An old master's extra transactions are unacknowledged only with proof of when they were written") {
  using topology::recovery::Restart;
  const auto provisional = certify(evidence());
  const auto soon = last_ping + 1s;
  const auto down = confirm_down(provisional, soon);
  const auto verdict = [&](const Certificate& certificate, int transactions, Restart restart) {
    return to_string(settle(certificate, {soon, mysql(own(transactions)), restart}).verdict);
  };
  CHECK(verdict(provisional, 105, Restart::unobserved) == "BOUNDED");
  CHECK(verdict(down, 105, Restart::unobserved) == "BOUNDED");
  CHECK(verdict(down, 105, Restart::read_only) == "LOSSLESS");
  CHECK(verdict(doubt_down(down, soon), 105, Restart::read_only) == "BOUNDED");  // it may have started twice
  CHECK(verdict(down, 105, Restart::none) == "BOUNDED");        // a firewall had refused the connections
  CHECK(verdict(down, 101, Restart::unobserved) == "BOUNDED");  // it may have used GTIDs again
  CHECK(verdict(down, 101, Restart::read_only) == "LOSSLESS");
  const auto settled = settle(down, {soon, mysql(own(105)), Restart::read_only});
  CHECK(settle(settled, {soon + 1h, mysql(own(105)), Restart::unobserved}) == settled);
  CHECK(verdict(settled, 106, Restart::unobserved) == "BOUNDED");
}

TEST_CASE("Nothing is certified of a master that may have reused GTIDs") {
  auto changed = evidence();
  SECTION("its set shrank between two pings") {
    changed.lost.pings.lost_commits = mysql(uuid(1) + ":90-95");
  }
  SECTION("the successor has more of its transactions than it has itself") {
    changed.ended = EndedMaster{last_ping, mysql(own(101))};
  }
  SECTION("it rejected the successor's position") {
    changed.before.front().state.channels.at(0).last_io_errno = 13114;
  }
  CHECK(certify(changed).verdict == CertificateVerdict::unknown);
}

TEST_CASE("GTIDs prove nothing for a successor whose filters the master may not have had") {
  auto filtered = evidence();
  const std::string filters = "replicate_ignore_db=scratch";
  const auto filter = [&](Contender& db) {
    db.state.channels.front().has_filters = true;
    db.state.channels.front().filters = filters;
  };
  filter(filtered.before.front());
  CHECK(certify(filtered).verdict == CertificateVerdict::unknown);
  CHECK_THAT(certify(filtered).reason, Catch::Contains(filters));
  SECTION("also if several replicas share them") {
    std::ranges::for_each(filtered.before, filter);
    CHECK(certify(filtered).verdict == CertificateVerdict::unknown);
  }
  SECTION("unless the master has shown them") {
    auto master = *filtered.lost.instance;
    master.replication_filters = filters;
    filtered.lost.instance = std::make_shared<const topology::Instance>(master);
    CHECK(certify(filtered).verdict == CertificateVerdict::lossless);
  }
}

TEST_CASE("An unread replica with the semi-sync role may have returned beside the master") {
  auto given = evidence();
  given.before[2].trouble = given.after[2].trouble = "timed out";
  given.frozen.pop_back();
  CHECK(certify(given).verdict == CertificateVerdict::lossless);
  remeasure(given.before[2], [](auto& instance) { instance.semi_sync.replica_enabled = true; });
  CHECK(certify(given).verdict == CertificateVerdict::bounded);
}

TEST_CASE("A master that has crashed while its extra commits waited has acknowledged none of them") {
  auto given = evidence();
  last(given).semi_sync.master_timeout = topology::endless_semi_sync_timeout;
  EndedMaster master{last_ping + 1h, mysql(own(105)), topology::recovery::Restart::unobserved, mysql(own(50))};
  CHECK(settle(certify(given), master).verdict == CertificateVerdict::lossless);
  SECTION("unless a later process has written them") {
    master.crashed_log_start = mysql(own(103));
  }
  SECTION("unless it was shut down") {
    master.crashed_log_start.reset();
  }
  SECTION("unless they could time out") {
    last(given).semi_sync.master_timeout = 1h;
  }
  CHECK(settle(certify(given), master).verdict == CertificateVerdict::bounded);
}

TEST_CASE("Pings prove nothing for a node that has lost sight of the cluster since") {
  auto given = evidence();
  REQUIRE(certificate_at(certify(given), given.judged_at).verdict == CertificateVerdict::lossless);
  given.lost.pings.has_missed_failure = true;
  CHECK(certificate_at(certify(given), given.judged_at).verdict == CertificateVerdict::unknown);
}

TEST_CASE("under Durability wait, the cluster's record stands in for pings that a new leader does not have") {
  auto given = evidence();
  auto master = *given.lost.instance;
  master.semi_sync = last(given).semi_sync;
  master.semi_sync.master_timeout = topology::endless_semi_sync_timeout;
  given.lost.pings = {};
  given.lost.rules = rules_of(topology::Durability::wait);
  given.lost.holders = {.wait_count = 1, .baseline = mysql(own(90)), .replicas = {{key("db2")}, {key("db3")}}};
  for (auto& replica : given.after) {
    replica.state.channels.front().io_thread = topology::ThreadState::stopped;
    replica.state.channels.front().source_server_id = master.server_id;
    replica.state.channels.front().read_coordinates = {"log.000001", 900};
  }
  const auto verdict = [&] {
    given.lost.instance = std::make_shared<const topology::Instance>(master);
    return certify(given).verdict;
  };
  REQUIRE(verdict() == CertificateVerdict::lossless);
  const auto stored = topology::recovery::read_certificate(certificate_json(certify(given))).value();
  CHECK(certificate_at(confirm_down(stored, given.judged_at), given.judged_at).verdict == CertificateVerdict::unknown);
  // Only the old master can show that it has not restarted and taken writes meanwhile.
  topology::recovery::EndedMaster ended{given.judged_at, given.successor_set, topology::recovery::Restart::unobserved};
  CHECK(certificate_at(settle(stored, ended), given.judged_at).verdict == CertificateVerdict::lossless);
  ended.transactions = mysql(own(200));
  ended.crashed_log_start = mysql(own(10));
  CHECK(settle(stored, ended).verdict == CertificateVerdict::unknown);

  SECTION("a replica can still acknowledge") {
    given.after[1].state.channels.front().io_thread = topology::ThreadState::running;
  }
  SECTION("a replica is not read") {
    given.after[1].trouble = "timeout";
  }
  SECTION("a replica has more") {
    given.after[1].state.received = mysql(own(104));
  }
  SECTION("the master has shown more") {
    given.lost.pings.answered.push_back(ping(8));
    last(given).semi_sync = master.semi_sync;
  }
  SECTION("clients read before the acknowledgement") {
    master.semi_sync.wait_point = "AFTER_COMMIT";
  }
  SECTION("the record is empty") {
    given.lost.holders = {};
  }
  CHECK(verdict() != CertificateVerdict::lossless);
}
