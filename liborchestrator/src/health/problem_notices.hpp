// Decides when a cluster's problems are worth a notice.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "health/verdict.hpp"
#include "state/command.hpp"

namespace orchestrator::api {

// The rows of the state's key_value table in which the notices are recorded begin with this.
inline constexpr std::string_view notice_prefix = "problem/";

struct ProblemNotice {
  topology::ClusterId cluster{};
  std::string alias{};
  std::string id{};           // the same from the first problem until the cluster has recovered
  std::string fingerprint{};  // of the problems; "" when there are none any more
  std::string level{};        // "ok", "warning" or "critical"
  std::string text{};         // for people: a line for each problem
  std::string json{};         // all of this

  [[nodiscard]] std::string_view state() const { return fingerprint.empty() ? "resolved" : "open"; }
  // Store the first before the notice is sent, so that the next leader uses the same id, and the second after it.
  [[nodiscard]] state::Command record_pending() const;
  [[nodiscard]] state::Command record_sent() const;
};

// Problems of at least the level "warning" count. No I/O.
class ProblemNotices {
 public:
  struct Inputs {
    const std::vector<HealthVerdict>& verdicts;  // of all clusters
    const std::vector<state::KeyValue>& records;
    topology::SystemTime now;
    std::chrono::seconds delay;  // for which a cluster must differ from its record
  };
  // Returns a notice again until it is recorded as sent.
  [[nodiscard]] std::vector<ProblemNotice> check(const Inputs& inputs);

 private:
  struct Difference {
    topology::SystemTime since;
    bool is_recovery = false;
  };
  std::map<topology::ClusterId, Difference> differences_;
};

}  // namespace orchestrator::api
