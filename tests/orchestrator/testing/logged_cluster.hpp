// A simulated cluster whose log is printed if ORCHESTRATOR_TEST_LOG is set.
#pragma once

#include <cstdlib>
#include <iostream>

#include "catch.hpp"
#include "orchestrator/testing/cluster.hpp"

namespace orchestrator::testing {

using namespace std::chrono_literals;

inline ClusterOptions logged(ClusterOptions options = {}) {
  if (std::getenv("ORCHESTRATOR_TEST_LOG") != nullptr) {
    options.log = [](const LogEntry& entry) { std::cerr << entry.text << '\n'; };
  }
  return options;
}

template <class T>
T must(Control::Pending<T> call) {
  return blocking(std::move(call)).value();
}

template <class T>
ControlError error_of(Control::Pending<T> call) {
  const auto result = blocking(std::move(call));
  REQUIRE_FALSE(result);
  return result.error();
}

}  // namespace orchestrator::testing
