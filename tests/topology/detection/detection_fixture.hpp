// A failure detector on a real topology, and what it has reported.
#pragma once

#include <chrono>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "event_loop.hpp"
#include "sandbox_server.hpp"
#include "topology/failure_detector.hpp"

namespace test {

using namespace std::chrono_literals;
using topology::FailureVerdict;

inline std::shared_ptr<const topology::mysql::ProbeSettings> settings_of(const sandbox::Account& account) {
  auto settings = std::make_shared<topology::mysql::ProbeSettings>();
  settings->credentials = credentials_of(account);
  return settings;
}

// The first server is the master of all others.
inline topology::WatchedMaster first_of(sandbox::Topology& servers) {
  topology::WatchedMaster master{.key = key_of(servers.master())};
  for (auto& server : servers.servers()) {
    if (&server != &servers.master()) {
      master.replicas.push_back(key_of(server));
    }
  }
  return master;
}

// Sets one option of a replica's default channel, such as "PORT=3307", and starts it again.
inline void change_source_option(sandbox::Server& replica, const std::string& option) {
  const bool has_new_words = replica.flavour() == sandbox::Flavour::mysql;
  replica.execute(has_new_words ? "STOP REPLICA" : "STOP SLAVE");
  replica.execute((has_new_words ? "CHANGE REPLICATION SOURCE TO SOURCE_" : "CHANGE MASTER TO MASTER_") + option);
  replica.execute(has_new_words ? "START REPLICA" : "START SLAVE");
}

class Detection {
 public:
  // root may restart a replica's IO thread; the account with the documented privileges for probing may not.
  explicit Detection(const sandbox::Account& account = sandbox::topology_account(),
                     topology::DetectionPolicy policy = {}, topology::AskVoters ask_voters = nullptr)
      : detector(loop.executor(), policy, settings_of(account), events(), std::move(ask_voters)) {}
  ~Detection() {
    detector.stop();
    loop.context().run_for(1500ms);
  }
  Detection(const Detection&) = delete;
  Detection& operator=(const Detection&) = delete;

  // Watches until the master has answered and the replicas have been looked at once.
  void watch(const topology::WatchedMaster& master) {
    detector.watch({master});
    REQUIRE(loop.wait_until([&] { return detector.last_seen(master.key).has_value(); }, 20s));
    loop.context().run_for(500ms);
  }
  template <class Condition>
  [[nodiscard]] bool wait(Condition condition, std::chrono::milliseconds time = 20s) {
    return loop.wait_until(std::move(condition), time);
  }

  EventLoop loop;
  std::vector<topology::DeadMaster> dead;
  std::vector<topology::InstanceKey> alive;
  std::vector<topology::MasterJudged> undecided;
  topology::FailureDetector detector;

 private:
  topology::DetectionEvents events() {
    return {.on_dead = [this](const auto& event) { dead.push_back(event); },
            .on_alive = [this](const auto& key) { alive.push_back(key); },
            .on_undecided =
                [this](const auto& event) {
                  std::cout << to_string(event.judgement.verdict) << ": " << event.judgement.reason << '\n';
                  undecided.push_back(event);
                }};
  }
};

}  // namespace test
