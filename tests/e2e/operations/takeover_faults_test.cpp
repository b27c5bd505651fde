// Kills or freezes the old master, the candidate or the leader at each step of a takeover, on real servers.
// One fault: [takeover-mariadb] -c "mariadb semi-sync candidate frozen". One step of it, with the logs:
// TAKEOVER_STEP=7. TAKEOVER_SERVERS changes the size of the cluster; from 4 on, MySQL waits for two replicas. With
// TAKEOVER_CO_MASTERS set, the old master also replicates from the candidate.
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <future>
#include <iostream>

#include "catch.hpp"
#include "failover/cluster_state.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::SupervisedCluster;
using sandbox::Flavour;
using sandbox::SemiSync;

constexpr std::size_t old_master = 0;
constexpr std::size_t candidate = 1;
constexpr std::size_t leader = 99;  // no database server has this number

std::size_t server_count() {
  const char* const chosen = std::getenv("TAKEOVER_SERVERS");
  return chosen == nullptr ? 3 : std::stoul(chosen);
}

bool has_co_masters() {
  return std::getenv("TAKEOVER_CO_MASTERS") != nullptr;
}

struct Fault {
  Flavour flavour;
  SemiSync semi_sync;
  std::size_t victim;
  bool freezes;

  [[nodiscard]] std::string name() const {
    const std::string server = victim == old_master ? " master" : " candidate";
    return std::string(flavour == Flavour::mysql ? "mysql" : "mariadb") +
           (semi_sync == SemiSync::on ? " semi-sync" : " async") + (victim == leader ? " leader" : server) +
           (freezes ? " frozen" : " killed");
  }
};

// A group, a cluster, a client that follows Consul, and one for each server that writes there whenever it can.
class Trial {
 public:
  explicit Trial(const Fault& fault)
      : fault_(fault),
        shop_({.flavour = fault.flavour, .servers = server_count(), .semi_sync = fault.semi_sync},
              {{"AutoRejoinDeposedMaster", is_left_alone() ? "true" : "false"}}, SupervisedCluster::Nodes::three,
              {"/usr/bin/env", "LD_PRELOAD=" STATEMENT_GATE_LIBRARY, "STATEMENT_GATE=" + gate_,
               "ASAN_OPTIONS=verify_asan_link_order=0"}),
        first_leader_(shop_.server()) {
    if (has_co_masters()) {
      REQUIRE_THAT(shop_.order("make-co-master", {candidate}), Catch::StartsWith(R"({"Code":"OK")"));
    }
    clients_.emplace_back(shop_.consul, "shop", e2e::ClientOptions{.pause_between_rows = 10ms});
    for (std::size_t number = 0; number < shop_.cluster().size(); ++number) {
      if (fault.semi_sync == SemiSync::on) {  // a timeout would acknowledge commits that no replica has
        shop_[number].execute("SET GLOBAL " + semi_sync_source() + "_timeout = 3600000");
      }
      clients_.emplace_back(shop_.consul, "shop",
                            e2e::ClientOptions{.lookup = e2e::ClientOptions::Lookup::never,
                                               .first_row = (number + 1) * 1'000'000,
                                               .server = shop_[number].endpoint()});
    }
    if (fault.flavour == Flavour::mysql && fault.semi_sync == SemiSync::on && server_count() > 3) {
      shop_[old_master].execute("SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 2");
    }
    REQUIRE(clients_.front().makes_progress(10, 30s));
  }

  // The statement at which the victim was struck; empty if the takeover has ended before that step.
  std::string strike_at(int step) {
    std::ofstream(gate_) << step << '\n';
    const auto path = "graceful-master-takeover-auto/shop/" + shop_[candidate].host() + "/" +
                      std::to_string(shop_[candidate].port()) + "?report=true";
    answer_ = std::async(std::launch::async, [this, path] { return first_leader_.get(path).body; });
    const auto reached = [&] {
      std::string line;
      std::getline(std::ifstream(gate_ + ".reached"), line);
      return line;
    };
    REQUIRE(support::wait_until([&] { return !reached().empty() || is_answered(); }, 30s, 1ms));
    if (reached().empty()) {
      CHECK_THAT(answer_.get(), Catch::StartsWith(R"({"Code":"OK")"));
      return {};
    }
    rightful_master_ = shop_.is_writable(candidate) ? candidate : old_master;
    if (fault_.victim == leader) {
      fault_.freezes ? first_leader_.freeze() : first_leader_.kill();
    } else {
      fault_.freezes ? shop_[fault_.victim].freeze() : shop_[fault_.victim].kill();
      absent_ = {shop_[fault_.victim].endpoint()};
    }
    std::filesystem::remove(gate_);
    return reached();
  }

  // The old master until the candidate takes writes, then the candidate. If that is the victim, a failover chooses.
  [[nodiscard]] bool may_be_master(std::size_t number) const {
    return rightful_master_ == fault_.victim ? number != fault_.victim : number == rightful_master_;
  }

  // A killed master starts writable, as its option file says. Once the ring is closed again it is an ordinary
  // co-master, which only its option file keeps read-only.
  void bring_victim_back() {
    if (has_co_masters() && fault_.victim == old_master && has_succeeded()) {
      shop_.cluster().set_role_at_start(old_master, e2e::DatabaseCluster::Role::replica);
    }
    if (fault_.victim == leader) {
      fault_.freezes ? first_leader_.signal(SIGCONT) : first_leader_.start();
    } else {
      fault_.freezes ? shop_[fault_.victim].thaw() : shop_.cluster().start(fault_.victim);
    }
    absent_.clear();
    is_victim_back_ = true;
  }

  // Waits until no operation runs, the published master alone is writable, the others follow it, and writes succeed.
  e2e::ClusterState settled() {
    e2e::ClusterState state;
    const auto is_whole = [&] {
      const auto master = e2e::published_master(shop_.consul, "shop");
      std::vector<e2e::LostServer> excused;  // it need only be read-only
      if (is_victim_back_ && fault_.victim != leader) {
        excused.push_back({shop_[fault_.victim].endpoint()});
      }
      if (absent_.contains(master) || !is_idle()) {
        state.defects = {"an operation still runs, or the victim is published: " + master};
        return false;
      }
      state = e2e::look_at(shop_.cluster(), master, excused, absent_,
                           has_co_masters() ? e2e::MasterSource::allowed : e2e::MasterSource::none);
      const bool may_wait = is_left_alone() && !must_fail_over() && (!is_victim_back_ || has_victim_diverged());
      if (state.defects.empty() && !may_wait && !clients_.front().makes_progress(5, 3s)) {
        state.defects = {"no write succeeds: " + clients_.front().latest_trouble()};
      }
      return state.defects.empty();
    };
    static_cast<void>(support::wait_until(is_whole, 60s, 100ms));
    return state;
  }

  // Without semi-sync, a failover can lose what the victim alone had.
  [[nodiscard]] std::string lost_rows(std::size_t master) {
    std::vector<e2e::Acknowledgement> acknowledged;
    for (const auto& client : clients_) {
      std::ranges::copy(client.acknowledged(), std::back_inserter(acknowledged));
    }
    const auto present = e2e::rows_of(shop_[master]);
    std::string lost;
    for (const auto& row : acknowledged) {
      const bool may_be_lost = fault_.semi_sync == SemiSync::off && shop_.cluster().find(row.server) == fault_.victim;
      lost += present.contains(row.number) || may_be_lost ? "" : std::to_string(row.number) + "@" + row.server + " ";
    }
    return lost;
  }

  // A failover disables semi-sync on a new master that no replica could acknowledge.
  [[nodiscard]] bool must_keep_semi_sync() const {
    return fault_.semi_sync == SemiSync::on && !(is_left_alone() && must_fail_over());
  }

  [[nodiscard]] bool has_only_semi_sync_commits(std::size_t master) {
    const auto count = shop_[master].query("SHOW GLOBAL STATUS LIKE '" + semi_sync_source() + "_no_tx'");
    return shop_.cluster().waits_for_replicas(master) && count.text("Value") == "0";
  }

  [[nodiscard]] std::chrono::milliseconds longest_pause() const { return clients_.front().longest_pause(); }

  [[nodiscard]] std::string logs() {
    std::string text =
        "old master " + shop_[old_master].endpoint() + ", candidate " + shop_[candidate].endpoint() + "\n";
    for (std::size_t number = 0; number < shop_.group().size(); ++number) {
      text += sandbox::last_lines(shop_.group()[number].directory() / "log", 60) + "\n";
    }
    return is_answered() ? text + answer_.get() + "\n" : text;
  }

  [[nodiscard]] bool has_reported_errant_successor() const {
    return e2e::contains(first_leader_.log(), "as a last resort, and has errant transactions");
  }

 private:
  // Without the victim, the other server has no replica to acknowledge its commits.
  [[nodiscard]] bool is_left_alone() const {
    return fault_.semi_sync == SemiSync::on && server_count() == 2 && fault_.victim != leader;
  }
  // If the old master is lost after its last confirmation, the takeover still promotes the candidate.
  [[nodiscard]] bool must_fail_over() const {
    const bool is_promoted = is_answered() && e2e::contains(answer_.get(), R"("IsPromoted":true)");
    return rightful_master_ == fault_.victim && !(fault_.victim == old_master && is_promoted);
  }
  // An opened candidate can log a commit that is never acknowledged. It must then be rebuilt.
  [[nodiscard]] bool has_victim_diverged() const {
    const auto log = first_leader_.log();
    return e2e::contains(log, "was lost while it was made writable") && e2e::contains(log, "then use rebuild");
  }
  [[nodiscard]] bool is_answered() const { return answer_.wait_for(0s) == std::future_status::ready; }
  [[nodiscard]] bool has_succeeded() const { return is_answered() && e2e::contains(answer_.get(), R"("End":"done")"); }

  [[nodiscard]] std::string semi_sync_source() const {
    return fault_.flavour == Flavour::mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
  }

  // Asks a node that is not the victim, which forwards to the leader.
  [[nodiscard]] bool is_idle() {
    auto& node = &shop_.group()[0] == &first_leader_ ? shop_.group()[1] : shop_.group()[0];
    return e2e::contains(node.get("running-operations").body, R"("Details":[])") &&
           node.get("audit-recovery?activeOnly=true").body.starts_with("[]");
  }

  Fault fault_;
  sandbox::TemporaryDirectory directory_;
  std::string gate_ = directory_.path() / "gate";
  std::shared_future<std::string> answer_;  // before the group, whose end ends the request
  SupervisedCluster shop_;
  e2e::RunningServer& first_leader_;
  std::deque<e2e::Client> clients_;
  std::set<std::string> absent_;
  std::size_t rightful_master_ = old_master;
  bool is_victim_back_ = false;
};

// False if a takeover has fewer steps.
bool try_step(const Fault& fault, int step) {
  Trial trial(fault);
  const auto statement = trial.strike_at(step);
  if (statement.empty()) {
    return false;
  }
  std::vector<std::string> faults;
  const auto judge = [&](const std::string& when) {
    const auto state = trial.settled();
    faults = state.defects;
    if (faults.empty() && !trial.may_be_master(state.master)) {
      faults.push_back("the master is server " + std::to_string(state.master));
    }
    if (const auto lost = faults.empty() ? trial.lost_rows(state.master) : ""; !lost.empty()) {
      faults.push_back("acknowledged rows are missing: " + lost);
    }
    if (faults.empty() && trial.must_keep_semi_sync() && !trial.has_only_semi_sync_commits(state.master)) {
      faults.emplace_back("the master has committed asynchronously");
    }
    if (trial.has_reported_errant_successor()) {
      faults.emplace_back("transactions of the old master were reported as errant");
    }
    if (!faults.empty()) {
      FAIL_CHECK("step " << step << ", " << when << ":\n" << e2e::joined(faults));
    }
    return faults.empty();
  };
  if (judge("without the victim")) {
    trial.bring_victim_back();
    judge("after the victim's return");
  }
  if (!faults.empty() || std::getenv("TAKEOVER_STEP") != nullptr) {
    std::cout << trial.logs();
  }
  std::cout << fault.name() << ", step " << step << (faults.empty() ? ": writes paused for " : " FAILED: paused for ")
            << trial.longest_pause().count() << " ms; " << statement.substr(0, 90) << '\n'
            << std::flush;
  return true;
}

void try_every_step(const Fault& fault) {
  if (const char* const chosen = std::getenv("TAKEOVER_STEP")) {
    REQUIRE(try_step(fault, std::stoi(chosen)));
    return;
  }
  int step = 1;
  while (try_step(fault, step)) {
    ++step;
  }
  CHECK(step > 5);
}

void try_every_fault(Flavour flavour) {
  for (const auto semi_sync : {SemiSync::on, SemiSync::off}) {
    for (const auto victim : {old_master, candidate, leader}) {
      for (const bool freezes : {false, true}) {
        const Fault fault{flavour, semi_sync, victim, freezes};
        DYNAMIC_SECTION(fault.name()) {
          try_every_step(fault);
        }
      }
    }
  }
}

TEST_CASE("a takeover that becomes a failover keeps semi-sync and every replica") {
  CHECK(try_step({Flavour::mariadb, SemiSync::on, old_master, false}, 7));  // a replica is below the candidate
  CHECK(try_step({Flavour::mariadb, SemiSync::on, candidate, false}, 11));  // it is published, and not yet probed
}

TEST_CASE("a takeover on MariaDB survives the loss of any party at any step", "[.takeover-mariadb]") {
  try_every_fault(Flavour::mariadb);
}

TEST_CASE("a takeover on MySQL survives the loss of any party at any step", "[.takeover-mysql]") {
  try_every_fault(Flavour::mysql);
}

}  // namespace
