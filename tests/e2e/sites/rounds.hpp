// A round: faults strike and end, the cluster becomes whole, and the servers are judged.
#pragma once

#include <map>
#include <random>
#include <string>
#include <vector>

#include "faults.hpp"

namespace e2e::sites {

// The test repairs nothing but what it prints and counts: it acknowledges recoveries, rebuilds Scene::damaged, and runs
// the commands that `status` names. Each of them must succeed.
class Rounds {
 public:
  Rounds(Deployment& sites, std::uint64_t seed);

  // Throws at the first violation.
  void play(const std::vector<const Fault*>& faults);
  [[nodiscard]] std::string summary() const;

 private:
  [[nodiscard]] std::string defect();
  [[nodiscard]] bool follows(Site replica, Site master);
  void check_no_false_ok();
  void follow_status();
  [[nodiscard]] std::string make_whole();
  void check_acknowledged();
  void check_replicas();
  void check_workload();
  void check_status() const;

  Deployment& sites_;
  std::mt19937_64 random_;
  std::optional<std::chrono::steady_clock::time_point> falsely_ok_since_;
  std::map<std::string, std::size_t> tally_;
};

}  // namespace e2e::sites
