// What the operator, the work and the faults of a deployment share.
#pragma once

#include <vector>

#include "judge.hpp"

namespace deployments {

struct Scene {
  Deployment& deployment;
  Judge& judge;
  Report& report;
  Random& random;
  // Since the deployment was last healthy, something has happened that may rightly put a server's data in doubt.
  bool has_cause_for_doubt = false;
  // The schedule may have destroyed the only copy of a commit, so the operator may accept its loss.
  bool may_accept_loss = false;
  std::string token{};  // that was created before the first backup

  // Lets a time pass under the judge's eyes.
  void hold(std::chrono::milliseconds time) {
    static_cast<void>(within(time, [this] { return judge.observe().empty(); }));
  }

  template <class T>
  [[nodiscard]] T any_of(const std::vector<T>& values) {
    return values.at(below(random, values.size()));
  }
};

}  // namespace deployments
