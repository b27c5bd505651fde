// Real semi-synchronous masters that are lost, and whether their certificate says what clients have really lost.
#include "topology/recovery/certificate.hpp"

#include <algorithm>
#include <array>
#include <future>

#include "detection_fixture.hpp"
#include "recovery_fixture.hpp"
#include "wait_until.hpp"

namespace test {
namespace {

using topology::recovery::Certificate;
using topology::recovery::CertificateEvidence;
using topology::recovery::CertificateVerdict;

constexpr std::string_view source_prefix = is_mysql ? "rpl_semi_sync_source_" : "rpl_semi_sync_master_";
constexpr auto patience = std::chrono::seconds(20);

void set_semi_sync(sandbox::Server& master, const std::string& name, const std::string& value) {
  master.execute("SET GLOBAL " + std::string(source_prefix) + name + " = " + value);
}

int status_of(sandbox::Server& server, const std::string& name) {
  return std::stoi(server.query("SHOW GLOBAL STATUS LIKE '" + name + "'").text("Value"));
}

// A master with two semi-sync replicas that has just been pinged for a while.
class Scene {
 public:
  enum class Alone { waits, goes_on };

  explicit Scene(Alone alone) : servers_(with_semi_sync()) {
    auto& master = servers_.master();
    set_semi_sync(master, "timeout", "60000");
    set_semi_sync(master, "wait_point", "AFTER_SYNC");
    set_semi_sync(master, is_mysql ? "wait_no_replica" : "wait_no_slave", alone == Alone::waits ? "ON" : "OFF");
    REQUIRE(
        support::wait_until([&] { return status_of(master, std::string(source_prefix) + "clients") == 2; }, patience));
    prepare_for_load(master);
    write();
    REQUIRE(servers_.wait_caught_up(master, patience));
    // Uptime has whole seconds; who runs for less than two may have been started after a ping.
    for (std::size_t at = 1; at <= 2; ++at) {
      REQUIRE(support::wait_until([&] { return status_of(servers_[at], "Uptime") >= 4; }, patience));
    }
    const auto failure = recovery_.failure(servers_);
    evidence_.lost = failure.lost;
    evidence_.before = failure.replicas;
    ping();
  }

  void ping() {
    Detection detection;
    detection.watch(first_of(servers_));
    evidence_.lost.pings = detection.detector.pings(evidence_.lost.key);
  }

  [[nodiscard]] sandbox::Topology& servers() noexcept { return servers_; }
  [[nodiscard]] const topology::MasterPings& pings() const noexcept { return evidence_.lost.pings; }

  // Returns when the master has acknowledged it.
  void write() {
    auto client = servers_.master().connect(sandbox::application_account());
    client.execute("INSERT INTO app.t (text) VALUES ('x')");
    ++acknowledged_;
  }
  [[nodiscard]] int acknowledged() const noexcept { return acknowledged_; }

  // Stops the receivers of both replicas. The one that received most counts as promoted.
  Certificate freeze() {
    evidence_.judged_at = std::chrono::system_clock::now();
    std::array<Controlled, 2> replicas{Controlled(servers_[1]), Controlled(servers_[2])};
    for (std::size_t at = 0; at < 2; ++at) {
      evidence_.before[at].state = replicas[at].state();
    }
    evidence_.after = evidence_.before;
    for (std::size_t at = 0; at < 2; ++at) {
      replicas[at].must(replicas[at]->apply(
          topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, Controlled::soon()));
      evidence_.after[at].state = replicas[at].state();
      evidence_.frozen.push_back(evidence_.after[at].state.key);
    }
    evidence_.after_at = std::chrono::system_clock::now();
    const auto& first = evidence_.after[0].state;
    const auto& second = evidence_.after[1].state;
    const auto& successor = first.received.contains(second.received) ? first : second;
    evidence_.successor = successor.key;
    evidence_.successor_set = successor.received;
    return topology::recovery::certify(evidence_);
  }

  [[nodiscard]] sandbox::Server& successor() { return servers_[evidence_.successor == key_of(servers_[1]) ? 1 : 2]; }
  [[nodiscard]] const topology::TransactionSet& successor_set() const noexcept { return evidence_.successor_set; }

 private:
  static sandbox::Layout with_semi_sync() {
    auto layout = of_flavour(sandbox::star(3));
    layout.semi_sync = sandbox::SemiSync::on;
    return layout;
  }

  sandbox::Topology servers_;
  Recovery recovery_;
  CertificateEvidence evidence_;
  int acknowledged_ = 0;
};

// Whether a client that writes is told of success before its master dies.
std::future<bool> write_in_background(sandbox::Server& master) {
  return std::async(std::launch::async, [client = master.connect(sandbox::application_account())]() mutable {
    try {
      client.execute("INSERT INTO app.t (text) VALUES ('waits')");
      return true;
    } catch (const sandbox::SqlError&) {
      return false;
    }
  });
}

topology::TransactionSet parsed(const std::string& text) {
  const auto flavour = is_mysql ? topology::Flavour::mysql : topology::Flavour::mariadb;
  return topology::TransactionSet::parse(flavour, text).value();
}

topology::TransactionSet written_by(sandbox::Server& master) {
  return parsed(
      master.query(is_mysql ? "SELECT @@GLOBAL.gtid_executed" : "SELECT @@GLOBAL.gtid_binlog_state").scalar());
}

topology::TransactionSet executed_by(sandbox::Server& replica) {
  return parsed(replica.query(is_mysql ? "SELECT @@GLOBAL.gtid_executed" : "SELECT @@GLOBAL.gtid_slave_pos").scalar());
}

}  // namespace

TEST_CASE("What the frozen replicas of a waiting master have is all that its clients were told of") {
  Scene scene(Scene::Alone::waits);
  auto& master = scene.servers().master();
  const auto& ping = scene.pings().answered.back();
  CHECK(ping.semi_sync.master_status);
  CHECK(ping.semi_sync.master_clients == 2);
  CHECK(ping.waits_without_replicas);
  CHECK(ping.orders_commits);
  CHECK(ping.waiting_sessions == 0U);
  CHECK(ping.acknowledged > 0);
  CHECK(scene.pings().receivers.size() == 2);
  scene.write();  // after the last ping
  const auto certificate = scene.freeze();
  INFO(certificate.reason);
  CHECK(certificate.verdict == CertificateVerdict::lossless);
  CHECK(certificate.provisional_until > std::chrono::system_clock::now());
  CHECK(certificate.missing.empty());

  // The master lives and tells nobody of a commit any more. One session waits, the others queue behind it.
  std::array writers{write_in_background(master), write_in_background(master), write_in_background(master)};
  const auto inserts = [&] {
    return master.query("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'INSERT%waits%'").scalar();
  };
  const auto waiting = [&] { return status_of(master, std::string(source_prefix) + "wait_sessions"); };
  REQUIRE(support::wait_until([&] { return inserts() == "3" && waiting() > 0; }, patience));
  CHECK(waiting() == 1);
  master.kill();
  for (auto& writer : writers) {
    CHECK_FALSE(writer.get());
  }
  CHECK(support::wait_until([&] { return rows_of(scene.successor()) == scene.acknowledged(); }, patience));
}

TEST_CASE("Nothing is lost of a busy master that is killed") {
  Scene scene(Scene::Alone::waits);
  auto& servers = scene.servers();
  WriteLoad load(servers.master());
  scene.ping();
  const auto& ping = scene.pings().answered.back();
  const auto seen = parsed(is_mysql ? ping.gtid : ping.gtid_binlog_state);
  REQUIRE(support::wait_until([&] { return executed_by(servers[1]).contains(seen); }, patience));
  servers.master().kill();
  load.stop();
  const auto certificate = scene.freeze();
  INFO(certificate.reason);
  CHECK(certificate.verdict == CertificateVerdict::lossless);
  const int told = scene.acknowledged() + load.acknowledged();
  CHECK(told > 20);
  CHECK(support::wait_until([&] { return rows_of(scene.successor()) >= told; }, patience));
}

TEST_CASE("A master that does not wait without replicas tells its clients of what nobody has") {
  Scene scene(Scene::Alone::goes_on);
  CHECK_FALSE(scene.pings().answered.back().waits_without_replicas);
  const auto certificate = scene.freeze();
  INFO(certificate.reason);
  CHECK(certificate.verdict == CertificateVerdict::bounded);
  CHECK(certificate.survived_before == scene.pings().answered.back().at);
  CHECK(certificate.reason.find("too few semi-sync replicas") != std::string::npos);
  scene.write();
  CHECK_FALSE(scene.successor_set().contains(written_by(scene.servers().master())));
}

TEST_CASE("What semi-sync replicas had acknowledged and not applied is gone when they restart") {
  Scene scene(Scene::Alone::waits);
  auto& servers = scene.servers();
  for (std::size_t at = 1; at <= 2; ++at) {
    servers[at].execute(is_mysql ? "STOP REPLICA SQL_THREAD" : "STOP SLAVE SQL_THREAD");
  }
  scene.write();
  const auto acknowledged = written_by(servers.master());
  servers.master().kill();
  for (std::size_t at = 1; at <= 2; ++at) {
    servers[at].kill();
    servers[at].start();
  }
  const auto certificate = scene.freeze();
  INFO(certificate.reason);
  CHECK_FALSE(scene.successor_set().contains(acknowledged));
  CHECK(certificate.verdict == CertificateVerdict::bounded);
  CHECK(certificate.reason.find("has restarted") != std::string::npos);
}

TEST_CASE("Under Durability wait, a replica with a stopped applier acknowledges nothing once the successor is open") {
  Scene scene(Scene::Alone::waits);
  auto& servers = scene.servers();
  set_semi_sync(servers.master(), "timeout", "4294967295");
  servers[2].execute(is_mysql ? "STOP REPLICA SQL_THREAD" : "STOP SLAVE SQL_THREAD");
  scene.write();
  REQUIRE(support::wait_until([&] { return written_by(servers[1]) == written_by(servers.master()); }, patience));
  Recovery recovery;
  auto failure = recovery.failure(servers);
  failure.lost.rules = rules_of(topology::Durability::wait);
  failure.lost.holders.wait_count = 1;
  for (const auto& replica : failure.replicas) {
    failure.lost.holders.replicas.push_back({replica.instance->key, replica.instance->started});
  }
  const auto receiver = [&] {
    return replication_status(servers[2]).text(is_mysql ? "Replica_IO_Running" : "Slave_IO_Running");
  };
  std::string at_promotion;
  auto options = recovery_options();
  options.on_promoted = [&](const auto&) { at_promotion = receiver(); };
  servers.master().kill();
  const auto report = recovery.loop.run(topology::recovery::recover_master(
      std::move(failure), options, {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(at_promotion == "No");
  CHECK(receiver() == "Yes");
  CHECK(report.certificate.value_or(Certificate()).verdict == CertificateVerdict::lossless);
}

}  // namespace test
