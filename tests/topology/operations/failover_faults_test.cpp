// A refusal, a lost request, a lost reply and a crash at every change of a failover, on the model.
#include "engine/journaled_terms.hpp"
#include "modeled_cluster.hpp"
#include "topology/recovery/intermediate_master_recovery.hpp"
#include "topology/recovery/journal.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/recovery/read_only_master.hpp"

namespace topology::operations::modeled {
namespace {

using boost::asio::awaitable;
using recovery::RecoveryEnd;
using recovery::RecoveryReport;
using recovery::Step;

constexpr int never = 1000;

struct Scene {
  bool is_mariadb = false;
  bool must_catch_up = false;
  bool is_forced = false;  // the master lives
};

// db0 waits for two of its three replicas. db1 is preferred, and the applier of db3 is stopped.
class Failover final : recovery::Journal, recovery::Publication, recovery::Hooks, recovery::Witness {
 public:
  explicit Failover(const Scene& scene) : cluster({.is_mariadb = scene.is_mariadb, .semi_sync = true, .servers = 4}) {
    auto& model = *cluster.model;
    auto& master = model.servers.at(db(0));
    master.state.semi_sync.master_wait_for_replica_count = scene.is_mariadb ? 1 : 2;
    model.apply(model.servers.at(db(3)), mysql::StopThreads{"", mysql::ReplicationThreads::applier});
    cluster.discover();
    if (scene.must_catch_up) {
      auto& favourite = model.servers.at(db(1)).state;
      favourite.executed = favourite.received =
          TransactionSet::parse(favourite.version.flavour,
                                scene.is_mariadb ? "0-1-8" : "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-8")
              .value();
      favourite.channels.front().retrieved_gtid_set.clear();
      favourite.channels.front().io_thread = ThreadState::other;
    }
    master.is_dead = !scene.is_forced;
    failure_.lost.key = db(0);
    failure_.lost.instance = cluster.measured(0);
    failure_.may_live = scene.is_forced;
    for (int number = 1; number <= 3; ++number) {
      failure_.replicas.emplace_back().instance = cluster.measured(number);
    }
    failure_.replicas.front().rule = PromotionRule::prefer;
    model.before_change = [this](const InstanceKey& key, const mysql::Change& change) {
      CHECK(writers().size() <= 1);
      if (key != db(0) && !std::holds_alternative<mysql::EndSession>(change) && !is_full) {
        check_sessions_are_journaled(key);
      }
      return changes++ == faulty_change ? fault : Fault::none;
    };
  }

  // Resumes the journal, if there is one.
  RecoveryReport run() {
    auto failure = failure_;
    failure.journal = entries_;
    return loop_.run(recovery::recover_master(std::move(failure), options(), {*this, *this, *this, *this}));
  }

  // As if db0 were a replica of db1. Replicas that have been moved are offered as sources, as discovery would.
  RecoveryReport run_for_intermediate_master() {
    cluster.model->servers.at(db(1)).state.channels.clear();
    cluster.discover();
    recovery::IntermediateMasterFailure failure;
    failure.lost = failure_.lost;
    failure.journal = entries_;
    for (int number = 1; number <= 3; ++number) {
      recovery::Contender server;
      server.instance = cluster.measured(number);
      if (number > 1) {
        failure.replicas.push_back(server);
      }
      if (number == 1 || server.instance->channels.front().source == db(1)) {
        failure.servers.push_back(server);
      }
    }
    return loop_.run(
        recovery::recover_intermediate_master(std::move(failure), options(), {*this, *this, *this, *this}));
  }

  RecoveryReport run_for(recovery::ReadOnlyMaster master) {
    return loop_.run(recovery::open_master(std::move(master), options(), {*this, *this, *this, *this}));
  }

  [[nodiscard]] ServerState& state(int number) const { return cluster.model->servers.at(db(number)).state; }
  [[nodiscard]] InstanceKey stored_writer() const { return operations::read_term(entries_, {}).writer; }
  [[nodiscard]] recovery::MasterFailure& failure() { return failure_; }

  [[nodiscard]] std::vector<InstanceKey> writers() const {
    auto keys = cluster.writable();
    std::erase_if(keys, [this](const InstanceKey& key) { return cluster.model->servers.at(key).is_dead; });
    return keys;
  }

  // With the master alive, so that each receiver that is started is connected.
  [[nodiscard]] std::string settings() {
    cluster.model->servers.at(db(0)).is_dead = false;
    cluster.model->replicate();
    return cluster.settings();
  }

  Modeled cluster;
  InstanceKey published = db(0);
  int changes = 0;
  int faulty_change = never;
  Fault fault = Fault::none;
  int crash_after = never;  // changes
  bool is_master_back = false;
  int full_after = never;  // changes; the journal then takes no more entries
  bool is_full = false;

 private:
  [[nodiscard]] recovery::RecoveryOptions options() const {
    recovery::RecoveryOptions all;
    all.connect_options = cluster.connect_options();
    all.statement_timeout = all.apply_timeout = 500ms;
    return all;
  }

  // The next leader can end only the sessions that it knows.
  void check_sessions_are_journaled(const InstanceKey& key) const {
    const auto replicas = read_journal(entries_).replicas;
    const auto replica = std::ranges::find(replicas, key, &recovery::JournaledReplica::key);
    REQUIRE(replica != replicas.end());
    CHECK(replica->source == db(0));
    CHECK_THAT(replica->sessions, Catch::VectorContains(*cluster.model->servers.at(key).sessions.rbegin()));
  }

  awaitable<Result<std::uint64_t>> claim() override { return answer(Result<std::uint64_t>(1U)); }
  awaitable<Result<void>> record(recovery::JournalEntry entry) override {
    is_full = changes >= full_after;
    if (is_full) {
      return answer(Result<void>(make_error(Errc::canceled, "no space left")));
    }
    entries_.push_back(std::move(entry));
    return answer(Result<void>());
  }
  awaitable<bool> may_act() override { return answer(changes < crash_after); }
  awaitable<Result<void>> finish(const RecoveryReport& /*report*/) override { return answer(Result<void>()); }
  awaitable<Result<void>> publish(InstanceKey successor, std::uint64_t /*epoch*/) override {
    published = std::move(successor);
    return answer(Result<void>());
  }
  awaitable<Result<bool>> run(Step /*step*/, const RecoveryReport& /*report*/) override {
    return answer(Result<bool>(false));
  }
  awaitable<Judgement> look(std::chrono::steady_clock::time_point /*deadline*/) override {
    return answer(Judgement{is_master_back ? FailureVerdict::alive : FailureVerdict::dead, "", {}});
  }

  recovery::MasterFailure failure_;
  std::vector<recovery::JournalEntry> entries_;
  test::EventLoop loop_;
};

Scene any_scene() {
  const bool is_mariadb = GENERATE(false, true);
  auto scene = GENERATE(Scene(), Scene{.must_catch_up = true}, Scene{.is_forced = true});
  scene.is_mariadb = is_mariadb;
  return scene;
}

int changes_of(const Scene& scene) {
  Failover failover(scene);
  const auto report = failover.run();
  CAPTURE(report.errors);
  REQUIRE(report.successor == db(1));
  REQUIRE(report.errors.empty());
  REQUIRE(report.choice.catch_up_from.has_value() == scene.must_catch_up);
  return failover.changes;
}

}  // namespace

TEST_CASE("A failover leaves one writable server whichever change fails") {
  const auto scene = any_scene();
  Failover undisturbed(scene);
  undisturbed.run();
  const auto after = undisturbed.settings();
  for (int at = changes_of(scene); at-- > 0;) {
    // Fault::none stands for a crash.
    for (const auto fault : {Fault::refused, Fault::not_arrived, Fault::reply_lost, Fault::none}) {
      CAPTURE(scene.is_mariadb, scene.must_catch_up, scene.is_forced, at, fault);
      Failover failover(scene);
      failover.faulty_change = at;
      failover.fault = fault;
      failover.crash_after = fault == Fault::none ? at : never;
      auto report = failover.run();
      if (report.end == RecoveryEnd::unfinished) {
        failover.crash_after = never;
        report = failover.run();
      }
      CAPTURE(to_string(report.end), report.errors);
      // A stored successor that refuses to become writable is left for a recovery of its own.
      CHECK((!report.has_lost_successor || (fault == Fault::refused && report.successor == db(1))));
      CHECK(failover.writers() ==
            (report.has_lost_successor ? std::vector<InstanceKey>() : std::vector{failover.published}));
      CHECK((report.successful() || scene.is_forced));
      if (report.errors.empty()) {
        CHECK(failover.settings() == after);
      }
    }
  }
}

TEST_CASE("A failover that is given up restarts the channel that its freeze has broken") {
  Failover failover({.is_mariadb = GENERATE(false, true)});
  auto& channels = failover.state(2).channels;
  auto feed = channels.front();
  feed.name = "feed";
  feed.source = db(1);
  feed.source_server_id = 2;
  channels.push_back(feed);
  failover.cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change& change) {
    if (key == db(2) && std::holds_alternative<mysql::StopThreads>(change)) {
      channels.back().io_thread = ThreadState::stopped;
      channels.back().last_io_errno = 1595;
      failover.cluster.model->servers.at(db(0)).is_dead = false;
      failover.is_master_back = true;
    }
    return Fault::none;
  };
  REQUIRE(failover.run().end == RecoveryEnd::master_is_alive);
  CHECK(channels.back().is_replicating());
}

TEST_CASE("A failover that is resumed after the master is back restores all settings, unless it has stored a writer") {
  const auto scene = any_scene();
  const auto before = Failover(scene).settings();
  for (int at = changes_of(scene); at-- > 0;) {
    CAPTURE(scene.is_mariadb, scene.must_catch_up, scene.is_forced, at);
    Failover failover(scene);
    failover.crash_after = at;
    failover.run();
    const bool is_stored = failover.stored_writer() == db(1);
    CHECK((is_stored || failover.writers() != std::vector{db(1)}));
    failover.crash_after = never;
    failover.is_master_back = true;
    const auto report = failover.run();
    CAPTURE(to_string(report.end), report.errors);
    CHECK(report.successful() == is_stored);
    if (!report.successful()) {
      CHECK(failover.settings() == before);
    }
  }
}

TEST_CASE("A failover whose journal is full is undone or finished, also over a new session") {
  const auto scene = any_scene();
  const auto before = Failover(scene).settings();
  for (int at = changes_of(scene); at-- > 0;) {
    CAPTURE(scene.is_mariadb, scene.must_catch_up, scene.is_forced, at);
    Failover failover(scene);
    failover.full_after = failover.faulty_change = at;
    failover.fault = Fault::not_arrived;
    auto report = failover.run();
    if (report.end == RecoveryEnd::unfinished) {  // a write of the term that fails may still have taken effect
      CHECK(std::ranges::count(failover.writers(), db(1)) == 0);
      failover.full_after = never;
      report = failover.run();
    }
    CAPTURE(to_string(report.end), report.errors);
    if (report.successful()) {
      CHECK(report.lost.empty());
      CHECK(failover.writers() == std::vector{failover.published});
    } else {
      CHECK(failover.settings() == before);
    }
  }
}

TEST_CASE("The recovery of an intermediate master is finished wherever it is interrupted") {
  const Scene scene{.is_mariadb = GENERATE(false, true)};
  Failover undisturbed(scene);
  REQUIRE(undisturbed.run_for_intermediate_master().followers == std::vector{db(2), db(3)});
  for (int at = undisturbed.changes; at-- > 0;) {
    CAPTURE(scene.is_mariadb, at);
    Failover failover(scene);
    failover.crash_after = at;
    REQUIRE(failover.run_for_intermediate_master().end == RecoveryEnd::unfinished);
    failover.crash_after = never;
    const auto report = failover.run_for_intermediate_master();
    CAPTURE(report.errors);
    CHECK(report.successful());
    CHECK(failover.settings() == undisturbed.settings());
  }
}

// A SET read_only that has waited for a lock can take effect after the master was read.
TEST_CASE("A master whose fence has failed is made writable even if it seems to be so") {
  Failover failover({.is_mariadb = GENERATE(false, true), .is_forced = true});
  bool is_sent = false;
  failover.cluster.model->before_change = [&](const InstanceKey& /*key*/, const mysql::Change& change) {
    const auto* set = std::get_if<mysql::SetWriteAccess>(&change);
    const bool is_fence = set != nullptr && set->access != mysql::WriteAccess::writable;
    is_sent = set == nullptr ? is_sent : !is_fence;
    return is_fence ? Fault::refused : Fault::none;
  };
  REQUIRE_FALSE(failover.run().successful());
  CHECK(is_sent);
}

TEST_CASE("A forced failover that is undone leaves a restarted master read-only") {
  Failover failover({.is_forced = true});
  auto& master = failover.cluster.model->servers.at(db(0));
  master.state.uptime = 1h;
  failover.is_master_back = true;
  failover.cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change&) {
    master.state.uptime = key == db(0) ? master.state.uptime : 0s;
    return Fault::none;
  };
  const auto report = failover.run();
  CHECK(failover.writers().empty());
  CHECK_THAT(report.errors.back(), Catch::Contains("it has restarted"));
}

TEST_CASE("A MariaDB domain that is in no binary log changes nothing in a failover") {
  const auto holders = GENERATE(range(1U, 8U));  // one bit for the master, the candidate and a sibling
  const std::string stale = "9-7-5000";
  const bool must_catch_up = GENERATE(false, true);
  CAPTURE(holders, must_catch_up);
  Failover failover({.is_mariadb = true, .must_catch_up = must_catch_up});
  auto master = *failover.cluster.measured(0);
  master.gtid_binlog_state = "0-1-9";
  master.executed_gtid_set = (holders & 1U) == 0 ? "0-1-9" : "0-1-9," + stale;
  failover.failure().lost.instance = std::make_shared<const Instance>(master);
  for (const int number : {1, 2}) {
    auto& state = failover.state(number);
    if ((holders & (1U << static_cast<unsigned>(number))) != 0) {
      state.executed = state.received = state.executed.united(TransactionSet::parse(Flavour::mariadb, stale).value());
    }
  }
  const auto report = failover.run();
  CAPTURE(report.errors);
  CHECK(report.successor == db(1));
  CHECK(report.followers == std::vector{db(2), db(3)});
}

TEST_CASE("A resumed failover yields to a replica that was promoted by hand") {
  const auto scene = any_scene();
  for (int at = changes_of(scene); at-- > 0;) {
    CAPTURE(scene.is_mariadb, scene.must_catch_up, scene.is_forced, at);
    Failover failover(scene);
    failover.crash_after = at;
    failover.run();
    if (failover.writers().empty()) {
      failover.state(2).channels.clear();
      failover.state(2).read_only = false;
      failover.crash_after = never;
      CHECK(failover.run().end == RecoveryEnd::outdated);
      CHECK(failover.writers() == std::vector{db(2)});
      CHECK(failover.state(2).channels.empty());
    }
  }
}

TEST_CASE("The undo of a forced failover leaves the master read-only when another server has been made writable") {
  Failover failover({.is_forced = true});
  failover.is_master_back = true;
  failover.cluster.model->before_change = [&](const InstanceKey& key, const mysql::Change&) {
    failover.state(3).read_only = failover.state(3).read_only && key == db(0);
    return Fault::none;
  };
  CHECK_FALSE(failover.run().successful());
  CHECK(failover.writers() == std::vector{db(3)});
}

TEST_CASE("A recovery leaves an applier with an UNTIL condition stopped") {
  Failover failover({.is_mariadb = GENERATE(false, true)});
  failover.state(2).channels.front().has_until_condition = true;
  const auto report = GENERATE(false, true) ? failover.run() : failover.run_for_intermediate_master();
  CHECK(report.followers == std::vector{db(2), db(3)});
  CHECK(failover.state(2).channels.front().sql_thread == ThreadState::stopped);
}

TEST_CASE("A replica without the semi-sync source plugin is promoted only if it is preferred, and with an error") {
  Failover failover({});
  failover.state(1).lacks_semi_sync_source = true;
  const bool is_preferred = GENERATE(false, true);
  failover.failure().replicas.front().rule = is_preferred ? PromotionRule::prefer : PromotionRule::neutral;
  const auto report = failover.run();
  CHECK(report.successor == db(is_preferred ? 1 : 2));
  CHECK(report.errors.size() == (is_preferred ? 1U : 0U));
}

TEST_CASE("What all replicas have and a read-only master lacks is errant if the master took writes without it") {
  Failover failover({.is_forced = true});
  failover.state(0).read_only = true;
  const auto errant = TransactionSet::parse(Flavour::mysql, "11111111-1111-1111-1111-111111111111:1").value();
  recovery::ReadOnlyMaster master;
  master.key = db(0);
  for (const int number : {1, 2, 3}) {
    failover.state(number).executed = failover.state(number).received = failover.state(0).executed.united(errant);
    master.replicas.push_back(db(number));
  }
  const bool had_it = GENERATE(false, true);
  master.last_seen = failover.state(had_it ? 1 : 0).executed;
  master.was_seen_writable = GENERATE(false, true);
  CHECK(failover.run_for(master).successful() == (master.was_seen_writable && !had_it));
}

TEST_CASE("A forced failover that is bound to be refused does not fence the master") {
  Failover failover({.is_forced = true});
  auto& failure = failover.failure();
  failure.policy.requested = db(1);
  failure.lost.last_seen = failover.state(0).executed;
  auto& candidate = failover.state(1);
  std::string refusal = "promotion-rule";
  bool accepts_loss = false;
  SECTION("by a rule") {
    failure.replicas.front().rule = PromotionRule::must_not;
  }
  SECTION("for errant transactions") {
    refusal = "errant-transactions";
    accepts_loss = true;
    candidate.server_uuid = "11111111-1111-1111-1111-111111111111";
    candidate.executed = candidate.received =
        candidate.executed.united(TransactionSet::parse(Flavour::mysql, candidate.server_uuid + ":1").value());
  }
  CHECK(failover.run().end == RecoveryEnd::no_successor);
  CHECK(failover.changes == 0);
  failure.policy.allow = {refusal};
  failure.policy.accept_any_loss = accepts_loss;
  CHECK(failover.run().successor == db(1));
}

}  // namespace topology::operations::modeled
